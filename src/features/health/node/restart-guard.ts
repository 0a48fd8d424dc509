import { Basis } from '../../../base/basis.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import { Guard } from '../../../core/scheduler/faults/guard.ts';
import { consider } from '../../../core/scheduler/live/consider.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { DISRUPTION_LEVEL } from '../../../model/levels.ts';
import { refusalText } from '../../../model/standing/harm.ts';

/** Asks the guard before a server is stopped that may still serve some clients. An answer takes a plan, so it is kept. */
export class RestartGuard {
  readonly #basis = new Basis();
  readonly #refusals = new Map<ResourceId, string | undefined>();

  /** Undefined: these members may be stopped on this node. */
  refusal(
    members: readonly ResourceId[],
    state: ClusterState,
    context: Pick<NodeContext, 'self' | 'wallMs'>,
  ): string | undefined {
    if (this.#basis.isNew(state, state.changed)) this.#refusals.clear();
    for (const id of members.filter((it) => !this.#refusals.has(it)))
      this.#refusals.set(id, refusalOf(id, state, context));
    return members.map((id) => this.#refusals.get(id)).find(Boolean);
  }
}

function refusalOf(
  resource: ResourceId,
  state: ClusterState,
  { self, wallMs }: Pick<NodeContext, 'self' | 'wallMs'>,
): string | undefined {
  const input = state.level >= DISRUPTION_LEVEL ? state.schedulerInput(wallMs) : undefined;
  // A copy reports its failure before its verdict, so of two that fail together the later one knows of the other.
  const restart = { resource, node: self, isProven: true, cause: 'no-answer' } as const;
  const harm = input && new Guard(consider(input)).againstRestart(restart);
  return harm && refusalText(harm);
}
