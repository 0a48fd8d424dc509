import { describe, expect, test } from 'vitest';
import { addMs, type Instant, instant } from '../../../../src/base/instant.ts';
import {
  FarmController,
  type FarmEffect,
  type FarmInput,
} from '../../../../src/features/farms/core/farm-controller.ts';
import {
  fileText,
  readSettings,
  settingsText,
} from '../../../../src/features/farms/core/haproxy-file.ts';
import type { FarmServer } from '../../../../src/features/farms/core/wanted-servers.ts';
import { fc, runs } from '../../../properties.ts';
import { sampleFarm } from './sample-farm.ts';
import { SimulatedHaproxy } from './simulated-haproxy.ts';

const DRAIN_MS = 5000;
const settingsWith = (digest: string): string =>
  settingsText(sampleFarm('check: { http: / }', 'sticky: cookie'), {
    cluster: 'demo',
    clusterId: '5c0f',
    filesDigest: digest,
  });
const server = (number: number, share = 1): FarmServer => ({
  name: `192.0.2.${number}:80`,
  share,
  note: undefined,
});

/** A controller with its HAProxy, in virtual time. */
class Bench {
  readonly haproxy: SimulatedHaproxy;
  readonly controller = new FarmController();
  now: Instant = instant(0);
  #settings = settingsWith('');
  #servers: readonly FarmServer[];
  /** Answers to lose from now on. */
  lost = 0;
  asked = 0;

