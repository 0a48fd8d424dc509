import type { ApiRequest, ApiResponse, DecisionRequest } from '../../../api/requests.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { NodeContext } from '../context.ts';
import type { Requests } from './requests.ts';

type Asker =
  | { readonly kind: 'client'; readonly id: number }
  | { readonly kind: 'peer'; readonly node: NodeId; readonly id: number };

export function isLookUp(request: ApiRequest): request is DecisionRequest {
  return request.kind === 'decisions' || request.kind === 'decision';
}

/** Questions about decisions that were saved on disk: by this node, or by the leader, which decides at present. */
export class LookUps {
  readonly #requests: Requests;
  readonly #asked = new Map<number, { readonly asker: Asker; readonly request: DecisionRequest }>();
  #next = 1;

  /** `requests` forwards questions to the leader. */
  constructor(requests: Requests) {
    this.#requests = requests;
  }

  fromClient(id: number, request: DecisionRequest, context: NodeContext): void {
    const isForLeader = request.kind === 'decisions' && !request.here;
    if (isForLeader && mayAskLeader(context)) this.#requests.fromClient(id, request, context);
    else this.#look({ kind: 'client', id }, request, context);
  }

  /** Peers get their answer from this node, because they have chosen it. */
  fromPeer(node: NodeId, id: number, request: DecisionRequest, context: NodeContext): void {
    this.#look({ kind: 'peer', node, id }, request, context);
  }

  found(lookUp: number, response: ApiResponse, context: NodeContext): void {
    const asked = this.#asked.get(lookUp);
    this.#asked.delete(lookUp);
    if (asked === undefined) return;
    const { asker, request } = asked;
    if (asker.kind === 'peer') {
      context.send(asker.node, { kind: 'response', id: asker.id, response });
    } else if (isMissing(response) && mayAskLeader(context)) {
      this.#requests.fromClient(asker.id, request, context);
    } else context.emit({ kind: 'respond', id: asker.id, response });
  }

  #look(asker: Asker, request: DecisionRequest, context: NodeContext): void {
    const id = this.#next;
    this.#next += 1;
    this.#asked.set(id, { asker, request });
    context.emit({ kind: 'look-up', id, request });
  }
}

function isMissing(response: ApiResponse): boolean {
  return response.kind === 'error' && response.code === 'not-found';
}

function mayAskLeader({ raft, self }: NodeContext): boolean {
  return raft.leader !== undefined && raft.leader !== self;
}
