import { addMs, earliest, type Instant, instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import {
  AGE_LIMIT_MS,
  type BehindCause,
  type Testimony,
  WITNESS_CHECK_MS,
} from '../../../model/nodes/progress.ts';
import type { AgentProgress, HeartToAgent } from '../../membership/heart-protocol.ts';
import type { RaftMessage } from '../../raft/messages.ts';
import { onlyVoterOf } from '../alone/interim-state.ts';
import { abstains, isLarge, type NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { isLogDelayed } from '../overload.ts';
import { DiskCheck } from './disk-check.ts';
import {
  type EchoMessage,
  echoOf,
  type HeartbeatEcho,
  HeartbeatEchoes,
  PADDING,
} from './echoes.ts';
import { FeedCheck } from './feed-check.ts';
import type { Outages } from './outages.ts';
import type { WaitingReports } from './waiting-reports.ts';
import { workerSummary } from './worker-summary.ts';

/** The clusters of a shared witness check at multiples of this time, so that several of them wake its process once. */
const GRID_MS = 500;
/** A witness repeats a question that has no answer after this time. */
const RETRY_MS = 1000;
/** A result usually reaches the log within this time. */
const RESULT_MS = 500;

export interface StatementSources {
  readonly waiting: WaitingReports;
  readonly outages: Outages;
  /** The voter that passes the log on to this worker. */
  readonly source: () => NodeId | undefined;
  readonly isLogWriting: () => boolean;
  readonly isGateOpen: (incarnation: number) => boolean;
  /** Such a heart sends no pings. */
  readonly isHeartEmbedded: boolean;
}

/**
 * Reports to the heart how far this node is (docs/dev/adr/0104): in the answer to each ping, and by repeating that answer when
 * something changes. The pings also start the checks, so an idle agent needs no timer for them.
 */
export class OwnStatement implements NodePart {
  /** Results go to the leader. While one waits for long, a worker checks that stream instead of the one to its source. */
  #needsLeader = false;
  readonly disk: DiskCheck = new DiskCheck();
  readonly feed: FeedCheck;
  readonly heartbeats: HeartbeatEchoes = new HeartbeatEchoes();
  readonly #sources: StatementSources;
  #lastPing = 0;
  #failingPeers = 0;
  /** Without pings: when the next checks are due. */
  #tickAt: Instant | undefined;
  /** When the oldest waiting report becomes late. */
  #lateAt: Instant | undefined;
  /** What the last answer said, without the times. */
  #said: string | undefined;
  /** The cause that the journal has named last. */
  #behind: BehindCause | undefined;
  #isDiskInDoubt = false;
  #testimony: Testimony | undefined;

  constructor(sources: StatementSources, now: Instant) {
    this.#sources = sources;
    this.feed = new FeedCheck(() => (this.#needsLeader ? undefined : sources.source()));
    this.#tickAt = sources.isHeartEmbedded ? now : undefined;
  }

  /** The newest one of this agent. The views of the heart have only the one before. */
  get testimony(): Testimony | undefined {
    return this.#testimony;
  }

  pinged(ping: number, context: NodeContext): void {
    this.#lastPing = ping;
    this.disk.tick(this.#sources.isLogWriting(), context);
    this.feed.tick(context);
    this.#said = undefined;
    this.advance(context);
  }

  receive(from: NodeId, message: EchoMessage, context: NodeContext): void {
    if (message.kind === 'echo-request') {
      const { voters } = context.raft.configurationStatus().configuration;
      const isToWorker =
        isLarge(context) && voters.includes(context.self) && !voters.includes(from);
      const workers = isToWorker ? workerSummary(context) : undefined;
      context.send(from, { kind: 'echo', ...echoOf(context), workers, padding: PADDING });
    } else if (Number.isInteger(message.commit)) {
      this.feed.answered(from, message, false, context);
      this.advance(context);
    }
  }

  /** Call it before Raft gets the message. */
  raftSays(
    from: NodeId,
    { message, padding, echo }: HeartbeatEcho & { readonly message: RaftMessage },
    context: NodeContext,
  ): void {
    if (padding === undefined) return;
    this.heartbeats.received(from, message);
    if (message.kind === 'heartbeat-reply') this.feed.followed(true, context);
    else if (echo !== undefined) this.feed.answered(from, echo, true, context);
    this.advance(context);
  }

  diskChecked(error: string | undefined, context: NodeContext): void {
    this.disk.checked(error, context);
    this.advance(context);
  }

  /**
   * Nodes may share their storage. If each waited for its next check, the first one would look alone with its fault, and the
   * leader's entry about it would end all agents.
   */
  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind !== 'view') return;
    const { peers } = message.view;
    const failing = peers.filter(({ progress }) => progress?.behind === 'disk-fails').length;
    if (failing > this.#failingPeers) this.disk.check(this.#sources.isLogWriting(), context);
    this.#failingPeers = failing;
  }

  roleChanged(_role: unknown, context: NodeContext): void {
    this.feed.askAgain(context);
  }

  deadline(): Instant | undefined {
    return earliest(this.disk.times.deadline, this.feed.times.deadline, this.#lateAt, this.#tickAt);
  }

  wake(context: NodeContext): void {
    const { now } = context;
    this.disk.times.wake(now, context.view?.progress?.isBusy);
    this.feed.times.wake(now, isLogDelayed(context));
    if (this.#tickAt === undefined || now < this.#tickAt) return;
    const waitMs = this.feed.times.isOpen ? RETRY_MS : WITNESS_CHECK_MS;
    this.#tickAt = instant(Math.floor((now + waitMs) / GRID_MS) * GRID_MS);
    this.pinged(0, context);
  }

  advance(context: NodeContext): void {
    const { now } = context;
    const { outages, isLogWriting } = this.#sources;
    if (isLogWriting()) this.disk.times.begin(now);
    this.#reportDisk(context);
    this.feed.advance(context);
    const { since, resultsSince } = this.#sources.waiting.look(context);
    this.#needsLeader = resultsSince !== undefined && addMs(resultsSince, RESULT_MS) <= now;
    const lateAt = since === undefined ? undefined : addMs(since, AGE_LIMIT_MS);
    // Less one millisecond, because the deadline is rounded.
    const isLate = lateAt !== undefined && now > addMs(lateAt, -1);
    this.#lateAt = isLate ? undefined : lateAt;
    const progress: AgentProgress = {
      applied: context.state.index,
      completeUntil: this.#testifies(context) ? (since ?? now) : undefined,
      ableAt: this.#ableAt,
      behind: this.#cause(context),
      waitingSince: earliest(resultsSince, outages.since(context.self, context)),
      asksForWay: outages.since(onlyVoterOf(context), context) !== undefined || undefined,
      hasSlowDisk: this.disk.isSlow || undefined,
    };
    const { applied: index, completeUntil: until } = progress;
    if (until !== undefined) this.#testimony = { index, until };
    const has = [
      progress.completeUntil,
      progress.ableAt,
      since,
      progress.waitingSince,
      progress.asksForWay,
    ];
    const said = [progress.behind, isLate, ...has.map((at) => at !== undefined)].join();
    if (said === this.#said) return;
    this.#said = said;
    const late = isLate ? { reportsLate: true as const } : {};
    context.toHeart({ kind: 'pong', ping: this.#lastPing, progress, ...late });
  }

  #reportDisk(context: NodeContext): void {
    const on = this.disk.cause !== undefined;
    if (on === this.#isDiskInDoubt) return;
    this.#isDiskInDoubt = on;
    context.raftStep({ kind: 'disk-in-doubt', on });
  }

  #cause(context: NodeContext): BehindCause | undefined {
    const cause = this.disk.cause ?? this.feed.cause(context);
    // Without a leader all nodes wait, and the journal says that already.
    if (cause === this.#behind || cause === 'no-leader') return cause;
    context.emit({ kind: 'note', note: { kind: 'behind', cause } });
    this.#behind = cause;
    return cause;
  }

  get #ableAt(): Instant | undefined {
    const disk = this.disk.times.passedAt;
    const feed = this.feed.times.passedAt;
    return disk === undefined || feed === undefined ? undefined : earliest(disk, feed);
  }

  /** An agent that has never been current does not know what the log says about its node. */
  #testifies(context: NodeContext): boolean {
    const { waiting, isGateOpen } = this.#sources;
    const wasCurrent = this.feed.times.passedAt !== undefined && !abstains(context);
    return wasCurrent && isGateOpen(context.incarnation) && !waiting.isAheadOfLog;
  }
}
