import { apiError } from '../api/api-error.ts';
import { questionLevels } from '../api/host-questions.ts';
import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { NodeId } from '../model/ids.ts';
import { PEER_QUESTIONS_LEVEL } from '../model/levels.ts';
import { MESH_NODES_MAX } from '../model/quorum/cluster-size.ts';
import type { MemberStatus } from '../model/status.ts';

/**
 * Questions between agents about things that only each node itself knows; beside the messages of their state machines.
 */
export type QuestionMessage =
  | { readonly kind: 'question'; readonly id: number; readonly request: ApiRequest }
  | {
      readonly kind: 'question-answered';
      readonly id: number;
      readonly response: ApiResponse;
      /** Wall clock of the answering node when it was asked and when it answered. */
      readonly askedMs: number;
      readonly answeredMs: number;
    };

/** The only requests that a peer answers this way. */
const kinds = ['ask-host', 'audit', 'alert-test', 'links', 'restart'] as const;

export type NodeQuestion = Extract<ApiRequest, { readonly kind: (typeof kinds)[number] }>;

export interface PeerQuestionsOptions {
  readonly self: NodeId;
  readonly member: (node: NodeId) => MemberStatus | undefined;
  /** False without a stream to that node: then there will be no answer. */
  readonly send: (to: NodeId, message: QuestionMessage) => boolean;
  /** Answers for this node alone. */
  readonly answer: (request: NodeQuestion) => Promise<ApiResponse>;
  readonly wallMs: () => number;
}

/** Maximum time of the test of an alert, whatever the alert allows: an administrator waits for it. */
export const ALERT_TEST_MS = 20_000;

/** Questions of one kind that are answered at the same time, so that those that wait for news delay no others. */
const ANSWERS_MAX = 8;

/** In a large cluster this node may have to connect to each of the others first. */
const CALL_MS = 10;

interface Asked {
  readonly node: NodeId;
  readonly respond: (response: ApiResponse) => void;
  readonly timer: NodeJS.Timeout;
  readonly sentMs: number;
}

/**
 * Questions to other agents over their authenticated streams. A user who may ask one node may ask all. This needs
 * neither the log nor a quorum. There is always an answer; if a node does not answer, it has the reason.
 */
export class PeerQuestions {
  readonly #options: PeerQuestionsOptions;
  readonly #asked = new Map<number, Asked>();
  readonly #working = new Map<string, number>();
  /** The numbers begin at far apart places in each process: a late answer must not meet another question. */
  #next = Math.floor(Math.random() * 2 ** 40);

  constructor(options: PeerQuestionsOptions) {
    this.#options = options;
  }

  static isOne(message: { readonly kind: string }): message is QuestionMessage {
    return message.kind === 'question' || message.kind === 'question-answered';
  }

  /** Asks several nodes in parallel; a node that is away delays the answer by the timeout at most. */
  async askAll(
    nodes: readonly NodeId[],
    request: NodeQuestion,
    timeoutMs: number,
  ): Promise<ReadonlyMap<NodeId, ApiResponse>> {
    const waitMs = timeoutMs + (nodes.length > MESH_NODES_MAX ? CALL_MS * nodes.length : 0);
    const answers = nodes.map(
      async (node) => [node, await this.ask(node, request, waitMs)] as const,
    );
    return new Map(await Promise.all(answers));
  }

  ask(node: NodeId, request: NodeQuestion, timeoutMs: number): Promise<ApiResponse> {
    const { self, send, wallMs } = this.#options;
    const { promise, resolve: respond } = Promise.withResolvers<ApiResponse>();
    const id = this.#next;
    this.#next += 1;
    const timer = setTimeout(() => {
      this.#take(id)?.respond(apiError('timeout', `${node} does not answer`));
    }, timeoutMs);
    this.#asked.set(id, { node, respond, timer, sentMs: wallMs() });
    if (node === self) {
      void this.#work(request).then((response) => this.#take(id)?.respond(response));
      return promise;
    }
    const refusal = this.#refusal(node, request);
    if (refusal !== undefined) this.#take(id)?.respond(refusal);
    else if (!send(node, { kind: 'question', id, request })) {
      const answer = apiError('unavailable', `no connection to ${node}`, 'holdfast link status');
      this.#take(id)?.respond(answer);
    }
    return promise;
  }

  receive(from: NodeId, message: QuestionMessage): void {
    if (message.kind === 'question-answered') return this.#answered(from, message);
    const { send, wallMs } = this.#options;
    const { id, request } = message;
    const askedMs = wallMs();
    void this.#work(request).then((response) =>
      send(from, { kind: 'question-answered', id, response, askedMs, answeredMs: wallMs() }),
    );
  }

  /** The stream to a node has ended: its open questions fail. */
  disconnected(node: NodeId): void {
    for (const [id, asked] of this.#asked) {
      if (asked.node !== node) continue;
      this.#take(id)?.respond(apiError('unavailable', `the connection to ${node} was lost`));
    }
  }

  /** Why a node cannot be asked at all. */
  #refusal(node: NodeId, request: NodeQuestion): ApiResponse | undefined {
    const known = this.#options.member(node);
    if (known === undefined) return apiError('not-found', `there is no node ${node}`);
    const needed =
      request.kind === 'ask-host' ? questionLevels[request.question.kind] : PEER_QUESTIONS_LEVEL;
    if ((known.level ?? 1) >= needed) return undefined;
    if (known.version === '') return apiError('unavailable', `${node} has never joined`);
    const text = `${node} has the older version ${known.version}, which does not support this request`;
    return apiError('unavailable', text, 'holdfast cluster upgrade --package FILE');
  }

  #take(id: number): Asked | undefined {
    const asked = this.#asked.get(id);
    this.#asked.delete(id);
    clearTimeout(asked?.timer);
    return asked;
  }

  /** The difference of the clocks as NTP has it: the way there and the way back are taken to be equally long. */
  #answered(from: NodeId, message: Extract<QuestionMessage, { kind: 'question-answered' }>): void {
    if (this.#asked.get(message.id)?.node !== from) return;
    const asked = this.#take(message.id);
    if (asked === undefined) return;
    const { response, askedMs, answeredMs } = message;
    if (response.kind !== 'host') return asked.respond(response);
    const receivedMs = this.#options.wallMs();
    const aheadMs = (askedMs - asked.sentMs + (answeredMs - receivedMs)) / 2;
    const uncertainMs = Math.max(0, receivedMs - asked.sentMs - (answeredMs - askedMs)) / 2;
    asked.respond({ ...response, clock: { aheadMs, uncertainMs } });
  }

  async #work(request: ApiRequest): Promise<ApiResponse> {
    const { self, answer } = this.#options;
    if (!isNodeQuestion(request)) {
      // Of a newer program, perhaps.
      return apiError('bad-request', `${self} does not support the request ${request.kind}`);
    }
    const kind = request.kind === 'ask-host' ? request.question.kind : request.kind;
    const working = this.#working.get(kind) ?? 0;
    if (working >= ANSWERS_MAX) {
      return apiError('unavailable', `${self} is busy with other requests`, 'try again');
    }
    this.#working.set(kind, working + 1);
    try {
      return await answer(request);
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      return apiError('unavailable', `${self} cannot answer: ${words}`);
    } finally {
      this.#working.set(kind, (this.#working.get(kind) ?? 1) - 1);
    }
  }
}

function isNodeQuestion(request: ApiRequest): request is NodeQuestion {
  return kinds.some((kind) => kind === request.kind);
}
