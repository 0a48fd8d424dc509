import type { SectionEntry } from '../../sections/section.ts';
import { record } from './event-log.ts';
import type { State } from './state.ts';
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
    record: (what) => record(state, atMs, what),
    secretChanged: (secret, users) => followSecret(state, secret, users),
    secretHeld: (secret, node) => noteSecretHeld(state, secret, node),
  };
}
