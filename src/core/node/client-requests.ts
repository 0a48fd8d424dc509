import type { ApiRequest, ApiResponse, SectionQuestion } from '../../api/requests.ts';
import type { InterimWork } from './alone/interim-work.ts';
import type { NodeContext } from './context.ts';
import type { Leadership } from './leader/leadership.ts';
import { whyNotLeave } from './leader/leave-check.ts';
import { sameAnswer, sectionAnswer, sectionRefusal } from './leader/section-controller.ts';
import type { CommitWatch } from './log/commit-watch.ts';
import type { CurrentReads } from './log/current-reads.ts';
import type { LogHealth } from './log/log-health.ts';
import type { PendingProposals } from './log/pending-proposals.ts';
import type { GateWatch } from './members/gate-watch.ts';
import type { HeardPeers } from './members/heard-peers.ts';
import type { OwnMembership } from './members/own-membership.ts';
import type { OwnRemoval } from './members/own-removal.ts';
import type { OwnStatement } from './members/own-statement.ts';
import type { PairController } from './members/pair-controller.ts';
import type { PeerStatements } from './members/peer-statements.ts';
import type { NodePart } from './node-part.ts';
import type { LocalHistory } from './observe/local-history.ts';
import { ownReport } from './observe/own-report.ts';
import { configAnswer, readAnswer } from './observe/reads.ts';
import type { OwnKnowledge } from './observe/status-report.ts';
import { isLookUp, type LookUps } from './requests/look-ups.ts';
import { noLeader, type Requests } from './requests/requests.ts';
import type { Attributes } from './work/attributes.ts';
import type { OwnRuns } from './work/own-runs.ts';
import type { OwnWork } from './work/own-work.ts';
import type { RunGaps } from './work/run-gaps.ts';

/** The parts of the node that answer requests, or know something that answers contain. */
export interface AnsweringParts {
  /** All parts; each may take requests of its own kind (`NodePart.request`). */
  readonly all: readonly NodePart[];
  readonly attributes: Attributes;
  readonly commits: CommitWatch;
  readonly currentReads: CurrentReads;
  readonly gates: GateWatch;
  readonly health: LogHealth;
  readonly heard: HeardPeers;
  readonly history: LocalHistory;
  readonly interim: InterimWork;
  readonly leadership: Leadership;
  readonly lookUps: LookUps;
  readonly membership: OwnMembership;
  readonly pair: PairController;
  readonly progress: OwnStatement;
  readonly proposals: PendingProposals;
  readonly removal: OwnRemoval;
  readonly requests: Requests;
  readonly runs: OwnRuns;
  readonly gaps: RunGaps;
  readonly statements: PeerStatements;
  readonly work: OwnWork;
  /** The problems of this node's disk. */
  readonly trouble: () => readonly string[];
}

type Respond = (response: ApiResponse) => void;

/** Answers the clients of this node, or passes their requests on: to a part, or through `Requests` to the leader. */
export class ClientRequests {
  readonly #parts: AnsweringParts;

  constructor(parts: AnsweringParts) {
    this.#parts = parts;
  }

  take(id: number, request: ApiRequest, context: NodeContext): void {
    const { all, currentReads, lookUps, removal, requests } = this.#parts;
    const respond: Respond = (response) => context.emit({ kind: 'respond', id, response });
    if (!removal.isRemoved && all.some((part) => part.request?.(request, respond, context))) return;
    if (request.kind === 'config') {
      // A removed node may have a quorum by its own log.
      if (removal.isRemoved) return respond(configAnswer(context, false));
      return currentReads.ask((isCurrent) => respond(configAnswer(context, isCurrent)), context);
    }
    if (request.kind === 'read-section' || request.kind === 'save-sections') {
      return this.#readSection(request, respond, context);
    }
    const answer =
      this.read(request, context) ?? removal.refusal() ?? this.#ownAnswer(request, context);
    if (answer !== undefined) respond(answer);
    else if (isLookUp(request)) lookUps.fromClient(id, request, context);
    else requests.fromClient(id, request, context);
  }

  /** The answer to a request that only reads the applied state; undefined for all others. */
  read(request: ApiRequest, context: NodeContext): ApiResponse | undefined {
    const { commits, heard, history, interim, membership, pair, trouble } = this.#parts;
    const modes = (): OwnKnowledge => ({
      twoNode: pair.report(context),
      interim: interim.report(context),
      own: ownReport(this.#parts, context),
      ownReset: history.resets.last(context),
      removedBy: this.#parts.removal.by,
      isOutdated: commits.isOutdated(context.now),
      refusedEntries: this.#parts.health.refusedTopics(context),
      logTroubles: this.#parts.health.troubles(context),
      progress: this.#parts.statements.reports(this.#parts.progress.testimony, context),
      assumed: interim.state,
      peersLateMs: heard.lateMs(context.now),
      hearsForMs: (node) => heard.hearsForMs(node, context.now),
    });
    const read = readAnswer(request, membership.incarnation, trouble(), modes, context);
    return read?.kind === 'events' ? history.completed(read, context) : read;
  }

  /** The answer to a request that this node carries out or refuses without the leader; undefined for all others. */
  #ownAnswer(request: ApiRequest, context: NodeContext): ApiResponse | undefined {
    const { attributes, interim, pair } = this.#parts;
    switch (request.kind) {
      case 'change-section':
      case 'restore-section':
        return sectionRefusal(request.section, context);
      case 'local':
        return { kind: 'local', local: attributes.report(context) };
      case 'set-attribute':
        context.changed();
        interim.attributeSet(request, context);
        return attributes.set(request, context);
      case 'override':
        return pair.override(request.peer, request.by, context);
      case 'leave':
        return whyNotLeave(context) ?? this.#leave(request.keepReleased === true, context);
      default:
        return undefined;
    }
  }

  #leave(keepsReleased: boolean, context: NodeContext): ApiResponse {
    this.#parts.leadership.handOver(context);
    this.#parts.membership.leave(context, keepsReleased);
    context.changed();
    return { kind: 'done', changed: true, index: context.state.index, plan: undefined };
  }

  /** The answer never comes from an old state: a lock that another client holds by now must not look free. */
  #readSection(request: SectionQuestion, respond: Respond, context: NodeContext): void {
    const same = sameAnswer(request, context);
    if (same !== undefined) return respond(same);
    this.#parts.currentReads.ask((isCurrent) => {
      respond(isCurrent ? sectionAnswer(request, context.state) : noLeader(context));
    }, context);
  }
}
