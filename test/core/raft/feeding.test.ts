import { beforeEach, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import type { RaftInput } from '../../../src/core/raft/contract.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import { FED_HEARTBEAT_MS, Feeding } from '../../../src/core/raft/feeding.ts';
import type { RaftMessage } from '../../../src/core/raft/messages.ts';
import { Raft } from '../../../src/core/raft/raft.ts';
import { defaultRaftSettings } from '../../../src/core/raft/settings.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { forkPrng } from '../../sim/random-streams.ts';

const leader = nodeId('alpha');
const self = nodeId('beta');
const heartbeat: RaftInput = {
  kind: 'message',
  from: leader,
  message: { kind: 'heartbeat', term: 1, commit: 0, round: 0 },
};

let learner: Raft;

function entry(index: number, term: number): Entry {
  return { kind: 'no-op', index, term };
}

function sent(input: RaftInput, atMs = 0): readonly RaftMessage[] {
  const effects = learner.step(input, instant(atMs));
  return effects.flatMap((effect) => (effect.kind === 'send' ? [effect.message] : []));
}

beforeEach(() => {
  const configuration = { voters: [leader], learners: [self] };
  const disk = { term: 1, entries: [entry(1, 1), entry(2, 1)], commit: 1, configuration };
  const start = { self, ...disk, settings: defaultRaftSettings, prng: forkPrng(1, 'raft') };
  learner = new Raft(start, instant(0));
  sent(heartbeat);
});

it('committed entries replace those of a former leader, and bring the term of their sender', () => {
  sent({ kind: 'committed', term: 3, entries: [entry(2, 2), entry(3, 2)] });
  expect(learner.committedAfter(1)).toEqual([entry(2, 2), entry(3, 2)]);
  expect([learner.term, learner.leader]).toEqual([3, undefined]);
});

it('committed entries after a gap are ignored, and others are not passed on', () => {
  sent({ kind: 'committed', term: 1, entries: [entry(3, 1)] });
  expect(learner.committedAfter(1)).toEqual([]);
});

it('a learner reports immediately that it is fed, and that it is no longer', () => {
  expect(sent({ kind: 'fed', on: true })).toMatchObject([{ fedTo: 1 }]);
  expect(learner.deadline()).toBeGreaterThan(FED_HEARTBEAT_MS);
  expect(sent({ kind: 'fed', on: false })).toEqual([
    { kind: 'heartbeat-reply', term: 1, round: 0 },
  ]);
});

it('a learner without a leader does not ask to be spared before it has one again', () => {
  sent({ kind: 'peer-silent', peer: leader });
  sent({ kind: 'wake' }, 100);
  expect(sent({ kind: 'fed', on: true }, 110)).toEqual([
    { kind: 'heartbeat-reply', term: 1, round: 0 },
  ]);
  expect(sent(heartbeat, 120).at(-1)).toMatchObject({ fedTo: 1 });
});

it('the leader does not rely on a source that passes nothing on', () => {
  const feeding = new Feeding();
  feeding.reported(5, instant(0));
  for (const round of [1, 2]) {
    expect(feeding.isFed).toBe(true);
    expect(feeding.takesHeartbeat(9, instant(round * FED_HEARTBEAT_MS))).toBe(true);
    feeding.reported(5, instant(round * FED_HEARTBEAT_MS));
  }
  expect(feeding.isFed).toBe(false);
});
