import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Plan, PlannedAction } from '../../../model/plan.ts';
import { turnOf, type UpdateCommand } from '../../../model/updates/update-status.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { featureNodes } from '../feature-node.ts';

/**
 * The steps of a plan that wait for a drain (docs/dev/adr/0147). An order cannot be taken back, so none is given before the drain has
 * ended. Until then the copy counts as one that serves, and each new plan may decide to keep it.
 */
export class Drains {
  readonly #state: ClusterState;
  readonly #copies: ReadonlySet<string>;

  constructor(state: ClusterState, plan: Plan) {
    this.#state = state;
    const all = featureNodes.flatMap((feature) => feature.draining?.(state, plan) ?? []);
    this.#copies = new Set(all.map(({ resource, node }) => `${resource} ${node}`));
  }

  holds({ action, instance, node }: PlannedAction): boolean {
    return action === 'stop' && this.#has(primitiveOf(instance), node);
  }

  /** Without the steps that would restart a draining copy. Undefined: no step is left. */
  allowed(command: UpdateCommand): UpdateCommand | undefined {
    const update = this.#state.updates?.find(({ resource }) => resource === command.resource);
    const steps = command.steps.filter((step) => {
      const node = step.kind === 'start' ? turnOf(update, step.copy)?.node : undefined;
      return node === undefined || !update?.primitives.some((id) => this.#has(id, node));
    });
    return steps.length === 0 ? undefined : { ...command, steps };
  }

  #has(resource: ResourceId, node: string): boolean {
    return this.#copies.has(`${resource} ${node}`);
  }
}
