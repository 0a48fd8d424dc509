import { Basis } from '../../../base/basis.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import { Guard } from '../../../core/scheduler/faults/guard.ts';
import { consider } from '../../../core/scheduler/live/consider.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { HealthCheck } from '../../../model/health/health-checks.ts';
import { DISRUPTION_LEVEL } from '../../../model/levels.ts';
import { refusalText } from '../../../model/standing/harm.ts';

/** Asks the guard before a server is stopped that may still serve some clients. An answer takes a plan, so it is kept. */
export class RestartGuard {
  readonly #basis = new Basis();
  #refusal: string | undefined;

  /** Undefined: the server on this node may be stopped. */
  refusal(
    check: HealthCheck,
    state: ClusterState,
    { self, wallMs }: Pick<NodeContext, 'self' | 'wallMs'>,
  ): string | undefined {
    if (!this.#basis.isNew(state, state.changed)) return this.#refusal;
    const input = state.level >= DISRUPTION_LEVEL ? state.schedulerInput(wallMs) : undefined;
    // A copy reports its failure before its verdict, so of two that fail together the later one knows of the other.
    const restart = {
      resource: check.server,
      node: self,
      isProven: true,
      cause: 'no-answer',
    } as const;
    const harm = input && new Guard(consider(input)).againstRestart(restart);
    this.#refusal = harm && refusalText(harm);
    return this.#refusal;
  }
}
