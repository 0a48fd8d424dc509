import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Entry, RaftSnapshot } from '../../../src/core/raft/entry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { LogWrite, StoredState } from '../../../src/runtime/disk/log-contract.ts';
import { LogStore } from '../../../src/runtime/disk/log-store.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { inMemory, PowerFailures, restore } from './power-failures.ts';
import { identity, openLog, storedState } from './stored-state.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(inMemory, 'holdfast-power-'));
});
afterEach(() => removeScratch(root));

/** Two of them do not fit into one segment. */
const large = 'x'.repeat(140_000);

function entry(index: number, term: number, command = large): Entry {
  return { index, term, kind: 'command', command };
}

function snapshot(index: number, term: number): RaftSnapshot {
  const configuration = { voters: [identity.node], learners: [] };
  return { index, term, configuration, configurationIndex: 1, data: `state at ${index}` };
}

function promises(round: number): LogWrite {
  return { promises: [{ node: nodeId(large), incarnation: 4, term: 2, round }] };
}

/** They fill, replace, remove and reuse segments, and replace snapshots. */
const writes: readonly LogWrite[] = [
  { raft: { term: 1, votedFor: nodeId('beta'), commit: 0, append: [entry(1, 1)] }, floor: 1 },
  ...[2, 3, 4].map((index) => ({ raft: { term: 1, commit: 1, append: [entry(index, 1)] } })),
  { raft: { term: 2, commit: 3, truncateFrom: 4, append: [entry(4, 2, 'small')] } },
  { raft: { term: 2, commit: 4, snapshot: snapshot(4, 2), discardBefore: 3 } },
  promises(1),
  { raft: { term: 3, votedFor: identity.node, commit: 4 }, detectMaxMs: 5000 },
  promises(2),
  promises(3),
  {
    raft: { term: 4, commit: 9, snapshot: snapshot(9, 4), discardBefore: 10, truncateFrom: 1 },
    promises: [],
  },
  ...[10, 11].map((index) => ({ raft: { term: 4, commit: 9, append: [entry(index, 4)] } })),
];

/** The meaning of a write, as `RaftWrite` describes it. */
function after(state: StoredState, { raft, ...facts }: LogWrite): StoredState {
  if (raft === undefined) return { ...state, ...facts };
  const { term, votedFor, commit, discardBefore = 0, truncateFrom = 99, append = [] } = raft;
  const kept = state.entries.filter(({ index }) => index >= discardBefore && index < truncateFrom);
  const log = { snapshot: raft.snapshot ?? state.snapshot, entries: [...kept, ...append] };
  return { ...state, ...facts, term, votedFor, commit, ...log };
}

test('a power failure at any point loses no acknowledged write, and leaves none in part', async () => {
  const made = join(root, 'made');
  const directory = join(root, 'log');
  const found = join(root, 'found');
  await LogStore.create(made, identity, { floor: 0 });
  const states = [await storedState(made)];
  for (const [at, write] of writes.entries()) states.push(after(states[at] as StoredState, write));
  const firstEnd = readFileSync(join(made, 'segments/end'));
  mkdirSync(directory);
  const images = await PowerFailures.during(directory, async (acknowledge) => {
    // No name is synced yet, as after a process that was killed.
    cpSync(made, directory, { recursive: true });
    let written = Promise.withResolvers<number>();
    const store = await openLog(directory, { onWritten: (ticket) => written.resolve(ticket) });
    for (const [at, write] of writes.entries()) {
      store.write(at + 1, write);
      acknowledge(await written.promise);
      written = Promise.withResolvers<number>();
    }
    await store.close();
  });
  const begun = images.filter(({ acknowledged }) => acknowledged > 0);
  expect(begun.length).toBeGreaterThan(2 * writes.length);
  for (const { image, acknowledged } of begun) {
    restore(image, found);
    const possible = states.slice(acknowledged, acknowledged + 2);
    const where = `after write ${acknowledged}, with ${[...image.keys()]}`;
    const state = await storedState(found).catch((error: Error) =>
      expect.fail(`${where}: ${error.message}`),
    );
    expect(possible, where).toContainEqual(state);
    // No write waits for the sync of this file.
    restore(new Map([...image, ['segments/end', firstEnd]]), found);
    expect(await storedState(found), where).toEqual(state);
  }
  expect(
    readdirSync(join(directory, 'segments')).filter((name) => name.startsWith('snapshot-')),
  ).toHaveLength(1);
});
