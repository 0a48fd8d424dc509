import { apiError } from '../../../api/api-error.ts';
import type { HostQuestion } from '../../../api/host-questions.ts';
import type { ApiRequest, ApiResponse } from '../../../api/requests.ts';
import type { PackageMessage } from '../../../daemon/package-carrier.ts';
import type { QuestionMessage } from '../../../daemon/peer-questions.ts';
import type { NodeId } from '../../../model/ids.ts';

type Message = QuestionMessage | PackageMessage;

export interface PeerAnswersOptions {
  readonly self: NodeId;
  readonly send: (to: NodeId, message: Message) => void;
  /** Asks the state machine of this node. */
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
  /** An answer has failed. An unhandled rejection would end the process, which votes for other clusters too. */
  readonly fail: (error: unknown) => void;
}

/**
 * Answers the questions of other nodes that do not concern the log. The host of a shared witness belongs to none of its
 * clusters: they learn nothing about it, and can neither upgrade nor reboot it.
 */
export class PeerAnswers {
  readonly #options: PeerAnswersOptions;

  constructor(options: PeerAnswersOptions) {
    this.#options = options;
  }

  /** Whether the message was a question of this kind. */
  receive(from: NodeId, message: { readonly kind: string }): boolean {
    if (isQuestion(message)) void this.#answer(from, message).catch(this.#options.fail);
    else if (isOffer(message)) {
      const { sha256 } = message.offer;
      const state = { sha256, received: 0, state: 'failed', reason: this.#refusal() } as const;
      this.#options.send(from, { kind: 'package-state', ...state });
    } else return false;
    return true;
  }

  async #answer(from: NodeId, message: QuestionMessage & { kind: 'question' }): Promise<void> {
    const { id, request } = message;
    const askedMs = Date.now();
    const response = await this.#answerTo(request);
    const times = { askedMs, answeredMs: Date.now() };
    this.#options.send(from, { kind: 'question-answered', id, response, ...times });
  }

  async #answerTo(request: ApiRequest): Promise<ApiResponse> {
    switch (request.kind) {
      case 'ask-host':
        return await this.#answerHost(request.question);
      case 'links':
        return await this.#options.ask({ kind: 'links', of: 'this-node' });
      case 'audit': // No user of a cluster works here.
        return { kind: 'audit', records: [], silent: [] };
      case 'alert-test': // It never leads for long enough to send alerts.
        return { kind: 'alert-test', results: [] };
      default:
        return this.#refused();
    }
  }

  /** `holdfast node remove --leave` needs no more than that it leaves the cluster. */
  async #answerHost(question: HostQuestion): Promise<ApiResponse> {
    if (question.kind !== 'power' || question.action !== 'leave') return this.#refused();
    const left = await this.#options.ask({
      kind: 'leave',
      keepReleased: undefined,
      by: question.by,
    });
    if (left.kind === 'error') return left;
    return { kind: 'host', node: this.#options.self, answer: { kind: 'power' }, clock: undefined };
  }

  #refused(): ApiResponse {
    return apiError('bad-request', this.#refusal(), 'there: journalctl -u holdfast-witness');
  }

  #refusal(): string {
    return `${this.#options.self} is a shared witness: it is upgraded and examined on its own machine`;
  }
}

function isQuestion(message: {
  readonly kind: string;
}): message is QuestionMessage & { readonly kind: 'question' } {
  return message.kind === 'question';
}

function isOffer(message: {
  readonly kind: string;
}): message is PackageMessage & { readonly kind: 'package-offer' } {
  return message.kind === 'package-offer';
}
