import { describe, expect, test } from 'vitest';
import { type ClusterEvent, type Happening, UNREPORTED } from '../../src/model/event.ts';
import { instanceId, type NodeId, nodeId, resourceId } from '../../src/model/ids.ts';
import { downtimesIn, downtimesOf, timelineOf } from '../../src/timeline/timeline.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const web = instanceId('web');
const reason = { rule: 'should-run', resource: resourceId('web') } as const;

function events(...list: readonly (readonly [atMs: number, what: Happening])[]): ClusterEvent[] {
  return list.map(([atMs, what], i) => ({ number: i + 1, index: i + 1, atMs, what }));
}

type Ordered = Extract<Happening, { kind: 'ordered' }>;

function ordered(action: Ordered['action'], node = alpha, instance = web): Happening {
  return { kind: 'ordered', decision: 1, order: 1, action, instance, node, reason };
}

function done(
  action: Ordered['action'],
  outcome: 'started' | 'stopped' | 'promoted',
  node = alpha,
  instance = web,
): Happening {
  return { kind: 'done', order: 1, action, instance, node, outcome, durationMs: 5 };
}

const brief = (list: readonly ClusterEvent[]) =>
  timelineOf(list, (instance) => instance !== instanceId('other')).map(
    ({ fromMs, untilMs, node, why }) => [fromMs, untilMs, node ?? 'away', why],
  );

