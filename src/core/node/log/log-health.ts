import type { LogTrouble } from '../../../api/requests.ts';
import { type Instant, msBetween } from '../../../base/instant.ts';
import { defaultOptions } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { LogCondition } from '../../raft/contract.ts';
import { abstains, later, type NodeContext } from '../context.ts';
import type { HeartLink } from '../members/heart-link.ts';
import type { OwnMembership } from '../members/own-membership.ts';
import type { NodePart } from '../node-part.ts';
import type { PeerMessage } from '../peer-message.ts';
import type { RefusedEntries } from './refused-entries.ts';

/** Time between two reports, and for which one counts. */
const REPORT_EVERY_MS = 1000;
const REPORT_VALID_MS = 3000;
/** A member whose repair takes longer than this although there is a leader lets other nodes take its resources. */
const REPAIR_MAX_MS = 30_000;

/** Repeated while there is something to report, and sent once more after that. Older versions ignore it. */
export interface LogHealthMessage {
  readonly kind: 'log-health';
  readonly condition: LogCondition;
  /** From the leader: the members that have another history than it has. */
  readonly disputed: readonly NodeId[];
  /** From the leader: the topics of its own entries that are refused again and again. */
  readonly refused?: readonly string[];
}

/** Whether a message asks for or gives a vote outside Raft: a promise, a pledge, or the confirmation of a term. */
export function needsWholeLog({ kind }: PeerMessage): boolean {
  return kind === 'loss' || kind === 'pair' || kind === 'term-request' || kind === 'feed-request';
}

/**
 * What follows for a node from the condition of its log (R17 to R19 in docs/dev/model/repair.md); Raft does the repair. Nodes report
 * their condition to each other directly, because the cluster may have no quorum without them.
 */
export class LogHealth implements NodePart {
  readonly #heartLink: Pick<HeartLink, 'mayHaveGranted'>;
  readonly #membership: Pick<OwnMembership, 'giveUp'>;
  readonly #refusals: Pick<RefusedEntries, 'topics'>;
  readonly #connected = new Set<NodeId>();
  readonly #reports = new Map<
    NodeId,
    { readonly report: LogHealthMessage; readonly at: Instant }
  >();
  /** The last report of this node, and when to repeat it; undefined: it had nothing to report. */
  #sent: { readonly text: string; readonly againAt: Instant } | undefined;
  #damagedSince: Instant | undefined;
  #leaderHeardAt: Instant | undefined;
  #detectMaxMs = 0;

  constructor(
    heartLink: Pick<HeartLink, 'mayHaveGranted'>,
    membership: Pick<OwnMembership, 'giveUp'>,
    refusals: Pick<RefusedEntries, 'topics'>,
  ) {
    this.#refusals = refusals;
    this.#heartLink = heartLink;
    this.#membership = membership;
  }

  deadline(): Instant | undefined {
    return this.#sent?.againAt;
  }

  streamChanged(peer: NodeId, isUp: boolean): void {
    if (isUp) this.#connected.add(peer);
    else this.#connected.delete(peer);
  }

  receive(from: NodeId, report: LogHealthMessage, { now }: NodeContext): void {
    if (Array.isArray(report.disputed)) this.#reports.set(from, { report, at: now });
  }

  /** Raft knows no leader while it asks for a repair. */
  leaderHeard(now: Instant): void {
    this.#leaderHeardAt = now;
  }

  /** Whether a peer says that it does not vote. */
  abstains(peer: NodeId, { now }: NodeContext): boolean {
    const condition = this.#reportOf(peer, now)?.condition;
    return condition === 'damaged' || condition === 'differs';
  }

  /** For `status`: the nodes with a log that is not in order, including this one. */
  troubles(context: NodeContext): readonly LogTrouble[] {
    const { self, now } = context;
    const found = new Map<NodeId, LogTrouble['condition']>();
    const reports = [...this.#reports.keys(), self].flatMap((node) => {
      const report = node === self ? ownReport(context) : this.#reportOf(node, now);
      return report === undefined ? [] : [{ node, ...report }];
    });
    for (const node of reports.flatMap(({ disputed }) => disputed)) found.set(node, 'disputed');
    for (const { node, condition } of reports)
      if (condition !== 'whole') found.set(node, condition);
    return [...found].map(([node, condition]) => ({ node, condition }));
  }

  /** For `status`: the topics of the leader's own entries that are refused again and again. */
  refusedTopics({ raft: { leader }, self, now }: NodeContext): readonly string[] {
    if (leader === self || leader === undefined) return this.#refusals.topics;
    const refused = this.#reportOf(leader, now)?.refused;
    return Array.isArray(refused) ? refused : [];
  }

  applied(_applied: unknown, context: NodeContext): void {
    this.#recallGrants(context);
  }

  advance(context: NodeContext): void {
    const { raft, now } = context;
    this.#recallGrants(context);
    this.#damagedSince = raft.condition === 'damaged' ? (this.#damagedSince ?? now) : undefined;
    if (raft.condition === 'differs' || this.#isOverdue(now)) this.#membership.giveUp(context);
    const hasNews = raft.disputed.length > 0 || this.#refusals.topics.length > 0;
    if (abstains(context) || this.#sent !== undefined || hasNews) this.#report(context);
  }

  /** R8 needs the greatest Dmax with which this voter has granted. It was on the lost disk, but also in the log. */
  #recallGrants(context: NodeContext): void {
    if (context.raft.condition !== 'damaged') return;
    const { detectMaxMs } = context.state.config?.options ?? defaultOptions;
    if (detectMaxMs <= this.#detectMaxMs) return;
    this.#detectMaxMs = detectMaxMs;
    this.#heartLink.mayHaveGranted(detectMaxMs, context);
  }

  /** Without a leader no other node could take over. */
  #isOverdue(now: Instant): boolean {
    if (this.#damagedSince === undefined || this.#leaderHeardAt === undefined) return false;
    const hasLeader = msBetween(this.#leaderHeardAt, now) < REPORT_VALID_MS;
    return hasLeader && msBetween(this.#damagedSince, now) >= REPAIR_MAX_MS;
  }

  #report(context: NodeContext): void {
    const refused = this.#refusals.topics;
    const report = { ...ownReport(context), ...(refused.length > 0 && { refused }) };
    const text = [report.condition, ...report.disputed, ...refused].join();
    if (text === this.#sent?.text && context.now < this.#sent.againAt) return;
    for (const peer of this.#connected) context.send(peer, report);
    const isOver = report.condition === 'whole' && report.disputed.length + refused.length === 0;
    this.#sent = isOver ? undefined : { text, againAt: later(context, REPORT_EVERY_MS) };
  }

  #reportOf(peer: NodeId, now: Instant): LogHealthMessage | undefined {
    const known = this.#reports.get(peer);
    return known && msBetween(known.at, now) < REPORT_VALID_MS ? known.report : undefined;
  }
}

function ownReport({ raft }: NodeContext): LogHealthMessage {
  return { kind: 'log-health', condition: raft.condition, disputed: raft.disputed };
}
