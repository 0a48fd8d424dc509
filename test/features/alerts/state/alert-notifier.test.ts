import { describe, expect, test } from 'vitest';
import { instant } from '../../../../src/base/instant.ts';
import { alertProtocol } from '../../../../src/features/alerts/model/protocol.ts';
import type { AlertNotification, AlertStatus } from '../../../../src/features/alerts/model.ts';
import { AlertNotifier } from '../../../../src/features/alerts/state/alert-notifier.ts';
import type { ClusterEvent, Happening } from '../../../../src/model/event.ts';
import { instanceId, nodeId } from '../../../../src/model/ids.ts';
import { configOf } from '../../../cli/support/status-fixture.ts';

const alpha = nodeId('alpha');
const start = 1_700_000_000_000;
const lost = (name = 'alpha'): Happening => ({
  kind: 'node-lost',
  node: nodeId(name),
  incarnation: 5,
});
const failed = (name: string): Happening => ({
  kind: 'failed',
  instance: instanceId(name),
  node: alpha,
  action: 'monitor',
  exitCode: 1,
  text: 'x',
});

function numbersFrom(first: number): () => number {
  let next = first;
  return () => next++;
}

/** A history, the log, and a leader that tells. */
class World {
  now = 1000;
  events: ClusterEvent[] = [];
  statuses: readonly AlertStatus[] = [];
  readonly sent: string[] = [];
  readonly config;
  notifier = new AlertNotifier({ nextId: numbersFrom(1) });
  running: AlertNotification[] = [];
  writes = 0;

  constructor(alerts: string) {
    const site =
      'resources: { web: { agent: "systemd:web" }, db: { agent: "systemd:db" } }\ngroups: { site: { members: [web] } }';
    this.config = configOf(`cluster: demo\n${site}\nalerts:\n${alerts}\n`);
  }

  happen(...whats: readonly Happening[]): void {
    for (const what of whats) {
      const number = (this.events.at(-1)?.number ?? 0) + 1;
      this.events.push({ number, index: number, atMs: this.wallMs, what });
    }
    this.look();
  }

  get wallMs(): number {
    return start + this.now;
  }

  look(): void {
    const effects = this.notifier.advance(
      { statuses: this.statuses },
      {
        now: instant(this.now),
        config: this.config,
        lastEvent: this.events.at(-1)?.number ?? 0,
        eventsAfter: (after) => this.events.filter(({ number }) => number > after),
        wallMs: this.wallMs,
      },
    );
    for (const effect of effects) {
      const notification = alertProtocol.callIn(effect);
      if (notification !== undefined) this.running.push(notification);
      else if (effect.kind === 'append') {
        this.statuses = effect.command.alerts;
        this.writes += 1;
      }
    }
  }

  answer(succeeded: boolean, left: readonly string[] = []): void {
    const reason = left.length > 0 ? `${left.join()}: no route` : succeeded ? '' : 'no route';
    const notification = this.running.shift();
    if (notification === undefined) throw new Error('nothing is being sent');
    const numbers = notification.events.map(({ number }) => number).join('+');
    const to = notification.only === undefined ? '' : ` to ${notification.only.join()}`;
    this.sent.push(`${notification.alert.id} ${numbers}${to}${succeeded ? '' : ' failed'}`);
    this.notifier.sent(notification.id, { succeeded, reason, left }, instant(this.now));
    this.look();
  }

  /** Lets time pass as the driver does: woken at each deadline. */
  pass(ms: number): void {
    const end = this.now + ms;
    for (let wakes = 0; ; wakes += 1) {
      expect(wakes).toBeLessThan(1000);
      const next = this.notifier.deadline();
      if (next === undefined || next > end) break;
      expect(next).toBeGreaterThan(this.now);
      this.now = next;
      this.look();
    }
    this.now = end;
  }
}

const script = (more = ''): string => `  ops: { script: /x${more} }`;

