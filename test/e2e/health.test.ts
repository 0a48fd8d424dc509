/**
 * `health:` against a real nginx, in README's pair with a warm standby. Each test prints for how long a client outside got no answer.
 * HOLDFAST_SATURATE_S sets the time of saturated processors.
 */

import { availableParallelism } from 'node:os';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { Happening } from '../../src/model/event.ts';
import { happeningText } from '../../src/model/event-text.ts';
import { startBurners } from '../lab/burners.ts';
import type { Host } from '../lab/host.ts';
import { webConfiguration } from '../lab/web.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, TestCluster, webConfig } from './cluster.ts';

const saturatedSeconds = Number(process.env.HOLDFAST_SATURATE_S ?? 20);
const config = webConfig('default').replace(
  'web] }',
  'web], overlap: allowed, warm-standby: true, health: { check: http, start-period: 3s } }',
);

let cluster: TestCluster;
let owner: Host;
let standby: Host;
let after = 0;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `health-${process.pid % 100_000}`, hosts: 2, config });
  await cluster.until(
    'the check has passed from everywhere',
    ({ checks }) => checks?.[0]?.passed.length === 3,
  );
});
afterAll(() => cluster?.down());

beforeEach(async () => {
  for (const host of cluster.hosts) await firewall(host, 'input', '');
  await untilCodes([], ['service-braked']);
  await cluster.post('/v1/cleanup', {});
  await cluster.untilCalm();
  owner = await cluster.activeHost('ip');
  standby = cluster.hosts.find((host) => host !== owner) ?? expect.fail('no other host');
  after = await cluster.lastEvent();
});

/** Replaces the one rule of a host. */
async function firewall(host: Host, hook: 'input' | 'output', rule: string): Promise<void> {
  const table = `table inet fault { chain fault { type filter hook ${hook} priority 0; ${rule}\n}\n}`;
  await host.execOrThrow(['nft', '-f', '-'], {
    input: `table inet fault\ndelete table inet fault\n${table}\n`,
  });
}

async function signalNginx(host: Host, signal: 'STOP' | 'HUP'): Promise<void> {
  await host.execOrThrow([
    'sh',
    '-c',
    `pid=$(cat /run/web.pid); kill -${signal} $pid ${signal === 'STOP' ? '$(pgrep -P $pid)' : ''}`,
  ]);
}

/** Waits until both nodes show exactly these problems of checks. */
async function untilCodes(
  codes: readonly string[],
  ignored: readonly string[] = [],
): Promise<void> {
  for (const host of cluster.hosts) {
    await cluster.until(
      `the problems are ${codes}`,
      (status) => {
        const found = problemsOf(status).filter(
          ({ about, code }) => about === 'site' && !ignored.includes(code),
        );
        return String(found.map(({ code }) => code).toSorted()) === String(codes);
      },
      { host, timeoutMs: 60_000 },
    );
  }
}

async function happenings(): Promise<readonly Happening[]> {
  return (await cluster.events(undefined, after)).map(({ what }) => what);
}

async function starts(): Promise<readonly string[]> {
  return (await happenings()).flatMap((what) =>
    what.kind === 'done' && what.action === 'start'
      ? [`${what.instance.split(':')[0]} ${what.node}`]
      : [],
  );
}

/** Causes a fault, and waits until the standby answers. */
async function untilMoved(fault: () => Promise<void>): Promise<void> {
  const client = await cluster.lab.observe({ address: floatingIp, intervalMs: 20 });
  await client.waitForAnswer({ from: owner.name });
  await fault();
  await client.waitForAnswer({ from: standby.name, timeoutMs: 30_000 });
  const { gaps, overlaps } = await client.stop();
  expect(overlaps).toEqual([]);
  const seenMs = Math.max(...gaps.map(({ durationMs }) => durationMs));
  const { what } = await cluster.untilEvent(
    ({ what }) => what.kind === 'answered' && !what.isCopy,
    after,
  );
  console.log(`the client waited ${Math.round(seenMs)} ms; ${happeningText(what)}`);
}

