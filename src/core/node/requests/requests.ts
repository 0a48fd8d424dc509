import { type ApiRequest, type ApiResponse, isSectionChange } from '../../../api/requests.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { PassedOn } from '../../../model/command.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { Outcome } from '../../../model/outcome.ts';
import type { Entry } from '../../raft/entry.ts';
import { type NodeContext, roundTripMs } from '../context.ts';
import type { SectionController } from '../leader/section-controller.ts';
import {
  isReplaceable,
  REPORT_TIMEOUT_MS,
  ReplaceableReports,
} from '../log/replaceable-reports.ts';
import { votersReached } from '../log/voters-reached.ts';
import { errorResponse } from '../next-command.ts';
import type { Applied, NodePart, Role } from '../node-part.ts';
import { plannedCommand, transferred } from './planned-command.ts';
import { SecondCopy } from './second-copy.ts';

/** After this time a client gets the answer that the result of its write is unknown. */
const WRITE_TIMEOUT_MS = 10_000;
const LEADER_WAIT_MS = 3000;
/** A leader that could not accept a request is asked again after this time. */
const RETRY_MS = 100;

/** Where the answer goes: to a client of this node, or to the node that forwarded the request. */
type Asker =
  | { readonly kind: 'client'; readonly id: number }
  | { readonly kind: 'peer'; readonly node: NodeId; readonly id: number };

interface Question {
  readonly asker: Asker;
  readonly request: ApiRequest;
  /** The client waits no longer than this. */
  readonly dueAt: Instant;
}

/** A write on its way into the log, through this node or through the leader of that term. */
interface UnderWay {
  readonly question: Question;
  readonly term: number;
  /** Whether the log will show that the change was not made; not if entries arrived as a snapshot. */
  readonly isTraceable: boolean;
}

interface Parked {
  readonly question: Question;
  readonly tryAt: Instant;
  readonly until: Instant;
}

/**
 * Requests that change something: the leader appends them to the log, and they are answered once applied there.
 *
 * Clients do not notice the failure of a leader. A forwarded request names its term, and only the leader of that term
 * accepts it; its command names the node that forwarded it. So if a node has applied an entry of a later term, and
 * none with its mark, the change was not made and never will be (Raft's log matching and leader completeness, section
 * 5.4 of the paper), and the node asks the new leader.
 */
export class Requests implements NodePart {
  readonly reports: ReplaceableReports = new ReplaceableReports();
  /** The writes by index in the log. */
  readonly #appended = new Map<number, UnderWay>();
  /** The writes by the id that this node has given it. */
  readonly #passedOn = new Map<number, UnderWay>();
  #parked: Parked[] = [];
  readonly #secondCopy = new SecondCopy();
  readonly #sections: SectionController;
  #nextId: number;

  /** `firstId`: a random number for each agent process, so that a late answer cannot match another question. */
  constructor(firstId: number, sections: SectionController) {
    this.#nextId = firstId;
    this.#sections = sections;
  }

