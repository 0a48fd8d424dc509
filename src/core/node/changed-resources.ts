import { Basis } from '../../base/basis.ts';
import type { Changes } from '../store/change-journal.ts';
import type { ClusterState } from '../store/cluster-state.ts';

/** Lets a part look only at the resources that have changed since it last looked. */
export class ChangedResources {
  readonly #basis = new Basis();
  #seen: number | undefined;

  /**
   * The primitives with changed instances, orders, runs, failures, health, costs or hazards. Undefined: look at all, because something
   * else in the state has changed, or one of `others`, which are compared by identity.
   */
  take(state: ClusterState, ...others: readonly unknown[]): Changes {
    const changes = state.changesAfter(
      this.#basis.isNew(state, ...others) ? undefined : this.#seen,
    );
    this.#seen = state.changed;
    return changes;
  }
}