test('a stopped nginx gives its address to the standby, and is killed and started again', async () => {
  await untilMoved(() => signalNginx(owner, 'STOP'));
  await cluster.untilEvent(({ what }) => what.kind === 'answered' && what.isCopy, after, 30_000);
  expect(await starts()).toEqual([`ip ${standby.name}`, `web ${owner.name}`]);
});

test.each([
  'iifname != lo tcp dport 80 drop',
  'tcp dport 80 drop',
  'iifname != lo tcp dport 80 reject with tcp reset',
])('the address leaves a node with the rule `%s`', async (rule) => {
  await untilMoved(() => firewall(owner, 'input', rule));
  expect((await starts()).filter((text) => text.startsWith('ip'))).toEqual([`ip ${standby.name}`]);
});

test.each([
  ['output', `ip daddr ${floatingIp} tcp dport 80 drop`],
  ['output', `ip daddr ${floatingIp} tcp dport 80 reject`],
  ['input', `ip saddr ${floatingIp} drop`],
  ['input', `ip saddr ${floatingIp} tcp sport 80 drop`],
] as const)('the only observer decides nothing with the %s rule `%s`', async (hook, rule) => {
  await firewall(standby, hook, rule);
  await untilCodes(['check-doubtful']);
  await follow(owner, {
    code: 'check-doubtful',
    proposes: `on ${standby.name}: nft list ruleset && ip route`,
    on: [standby],
    shows: /chain fault/,
  });
  expect(await happenings()).toEqual([]);
});

test('the address leaves a node whose answers take a wrong route', async () => {
  const ip = (line: string) => owner.execOrThrow(['ip', ...line.split(' ')]);
  await ip('route add default via 10.77.0.250 table 100');
  await untilMoved(async () => void (await ip(`rule add from ${floatingIp} table 100`)));
  await ip('rule delete table 100');
});

test('the only observer decides nothing with a wrong route', async () => {
  await standby.execOrThrow(['ip', 'route', 'add', floatingIp, 'via', '10.77.0.250']);
  await untilCodes(['check-doubtful']);
  await follow(owner, {
    code: 'check-doubtful',
    proposes: `on ${standby.name}: nft list ruleset && ip route`,
    on: [standby],
    shows: /via 10.77.0.250/,
  });
  await standby.execOrThrow(['ip', 'route', 'delete', floatingIp]);
  expect(await happenings()).toEqual([]);
});

test('status 500 on all nodes ends with the brake, and nginx still runs', async () => {
  const answerWith = async (from: number, to: number): Promise<void> => {
    const edit = ['sed', '-i', `s/return ${from}/return ${to}/`, webConfiguration];
    await Promise.all(cluster.hosts.map((host) => host.execOrThrow(edit)));
    await Promise.all(cluster.hosts.map((host) => signalNginx(host, 'HUP')));
  };
  await answerWith(200, 500);
  await cluster.untilEvent(
    ({ what }) => what.kind === 'unanswered' && what.step === 'brake' && !what.isCopy,
    after,
    60_000,
  );
  await untilCodes(['copy-unanswered', 'service-unanswered']);
  await cluster.untilCalm();
  const started = await starts();
  console.log((await happenings()).map(happeningText).join('\n'));
  expect(started.filter((text) => text.startsWith('ip')).length).toBeLessThanOrEqual(1);
  await answerWith(500, 200);
  await untilCodes([], ['service-braked']);
  expect(await starts()).toEqual(started);
});

test('saturated processors cause no move and no restart', {
  timeout: (saturatedSeconds + 120) * 1000,
}, async () => {
  const client = await cluster.lab.observe({ address: floatingIp, intervalMs: 100 });
  const burners = startBurners({ seconds: saturatedSeconds, count: 4 * availableParallelism() });
  const endsAt = performance.now() + saturatedSeconds * 1000;
  try {
    while (performance.now() < endsAt) await client.waitForAnswer({ from: owner.name });
  } finally {
    burners.stop();
    await client.stop();
  }
  expect(await starts()).toEqual([]);
});
