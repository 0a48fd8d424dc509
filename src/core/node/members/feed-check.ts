import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { BehindCause } from '../../../model/progress.ts';
import { type NodeContext, peerView } from '../context.ts';
import { answersEchoes, type Echo, PADDING } from './echoes.ts';
import { type Slowness, TimedCheck } from './timed-check.ts';

/** A short partition looks like a slow answer, so that is soon forgotten. */
const slowness: Slowness = { maxMs: 3000, rememberedMs: 30_000 };
/** An idle leader sends its next heartbeat within this time. */
const HEARTBEAT_MS = 1100;
/** An answer explains a failed check for this long. */
const RECENT_MS = 2500;

/**
 * Whether this node gets the log: a full-size packet has gone to the node that feeds it and back, and it has applied what that
 * node had committed then. The leader's heartbeats usually show that (`HeartbeatEchoes`); without them this node asks.
 * A leader passes as long as it leads.
 */
export class FeedCheck {
  readonly times: TimedCheck = new TimedCheck(slowness);
  /** The voter that passes the log on to this worker. */
  readonly #source: () => NodeId | undefined;
  /** The check passes when this index is applied. */
  #awaited: number | undefined;
  #isByHeartbeats = false;
  /** When the last answer came that points to each cause. */
  readonly #answeredAt = new Map<BehindCause, Instant>();

  constructor(source: () => NodeId | undefined) {
    this.#source = source;
  }

  cause(context: NodeContext): BehindCause | undefined {
    if (!this.times.isOverdue) return undefined;
    for (const cause of ['log', 'leader-stream', 'no-leader'] as const) {
      const at = this.#answeredAt.get(cause);
      if (at !== undefined && msBetween(at, context.now) < RECENT_MS) return cause;
    }
    const shouldAnswer = (voter: NodeId): boolean => {
      const peer = peerView(context, voter);
      return peer?.heard === true && peer.agent && answersEchoes(voter, context);
    };
    const { voters } = context.raft.configurationStatus().configuration;
    return voters.some(shouldAnswer) ? 'stream' : 'no-leader';
  }

  tick(context: NodeContext): void {
    const { now } = context;
    const { isOpen, passedAt } = this.times;
    if (this.#needsNoAnswer(context)) return this.#pass(now);
    if (!isOpen && !this.times.isDue(now)) return;
    const isMissed = this.#isByHeartbeats && passedAt !== undefined;
    this.times.begin(now, isMissed ? addMs(passedAt, HEARTBEAT_MS) : now);
    const feeder = this.#feeder(context);
    // The answers of the other voters show the cause.
    const { voters } = context.raft.configurationStatus().configuration;
    const others = isOpen || isMissed || feeder === undefined ? voters : [];
    for (const node of new Set([feeder, ...others])) this.#ask(node, context);
  }

  /** The node has a new leader or a new stream, so an open question may have been lost. */
  askAgain(context: NodeContext): void {
    if (!this.times.isOpen) return;
    if (this.#needsNoAnswer(context)) this.#pass(context.now);
    else this.#ask(this.#feeder(context), context);
  }

  answered(from: NodeId, echo: Echo, isHeartbeat: boolean, context: NodeContext): void {
    const { commit, leader } = echo;
    const isFeeder = leader !== undefined && (from === leader || from === this.#source());
    const cause = isFeeder ? 'log' : leader === undefined ? 'no-leader' : 'leader-stream';
    this.#answeredAt.set(cause, context.now);
    if (!isFeeder) return;
    this.#isByHeartbeats = isHeartbeat;
    this.#awaited = Math.min(commit, this.#awaited ?? commit);
    this.advance(context);
  }

  advance({ raft, now }: NodeContext): void {
    if (this.#awaited === undefined) return;
    if (raft.configurationStatus().applied >= this.#awaited) this.#pass(now);
  }

  #pass(now: Instant): void {
    this.#awaited = undefined;
    this.#answeredAt.clear();
    this.times.pass(now);
  }

  /** An older program does not answer. Then only Raft notices a leader that is silent. */
  #needsNoAnswer(context: NodeContext): boolean {
    const feeder = this.#feeder(context);
    return feeder !== undefined && (feeder === context.self || !answersEchoes(feeder, context));
  }

  #feeder({ raft }: NodeContext): NodeId | undefined {
    return this.#source() ?? raft.leader;
  }

  #ask(node: NodeId | undefined, context: NodeContext): void {
    if (node === undefined || node === context.self || !answersEchoes(node, context)) return;
    context.send(node, { kind: 'echo-request', padding: PADDING });
  }
}
