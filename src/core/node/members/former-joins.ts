import type { Command } from '../../../model/command.ts';
import type { NodeContext } from '../context.ts';
import { answersReads, type CurrentReads } from '../log/current-reads.ts';
import type { NodeStart } from '../node-io.ts';

/**
 * The joins that earlier processes of this node have asked for. This process must not take one of them for the answer to its own
 * request: the host may have been off since then, which only a new join shows (R12).
 *
 * Most of them are on its disk. But a node also becomes a member while its disk is full, so it reads the log of the cluster
 * before it asks.
 */
export class FormerJoins {
  readonly #onDisk: readonly number[];
  readonly #reads: Pick<CurrentReads, 'ask'>;
  #log: 'unread' | 'reading' | 'read';

  constructor(
    reads: Pick<CurrentReads, 'ask'>,
    { disk, self, isSharedWitness }: Pick<NodeStart, 'disk' | 'self' | 'isSharedWitness'>,
  ) {
    this.#reads = reads;
    this.#log = isSharedWitness === true ? 'read' : 'unread'; // It has no right to such reads.
    this.#onDisk = disk.entries.flatMap((entry) => {
      const command = entry.kind === 'command' ? (entry.command as Partial<Command>) : undefined;
      return command?.kind === 'join' && command.node === self ? [entry.index] : [];
    });
  }

  isOnDisk(incarnation: number): boolean {
    return this.#onDisk.includes(incarnation);
  }

  /**
   * Whether the node may ask to join. If not, this may begin the read, and calls `onRead` after it. A read that fails under a
   * lasting leader does not delay the join further.
   */
  areApplied(context: NodeContext, onRead: () => void): boolean {
    if (this.#log !== 'unread') return this.#log === 'read';
    const { leader } = context.raft;
    if (leader === undefined) return false;
    if (!answersReads(leader, context)) return true;
    this.#log = 'reading';
    this.#reads.ask((isCurrent) => {
      this.#log = isCurrent || context.raft.leader === leader ? 'read' : 'unread';
      onRead();
    }, context);
    return false;
  }
}
