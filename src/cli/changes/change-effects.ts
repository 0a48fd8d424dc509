import { promotionProblems } from '../../api/primary-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { partsOf, resourceViews } from '../../api/view/resource-view.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { ResourceConfig } from '../../model/config.ts';
import { primitiveOf } from '../../model/ids.ts';
import type { PlannedAction } from '../../model/plan.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { isWarm, serversOf } from '../../model/resources/warm-standby.ts';
import type { Failure } from '../../model/status.ts';
import { missingResources } from '../resources/missing-resources.ts';

/** Something that a change should have brought about, or left as it was, and that is not so. */
export type Shortfall =
  /** A resource that runs nowhere. */
  | {
      readonly kind: 'not-running';
      readonly resource: string;
      readonly failure: Failure | undefined;
    }
  /** A copy of a clone has failed, and no other node has a copy in its place. */
  | { readonly kind: 'copy-missing'; readonly resource: string; readonly failure: Failure }
  /** A stop has failed. */
  | { readonly kind: 'blocked'; readonly resource: string; readonly failure: Failure }
  | { readonly kind: 'not-promoted'; readonly resource: string; readonly text: string };

/** systemd calls a simple unit started before its program has run. So after a failure, a start counts only when it has lasted this long. */
export const PROVEN_MS = 1000;

/**
 * Separates the effects of a change from trouble that the cluster had before. A change concerns the resources that it
 * names, creates or changes, those that were in order before it, and those that are tried on a node because of it.
 */
export class ChangeEffects {
  readonly #before: StatusReport;
  readonly #now: StatusReport;
  /** Primitives that must run, whatever keeps them from it. */
  readonly #named: readonly string[];
  /** Primitives that are named, new, or part of a resource whose definition has changed. */
  readonly #changed: ReadonlySet<string>;
  readonly #oldFailures: ReadonlySet<string>;
  /** The places, as `placeOf` gives them: where a resource had failed before and did not run, as long as that counts. */
  readonly #brokenPlaces: ReadonlySet<string>;
  /** Primitives that were down before, although nothing kept them from running but a fault or a lack of nodes. */
  readonly #missing: ReadonlySet<string>;

  /** `mustRun`: the resource that the command is to start. */
  constructor(before: StatusReport, now: StatusReport, mustRun?: string) {
    this.#before = before;
    this.#now = now;
    this.#named = mustRun === undefined ? [] : partsOf(now, mustRun);
    const known = new Set(before.resources.map((resource) => canonicalJson(resource)));
    const changed = now.resources.filter((resource) => !known.has(canonicalJson(resource)));
    this.#changed = new Set([...this.#named, ...changed.flatMap(namesOf)]);
    this.#oldFailures = new Set(before.facts.failures.map(failureKey));
    const healthy = healthyPlaces(before);
    const old = now.facts.failures.filter(
      (item) =>
        this.#oldFailures.has(failureKey(item)) && !this.#changed.has(primitiveOf(item.instance)),
    );
    // A resource that has recovered and was then stopped, as on standby, is not broken.
    const idle = brokenInMaintenance(before).filter((id) => !this.#changed.has(id));
    const missing = missingResources(before).union(new Set(idle));
    this.#missing = missing;
    const pending = new Set(before.actions.map(placeOf));
    const lasting = old.filter(
      (item) => missing.has(primitiveOf(item.instance)) || pending.has(placeOf(item)),
    );
    const retried = idle.flatMap((id) => now.facts.members.map(({ node }) => `${id}@${node}`));
    this.#brokenPlaces = new Set(
      [...lasting.map(placeOf), ...retried].filter((place) => !healthy.has(place)),
    );
  }

  /** Whether nothing is pending, except further attempts to repair what was broken before. */
  get isSettled(): boolean {
    const { settled, actions, updates = [] } = this.#now;
    if (this.#hasUnprovenStart) return false;
    if (settled) return true;
    if (updates.some(({ isActive }) => isActive)) return false;
    const others = new Set<string>();
    const isOther = (action: PlannedAction): boolean =>
      this.#brokenPlaces.has(placeOf(action)) ||
      (!this.#changed.has(primitiveOf(action.instance)) &&
        action.after.some((id) => others.has(id)));
    for (let size = -1; size !== others.size; ) {
      size = others.size;
      for (const action of actions.filter(isOther)) others.add(action.id);
    }
    const isAtRest = ({ id, blockedBy }: PlannedAction): boolean =>
      others.has(id) || (blockedBy !== undefined && blockedBy.rule !== 'backs-off');
    return others.size > 0 && actions.every(isAtRest);
  }

  get #hasUnprovenStart(): boolean {
    const { wallMs } = this.#now;
    const failed = new Set(this.failures.map(({ instance }) => instance));
    return viewOf(this.#now).instances.some(
      (it) =>
        failed.has(it.instance) &&
        it.last === 'working' &&
        Math.abs(wallMs - it.sinceMs) < PROVEN_MS,
    );
  }

