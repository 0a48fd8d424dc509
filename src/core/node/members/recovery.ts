import type { ApiRequest, ApiResponse } from '../../../api/requests.ts';
import { addMs, type Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { EQUALS_LEVEL } from '../../../model/levels.ts';
import { goneCommands } from '../../../model/nodes/gone-nodes.ts';
import { listText } from '../../../model/reason-text.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import { abstains, isHeard, isSilent, type NodeContext } from '../context.ts';
import { errorResponse } from '../next-command.ts';
import type { NodePart } from '../node-part.ts';
import type { PairController } from './pair-controller.ts';

type Recover = ApiRequest & { readonly kind: 'recover' };

const RETRY_MS = 500;
/** Shorter than the time for which the control socket waits for an answer. */
const RECOVER_MS = 9000;
/** A single refusal may come from a vote that the other node has given in the same term. */
const REFUSALS_MAX = 3;

interface Attempt {
  readonly request: Recover;
  readonly respond: (response: ApiResponse) => void;
  readonly endsAt: Instant;
  nextAt: Instant;
  refusals: number;
  isAppended: boolean;
}

/**
 * Continues without nodes that a person has declared gone for good, while holdfast runs (ADR 143). The word of the person replaces
 * their votes in one election, which every other member must grant. The winner is the only voter, and removes those nodes.
 */
export class Recovery implements NodePart {
  readonly #interim: Pick<InterimWork, 'running'>;
  readonly #pair: Pick<PairController, 'free'>;
  #attempt: Attempt | undefined;

  constructor(interim: Pick<InterimWork, 'running'>, pair: Pick<PairController, 'free'>) {
    this.#interim = interim;
    this.#pair = pair;
  }

  deadline(): Instant | undefined {
    return this.#attempt?.nextAt;
  }

  request(
    request: ApiRequest,
    respond: (response: ApiResponse) => void,
    context: NodeContext,
  ): boolean {
    if (request.kind !== 'recover') return false;
    const busy = this.#attempt && errorResponse('conflict', 'another recovery is under way');
    const refusal = busy ?? whyNotRecover(request.lost, context);
    if (refusal !== undefined || request.dryRun) {
      respond(refusal ?? done(false, context));
      return true;
    }
    const times = { endsAt: addMs(context.now, RECOVER_MS), nextAt: context.now };
    this.#attempt = { request, respond, ...times, refusals: 0, isAppended: false };
    return true;
  }

  advance(context: NodeContext): void {
    const attempt = this.#attempt;
    const result = attempt && this.#continue(attempt, context);
    if (result === undefined) return;
    this.#attempt = undefined;
    attempt?.respond(result);
  }

  /** Returns the answer, once there is one. */
  #continue(attempt: Attempt, context: NodeContext): ApiResponse | undefined {
    const { state, raft, now } = context;
    const { lost } = attempt.request;
    if (lost.every((node) => state.member(node) === undefined)) return done(true, context);
    if (context.isLeading && !attempt.isAppended)
      attempt.isAppended = this.#remove(attempt.request, context);
    if (now < attempt.nextAt) return undefined;
    if (now >= attempt.endsAt) return lateAnswer;
    attempt.nextAt = addMs(now, RETRY_MS);
    return raft.role === 'leader' || raft.isClaiming ? undefined : this.#campaign(attempt, context);
  }

  #campaign(attempt: Attempt, context: NodeContext): ApiResponse | undefined {
    const { lost } = attempt.request;
    const refusal = whyNotRecover(lost, context);
    if (refusal !== undefined) return refusal;
    const newer = context.raft.refusedBy;
    if (newer !== undefined) attempt.refusals += 1;
    if (attempt.refusals >= REFUSALS_MAX) {
      const text = `${newer} has changes that this node lacks`;
      return errorResponse('unsafe', text, `run the same command on ${newer}`);
    }
    if (isOnlyVoter(context)) this.#pair.free(context);
    else if (leavesFormerVoters(context)) context.raftStep({ kind: 'recover', lost });
    return undefined;
  }

  /** The probes come first, so that the scheduler does not start what this node has started alone. */
  #remove({ lost, by, newDatagramSecret }: Recover, context: NodeContext): boolean {
    const { self: node, incarnation, state } = context;
    const found = this.#interim
      .running(context)
      .map((instance) => ({ kind: 'found', node, incarnation, instance }) as const);
    const members = lost.flatMap((gone) => state.member(gone) ?? []);
    const word = { level: state.level, by, newDatagramSecret, atMs: context.wallMs };
    const gone = members.flatMap((member) => goneCommands(member, word));
    return context.appendNow(...found, ...gone) !== undefined;
  }
}

