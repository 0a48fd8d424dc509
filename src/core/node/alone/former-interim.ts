import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import type { NodeContext } from '../context.ts';
import type { StoredEvent } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import type { Reports } from '../work/reports.ts';
import type { InterimWork } from './interim-work.ts';

/**
 * What a node starts alone is only in the memory of its agent, and outlives that process. If the incarnation continues
 * as well, nothing else would ever find it: so the next agent has all that may overlap probed once more.
 */
export class FormerInterim implements NodePart {
  readonly #interim: Pick<InterimWork, 'state'>;
  readonly #reports: Pick<Reports, 'appeared'>;
  readonly #wasAlone: boolean;
  /** The incarnation in which an earlier agent may have been alone; undefined: none, or that is settled. */
  #incarnation: number | undefined;

  constructor(
    stored: readonly StoredEvent[],
    interim: Pick<InterimWork, 'state'>,
    reports: Pick<Reports, 'appeared'>,
  ) {
    this.#wasAlone = stored.some(({ what }) => what.kind === 'alone-begun');
    this.#interim = interim;
    this.#reports = reports;
  }

  /** The disk may lack the last events, and a heart that has restarted does not know that the lease has ended. */
  fromHeart(message: HeartToAgent): void {
    if (message.kind !== 'hello') return;
    const { incarnation, shut, wasShut } = message;
    const hasEnded = (shut ?? wasShut)?.incarnation === incarnation;
    if (incarnation !== 0 && (hasEnded || this.#wasAlone)) this.#incarnation = incarnation;
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation, raft } = context;
    if (incarnation !== this.#incarnation || this.#interim.state !== undefined) return;
    if (raft.leader === undefined || context.view?.leaseMs === undefined) return;
    this.#incarnation = undefined;
    if (state.members().length !== 2) return;
    for (const id of state.member(self)?.keeps ?? [])
      this.#reports.appeared(id, incarnation, context);
  }
}
