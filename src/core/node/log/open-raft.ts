import type { Command } from '../../../model/command.ts';
import { isSealed } from '../../../model/quorum/witness-view.ts';
import { noConfiguration } from '../../raft/configuration.ts';
import type { CommandView } from '../../raft/contract.ts';
import { Raft } from '../../raft/raft.ts';
import { defaultRaftSettings } from '../../raft/settings.ts';
import { type DiskState, defaultLogLimits, type NodeStart } from '../node-io.ts';

/** The heart notices a dead leader long before: this is for one that hangs. */
const RAFT_HEARTBEAT_MS = 400;
/** A resting leader sends its heartbeats when the heart's ping wakes it anyway. That comes about once a second. */
const RAFT_REST_MS = 800;

/** A shared witness sees these commands as they are. Other versions compare by the same list, so it must not change. */
const outlined: readonly string[] = ['lead', 'join', 'leave', 'lost', 'down'];

const commandView: CommandView = {
  isReadable: (command) => !isSealed(command),
  outlineOf: (command) => {
    const shown = isSealed(command) ? command.shown : (command as Command);
    return shown !== undefined && outlined.includes(shown.kind) ? [shown.kind, shown.atMs] : 0;
  },
};

export function openRaft({ self, disk, admittedAt, prng, now, logLimits }: NodeStart): Raft {
  const { tailEntries } = logLimits ?? defaultLogLimits;
  return new Raft(
    {
      self,
      term: disk.term,
      commit: commitOf(disk),
      entries: disk.entries,
      configuration: disk.snapshot?.configuration ?? noConfiguration,
      admittedAt,
      condition: disk.condition,
      commandView,
      settings: {
        ...defaultRaftSettings,
        heartbeatMs: RAFT_HEARTBEAT_MS,
        restMs: RAFT_REST_MS,
        tailEntries,
      },
      prng,
      ...(disk.votedFor === undefined ? {} : { votedFor: disk.votedFor }),
      ...(disk.snapshot === undefined ? {} : { snapshot: disk.snapshot }),
    },
    now,
  );
}

/**
 * The commit index is mostly written with the next entry. The floor was applied, so it is committed too: a node whose log
 * ends with a voter set needs no leader to apply it (R8), and to report it to the others (R14).
 */
function commitOf({ commit, floor, entries }: DiskState): number {
  return Math.max(commit, Math.min(floor, entries.at(-1)?.index ?? 0));
}