  deadline(): Instant | undefined {
    let first = this.#secondCopy.deadline();
    for (const { question } of this.#appended.values()) first = earliest(first, question.dueAt);
    for (const { question } of this.#passedOn.values()) first = earliest(first, question.dueAt);
    for (const { tryAt } of this.#parked) first = earliest(first, tryAt);
    return first;
  }

  #reply({ asker, request }: Question, response: ApiResponse, context: NodeContext): void {
    if (response.kind !== 'error') this.reports.made(request);
    answer(asker, response, context);
  }

  fromClient(id: number, request: ApiRequest, context: NodeContext): void {
    const isReport = isReplaceable(request);
    if (isReport) this.reports.asked(request, context.now);
    const dueAt = addMs(context.now, isReport ? REPORT_TIMEOUT_MS : WRITE_TIMEOUT_MS);
    this.#take({ asker: { kind: 'client', id }, request, dueAt }, context);
  }

  /** Reports may have been lost with the former stream. Unlike other changes, they may be made twice. */
  leaderConnected(context: NodeContext): void {
    for (const [id, { question }] of [...this.#passedOn]) {
      if (!isReplaceable(question.request)) continue;
      this.#passedOn.delete(id);
      this.#take(question, context);
    }
  }

  /** `term`: the one in which the peer took this node for the leader. */
  fromPeer(passedOn: PassedOn, term: number, request: ApiRequest, context: NodeContext): void {
    const asker: Asker = { kind: 'peer', ...passedOn };
    const isMeant = context.raft.role === 'leader' && context.raft.term === term;
    const dueAt = addMs(context.now, WRITE_TIMEOUT_MS);
    if (isMeant) this.#lead({ asker, request, dueAt }, context);
    else answer(asker, notLeading, context);
  }

  response(id: number, response: ApiResponse, context: NodeContext): void {
    const found = this.#passedOn.get(id);
    if (found === undefined) return;
    this.#passedOn.delete(id);
    const isRefusal = response.kind === 'error' && response.code === 'no-leader';
    const waitMs = RETRY_MS + (roundTripMs(context, context.raft.leader) ?? 0);
    if (isRefusal) this.#park(found.question, addMs(context.now, waitMs), context);
    else this.#reply(found.question, response, context);
  }

  applied({ entry, done }: Applied, context: NodeContext): void {
    if (done !== undefined) this.#answer(entry, done.command.passedOn, done.outcome, context);
    this.#reached(entry, context);
  }

  /** A command of the log was applied. */
  #answer(
    { index, term }: Entry,
    passedOn: PassedOn | undefined,
    outcome: Outcome,
    context: NodeContext,
  ): void {
    const own = this.#appended.get(index);
    if (own?.term === term) {
      this.#appended.delete(index);
      const reply = (): void => this.#reply(own.question, outcomeResponse(outcome, index), context);
      if (isReplaceable(own.question.request)) reply();
      else this.#secondCopy.after(index, reply, context);
    }
    if (passedOn?.node !== context.self) return;
    const found = this.#passedOn.get(passedOn.id);
    if (found === undefined) return;
    this.#passedOn.delete(passedOn.id);
    this.#reply(found.question, outcomeResponse(outcome, index), context);
  }

  /** The log has reached this entry. Requests to leaders of earlier terms that it does not contain are repeated. */
  #reached({ term }: Entry, context: NodeContext): void {
    for (const items of [this.#appended, this.#passedOn]) {
      for (const [key, { question, ...item }] of items) {
        if (item.term >= term || !item.isTraceable || !mayRepeat(question.request)) continue;
        items.delete(key);
        // Later in this step, because Raft is in the middle of one of its own.
        if (question.asker.kind === 'client') this.#park(question, context.now, context);
        // The peer sees the same in its own log, and the request must not be repeated twice.
        else answer(question.asker, notLeading, context);
      }
    }
  }

  /** The state came as a snapshot: the entries before it are unknown. */
  restored(): void {
    for (const items of [this.#appended, this.#passedOn]) {
      for (const [key, item] of items) items.set(key, { ...item, isTraceable: false });
    }
  }

  roleChanged({ leader }: Pick<Role, 'leader'>, context: NodeContext): void {
    if (!takesRequests(leader, context)) return;
    const parked = this.#parked;
    this.#parked = [];
    for (const { question } of parked) this.#take(question, context);
  }

  advance(context: NodeContext): void {
    this.#secondCopy.advance(context);
  }

  wake(context: NodeContext): void {
    const unknown = errorResponse(
      'timeout',
      'no answer from the cluster in time: it is not known whether the change was made',
      'look at "holdfast status" and "holdfast events", then try again',
    );
    for (const items of [this.#appended, this.#passedOn]) {
      for (const [key, { question }] of items) {
        if (question.dueAt > context.now) continue;
        items.delete(key);
        answer(question.asker, unknown, context);
      }
    }
    const due = this.#parked.filter(({ tryAt }) => tryAt <= context.now);
    this.#parked = this.#parked.filter(({ tryAt }) => tryAt > context.now);
    for (const { question, until } of due) {
      if (until <= context.now) answer(question.asker, noLeader(context), context);
      else if (takesRequests(context.raft.leader, context)) this.#take(question, context);
      else this.#parked.push({ question, tryAt: until, until });
    }
  }

  #take(question: Question, context: NodeContext): void {
    const { leader, role } = context.raft;
    const { asker, request } = question;
    if (this.reports.isReplaced(request)) {
      answer(asker, errorResponse('conflict', 'a later report has replaced this one'), context);
    } else if (role === 'leader') {
      this.#lead(question, context);
    } else if (leader === undefined || !takesRequests(leader, context)) {
      this.#park(question, undefined, context);
    } else {
      const id = this.#nextId;
      this.#nextId += 1;
      const { term } = context.raft;
      this.#passedOn.set(id, { question, term, isTraceable: true });
      context.send(leader, { kind: 'request', id, term, request });
    }
  }

  /** Waits for a leader, or until the next attempt; but no longer than the client does. */
  #park(question: Question, tryAt: Instant | undefined, context: NodeContext): void {
    const waited = addMs(context.now, LEADER_WAIT_MS);
    const until = waited < question.dueAt ? waited : question.dueAt;
    this.#parked.push({ question, tryAt: tryAt ?? until, until });
  }

  #lead(question: Question, context: NodeContext): void {
    const { asker, request } = question;
    if (request.kind === 'transfer-leadership') {
      answer(asker, transferred(request.to, context), context);
      return;
    }
    const next = isSectionChange(request)
      ? this.#sections.plan(request, context)
      : plannedCommand(request, context);
    if (next.kind === 'answer') {
      this.#reply(question, next.response, context);
      return;
    }
    const passedOn = asker.kind === 'peer' ? { node: asker.node, id: asker.id } : undefined;
    const index = context.appendNow(
      passedOn === undefined ? next.command : { ...next.command, passedOn },
    );
    if (index !== undefined) {
      this.#appended.set(index, { question, term: context.raft.term, isTraceable: true });
    } else if (asker.kind === 'peer') {
      answer(asker, notLeading, context);
    } else {
      // Leadership is being transferred.
      this.#park(question, addMs(context.now, RETRY_MS), context);
    }
  }
}

/** The node that forwarded the request asks again. */
const notLeading = errorResponse('no-leader', 'that node does not lead any more');

/**
 * Whether a request may be repeated if the log does not show it. A transfer of leadership is never in the log, so it
 * could happen twice.
 */
function mayRepeat(request: ApiRequest): boolean {
  return request.kind !== 'transfer-leadership';
}

/** A shared witness must not see requests. It leads only until a node can. */
function takesRequests(leader: NodeId | undefined, { state, self }: NodeContext): boolean {
  if (leader === undefined) return false;
  return leader === self || state.member(leader)?.isSharedWitness !== true;
}

export function outcomeResponse(outcome: Outcome, index: number): ApiResponse {
  if (outcome.kind === 'applied') {
    return { kind: 'done', changed: outcome.changed, index, plan: undefined };
  }
  const code = outcome.code === 'stale' ? 'conflict' : outcome.code;
  return errorResponse(code, outcome.message);
}

/** Why nothing can be changed, or read reliably, now. */
export function noLeader(context: NodeContext): ApiResponse {
  const { voters, reached, isMajority } = votersReached(context);
  if (isMajority) {
    return errorResponse('no-leader', 'no leader is elected yet', 'try again in a moment');
  }
  const others = context.state.members().filter(({ node }) => node !== context.self);
  const partner = others.length === 1 ? others[0]?.node : undefined;
  if (partner !== undefined) {
    const hint = `start it; if it is gone for good: holdfast node remove ${partner}`;
    return errorResponse(
      'no-quorum',
      `no quorum: this needs ${partner}, which does not answer`,
      hint,
    );
  }
  return errorResponse(
    'no-quorum',
    `no quorum: this node reaches ${reached.length} of ${voters.length} voters`,
    'see "holdfast quorum status"',
  );
}

function answer(asker: Asker, response: ApiResponse, context: NodeContext): void {
  if (asker.kind === 'client') context.emit({ kind: 'respond', id: asker.id, response });
  else context.send(asker.node, { kind: 'response', id: asker.id, response });
}
