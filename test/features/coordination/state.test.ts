import { beforeEach, describe, expect, test } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { instant } from '../../../src/base/instant.ts';
import { coordinationSettings } from '../../../src/features/coordination/config/settings.ts';
import {
  DAMAGED,
  NO_DATA,
  ZXID_JUMP,
} from '../../../src/features/coordination/model/coordination-status.ts';
import type { CoordinationReport } from '../../../src/features/coordination/problems.ts';
import { coordination } from '../../../src/features/coordination/state.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { complete } from '../../../src/model/settings/setting.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import type { LeaderAround } from '../../../src/sections/section.ts';
import { calm, configOf, member, wallMs } from '../../cli/support/status-fixture.ts';

const [alpha, bravo, charlie] = ['alpha', 'bravo', 'charlie'].map(nodeId) as [
  ReturnType<typeof nodeId>,
  ReturnType<typeof nodeId>,
  ReturnType<typeof nodeId>,
];
const service = complete(coordinationSettings, {});
const config: ClusterConfig = { ...configOf('cluster: shop'), coordination: service };

let state = coordination.empty();
let index = 10;
const events: string[] = [];

function apply(command: Parameters<typeof coordination.apply>[1]): void {
  index += 1;
  coordination.apply(state, command, {
    index,
    atMs: index * 1000,
    config,
    level: FEATURE_LEVEL,
    lastEvent: 0,
    isMember: () => true,
    ownersOf: () => [],
    stateOf: (section) => section.empty(),
    members: () => [alpha, bravo, charlie].map((node) => member(node)),
    record: ({ kind }) => events.push(kind),
  });
}

beforeEach(() => {
  state = coordination.empty();
  index = 10;
  events.length = 0;
});

describe('the group of the coordination service', () => {
  test('begins once, with the voters of that moment', () => {
    apply({ kind: 'begin', founders: [alpha, bravo, charlie] });
    apply({ kind: 'begin', founders: [alpha] });
    expect(state.group).toEqual({
      id: 11,
      sinceMs: 11_000,
      founders: [alpha, bravo, charlie],
      begun: [],
    });
  });

  test('remembers which servers have begun their log: one with an empty disk must not begin again', () => {
    apply({ kind: 'begin', founders: [alpha, bravo, charlie] });
    apply({ kind: 'report', group: 11, node: alpha, state: 'silent' });
    expect(state.group?.begun).toEqual([]);
    apply({ kind: 'report', group: 11, node: alpha, state: 'leads' });
    apply({ kind: 'report', group: 11, node: alpha, state: 'silent' });
    expect(state.group?.begun).toEqual([alpha]);
    expect(events).toEqual(['coordination-serves', 'coordination-fails']);
  });

  test('a restore begins another group, and late reports about the former one are void', () => {
    apply({ kind: 'begin', founders: [alpha, bravo, charlie] });
    apply({ kind: 'report', group: 11, node: bravo, state: 'follows' });
    apply({ kind: 'restore', node: bravo, by: 'ann' });
    apply({ kind: 'report', group: 11, node: alpha, state: 'leads' });
    expect(state.group).toMatchObject({ id: 13, founders: [bravo], begun: [], restoredOn: bravo });
    expect(state.servers.size).toBe(0);
  });

  test('is the same after a snapshot', () => {
    apply({ kind: 'begin', founders: [alpha] });
    apply({ kind: 'report', group: 11, node: alpha, state: 'waits', reason: 'the disk is full' });
    const copy = coordination.empty();
    coordination.load(copy, JSON.parse(JSON.stringify(coordination.save(state))));
    expect(copy).toEqual(state);
  });
});

