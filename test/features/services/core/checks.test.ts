import { beforeEach, describe, expect, test } from 'vitest';
import { instant } from '../../../../src/base/instant.ts';
import { Checks, type ChecksEffect } from '../../../../src/features/services/core/checks.ts';
import type { CheckOrder } from '../../../../src/features/services/core/watched-check.ts';
import type { ServiceStatus } from '../../../../src/features/services/model/catalog.ts';
import type { ProbeKind } from '../../../../src/features/services/model/registration.ts';

const heartbeat = { kind: 'heartbeat', ttlMs: 1000 } as const;
const tcp: ProbeKind = { kind: 'tcp', host: '192.0.2.1', port: 80, everyMs: 5000, timeoutMs: 100 };

function order(over: Partial<CheckOrder> = {}): CheckOrder {
  const usual = { key: 'web', kind: heartbeat, status: 'passing', output: '' } as const;
  return { ...usual, fall: 1, rise: 1, isShared: false, ...over };
}

let checks: Checks;
let now: number;

beforeEach(() => {
  checks = new Checks();
  now = 1000;
});

function feed(input: Parameters<Checks['step']>[0]): readonly ChecksEffect[] {
  return checks.step(input, instant(now));
}

function beat(status: ServiceStatus = 'passing', key = 'web'): readonly ChecksEffect[] {
  return feed({ kind: 'beat', key, result: { status, output: '' } });
}

/** Wakes the machine at each of its deadlines until then. */
function run(untilMs: number): readonly string[] {
  const found: string[] = [];
  for (let at = checks.deadline(); at !== undefined && at <= untilMs; at = checks.deadline()) {
    now = Math.max(now, at);
    for (const effect of feed({ kind: 'wake' })) found.push(`${now} ${textOf(effect)}`);
  }
  now = untilMs;
  return found;
}

function textOf(effect: ChecksEffect): string {
  return effect.kind === 'probe'
    ? `probe ${effect.order.key}`
    : `report ${effect.order.key} ${effect.result.status}`;
}

function answer(effects: readonly ChecksEffect[], isTaken = true): readonly ChecksEffect[] {
  return effects.flatMap((effect) =>
    effect.kind === 'report' ? feed({ kind: 'reported', id: effect.id, isTaken }) : [],
  );
}

describe('heartbeats', () => {
  test('that come in time are never reported', () => {
    feed({ kind: 'orders', orders: [order()] });
    for (let i = 0; i < 100; i += 1) {
      expect(run(now + 900)).toEqual([]);
      expect(beat()).toEqual([]);
    }
  });

  test('that stay away are reported once', () => {
    feed({ kind: 'orders', orders: [order()] });
    run(1500);
    beat();
    expect(run(2499)).toEqual([]);
    now = 2500;
    const effects = feed({ kind: 'wake' });
    expect(effects).toMatchObject([
      { kind: 'report', result: { status: 'critical', output: 'no heartbeat for 1 s' } },
    ]);
    answer(effects);
    feed({ kind: 'orders', orders: [order({ status: 'critical' })] });
    expect(run(60_000)).toEqual([]);
  });

  test('begin with the last status and their whole time when the process or the agent restarts', () => {
    feed({ kind: 'orders', orders: [order()] });
    expect(run(1999)).toEqual([]);
    expect(checks.resultOf('web')?.status).toBe('passing');
    // The same registration once more, as after a restart of the agent.
    feed({ kind: 'orders', orders: [order()] });
    expect(beat()).toEqual([]);
  });

  test('cost one entry in the queue, however many come', () => {
    const orders = Array.from({ length: 10_000 }, (_, i) => order({ key: `web${i}` }));
    feed({ kind: 'orders', orders });
    for (let i = 0; i < 50_000; i += 1) {
      now += 0.05;
      expect(beat('passing', `web${i % 10_000}`)).toEqual([]);
    }
    expect(run(now + 400)).toEqual([]);
  });
});