  constructor(servers: readonly FarmServer[]) {
    this.#servers = servers;
    this.haproxy = new SimulatedHaproxy(fileText(this.#settings, servers));
    this.want(servers);
  }

  want(servers: readonly FarmServer[], settings: string = this.#settings): void {
    this.#settings = settings;
    this.#servers = servers.length === 0 ? this.#servers : servers;
    this.haproxy.file = fileText(settings, this.#servers);
    const balancer = { settings: readSettings(settings), servers, drainMs: DRAIN_MS };
    this.feed({ kind: 'wanted', balancer });
  }

  feed(input: FarmInput): void {
    const queue = [input];
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      for (const effect of this.controller.step(next, this.now)) {
        const answer = this.#perform(effect);
        if (answer !== undefined) queue.push(answer);
      }
    }
  }

  #perform(effect: FarmEffect): FarmInput | undefined {
    if (effect.kind === 'reload') {
      this.haproxy.reload();
      return undefined;
    }
    if (effect.kind === 'save-states') return undefined;
    this.asked += 1;
    if (effect.kind === 'ask-main') return { kind: 'main-answer', text: this.haproxy.processes() };
    const text = this.haproxy.answer(effect.commands);
    const isLost = this.lost > 0;
    if (isLost) this.lost -= 1;
    return { kind: 'answer', id: effect.id, text: isLost ? text?.slice(0, 40) : text };
  }

  pass(ms: number): void {
    const end = addMs(this.now, ms);
    for (;;) {
      const at = this.controller.deadline();
      if (at === undefined || at > end) break;
      this.now = at;
      this.feed({ kind: 'wake' });
    }
    this.now = end;
  }
}

describe('the controller of a balancer', () => {
  test('adds and removes back ends without a reload, in each section that has them', () => {
    const bench = new Bench([server(1), server(2)]);
    bench.want([server(2), server(3, 4)]);
    for (const section of ['shop', 'shop-unchecked']) {
      expect(bench.haproxy.servers(section)).toEqual(['192.0.2.2:80 1', '192.0.2.3:80 4']);
    }
    expect(bench.haproxy.reloads).toBe(0);
    bench.pass(1000);
    expect(bench.controller.backEnds()).toEqual([
      { address: '192.0.2.2:80', state: 'up' },
      { address: '192.0.2.3:80', state: 'up' },
    ]);
  });

  test('gives the connections of a back end that leaves their time, and ends them then', () => {
    const bench = new Bench([server(1), server(2)]);
    bench.haproxy.connect('shop', '192.0.2.1:80', 3);
    bench.want([server(2)]);
    bench.pass(DRAIN_MS - 1000);
    expect(bench.haproxy.cut).toBe(0);
    expect(bench.controller.backEnds()).toContainEqual({
      address: '192.0.2.1:80',
      state: 'leaves',
    });
    bench.pass(3000);
    expect(bench.haproxy.cut).toBe(3);
    expect(bench.controller.backEnds()).toHaveLength(1);
  });

  test('gives a back end that leaves and does not work no time', () => {
    const bench = new Bench([server(1), server(2)]);
    bench.haproxy.connect('shop', '192.0.2.1:80', 3);
    bench.haproxy.dead.add('192.0.2.1:80');
    bench.pass(3000);
    expect(bench.controller.backEnds()).toContainEqual({
      address: '192.0.2.1:80',
      state: 'down',
      reason: 'Layer4 connection problem, "refused"',
    });
    bench.want([server(2)]);
    bench.pass(1000);
    expect(bench.controller.backEnds()).toHaveLength(1);
  });

  test('keeps the last back ends when none is left', () => {
    const bench = new Bench([server(1), server(2)]);
    bench.want([]);
    bench.pass(60_000);
    expect(bench.haproxy.servers('shop')).toHaveLength(2);
  });

  test('reloads for other settings once, and says so if they do not take effect', () => {
    const bench = new Bench([server(1)]);
    bench.want([server(1)], settingsWith('new'));
    bench.pass(5000);
    expect(bench.haproxy.reloads).toBe(1);
    expect(bench.controller.isStuck(bench.now)).toBe(false);
    // A port is in use: HAProxy goes on as it was.
    bench.haproxy.start = () => {};
    bench.want([server(1)], settingsWith('newer'));
    bench.pass(11_000);
    expect(bench.haproxy.reloads).toBe(4);
    expect(bench.controller.isStuck(bench.now)).toBe(true);
  });

  test('asks seldom while nothing changes', () => {
    const bench = new Bench([server(1)]);
    bench.pass(1000);
    const before = bench.asked;
    bench.pass(60_000);
    expect(bench.asked - before).toBeLessThanOrEqual(31);
  });

  type Event =
    | { readonly kind: 'want'; readonly numbers: readonly number[]; readonly share: number }
    | { readonly kind: 'settings'; readonly digest: string }
    | { readonly kind: 'lose'; readonly answers: number }
    | { readonly kind: 'restart' }
    | { readonly kind: 'kill' }
    | { readonly kind: 'reload' }
    | { readonly kind: 'clients'; readonly number: number; readonly clients: number }
    | { readonly kind: 'pass'; readonly ms: number };

  const event: fc.Arbitrary<Event> = fc.oneof(
    fc.record({
      kind: fc.constant('want' as const),
      numbers: fc.uniqueArray(fc.integer({ min: 1, max: 9 })),
      share: fc.integer({ min: 0, max: 3 }),
    }),
    fc.record({ kind: fc.constant('settings' as const), digest: fc.constantFrom('a', 'b', 'c') }),
    fc.record({ kind: fc.constant('lose' as const), answers: fc.integer({ min: 1, max: 3 }) }),
    fc.constantFrom({ kind: 'restart' }, { kind: 'kill' }, { kind: 'reload' }),
    fc.record({
      kind: fc.constant('clients' as const),
      number: fc.integer({ min: 1, max: 9 }),
      clients: fc.integer({ min: 0, max: 2 }),
    }),
    fc.record({ kind: fc.constant('pass' as const), ms: fc.integer({ min: 0, max: 4000 }) }),
  );

  function happen(item: Event, bench: Bench, wanted: readonly FarmServer[]): void {
    const { haproxy } = bench;
    switch (item.kind) {
      case 'want':
        return bench.want(item.numbers.length === 0 ? [] : wanted);
      case 'settings':
        return bench.want(wanted, settingsWith(item.digest));
      case 'lose':
        bench.lost = item.answers;
        return;
      case 'restart':
        return haproxy.start();
      case 'kill':
        return haproxy.kill();
      case 'reload':
        return haproxy.reload();
      case 'clients':
        return haproxy.connect('shop', `192.0.2.${item.number}:80`, item.clients);
      case 'pass':
        return bench.pass(item.ms);
    }
  }

  test('reaches the wanted back ends whatever is lost, restarted or reloaded on the way', () => {
    fc.assert(
      fc.property(fc.array(event, { maxLength: 30 }), (events) => {
        const bench = new Bench([server(1)]);
        let wanted: readonly FarmServer[] = [server(1)];
        for (const item of events) {
          if (item.kind === 'want' && item.numbers.length > 0) {
            wanted = item.numbers.map((number) => server(number, item.share));
          }
          happen(item, bench, wanted);
        }
        if (!bench.haproxy.runs) bench.haproxy.start();
        bench.want(wanted);
        bench.pass(DRAIN_MS + 70_000);
        const expected = wanted.map(({ name, share }) => `${name} ${share}`).toSorted();
        expect(bench.haproxy.servers('shop')).toEqual(expected);
        expect(bench.haproxy.servers('shop-unchecked')).toEqual(expected);
        expect(bench.controller.backEnds()).toHaveLength(wanted.length);
      }),
      runs(200),
    );
  });
});