describe('the leader', () => {
  const voters = [alpha, bravo, charlie];
  const around = (lastEvent: number, ...lost: readonly string[]): LeaderAround => ({
    now: instant(0),
    wallMs,
    config,
    level: 10,
    lastEvent,
    members: () =>
      voters.map((node) => member(node, { presence: lost.includes(node) ? 'lost' : 'joined' })),
    voters: () => voters,
    eventsAfter: () => [],
    changed: 0,
    place: () => [],
  });

  test('reports for a lost node, so that its former report does not count when it returns', () => {
    const leader = coordination.lead?.({ now: instant(0), nextId: () => 1 });
    const advance = (...rest: Parameters<typeof around>): number => {
      const effects = leader?.advance(state, around(...rest)) ?? [];
      for (const effect of effects) if (effect.kind === 'append') apply(effect.command);
      return effects.length;
    };
    expect(advance(1)).toBe(1);
    const group = state.group?.id ?? 0;
    for (const node of voters) apply({ kind: 'report', group, node, state: 'follows' });
    expect(advance(2)).toBe(0);
    expect(advance(3, 'bravo')).toBe(1);
    expect(state.servers.get(bravo)).toMatchObject({ state: 'silent' });
    expect(advance(4)).toBe(0);
    expect(state.servers.get(bravo)).toMatchObject({ state: 'silent' });
    expect(events.at(-1)).toBe('coordination-fails');
  });
});

describe('the list of servers', () => {
  /** What the leader appends, at this time after the last entry. */
  function lead(changes: Partial<LeaderAround> = {}, laterMs = 0): void {
    const around: LeaderAround = {
      now: instant(0),
      wallMs: index * 1000 + laterMs,
      config,
      level: 11,
      lastEvent: 0,
      members: () => [alpha, bravo, charlie].map((node) => member(node)),
      voters: () => [alpha, bravo, charlie],
      eventsAfter: () => [],
      changed: 0,
      place: () => [],
      ...changes,
    };
    const leader = coordination.lead?.({ now: instant(0), nextId: () => 1 });
    for (const effect of leader?.advance(state, around) ?? []) {
      if (effect.kind === 'append') apply(effect.command);
    }
  }
  const wanted = (): readonly string[] | undefined => state.list?.wanted.map(({ node }) => node);

  test('begins with feature level 11, and has former servers that may still be in the group', () => {
    apply({ kind: 'begin', founders: [alpha, bravo, charlie] });
    lead({ level: 10, voters: () => [alpha] });
    expect(state.list).toBeUndefined();
    lead({ voters: () => [alpha] });
    expect([wanted(), state.list?.leaving]).toEqual([[alpha], [bravo, charlie]]);
    const copy = coordination.empty();
    coordination.load(copy, JSON.parse(JSON.stringify(coordination.save(state))));
    expect(copy).toEqual(state);
  });

  test('keeps the server of a node that has no vote only because another one is down', () => {
    const delta = nodeId('delta');
    const echo = nodeId('echo');
    const all = [alpha, bravo, charlie, delta, echo];
    const members = (presence: 'joined' | 'down') => () =>
      all.map((node, number) => member(node, node === echo ? { number, presence } : { number }));
    lead({ members: members('joined'), voters: () => all });
    lead({ members: members('joined'), voters: () => all });
    lead({ members: members('down') });
    expect([wanted(), state.list?.leaving]).toEqual([[alpha, bravo, charlie, delta], [echo]]);
    expect(state.list?.wanted.at(-1)?.votes).toBe(false);
    lead({ members: members('joined') });
    expect(wanted()).toEqual([alpha, bravo, charlie, delta]);
    lead({ members: () => members('joined')().slice(0, 4) });
    expect(wanted()).toEqual([alpha, bravo, charlie]);
  });

  test('has no shared witness', () => {
    const members = () => [
      member(alpha),
      member(bravo),
      member(charlie, { isSharedWitness: true }),
    ];
    lead({ members });
    lead({ members });
    expect([state.group?.founders, wanted()]).toEqual([
      [alpha, bravo],
      [alpha, bravo],
    ]);
  });

  test('gives the place of a released node to another one, until the removal is given up', () => {
    const voters = () => [alpha];
    lead({ voters });
    lead({ voters });
    apply({ kind: 'release', node: alpha });
    lead({ voters });
    expect([wanted(), state.list?.leaving]).toEqual([[bravo], [alpha]]);
    lead({ voters }, 600_000);
    expect([wanted(), state.list?.leaving]).toEqual([[alpha], [bravo]]);
  });

  test('a reset begins on a server that runs, above every zxid of former groups', () => {
    lead();
    lead();
    const group = state.group?.id ?? 0;
    const members = { version: 0, voters: [alpha], learners: [], zxidBase: 3 * ZXID_JUMP };
    apply({ kind: 'members', group, members });
    apply({ kind: 'report', group, node: alpha, state: 'silent' });
    apply({ kind: 'reset', by: 'ann' });
    expect(state.group).toMatchObject({ id: index, founders: [bravo], firstZxid: 4 * ZXID_JUMP });
    apply({ kind: 'restore', node: alpha, by: 'ann' });
    expect(state.group).toMatchObject({ restoredOn: alpha, firstZxid: 5 * ZXID_JUMP });
    expect(events).toEqual(['coordination-reset', 'coordination-restored']);
  });
});

