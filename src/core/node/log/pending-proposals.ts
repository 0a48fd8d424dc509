import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import { HISTORY_LEVEL } from '../../../model/levels.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart, Role } from '../node-part.ts';

/** A proposal is repeated after this time, in case the leader lost it. */
const REPEAT_MS = 1000;

interface Proposal {
  readonly command: Command;
  /** Whether the log shows the effect, so that no repetition is needed. */
  readonly settled: (state: ClusterState) => boolean;
  readonly addedAt: Instant;
  sendAt: Instant;
  /** When it was last sent on the present stream. */
  sentAt?: Instant | undefined;
}

/**
 * Commands that this node wants in the log (answers to orders, failures, its join): each is sent to the leader until
 * the log shows its effect.
 */
export class PendingProposals implements NodePart {
  readonly #proposals = new Map<string, Proposal>();

  /** Without a leader there is no node to send to; a new leader gets everything immediately. */
  deadline({ raft }: Pick<NodeContext, 'raft'>): Instant | undefined {
    if (raft.leader === undefined) return undefined;
    let first: Instant | undefined;
    for (const proposal of this.#proposals.values()) first = earliest(first, proposal.sendAt);
    return first;
  }

  /** If there is already a proposal with this key, that one stays. */
  add(
    key: string,
    command: Command,
    settled: (state: ClusterState) => boolean,
    now: Instant,
  ): void {
    if (this.#proposals.has(key)) return;
    this.#proposals.set(key, { command, settled, addedAt: now, sendAt: now });
  }

  drop(key: string): void {
    this.#proposals.delete(key);
  }

  clear(): void {
    this.#proposals.clear();
  }

  has(key: string): boolean {
    return this.#proposals.has(key);
  }

  /** The commands that the log does not show yet, oldest first. */
  waiting(now: Instant): readonly { readonly command: Command; readonly forMs: number }[] {
    return [...this.#proposals.values()].map(({ command, addedAt }) => ({
      command,
      forMs: msBetween(addedAt, now),
    }));
  }

  /**
   * Drops the proposals whose effect is in the state. Returns whether there were any. Those that were sent after them are still in
   * the queue of a busy leader at `now`, and a repetition would only make that queue longer.
   */
  settle(state: ClusterState, now?: Instant): boolean {
    const before = this.#proposals.size;
    let sentAt: Instant | undefined;
    for (const [key, proposal] of this.#proposals) {
      if (proposal.settled(state)) {
        this.#proposals.delete(key);
        sentAt ??= proposal.sentAt;
      } else if (now !== undefined && (proposal.sentAt ?? -Infinity) >= (sentAt ?? Infinity))
        proposal.sendAt = addMs(now, REPEAT_MS);
    }
    return this.#proposals.size < before;
  }

  /** A new leader does not know the earlier proposals. */
  roleChanged({ leader }: Pick<Role, 'leader'>, { now }: Pick<NodeContext, 'now'>): void {
    if (leader !== undefined) this.repeat(now);
  }

  /** What was sent to the leader may be lost, because its stream was broken. */
  repeat(now: Instant): void {
    for (const proposal of this.#proposals.values())
      [proposal.sendAt, proposal.sentAt] = [now, undefined];
  }

  /** `hasAges`: the commands say how long they have waited, which older programs would not apply in the same way. */
  due(now: Instant, hasAges = false): readonly Command[] {
    const due = [...this.#proposals.values()].filter(({ sendAt }) => sendAt <= now);
    for (const proposal of due) [proposal.sendAt, proposal.sentAt] = [addMs(now, REPEAT_MS), now];
    return due.map(({ command, addedAt }) =>
      hasAges ? aged(command, Math.round(msBetween(addedAt, now))) : command,
    );
  }

  advance(context: NodeContext): void {
    const { raft, now, self } = context;
    const { leader } = raft;
    if (leader === undefined) return;
    const due = this.due(now, context.state.level >= HISTORY_LEVEL);
    if (leader !== self)
      for (const command of due) context.send(leader, { kind: 'propose', command });
    else if (due.length > 0) context.append(...due);
  }
}

/** The command with the time that it has waited, so that the history shows when it happened. */
export function aged(command: Command, waitedMs: number): Command {
  if (waitedMs === 0) return command;
  switch (command.kind) {
    case 'result':
    case 'failure':
    case 'health':
      return { ...command, agoMs: (command.agoMs ?? 0) + waitedMs };
    case 'local-events': {
      const reports = command.reports.map((item) => ({ ...item, agoMs: item.agoMs + waitedMs }));
      return { ...command, reports };
    }
    default:
      return command;
  }
}