describe('the notifier of alerts', () => {
  test('tells one event after the other, and the next only when the last one has arrived', () => {
    const world = new World(script());
    world.happen(lost(), failed('web'), lost('bravo'));
    expect(world.running).toHaveLength(1);
    for (let i = 0; i < 3; i += 1) world.answer(true);
    expect(world.sent).toEqual(['ops 1', 'ops 2', 'ops 3']);
    expect(world.running).toEqual([]);
    world.pass(5000);
    expect(world.statuses).toEqual([{ alert: 'ops', told: 3 }]);
    expect(world.writes).toBeLessThanOrEqual(2);
    expect(world.notifier.deadline()).toBeUndefined();
  });

  test('tries again ever more slowly, keeps the order, and says in the log that it is in trouble', () => {
    const world = new World(script());
    world.happen(lost(), failed('web'));
    world.answer(false);
    expect(world.statuses).toEqual([]);
    world.pass(1000);
    world.answer(false);
    expect(world.statuses).toMatchObject([{ told: 0, trouble: { reason: 'no route' } }]);
    world.pass(1900);
    expect(world.running).toEqual([]);
    world.pass(100);
    world.answer(true);
    world.answer(true);
    world.pass(1000);
    expect(world.sent).toEqual(['ops 1 failed', 'ops 1 failed', 'ops 1', 'ops 2']);
    expect(world.statuses).toEqual([{ alert: 'ops', told: 2 }]);
  });

  test('who was not told is tried alone for a while, then nobody waits for them', () => {
    const world = new World(script());
    world.happen(lost(), failed('web'), failed('db'));
    world.answer(true, ['bad', 'worse']);
    world.pass(1000);
    world.answer(true, ['worse']);
    world.pass(2000);
    world.answer(false);
    expect(world.statuses).toMatchObject([{ told: 0, trouble: { reason: 'no route' } }]);
    world.pass(4000);
    world.answer(false);
    world.answer(true, ['worse']);
    const first = ['ops 1', 'ops 1 to bad,worse', 'ops 1 to worse failed', 'ops 1 to worse failed'];
    expect(world.sent).toEqual([...first, 'ops 2']);
    world.answer(true);
    world.pass(1000);
    expect(world.statuses).toEqual([{ alert: 'ops', told: 3 }]);
  });

  test('such a trouble ends also when somebody has tried it out', () => {
    const world = new World(script());
    world.happen(lost());
    world.answer(true, ['bad']);
    for (const ms of [1000, 2000, 4000]) {
      world.pass(ms);
      world.answer(true, ['bad']);
    }
    world.pass(1000);
    expect(world.statuses).toMatchObject([{ told: 1, trouble: { reason: 'bad: no route' } }]);
    world.notifier.tested('ops', '');
    world.look();
    world.pass(2000);
    expect(world.statuses).toEqual([{ alert: 'ops', told: 1 }]);
  });

  test('an alert that fails when somebody tries it out is in trouble, until it reaches all', () => {
    const world = new World(script());
    world.happen(lost());
    world.answer(true);
    world.pass(2000);
    world.notifier.tested('ops', 'no sendmail');
    world.look();
    world.pass(2000);
    expect(world.statuses).toMatchObject([{ told: 1, trouble: { reason: 'no sendmail' } }]);
    world.happen(lost('bravo'));
    world.answer(true);
    world.pass(2000);
    expect(world.statuses).toEqual([{ alert: 'ops', told: 2 }]);
  });

  test('another leader goes on where the log says, and late answers mean nothing to it', () => {
    const world = new World(script());
    world.happen(lost());
    world.answer(true);
    world.happen(lost('bravo'));
    const late = world.running[0]?.id ?? 0;
    world.running = [];
    world.notifier = new AlertNotifier({ nextId: numbersFrom(1000) });
    world.look();
    world.notifier.sent(late, { succeeded: true, reason: '' }, instant(1));
    world.answer(true);
    expect(world.sent).toEqual(['ops 1', 'ops 2']);
  });

  test('kinds, nodes and resources choose; a group stands for all that is in it', () => {
    const world = new World(
      [
        '  a: { script: /x, on: [node], nodes: [bravo] }',
        '  b: { script: /x, on: [resource], resources: [site] }',
        '  c: { script: /x, on: [alert] }',
      ].join('\n'),
    );
    world.happen(lost(), lost('bravo'), failed('db'), failed('web'));
    world.happen({ kind: 'alert-failed', alert: 'c', text: 'x' });
    world.happen({ kind: 'alert-failed', alert: 'a', text: 'x' });
    while (world.running.length > 0) world.answer(true);
    expect(world.sent.toSorted()).toEqual(['a 2', 'b 4', 'c 6']);
  });

  test('a letter gathers what happens within seconds; what fails is told together with what came since', () => {
    const world = new World('  ops: { mail: [ops@example.org] }');
    world.happen(lost());
    world.pass(2000);
    world.happen(failed('web'));
    expect(world.running).toEqual([]);
    world.pass(3000);
    world.answer(false);
    world.happen(lost('bravo'));
    world.pass(1000);
    world.answer(true);
    expect(world.sent).toEqual(['ops 1+2 failed', 'ops 1+2+3']);
  });

  test('a letter does not wait for the time of an event that a wrong clock has dated a day ahead', () => {
    const world = new World('  ops: { mail: [ops@example.org] }');
    world.events.push({ number: 1, index: 1, atMs: world.wallMs + 86_400_000, what: lost() });
    world.look();
    world.pass(5000);
    expect(world.running).toHaveLength(1);
  });

  test('what is too old, or forgotten by the cluster, is given up and counted', () => {
    const world = new World(script(', give-up-after: 1min'));
    world.happen(lost(), failed('web'));
    world.answer(false);
    world.pass(1000);
    world.answer(false);
    world.running = [];
    world.pass(59_500);
    while (world.running.length > 0) world.answer(false);
    world.pass(70_000);
    world.happen(lost('bravo'));
    world.pass(60_000);
    while (world.running.length > 0) world.answer(true);
    world.pass(1000);
    expect(world.sent.at(-1)).toBe('ops 3');
    expect(world.statuses).toEqual([{ alert: 'ops', told: 3, missed: 2 }]);
    const number = 1000;
    world.events = [{ number, index: number, atMs: world.wallMs, what: lost() }];
    world.look();
    world.answer(true);
    world.pass(1000);
    expect(world.statuses).toEqual([{ alert: 'ops', told: 1000, missed: 2 + 996 }]);
  });

  test('events that concern nobody cost next to no entries of the log', () => {
    const world = new World(script(', on: [fencing]'));
    for (let i = 0; i < 900; i += 1) {
      world.happen(lost());
      world.pass(20);
    }
    expect(world.writes).toBe(3);
    expect(world.running).toEqual([]);
  });
});
