import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { BehindCause } from '../../../model/nodes/progress.ts';
import { type NodeContext, peerView } from '../context.ts';
import { answersEchoes, type Echo, PADDING } from './echoes.ts';
import { type Slowness, TimedCheck } from './timed-check.ts';

/** A short partition looks like a slow answer, so one of them changes nothing. */
const slowness: Slowness = { maxMs: 3000, rememberedMs: 60_000, leastCount: 2 };
/** An idle leader sends its next heartbeat within this time. */
const HEARTBEAT_MS = 1200;
/** An answer explains a failed check for this long. */
const RECENT_MS = 2500;

/**
 * Whether this node gets the log: a full-size packet has gone to the node that feeds it and back, and it has applied what that
 * node had committed then. The leader's heartbeats usually show that (`HeartbeatEchoes`); without them this node asks.
 * A leader passes with a full-size packet from any node that follows it.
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
    return shouldVotersAnswer(context) ? 'stream' : 'no-leader';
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
    const others =
      isOpen || isMissed || feeder === undefined || feeder === context.self ? voters : [];
    for (const node of new Set([feeder, ...others])) this.#ask(node, context);
  }

  /** The node has a new leader or a new stream, so an open question may have been lost. */
  askAgain(context: NodeContext): void {
    if (!this.times.isOpen) return;
    // A node that has just been elected has reached a majority.
    if (context.raft.role === 'leader' || this.#needsNoAnswer(context)) this.#pass(context.now);
    else this.#ask(this.#feeder(context), context);
  }

  answered(from: NodeId, echo: Echo, isHeartbeat: boolean, context: NodeContext): void {
    const { commit, leader } = echo;
    if (leader === context.self) return this.followed(false, context);
    const isFeeder = leader !== undefined && (from === leader || from === this.#source());
    const cause = isFeeder ? 'log' : leader === undefined ? 'no-leader' : 'leader-stream';
    this.#answeredAt.set(cause, context.now);
    if (!isFeeder) return;
    this.#isByHeartbeats = isHeartbeat;
    this.#awaited = Math.min(commit, this.#awaited ?? commit);
    this.advance(context);
  }

  /** A full-size packet has come from a follower. `isHeartbeat`: the next one comes without a question. */
  followed(isHeartbeat: boolean, { raft, now }: NodeContext): void {
    if (raft.role !== 'leader') return;
    this.#isByHeartbeats = isHeartbeat;
    this.#pass(now);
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
    if (feeder === context.self) return !shouldVotersAnswer(context);
    return feeder !== undefined && !answersEchoes(feeder, context);
  }

  #feeder({ raft }: NodeContext): NodeId | undefined {
    return this.#source() ?? raft.leader;
  }

  #ask(node: NodeId | undefined, context: NodeContext): void {
    if (node === undefined || node === context.self || !answersEchoes(node, context)) return;
    context.send(node, { kind: 'echo-request', padding: PADDING });
  }
}

/** Whether the heartbeats of another voter say that it has an agent which answers. */
function shouldVotersAnswer(context: NodeContext): boolean {
  return context.raft.configurationStatus().configuration.voters.some((voter) => {
    const peer = peerView(context, voter);
    return peer?.heard === true && peer.agent && answersEchoes(voter, context);
  });
}