  /** Failures since the change that are not repetitions of earlier ones, oldest first. */
  get failures(): readonly Failure[] {
    return this.#now.facts.failures.filter(
      (item) => !this.#oldFailures.has(failureKey(item)) && !this.#brokenPlaces.has(placeOf(item)),
    );
  }

  /** The shortfalls of a cluster that has settled; the worst first. */
  get shortfalls(): readonly Shortfall[] {
    return [...this.#blocked(), ...this.#notRunning(), ...this.#notPromoted(), ...this.#copies()];
  }

  #blocked(): readonly Shortfall[] {
    const old = new Set(viewOf(this.#before).instances.map(({ blocked }) => failureKey(blocked)));
    return viewOf(this.#now).instances.flatMap(({ instance, blocked: failure }) => {
      const resource = primitiveOf(instance);
      if (failure === undefined) return [];
      const isOurs = this.#changed.has(resource) || !old.has(failureKey(failure));
      return isOurs ? [{ kind: 'blocked', resource, failure } as const] : [];
    });
  }

  #notRunning(): readonly Shortfall[] {
    const was = this.#missing;
    const is = missingResources(this.#now);
    const { failures } = this;
    const working = new Set<string>(
      healthyInstances(this.#now).map(({ instance }) => primitiveOf(instance)),
    );
    return resourceViews(this.#now).flatMap(({ name: resource, kind, state, stoppedByWish }) => {
      if (kind !== 'primitive' || state === 'running' || stoppedByWish) return [];
      // Other copies of a clone work while one that was broken before is tried again.
      if (working.has(resource)) return [];
      const failure = failures.findLast(({ instance }) => primitiveOf(instance) === resource);
      const isOurs = this.#changed.has(resource) || !was.has(resource) || failure !== undefined;
      const isMissing = this.#named.includes(resource) || (is.has(resource) && isOurs);
      return isMissing ? [{ kind: 'not-running', resource, failure } as const] : [];
    });
  }

  #notPromoted(): readonly Shortfall[] {
    const problems = promotionProblems(this.#now);
    if (problems.length === 0) return [];
    const old = promotionProblems(this.#before).map(({ about }) => about);
    const views = resourceViews(this.#now);
    return problems.flatMap(({ about: resource = '', text }) => {
      const isChanged = partsOf(this.#now, resource).some((part) => this.#changed.has(part));
      const isManaged = views.find(({ name }) => name === resource)?.managed === true;
      return isManaged && (isChanged || !old.includes(resource))
        ? [{ kind: 'not-promoted', resource, text } as const]
        : [];
    });
  }

  #copies(): readonly Shortfall[] {
    const healthy = healthyPlaces(this.#now);
    const failed = this.failures.filter((failure) => !healthy.has(placeOf(failure)));
    if (failed.length === 0) return [];
    const views = resourceViews(this.#now).filter((view) => view.state === 'running');
    return this.#now.resources.flatMap((clone) => {
      if (clone.kind !== 'clone' && !isWarm(clone)) return [];
      const max = (clone.kind === 'clone' ? clone.max : undefined) ?? Number.POSITIVE_INFINITY;
      const names = isWarm(clone) ? serversOf(clone).map(({ id }) => id) : namesOf(clone);
      return names.flatMap((resource) => {
        const failure = failed.findLast(({ instance }) => primitiveOf(instance) === resource);
        const copies = views.find(({ name }) => name === resource)?.nodes.length ?? max;
        if (failure === undefined || copies >= max) return [];
        return [{ kind: 'copy-missing', resource, failure } as const];
      });
    });
  }
}

type Place = Pick<Failure, 'instance' | 'node'>;

/** The copies of a clone count as one resource: their numbers change. */
function placeOf({ instance, node }: Place): string {
  return `${primitiveOf(instance)}@${node}`;
}

function failureKey(failure: Failure | undefined): string {
  return failure === undefined ? '' : `${placeOf(failure)} ${failure.action} ${failure.atMs}`;
}

/** The primitives that are down in a group with a failed member, while the cluster makes no further attempt. */
function brokenInMaintenance(status: StatusReport): readonly string[] {
  const failed = new Set<string>(
    status.facts.failures.map(({ instance }) => primitiveOf(instance)),
  );
  if (failed.size === 0) return [];
  const down = new Set(
    resourceViews(status).flatMap((it) => (it.managed || it.state === 'running' ? [] : it.name)),
  );
  return status.resources
    .map((resource) => namesOf(resource).filter((id) => down.has(id)))
    .flatMap((ids) => (ids.some((id) => failed.has(id)) ? ids : []));
}

function healthyInstances(status: StatusReport): readonly Place[] {
  return viewOf(status).instances.filter(
    ({ last, failed, blocked }) => last !== 'stopped' && (failed ?? blocked) === undefined,
  );
}

function healthyPlaces(status: StatusReport): ReadonlySet<string> {
  return new Set(healthyInstances(status).map(placeOf));
}

function namesOf(resource: ResourceConfig): readonly string[] {
  return primitivesOf(resource).map(({ id }) => id);
}