/**
 * Whether this node may take part in a recovery: nothing here rests on the former voters any more. Their lease has ended, and the
 * processes that it has paused are killed, because the lost nodes may have run the same resources since. Asks the heart for that kill.
 */
export function leavesFormerVoters(context: NodeContext): boolean {
  if (context.isPaused && context.level >= EQUALS_LEVEL) context.toHeart({ kind: 'end-pause' });
  return !context.isPaused && context.view !== undefined && context.view.leaseMs === undefined;
}

const lateAnswer = errorResponse(
  'timeout',
  'the recovery has not finished in time: a disk is slow, or a remaining node does not answer',
  'look at "holdfast status", then run the command again',
);

function done(changed: boolean, { state }: NodeContext): ApiResponse {
  return { kind: 'done', changed, index: state.index, plan: undefined };
}

function isOnlyVoter({ raft, self }: NodeContext): boolean {
  const { voters } = raft.configurationStatus().configuration;
  return voters.length === 1 && voters[0] === self;
}

function whyNotRecover(lost: readonly NodeId[], context: NodeContext): ApiResponse | undefined {
  const { state, self } = context;
  if (abstains(context)) {
    const hint = `systemctl stop holdfast; holdfast quorum recover --damaged ${self} --lost ${lost.join(',')}`;
    return errorResponse('unsafe', 'the log of this node is damaged', hint);
  }
  if (lost.length === 0 || lost.includes(self))
    return errorResponse('bad-request', `name the lost nodes; ${self} is this node`);
  const stranger = lost.find((node) => state.member(node) === undefined);
  if (stranger !== undefined) return errorResponse('not-found', `there is no node ${stranger}`);
  const heard = lost.find((node) => isHeard(context, node));
  if (heard !== undefined)
    return errorResponse('unsafe', `${heard} is heard: it is not gone`, 'switch it off first');
  return isOnlyVoter(context) ? undefined : whyNoElection(lost, context);
}

function whyNoElection(lost: readonly NodeId[], context: NodeContext): ApiResponse | undefined {
  const { state, self, raft } = context;
  const { voters } = raft.configurationStatus().configuration;
  const left = voters.filter((voter) => !lost.includes(voter));
  if (left.length * 2 > voters.length) {
    const text = `${left.join(', ')} are ${left.length} of ${voters.length} voters: they have a quorum without a recovery`;
    return errorResponse('unsafe', text, 'start them, then: holdfast node remove NODE');
  }
  const others = state.members().filter(({ node }) => node !== self && !lost.includes(node));
  const silent = others.filter(({ node }) => isSilent(context, node)).map(({ node }) => node);
  if (silent.length > 0) {
    const text = `no contact with ${listText(silent)}: every remaining node must agree`;
    return errorResponse('unsafe', text, 'start holdfast there, or add the name to --lost');
  }
  const old = others.find(({ level = 1 }) => level < EQUALS_LEVEL);
  if (old === undefined) return undefined;
  const hint = 'stop holdfast on all remaining nodes, then run the command again';
  return errorResponse('unsafe', `${old.node} is too old for a recovery while it runs`, hint);
}
