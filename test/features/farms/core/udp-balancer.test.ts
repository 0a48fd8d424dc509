import { describe, expect, it } from 'vitest';
import { instant } from '../../../../src/base/instant.ts';
import { readRefusals, tableText } from '../../../../src/features/farms/core/nft-table.ts';
import {
  REFUSED,
  UdpBalancer,
  type UdpInput,
} from '../../../../src/features/farms/core/udp-balancer.ts';
import { type UdpPlan, udpPlan } from '../../../../src/features/farms/core/udp-plan.ts';
import { wantedServers } from '../../../../src/features/farms/core/wanted-servers.ts';
import { newerSettings } from '../../../../src/model/config-file/newer-settings.ts';
import { sampleFarm } from './sample-farm.ts';

const a = '192.0.2.11:53';
const b = '192.0.2.12:53';
const c = '192.0.2.13:53';

function planOf(...more: readonly string[]): UdpPlan {
  const to = more.some((line) => line.startsWith('to:')) ? [] : [`to: [${a}, ${b}]`];
  const farm = sampleFarm('mode: udp', ...to, ...more);
  return udpPlan(farm, wantedServers(farm, undefined));
}

/** A balancer, and what it does to the kernel after each input: `to A, B` for a table, `forget A`. */
function started(plan: UdpPlan): { balancer: UdpBalancer; at: typeof at } {
  const balancer = new UdpBalancer();
  const at = (ms: number, input: UdpInput): readonly string[] =>
    balancer.step(input, instant(ms)).flatMap((effect) => {
      if (effect.kind === 'check') return [];
      if (effect.kind === 'forget') return [`forget ${effect.server ?? 'all'}`];
      const targets = [...effect.text.matchAll(/: ([\d.]+) \. (\d+)/g)];
      return [`to ${targets.map(([, address, port]) => `${address}:${port}`).join(', ')}`];
    });
  at(0, { kind: 'plan', plan });
  return { balancer, at };
}

const good = (server: string): UdpInput => ({ kind: 'checked', server });
const bad = (server: string, failure = 'silent'): UdpInput => ({
  kind: 'checked',
  server,
  failure,
});

function running(plan: UdpPlan = planOf()): ReturnType<typeof started> {
  const result = started(plan);
  for (const { name } of plan.servers) result.at(1, good(name));
  return result;
}

describe('the balancer for UDP', () => {
  it('begins once each back end was checked, without those that are down', () => {
    const { at } = started(planOf());
    expect(at(1, good(a))).toEqual([]);
    expect(at(2, bad(b))).toEqual([`to ${a}`, 'forget all']);
  });

  it('sends nothing to a new back end before its first good check', () => {
    const { at } = running();
    expect(at(2, { kind: 'plan', plan: planOf(`to: [${a}, ${b}, ${c}]`) })).toEqual([]);
    expect(at(3, good(c))).toEqual([`to ${a}, ${b}, ${c}`]);
  });

  it('takes the clients from a back end after `fall` failures, and gives it new ones after `rise` successes', () => {
    const { at, balancer } = running();
    expect(at(1000, bad(a))).toEqual([]);
    expect(at(1200, bad(a))).toEqual([`to ${b}`, `forget ${a}`]);
    expect(balancer.backEnds()[0]).toEqual({ address: a, state: 'down', reason: 'silent' });
    expect(at(2200, good(a))).toEqual([]);
    expect(at(2400, good(a))).toEqual([`to ${a}, ${b}`]);
  });

  it('believes one refusal, and not the silence of a host that limits its refusals', () => {
    const { at } = running();
    expect(at(100, { kind: 'refused', servers: [a] })).toEqual([`to ${b}`, `forget ${a}`]);
    const results = [good(a), good(a), bad(a, REFUSED), good(a), good(a)];
    expect(results.flatMap((result, i) => at(1000 * (i + 1), result))).toEqual([]);
    expect([at(6000, good(a)), at(6200, good(a))]).toEqual([[], [`to ${a}, ${b}`]]);
  });

  it('leaves its clients to a drained back end for `drain`, and none to one that leaves', () => {
    const { at, balancer } = running();
    expect(at(10, { kind: 'plan', plan: planOf(`drained: [${a}]`) })).toEqual([`to ${b}`]);
    expect(balancer.backEnds()[0]?.state).toBe('drains');
    expect(at(30_009, { kind: 'wake' })).toEqual([]);
    expect(at(30_010, { kind: 'wake' })).toEqual([`forget ${a}`]);
    expect(balancer.backEnds()[0]?.state).toBe('drained');
    const plan = planOf(`to: [${a}]`);
    expect(at(30_020, { kind: 'plan', plan })).toEqual([`to ${a}`, `forget ${b}`]);
  });

  it('uses the fallback only while nothing else works', () => {
    const { at } = running(planOf(`to: [${a}]`, `fallback: [${c}]`, 'check: { port: 1, rise: 1 }'));
    expect(at(2, bad(a, REFUSED))).toEqual([`to ${c}`, `forget ${a}`]);
    expect(at(3, good(a))).toEqual([`to ${a}`, `forget ${c}`]);
  });
});

describe('the rules for nft', () => {
  it('move only the clients of a back end that goes, with `algorithm: hash`', () => {
    const plan = planOf(`to: [${a}, ${b}, ${c}]`, 'algorithm: hash', `weights: { "${a}": 2 }`);
    const slots = (count: number): readonly string[] =>
      [...tableText(plan, plan.servers.slice(0, count)).matchAll(/\d : ([\d.]+) /g)].map(
        ([, address]) => `${address}:53`,
      );
    const before = slots(3);
    const after = slots(2);
    expect(before.filter((name, i) => name !== after[i] && name !== c)).toEqual([]);
    const shares = [a, b, c].map((name) => before.filter((it) => it === name).length / 64);
    expect(shares.map(Math.round)).toEqual([2, 1, 1]);
  });

  it('name the back ends that have refused', () => {
    const answer = 'elements = { 192.0.2.11 . 53 expires 820ms,\n 2001:db8::1 . 514 expires 1s }';
    expect(readRefusals(answer)).toEqual([a, '2001:db8::1:514']);
  });
});

describe('`mode: udp` in the configuration', () => {
  it.each([
    ['to: [127.0.0.1:53]', 'is a loopback address'],
    ['to: ["[2001:db8::1]:53"]', 'is IPv6, and no address of `listen` is'],
    ['listen: [192.0.2.1:53, "[2001:db8::1]:53"]', 'is IPv6, and no back end is'],
    ['client-address: proxy-protocol', '`source` works'],
    ['check: { dns: "a b" }', 'must be a domain'],
    ['check: { dns: example.org, port: 53 }', 'cannot be combined'],
    ['sticky: cookie', 'works for `mode: udp`'],
  ])('refuses %s', (line, message) => {
    expect(() => sampleFarm('mode: udp', line)).toThrow(message);
  });

  it.each(['also-tcp: true', 'check: { dns: . }', 'client-address: source'])(
    'is needed for %s',
    (line) => expect(() => sampleFarm(line)).toThrow('needs `mode: udp`'),
  );

  it('is refused until all nodes know it', () => {
    const text = 'farms: { dns: { on: [alpha], listen: [192.0.2.1:53], to: dns, mode: udp } }';
    const paths = newerSettings(text, { level: 11 }).map(({ path }) => path.join('.'));
    expect(paths).toEqual(['farms.dns.mode']);
  });
});