describe('problems of the coordination service', () => {
  type State = 'leads' | 'follows' | 'waits' | 'silent' | undefined;
  const since = (sinceMs: number, ...states: readonly State[]): readonly string[] => {
    const servers = [alpha, bravo, charlie].slice(0, states.length).map((node, i) => {
      const own = states[i];
      return { node, votes: true, ...(own === undefined ? {} : { state: own, sinceMs: 0 }) };
    });
    const members = [member('alpha'), member('bravo'), member('charlie')];
    const base = calm();
    const facts = { ...base.facts, members };
    return problemsOf({ ...base, facts, coordination: { port: 2181, sinceMs, servers } })
      .filter(({ code }) => code.startsWith('coordination'))
      .map(({ severity, text }) => `${severity}: ${text}`);
  };

  const texts = (...states: readonly State[]): readonly string[] => since(wallMs, ...states);

  test('none if all servers serve, or have not reported yet', () => {
    expect(texts('leads', 'follows', 'follows')).toEqual([]);
    expect(texts(undefined, undefined, undefined)).toEqual([]);
  });

  test('one missing server is a warning, a missing majority is critical', () => {
    expect(texts('leads', 'follows', 'waits')).toEqual([
      'warning: the coordination service does not serve clients on charlie: it stops if one more node fails',
    ]);
    expect(texts('waits', 'silent', 'silent')).toEqual([
      'critical: the coordination service does not serve clients: it runs on 1 of 3 voting nodes and needs 2 (not on bravo and charlie)',
    ]);
  });

  test('servers that run without a leader are not said to be stopped', () => {
    expect(texts('waits', 'waits', 'silent')).toEqual([
      expect.stringContaining('2 of its servers run, but have no leader'),
    ]);
  });

  test('a node that never reports does not run it', () => {
    expect(since(wallMs - 100_000, 'leads', 'follows', undefined)).toEqual([
      'warning: the coordination service does not serve clients on charlie: it stops if one more node fails',
    ]);
  });

  const lines = (report: Pick<CoordinationReport, 'servers' | 'absentVoters'>): string => {
    const found = problemsOf({ ...calm(), coordination: { port: 2181, sinceMs: 0, ...report } });
    return found.map(({ text, next }) => `${text}; ${next}`).join('\n');
  };
  const empty = { votes: true, state: 'waits', reason: NO_DATA } as const;

  test('a reset is advised only if no voter can have the data', () => {
    const servers = [alpha, bravo].map((node) => ({ ...empty, node }));
    expect(lines({ servers })).toMatch(/no server has its data.*restore FILE --tree.*tree reset/);
    const silent = { node: charlie, votes: true, state: 'silent' } as const;
    expect(lines({ servers: [...servers, silent] })).not.toContain('reset');
  });

  test('a majority that went with removed nodes is repaired from the data that is left', () => {
    const servers = [{ node: alpha, votes: true, state: 'waits' } as const];
    expect(lines({ servers, absentVoters: [bravo] })).toMatch(
      /no majority without bravo.*on alpha: holdfast backup create FILE, then/,
    );
  });

  test('a majority with damaged logs is repaired from the data that is left', () => {
    const damaged = [alpha, bravo].map((node) => ({ ...empty, node, reason: DAMAGED }));
    const whole = { node: charlie, votes: true, state: 'waits' } as const;
    expect(lines({ servers: [...damaged, whole] })).toMatch(
      /damaged or missing on alpha and bravo; on charlie: holdfast backup create FILE, then/,
    );
    expect(lines({ servers: damaged })).toContain('no server has its data');
  });

  test('one or two servers survive no failure', () => {
    expect(texts('leads', 'follows')).toEqual([
      'note: the coordination service runs on 2 nodes: it stops if one of them fails',
    ]);
  });
});