describe('reports', () => {
  test('are repeated until the agent takes them, with growing pauses, and then have the newest status', () => {
    feed({ kind: 'orders', orders: [order()] });
    const first = beat('critical');
    expect(first.map(textOf)).toEqual(['report web critical']);
    expect(answer(first, false)).toEqual([]);
    beat('warning');
    expect(run(1249)).toEqual([]);
    now = 1250;
    const second = feed({ kind: 'wake' });
    expect(second.map(textOf)).toEqual(['report web warning']);
    answer(second, false);
    expect(checks.deadline()).toBe(1750);
  });

  test('of a status that changed while an earlier report was on its way follow it', () => {
    feed({ kind: 'orders', orders: [order()] });
    const first = beat('critical');
    expect(beat('passing')).toEqual([]);
    expect(answer(first).map(textOf)).toEqual(['report web passing']);
  });

  test('are sent again when the cluster has another status, as after the node has joined again', () => {
    feed({ kind: 'orders', orders: [order({ status: 'critical' })] });
    answer(beat());
    feed({ kind: 'orders', orders: [order()] });
    for (let i = 0; i < 20; i += 1) {
      run(now + 900);
      beat();
    }
    const again = feed({ kind: 'orders', orders: [order({ status: 'critical' })] });
    expect(again.map(textOf)).toEqual(['report web passing']);
  });

  test('do not flood the agent: eight are on their way at a time', () => {
    const orders = Array.from({ length: 100 }, (_, i) => order({ key: `web${i}` }));
    feed({ kind: 'orders', orders });
    now = 2000;
    let sent = feed({ kind: 'wake' });
    const reported = new Set<string>();
    while (sent.length > 0) {
      expect(sent.length).toBeLessThanOrEqual(8);
      for (const effect of sent) reported.add(effect.order.key);
      sent = answer(sent);
    }
    expect(reported.size).toBe(100);
  });
});

describe('probes', () => {
  const web = order({ kind: tcp, status: 'critical', fall: 2, rise: 2 });

  function probed(status: ServiceStatus): readonly string[] {
    return feed({ kind: 'probed', key: 'web', result: { status, output: '' } }).map(textOf);
  }

  test('of a new instance begin immediately; those of a new process are spread over their interval', () => {
    const many = Array.from({ length: 50 }, (_, i) => ({ ...web, key: `old${i}` }));
    expect(feed({ kind: 'orders', orders: many })).toEqual([]);
    expect(feed({ kind: 'orders', orders: [...many, web] }).map(textOf)).toEqual(['probe web']);
    const times = new Set(run(6000).map((line) => line.split(' ')[0]));
    expect(times.size).toBeGreaterThan(25);
  });

  test('change the status after some equal results in a row, and a doubt is resolved within a second', () => {
    feed({ kind: 'orders', orders: [] });
    feed({ kind: 'orders', orders: [web] });
    expect(probed('passing')).toEqual([]);
    expect(run(2000)).toEqual(['2000 probe web']);
    expect(probed('critical')).toEqual([]);
    expect(run(7000)).toEqual(['7000 probe web']);
    expect(probed('passing')).toEqual([]);
    expect(run(8000)).toEqual(['8000 probe web']);
    expect(probed('passing')).toEqual(['report web passing']);
  });

  test('that several nodes share are reported once by each, also if the status is the same', () => {
    feed({ kind: 'orders', orders: [] });
    feed({ kind: 'orders', orders: [{ ...web, status: 'passing', isShared: true }] });
    const first = feed({ kind: 'probed', key: 'web', result: { status: 'passing', output: '' } });
    expect(first.map(textOf)).toEqual(['report web passing']);
    answer(first);
    expect(run(20_000)).toEqual(['6000 probe web']);
  });

  test('end with the instance', () => {
    feed({ kind: 'orders', orders: [] });
    feed({ kind: 'orders', orders: [web] });
    feed({ kind: 'orders', orders: [] });
    expect(probed('passing')).toEqual([]);
    expect(run(60_000)).toEqual([]);
    expect(checks.deadline()).toBeUndefined();
  });
});
