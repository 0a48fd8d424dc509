import { expect, it } from 'vitest';
import { addMs, type Instant, instant } from '../../../src/base/instant.ts';
import { Prng } from '../../../src/base/prng.ts';
import { noConfiguration } from '../../../src/core/raft/configuration.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import { Raft } from '../../../src/core/raft/raft.ts';
import { defaultRaftSettings } from '../../../src/core/raft/settings.ts';
import { nodeId } from '../../../src/model/ids.ts';

const a = nodeId('a');
const b = nodeId('b');
const start: Instant = instant(0);

/** Node a, whose log begins with a former node a that voted alone; it was admitted again at index 5. */
function newcomer(): Raft {
  return new Raft(
    {
      self: a,
      term: 1,
      entries: [],
      configuration: noConfiguration,
      admittedAt: 5,
      settings: defaultRaftSettings,
      prng: new Prng(1),
    },
    start,
  );
}

const former: readonly Entry[] = [
  { kind: 'configuration', index: 1, term: 1, configuration: { voters: [a], learners: [] } },
  { kind: 'no-op', index: 2, term: 1 },
];
const later: readonly Entry[] = [
  { kind: 'configuration', index: 3, term: 2, configuration: { voters: [b], learners: [] } },
  { kind: 'no-op', index: 4, term: 2 },
  { kind: 'no-op', index: 5, term: 2 },
];

function append(raft: Raft, entries: readonly Entry[], previousTerm: number): void {
  const [first] = entries;
  const previousIndex = (first?.index ?? 1) - 1;
  const message = { kind: 'append', term: 2, previousIndex, previousTerm, entries, commit: 2 };
  const effects = [...raft.step({ kind: 'message', from: b, message: message as never }, start)];
  for (const effect of effects) {
    if (effect.kind === 'persist') raft.step({ kind: 'persisted', ticket: effect.ticket }, start);
  }
}

it('a node that joins under the name of a former voter never leads by what the log says of that one', () => {
  const raft = newcomer();
  append(raft, former, 0);
  raft.step({ kind: 'peer-silent', peer: b }, start);
  let now = start;
  for (let i = 0; i < 20; i += 1) {
    now = raft.deadline() ?? addMs(now, 5000);
    raft.step({ kind: 'wake' }, now);
    expect(raft.role).toBe('follower');
  }
  expect(raft.status(now).term).toBe(2);
});

it('it goes by the log once that is past its admission', () => {
  const raft = newcomer();
  append(raft, former, 0);
  append(raft, later, 1);
  const own = { voters: [a], learners: [] };
  append(raft, [{ kind: 'configuration', index: 6, term: 2, configuration: own }], 2);
  expect(raft.deadline()).toBeDefined();
});