describe('a timeline', () => {
  test('a node that continues alone ends no stay on a peer that was only cut off', () => {
    const list = events(
      [5, { kind: 'node-joined', node: alpha, incarnation: 3 }],
      [20, done('start', 'started')],
      [100, { kind: 'alone-begun', node: bravo, peer: alpha, hasBooted: true, report: 1 }],
      [200, { kind: 'node-joined', node: bravo, incarnation: 9 }],
    );
    expect(brief(list)).toEqual([[20, undefined, 'alpha', undefined]]);
  });

  const away = (list: readonly ClusterEvent[]) =>
    downtimesOf(list, () => true).map(({ fromMs, untilMs, isAtMost }) => [
      fromMs,
      untilMs,
      isAtMost,
    ]);

  test('a leader that was lost itself is no witness of the time of a loss', () => {
    const list = events(
      [10, { kind: 'leader-elected', node: alpha, term: 1 }],
      [2000, { kind: 'node-lost', node: bravo, incarnation: 2, silentMs: 1000 }],
      [3000, done('start', 'started')],
      [30_000, { kind: 'leader-elected', node: bravo, term: 2 }],
      [31_000, { kind: 'node-lost', node: alpha, incarnation: 3, silentMs: 30_000 }],
    );
    expect(away(list)).toEqual([[3000, undefined, true]]);
  });

  const alone = {
    kind: 'alone-begun',
    node: bravo,
    peer: alpha,
    hasBooted: false,
    report: 1,
  } as const;
  const startedAlone = {
    kind: 'alone-started',
    node: bravo,
    instance: web,
    reason,
    report: 2,
  } as const;

  test('a start that waited for the log ends with the loss of its node, unless that was alone or lost before', () => {
    const lost = { kind: 'node-lost', node: bravo, incarnation: 2, silentMs: 1000 } as const;
    const isOnBravo = (list: readonly ClusterEvent[]): boolean =>
      brief(list).some(([, untilMs, node]) => untilMs === undefined && node === bravo);
    expect(isOnBravo(events([100, startedAlone], [5000, lost]))).toBe(false);
    expect(isOnBravo(events([50, alone], [100, startedAlone], [5000, lost]))).toBe(true);
    const late = events([5000, lost], [6000, done('start', 'started')], [7000, startedAlone]);
    expect(timelineOf(late, () => true).at(-1)).toMatchObject({ node: alpha, also: [bravo] });
  });

  test('a late report of silence does not end what a later incarnation runs', () => {
    const peers = [{ node: alpha, incarnation: 3, silentMs: 3000 }];
    const list = events(
      [2000, { kind: 'node-joined', node: alpha, incarnation: 9, unnoticed: 3 }],
      [2100, done('start', 'started')],
      [3000, { kind: 'contact-lost', node: bravo, peers, report: 1 }],
    );
    expect(away(list)).toEqual([]);
  });

  describe('a report of silence about a node that was off later', () => {
    const silence = (node: NodeId, peer: NodeId): Happening => {
      const peers = [{ node: peer, incarnation: 3, silentMs: 1000 }];
      return { kind: 'contact-lost', node, peers, report: 1 };
    };
    const bravoLost = { kind: 'node-lost', node: bravo, incarnation: 3, silentMs: 1000 } as const;
    const elected = { kind: 'leader-elected', node: alpha, term: 2 } as const;
    const awayWith = (...between: readonly (readonly [number, Happening])[]) =>
      away(
        events(
          [20, done('start', 'started')],
          [2000, silence(bravo, alpha)],
          ...between,
          [90_000, { kind: 'node-joined', node: alpha, incarnation: 9, unnoticed: 3 }],
          [91_000, done('start', 'started')],
          [95_000, bravoLost],
        ),
      );

    test('dates its end if nothing shows that it continued', () => {
      const exact = [[1000, 91_000, undefined]];
      expect(awayWith()).toEqual(exact);
      const booted = { ...alone, node: alpha, peer: bravo, hasBooted: true };
      expect(awayWith([80_000, booted], [81_000, silence(alpha, bravo)])).toEqual(exact);
    });

    test('is only a bound if it was the reporter that was lost, or both saw the cut', () => {
      expect(awayWith([2100, bravoLost])).toEqual([[1000, 91_000, true]]);
      const unheard = { ...bravoLost, silentMs: 'unknown' } as const;
      expect(awayWith([2500, elected], [4000, unheard])).toEqual([[1000, 91_000, true]]);
      expect(awayWith([2100, silence(alpha, bravo)])).toEqual([[1000, 91_000, true]]);
    });

    test('is only a bound if the leader continued, or had lost the reporter before', () => {
      expect(awayWith([3000, ordered('probe')])).toEqual([[1000, 91_000, true]]);
      expect(awayWith([2500, elected], [3000, ordered('probe')])).toEqual([
        [1000, 91_000, undefined],
      ]);
      expect(awayWith([500, bravoLost])).toEqual([[1000, 91_000, true]]);
      const joined = { kind: 'node-joined', node: bravo, incarnation: 4 } as const;
      expect(awayWith([500, bravoLost], [600, joined])).toEqual([[1000, 91_000, undefined]]);
    });

    test('yields to a later sign of life', () => {
      const other = done('probe', 'stopped', alpha, instanceId('other'));
      expect(awayWith([2100, bravoLost], [60_000, other])).toEqual([[60_000, 91_000, true]]);
    });
  });

  test('a repeated start ends the outage that the end of a lease has begun', () => {
    const own = { node: alpha, report: 1 };
    const list = events(
      [20, done('start', 'started')],
      [100, { kind: 'lease-ended', ...own, incarnation: 3, stopped: [web], demoted: [] }],
      [1000, { kind: 'resumed', ...own, instance: web, action: 'start', downMs: 900 }],
    );
    expect(away(list)).toEqual([[100, 1000, undefined]]);
  });

  test('has an outage that becomes known after a start elsewhere', () => {
    const list = events(
      [100, alone],
      [110, startedAlone],
      [5000, done('start', 'started')],
      [9000, { ...alone, hasBooted: true }],
    );
    expect(away(list)).toEqual([[110, 5000, true]]);
  });

  test('ends no stay on the peer of a node that was alone, and has yet to report that', () => {
    const logged = events(
      [5, { kind: 'node-joined', node: alpha, incarnation: 3 }],
      [20, done('start', 'started')],
    );
    const unreported = events(
      [100, { ...alone, hasBooted: true }],
      [110, startedAlone],
      [900, { kind: 'alone-ended', node: bravo, stopped: [web], report: 3 }],
    ).map((event) => ({ ...event, number: UNREPORTED }));
    expect(
      brief([...logged, ...unreported])
        .at(-1)
        ?.slice(1, 3),
    ).toEqual([undefined, 'alpha']);
  });

  test('counts from the end of an incarnation that has undone a start before its result', () => {
    const ended = { node: alpha, incarnation: 3, stopped: [web], demoted: [], report: 1 };
    const list = events(
      [100, ordered('start')],
      [105, { kind: 'lease-ended', ...ended }],
      [110, done('start', 'started')],
      [9000, { kind: 'node-joined', node: alpha, incarnation: 9 }],
      [9100, done('start', 'started')],
    );
    expect(away(list)).toEqual([[105, 9100, undefined]]);
  });

  describe('an operation that ends just after the lease, on a node that later boots unnoticed', () => {
    const own = { node: alpha, report: 1 };
    const ended = { kind: 'lease-ended', ...own, incarnation: 3 } as const;
    const promotion = (lists: Record<'stopped' | 'demoted', readonly (typeof web)[]>) =>
      [
        [20, done('start', 'started')],
        [100, ordered('promote')],
        [107, { ...ended, ...lists }],
        [110, done('promote', 'promoted')],
      ] as const;
    const back = [
      [8000, { kind: 'leader-elected', node: alpha, term: 3 }],
      [8500, done('probe', 'stopped', alpha, instanceId('other'))],
      [9000, { kind: 'node-joined', node: alpha, incarnation: 9, unnoticed: 3 }],
      [9100, done('promote', 'promoted')],
    ] as const;
    const downtimes = (list: readonly ClusterEvent[]) =>
      downtimesOf(list, (instance) => instance === web).map(({ fromMs }) => fromMs);

    test.each([
      { stopped: [web], demoted: [] },
      { stopped: [], demoted: [web] },
    ])('does not hide the downtime (%j)', (lists) => {
      expect(downtimes(events(...promotion(lists), ...back))).toEqual([107]);
    });

    test('counts again once it is repeated', () => {
      const resumed = { kind: 'resumed', ...own, instance: web, action: 'promote' } as const;
      const first = promotion({ stopped: [], demoted: [web] });
      const list = events(...first, [900, { ...resumed, downMs: 790 }], ...back);
      expect(downtimes(list)).toEqual([110, 8500]);
    });
  });

  test('counts from a death that reaches the log after the order of a stop', () => {
    const died = {
      kind: 'failed',
      instance: web,
      node: alpha,
      action: 'exit',
      exitCode: 7,
      text: '',
    } as const;
    const list = events(
      [20, done('start', 'started')],
      [9000, ordered('stop')],
      [1000, died],
      [9500, done('start', 'started', bravo)],
    );
    expect(away(list)).toEqual([[1000, 9500, undefined]]);
  });

  test('has the loss of a node whose start alone ended after the probe of the cluster', () => {
    const list = events(
      [100, alone],
      [105, done('probe', 'started', bravo)],
      [110, startedAlone],
      [120, { kind: 'alone-ended', node: bravo, stopped: [], report: 3 }],
      [9000, { kind: 'node-lost', node: bravo, incarnation: 3, silentMs: 500 }],
      [9100, done('start', 'started')],
    );
    expect(away(list)).toEqual([[8500, 9100, undefined]]);
  });

  test('counts from the end of the time alone of a node that has yet to learn of its loss', () => {
    const list = events(
      [50, { kind: 'node-lost', node: bravo, incarnation: 3, silentMs: 20 }],
      [100, alone],
      [110, startedAlone],
      [500, { kind: 'alone-ended', node: bravo, stopped: [], report: 3 }],
      [5000, { kind: 'node-joined', node: bravo, incarnation: 9 }],
      [5100, done('start', 'started', bravo)],
    );
    expect(away(list)).toEqual([[500, 5100, true]]);
  });

  test('has the failure of a node that was alone, although the leader worked all the time', () => {
    const before = [
      [10, { kind: 'leader-elected', node: alpha, term: 2 }],
      [50, { kind: 'node-lost', node: bravo, incarnation: 3, silentMs: 20 }],
      [100, alone],
      [110, startedAlone],
      [50_000, ordered('probe')],
      [60_000, { kind: 'node-joined', node: bravo, incarnation: 9 }],
    ] as const;
    expect(away(events(...before))).toEqual([[110, undefined, true]]);
    const ended = [
      60_002,
      { kind: 'alone-ended', node: bravo, stopped: [web], report: 3 },
    ] as const;
    expect(away(events(...before, ended))).toEqual([[60_000, undefined, undefined]]);
  });

  test.each([
    ['start', 'started'],
    ['promote', 'promoted'],
  ] as const)(
    'a repeated %s is an outage only if the log has the first result',
    (action, outcome) => {
      const resumed = {
        kind: 'resumed',
        node: alpha,
        instance: web,
        action,
        downMs: 900,
        report: 1,
      } as const;
      const first = events([20, done(action, outcome)], [1000, resumed]);
      expect(away(first)).toEqual([[100, 1000, undefined]]);
      const second = events([999, done(action, outcome)], [1000, resumed]);
      expect(away(second)).toEqual([]);
    },
  );

  test.each([
    [900, [600, 2000, undefined]],
    ['unknown', [20, 2000, true]],
  ] as const)(
    'an order to a dead node does not shorten its outage (silent: %s)',
    (silentMs, down) => {
      const list = events(
        [20, done('start', 'started')],
        [1000, ordered('stop')],
        [1500, { kind: 'node-lost', node: alpha, incarnation: 3, silentMs }],
        [2000, done('start', 'started', bravo)],
      );
      expect(away(list)).toEqual([down]);
    },
  );

  test('events of other nodes show that a node worked only if their leader would have noticed its loss', () => {
    const other = done('start', 'started', bravo, instanceId('other'));
    const list = events(
      [10, { kind: 'leader-elected', node: bravo, term: 1 }],
      [20, done('start', 'started')],
      [50_000, other],
      [60_000, { kind: 'leader-elected', node: bravo, term: 2 }],
      [61_000, other],
      [62_000, { kind: 'node-joined', node: alpha, incarnation: 9, unnoticed: 3 }],
      [63_000, done('start', 'started')],
    );
    expect(away(list)).toEqual([[38_000, 63_000, true]]);
  });

  test('a result that has waited for notifications is a sign of life only for the time of its action', () => {
    const copy = instanceId('cache:1');
    const list = events(
      [20, done('start', 'started')],
      [100, ordered('start', alpha, copy)],
      [9000, { kind: 'leader-elected', node: bravo, term: 2 }],
      [9010, done('start', 'started', alpha, copy)],
      [9500, { kind: 'node-joined', node: alpha, incarnation: 9, unnoticed: 3 }],
      [9600, done('start', 'started')],
    );
    const [downtime] = downtimesOf(list, (instance) => instance === web);
    expect(downtime).toMatchObject({ fromMs: 105, untilMs: 9600, isAtMost: true });
  });

  test('an end that no node saw does not lie before the start of that stay', () => {
    const copy = instanceId('cache:1');
    const list = events(
      [100, ordered('start', alpha, copy)],
      [9010, done('start', 'started', alpha, copy)],
      [9500, { kind: 'node-joined', node: alpha, incarnation: 9, unnoticed: 3 }],
      [9600, done('start', 'started', alpha, copy)],
    );
    expect(away(list)).toEqual([[9010, 9600, true]]);
  });

  test('a loss ends a stay immediately, and a start elsewhere ends the gap', () => {
    const list = events(
      [10, ordered('start')],
      [20, done('start', 'started')],
      [100, { kind: 'node-lost', node: alpha, incarnation: 3 }],
      [150, { kind: 'node-down', node: alpha, incarnation: 3, proof: 'lease' }],
      [151, ordered('start', bravo)],
      [180, done('start', 'started', bravo)],
    );
    expect(brief(list)).toEqual([
      [20, 100, 'alpha', 'web should run'],
      [100, 180, 'away', 'alpha is lost'],
      [180, undefined, 'bravo', 'web should run'],
    ]);
  });

  test('it is away from the order of its stop on, not from its end', () => {
    const list = events(
      [10, done('start', 'started')],
      [50, ordered('stop')],
      [70, done('stop', 'stopped')],
      [71, ordered('start', bravo)],
      [80, done('start', 'started', bravo)],
    );
    expect(brief(list).map(([from, until]) => [from, until])).toEqual([
      [10, 50],
      [50, 80],
      [80, undefined],
    ]);
  });

  test('a failure begins a gap, what a later stop adds is not counted twice', () => {
    const failed: Happening = {
      kind: 'failed',
      instance: web,
      node: alpha,
      action: 'monitor',
      exitCode: 7,
      text: 'not running',
    };
    const list = events(
      [10, done('probe', 'started')],
      [40, failed],
      [41, ordered('stop')],
      [45, done('stop', 'stopped')],
      [46, ordered('start')],
      [60, done('start', 'started')],
    );
    expect(brief(list)).toEqual([
      [10, 40, 'alpha', undefined],
      [40, 60, 'away', 'monitor failed: not running'],
      [60, undefined, 'alpha', 'web should run'],
    ]);
  });

  test('a probe that finds nothing elsewhere, a promotion and a failure elsewhere end no stay', () => {
    const list = events(
      [10, done('start', 'started')],
      [20, done('probe', 'stopped', bravo)],
      [30, done('promote', 'promoted')],
      [40, { kind: 'node-lost', node: bravo, incarnation: 4 }],
      [50, done('start', 'started', bravo, instanceId('other'))],
    );
    expect(brief(list)).toEqual([[10, undefined, 'alpha', undefined]]);
  });

  test('a stay that began before the oldest event that is kept also ends with its node', () => {
    const takeover = { ...ordered('start', bravo), reason: { rule: 'node-lost', node: alpha } };
    const list = events(
      [10, { kind: 'task-works', task: resourceId('backup') }],
      [600, { kind: 'node-lost', node: alpha, incarnation: 3, silentMs: 500 }],
      [1100, takeover as Happening],
      [1200, done('start', 'started', bravo)],
    ).map((event) => ({ ...event, number: event.number + 5000 }));
    expect(brief(list)).toEqual([
      [10, 100, 'alpha', undefined],
      [100, 1200, 'away', 'alpha is lost'],
      [1200, undefined, 'bravo', 'alpha is lost'],
    ]);
  });

  test('a clone is down while no copy runs, and a promotable one while none is promoted', () => {
    const first = instanceId('db:1');
    const second = instanceId('db:2');
    const started = [
      [10, done('start', 'started', alpha, first)],
      [11, done('start', 'started', bravo, second)],
    ] as const;
    const lost = [600, { kind: 'node-lost', node: alpha, incarnation: 3, silentMs: 500 }] as const;
    expect(downtimesOf(events(...started, lost), () => true)).toEqual([]);
    const list = events(...started, [20, done('promote', 'promoted', alpha, first)], lost, [
      9000,
      done('promote', 'promoted', bravo, second),
    ]);
    expect(downtimesOf(list, () => true)).toEqual([
      { fromMs: 100, untilMs: 9000, why: 'alpha is lost' },
    ]);
  });

  describe('a start that has no good answer before the loss of its node', () => {
    const ran = [
      [20, done('start', 'started')],
      [100, ordered('stop')],
      [110, done('stop', 'stopped')],
    ] as const;
    const start = [200, ordered('start', bravo)] as const;
    const lost = [
      5300,
      { kind: 'node-lost', node: bravo, incarnation: 2, silentMs: 5000 },
    ] as const;
    const back = [6000, done('start', 'started')] as const;
    const lines = (list: readonly ClusterEvent[]) =>
      timelineOf(list, () => true).map(({ fromMs, untilMs, node, mayHaveRunOn }) => [
        ...[fromMs, untilMs, node ?? 'away', mayHaveRunOn],
      ]);

    test('has a line of its own, and does not shorten the downtime', () => {
      const list = events(...ran, start, lost, back);
      expect(lines(list)).toEqual([
        [20, 100, 'alpha', undefined],
        [100, 200, 'away', undefined],
        [200, 6000, 'away', 'bravo'],
        [6000, undefined, 'alpha', undefined],
      ]);
      expect(brief(list)[2]?.[3]).toBe('its start on bravo got no answer: it may have run there');
      expect(away(list)).toEqual([[100, 6000, undefined]]);
    });

    test('is shown if it was the first one, and if no node saw the loss', () => {
      const joined = { kind: 'node-joined', node: bravo, incarnation: 9, unnoticed: 2 } as const;
      expect(lines(events(start, lost))).toEqual([[200, undefined, 'away', 'bravo']]);
      expect(lines(events(start, [5300, joined], back))).toEqual([
        [200, 6000, 'away', 'bravo'],
        [6000, undefined, 'alpha', undefined],
      ]);
    });

    test('shows the cause instead if the start has failed before the loss', () => {
      const how = { action: 'start', exitCode: 1, text: 'timed out' } as const;
      const failed = { kind: 'failed', instance: web, node: bravo, ...how } as const;
      const list = events(...ran, start, [5200, failed], lost, back);
      expect(lines(list).slice(1, -1)).toEqual([
        [100, 200, 'away', undefined],
        [200, 6000, 'away', 'bravo'],
      ]);
      expect(brief(list)[2]?.[3]).toBe('its start on bravo failed: timed out');
      expect(away(list)).toEqual([[100, 6000, undefined]]);
    });

    test('is not one that the node has reported itself', () => {
      for (const answer of [startedAlone, done('start', 'started', bravo)]) {
        const spans = timelineOf(events(...ran, start, [250, answer], lost, back), () => true);
        expect(spans.filter(({ mayHaveRunOn }) => mayHaveRunOn !== undefined)).toEqual([]);
      }
    });
  });

  test('a failed check counts from the last good one, also behind an order to stop that still waits', () => {
    const how = { action: 'monitor', exitCode: 7, text: 'gone', uncheckedMs: 5000 } as const;
    const failed = { kind: 'failed', instance: web, node: alpha, ...how } as const;
    const stop = [[20, done('start', 'started')] as const, [9000, ordered('stop')] as const];
    const stopped = [11_000, done('stop', 'stopped')] as const;
    const back = [12_000, done('start', 'started')] as const;
    expect(away(events(...stop, [10_000, failed], stopped, back))).toEqual([[5000, 12_000, true]]);
    expect(away(events(...stop, stopped, [11_500, failed], back))).toEqual([
      [9000, 12_000, undefined],
    ]);
  });

  test('a node that stops something when its peer is back has worked until then', () => {
    const copy = instanceId('web:1');
    const list = events(
      [10, { kind: 'node-joined', node: bravo, incarnation: 2 }],
      [100, { ...alone, hasBooted: true }],
      [200, { ...startedAlone, instance: copy }],
      [60_000, { kind: 'alone-ended', node: bravo, stopped: [web], report: 3 }],
      [60_100, { kind: 'node-joined', node: bravo, incarnation: 9, unnoticed: 2 }],
      [60_300, done('start', 'started', bravo, copy)],
    );
    expect(away(list)).toEqual([[60_000, 60_300, true]]);
  });

  test('a downtime is only a bound if a bound prolongs it', () => {
    const gap = { node: undefined, why: undefined };
    const exact = { ...gap, fromMs: 10, untilMs: 50 };
    const isBound = (untilMs: number): boolean =>
      downtimesIn([exact, { ...gap, fromMs: 20, untilMs, isAtMost: true }])[0]?.isAtMost === true;
    expect([isBound(40), isBound(90)]).toEqual([false, true]);
  });

  test('copies are told one after the other', () => {
    const list = events(
      [10, done('start', 'started', alpha, instanceId('c:1'))],
      [11, done('start', 'started', bravo, instanceId('c:0'))],
    );
    expect(timelineOf(list, () => true).map(({ instance, node }) => [instance, node])).toEqual([
      ['c:0', 'bravo'],
      ['c:1', 'alpha'],
    ]);
  });
});
