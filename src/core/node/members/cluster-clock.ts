import type { Instant } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { NodeId } from '../../../model/ids.ts';
import { AGREED_CLOCK_LEVEL, CLOCK_SET_LEVEL } from '../../../model/levels.ts';
import { isHeard, isLarge, isWorker, later, type NodeContext } from '../context.ts';
import type { Applied, NodePart, Role } from '../node-part.ts';
import { agreedClockMs } from './agreed-clock.ts';
import type { Sent } from './transit-times.ts';

/** Smaller differences between wall clocks do no harm, so times are not adjusted because of them. */
export const CLOCK_STEP_MS = 10_000;
const SEND_EVERY_MS = 10_000;
/** Number of peers whose clocks count. */
const CLOCKS_MAX = 6;

/** The wall clocks of a node, as it reports them to its peers. */
export interface ClockMessage {
  readonly kind: 'clock';
  /** The sender's wall clock. */
  readonly wallMs: number;
  /** The clock of the times in its state. */
  readonly stateMs: number;
  /** False: it has not heard that clock since its start, and assumes its own. Older versions do not say. */
  readonly isKnown?: boolean;
  /** That clock has all steps up to this entry. */
  readonly index: number;
  readonly sent?: Sent;
}

/**
 * The clock by which the times in the replicated state are meant: the wall clock of the leader, unless the other nodes
 * outvote it (`agreedClockMs`). When that changes, the leader appends an entry that moves all times in the state by the same
 * amount. So a step of the clock changes no age, and no decision that depends on one.
 *
 * Nodes report their clocks to each other (workers only to voters), so that each one knows that of the leader, and `status` can name those that
 * differ. All offsets are wall clock minus the clock of this node.
 */
export class ClusterClock implements NodePart {
  #ownMs: number;
  /** The clock of the times in the state. */
  #stateMs: number;
  /** Steps up to this entry are in `#stateMs`. Undefined: not known before this node leads or hears it from a peer. */
  #asOf: number | undefined;
  /** The last entry about a step that this process has applied. */
  #lastStep = 0;
  /** The entry about a step that is not applied yet. */
  #underWay: { readonly index: number; readonly byMs: number } | undefined;
  /** The step back after a restart of all nodes. It is a guess: the new clock may be the wrong one. */
  #guessedMs = 0;
  readonly #peers = new Map<NodeId, number>();
  #sentMs: { readonly own: number; readonly state: number } | undefined;
  #sendAt: Instant | undefined;

  constructor(offsetMs: number) {
    this.#ownMs = offsetMs;
    this.#stateMs = offsetMs;
  }

