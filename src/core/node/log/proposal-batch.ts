import type { Instant } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { NodeId } from '../../../model/ids.ts';
import { isLarge, later, type NodeContext } from '../context.ts';
import type { Applied, NodePart } from '../node-part.ts';

/** After a batch, a large cluster collects proposals for this time. The first one after a quiet time waits for nothing. */
const COLLECT_MS = 10;

/**
 * The proposals of other nodes, at the leader. Those that arrive together share one write and one message to each follower.
 */
export class ProposalBatch implements NodePart {
  #commands: Command[] = [];
  #collectUntil: Instant | undefined;
  /** The incarnation that the last appended join of each node follows. */
  readonly #joins = new Map<NodeId, number>();

  deadline(): Instant | undefined {
    return this.#commands.length > 0 ? this.#collectUntil : undefined;
  }

  /** Only the leader can append it; the sender repeats the proposal until the log shows it. */
  take(command: Command, context: NodeContext): void {
    if (context.raft.role !== 'leader') return;
    if (!isLarge(context) || !this.#isRepeatedJoin(command)) this.#commands.push(command);
  }

  applied({ done }: Applied): void {
    if (done?.command.kind === 'add-node') this.#joins.delete(done.command.node);
  }

  /** A new leader has not appended them. */
  roleChanged(): void {
    this.#joins.clear();
  }

  /** A node repeats its join while the log is slow, and each node would report the refusal in its journal. */
  #isRepeatedJoin(command: Command): boolean {
    return command.kind === 'join' && this.#joins.get(command.node) === command.previous;
  }

  advance(context: NodeContext): void {
    const { now } = context;
    if (this.#commands.length === 0 || now < (this.#collectUntil ?? now)) return;
    const commands = this.#commands;
    this.#commands = [];
    this.#collectUntil = later(context, isLarge(context) ? COLLECT_MS : 0);
    const joins = commands.filter((command) => command.kind === 'join');
    if (context.appendNow(...commands) === undefined) return;
    for (const { node, previous } of joins) this.#joins.set(node, previous);
  }
}
