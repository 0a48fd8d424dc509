import type { ApiResponse } from '../../../api/requests.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { NodeContext } from '../context.ts';
import { errorResponse } from '../next-command.ts';

/**
 * A node that was removed while it was away still finds itself in its own log, and may even have a quorum by that. It learns of its
 * removal when a member refuses its certificate for that reason. From then on it starts nothing, also after a boot.
 */
export class OwnRemoval {
  #by: NodeId | undefined;

  constructor(by: NodeId | undefined) {
    this.#by = by;
  }

  get isRemoved(): boolean {
    return this.#by !== undefined;
  }

  reportedBy(peer: NodeId, context: NodeContext): void {
    if (this.#by !== undefined) return;
    this.#by = peer;
    context.persist({ removedBy: peer }, () => {});
    context.changed();
  }

  /** The peer that has reported the removal. */
  get by(): NodeId | undefined {
    return this.#by;
  }

  /** The answer to a change, which would only reach the log of this node. */
  refusal(): ApiResponse | undefined {
    if (this.#by === undefined) return undefined;
    const hint = `run the command on ${this.#by}`;
    return errorResponse('unavailable', 'this node was removed from the cluster', hint);
  }
}