  /** The wall clock of this node was set. */
  set(offsetMs: number): void {
    this.#ownMs = offsetMs;
    if (this.#asOf === undefined) this.#stateMs = offsetMs;
  }

  /** A peer is connected that may not know the clock of this node. */
  connected(peer: NodeId, context: NodeContext): void {
    if (isLarge(context)) this.#sendTo([peer], context);
    else this.#sendAt = undefined;
  }

  /** The present time by the clock of the state, in ms since 1970. */
  wallMs(now: Instant): number {
    const isSame = Math.abs(this.#ownMs - this.#stateMs) < CLOCK_STEP_MS;
    return Math.round(now + (isSame ? this.#ownMs : this.#stateMs));
  }

  /** The time of an entry that is appended now: it is applied after a step that is under way. */
  stampMs(now: Instant): number {
    if (this.#underWay === undefined) return this.wallMs(now);
    return Math.round(now + this.#stateMs + this.#underWay.byMs);
  }

  /** How far the wall clock of a peer is ahead of that of this node; undefined: it has not reported it. */
  aheadMs(peer: NodeId): number | undefined {
    const offsetMs = this.#peers.get(peer);
    return offsetMs === undefined ? undefined : Math.round(offsetMs - this.#ownMs);
  }

  receive(from: NodeId, message: ClockMessage, context: NodeContext): void {
    const { wallMs, stateMs, isKnown, index } = message;
    this.#peers.set(from, wallMs - context.now);
    // An agent that has restarted may still be taken for the leader, or become it before it hears one.
    const isFirstWord = isKnown && this.#asOf === undefined && index >= this.#lastStep;
    if (!isFirstWord && (from !== context.raft.leader || isKnown === false)) return;
    this.#stateMs = stateMs - context.now;
    this.#asOf = index;
  }

  deadline(): Instant | undefined {
    return this.#sendAt;
  }

  /**
   * After a restart of all nodes, none knows the clock of the state. If the newest stamp in the log is in the future, that clock
   * was ahead: the new leader continues it from there, and then steps back like any other leader.
   */
  roleChanged({ isLeader }: Role, context: NodeContext): void {
    const { state, raft, now } = context;
    if (!isLeader || this.#asOf !== undefined || state.level < AGREED_CLOCK_LEVEL) return;
    const presentMs = this.#agreedMs(context);
    const stampedMs = newestStampMs(context) - now;
    this.#guessedMs = stampedMs - presentMs >= CLOCK_STEP_MS ? stampedMs - presentMs : 0;
    this.#stateMs = presentMs + this.#guessedMs;
    this.#asOf = raft.configurationStatus().lastIndex;
  }

  applied({ entry, done }: Applied, { self }: NodeContext): void {
    // Before its join this node may have known no member to report to.
    if (done?.command.kind === 'join' && done.command.node === self) this.#sendAt = undefined;
    if (this.#underWay !== undefined && entry.index >= this.#underWay.index) {
      this.#underWay = undefined;
    }
    // The time in which the hosts were off must not shorten a duration that has begun since.
    if (done !== undefined && entry.index > (this.#asOf ?? 0) && beginsDuration(done.command))
      this.#guessedMs = 0;
    if (done?.command.kind !== 'clock-set' || done.outcome.kind !== 'applied') return;
    this.#lastStep = entry.index;
    if (this.#asOf !== undefined && entry.index > this.#asOf) this.#stateMs += done.command.byMs;
  }

  advance(context: NodeContext): void {
    if (context.isLeading) this.#lead(context);
    else this.#underWay = undefined;
    const sent = this.#sentMs;
    const isNews =
      sent === undefined ||
      Math.abs(sent.own - this.#ownMs) >= CLOCK_STEP_MS ||
      Math.abs(sent.state - this.#stateMs) >= CLOCK_STEP_MS;
    if (isNews || this.#sendAt === undefined || this.#sendAt <= context.now) this.#send(context);
  }

  #lead(context: NodeContext): void {
    const { state, self } = context;
    this.#asOf ??= state.index;
    const agreedMs = this.#agreedMs(context);
    if (
      this.#guessedMs > 0 &&
      this.#underWay === undefined &&
      agreedMs - this.#stateMs > this.#guessedMs
    ) {
      // The hosts had booted into the past. Beyond the newest stamp, the step is time in which they were off.
      this.#stateMs = agreedMs - this.#guessedMs;
      this.#guessedMs = 0;
    }
    const byMs = Math.round(agreedMs - this.#stateMs);
    if (Math.abs(byMs) < CLOCK_STEP_MS || state.level < CLOCK_SET_LEVEL) {
      this.#stateMs = agreedMs;
    } else if (this.#underWay === undefined) {
      const index = context.append({ kind: 'clock-set', node: self, byMs });
      if (index !== undefined) this.#underWay = { index, byMs };
    }
  }

  /** The voters decide; nodes without a vote count where there are fewer than three of those. */
  #agreedMs(context: NodeContext): number {
    if (context.state.level < AGREED_CLOCK_LEVEL) return this.#ownMs;
    const { voters } = context.raft.configurationStatus().configuration;
    const peersMs = (voters.length < 3 ? [...this.#peers.keys()] : voters)
      .filter((node) => isHeard(context, node))
      .flatMap((node) => this.#peers.get(node) ?? []);
    return agreedClockMs(this.#stateMs, this.#ownMs, peersMs.slice(0, CLOCKS_MAX));
  }

  #send(context: NodeContext): void {
    this.#sentMs = { own: this.#ownMs, state: this.#stateMs };
    this.#sendAt = later(context, SEND_EVERY_MS);
    const { voters } = context.raft.configurationStatus().configuration;
    const all = (): readonly NodeId[] => context.state.members().map(({ node }) => node);
    this.#sendTo(isWorker(context) ? voters : all(), context);
  }

  #sendTo(nodes: readonly NodeId[], context: NodeContext): void {
    const { self, state, now } = context;
    const wallMs = Math.round(now + this.#ownMs);
    const stateMs = Math.round(now + this.#stateMs);
    const isKnown = this.#asOf !== undefined;
    const index = Math.max(state.index, this.#asOf ?? 0);
    for (const node of nodes) {
      const { presence, level = 1 } = state.member(node) ?? {};
      if (node === self || presence !== 'joined' || level < CLOCK_SET_LEVEL) continue;
      context.send(node, { kind: 'clock', wallMs, stateMs, isKnown, index });
    }
  }
}

function beginsDuration(command: Command): boolean {
  if (command.kind === 'configure') return command.isTimed === true;
  return command.kind === 'disarm' ? command.forMs !== undefined : command.kind === 'token';
}

/** The cluster's clock after the last command in the log of this node, applied or not. */
function newestStampMs({ raft, state }: NodeContext): number {
  const entry = raft.entriesAfter(state.index).findLast(({ kind }) => kind === 'command');
  if (entry?.kind !== 'command') return state.lastMs;
  const command = entry.command as Command;
  return command.atMs + (command.kind === 'clock-set' ? command.byMs : 0);
}
