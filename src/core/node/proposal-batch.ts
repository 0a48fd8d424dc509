import type { Instant } from '../../base/instant.ts';
import type { Command } from '../../model/command.ts';
import { isLarge, later, type NodeContext } from './context.ts';
import type { NodePart } from './node-part.ts';

/** After a batch, proposals are collected for this time. The first one after a quiet time waits for nothing. */
const COLLECT_MS = 10;

/**
 * The proposals of other nodes, at the leader. When a large cluster starts, thousands of joins and results of probes arrive
 * within a second: they share one write and one message to each follower.
 */
export class ProposalBatch implements NodePart {
  #commands: Command[] = [];
  #collectUntil: Instant | undefined;

  deadline(): Instant | undefined {
    return this.#commands.length > 0 ? this.#collectUntil : undefined;
  }

  /** Only the leader can append it; the sender repeats the proposal until the log shows it. */
  take(command: Command, context: NodeContext): void {
    if (context.raft.role !== 'leader') return;
    if (isLarge(context)) this.#commands.push(command);
    else context.append(command);
  }

  advance(context: NodeContext): void {
    const { now } = context;
    if (this.#commands.length === 0 || now < (this.#collectUntil ?? now)) return;
    const commands = this.#commands;
    this.#commands = [];
    this.#collectUntil = later(context, COLLECT_MS);
    context.append(...commands);
  }
}
