import { primitiveOf } from '../../model/ids.ts';
import { ownersOf } from '../../model/resources/owners.ts';
import type { SectionEntry } from '../../sections/section.ts';
import { record } from './event-log.ts';
import { instanceKey } from './instance-key.ts';
import { keepsRuns } from './runs/run-notes.ts';
import type { State } from './state.ts';
import { keptDefinitions } from './updates/stored-update.ts';
import { followSecret, noteSecretHeld } from './updates/update-causes.ts';

/** The part of the present entry, and of the rest of the state, that a section can read. */
export function entryOf(state: State): SectionEntry {
  const { index, lastMs: atMs, config, level } = state;
  return {
    index,
    atMs,
    config,
    level,
    lastEvent: state.nextEvent - 1,
    isMember: (node) => state.members.has(node),
    members: () => state.members.list,
    ownersOf: (instance) =>
      ownersOf(instance, {
        instances: state.members.list.flatMap(
          ({ node }) => state.instances.get(instanceKey(instance, node)) ?? [],
        ),
        orders: [...state.orders.values()],
        runs: keepsRuns(state) ? state.runs.concerning(primitiveOf(instance)) : undefined,
      }),
    runs: () => state.runs.list,
    stateOf: (section) =>
      state.sections.find(section.name)?.state as ReturnType<typeof section.empty>,
    record: (what) => record(state, atMs, what),
    keptDefinitions: () => keptDefinitions(state),
    secretChanged: (secret, users) => followSecret(state, secret, users),
    secretHeld: (secret, node) => noteSecretHeld(state, secret, node),
  };
}
