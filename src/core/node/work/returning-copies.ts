/**
 * Copies of a plain clone need no lease, so they keep running while their node is cut off. The next join forgets them, and
 * a probe finds them again. Only this node knows that the cluster had started them in this boot: it marks the answer
 * (`isOwn`), so that they continue. A copy that may have missed something is restarted, like any instance that a probe finds.
 * So is every copy if the agent process restarts while the node is no member.
 */

import { Basis } from '../../../base/basis.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import type { Happening } from '../../../model/event.ts';
import { featureModels } from '../../../model/feature-model.ts';
import {
  type InstanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { RETURNING_LEVEL } from '../../../model/levels.ts';
import { connectionAttributes, missingConnections } from '../../../model/network/connections.ts';
import { loadAttribute, loadKinds } from '../../../model/nodes/load.ts';
import { weaknessAttribute } from '../../../model/nodes/weaknesses.ts';
import type { OperationResult } from '../../../model/operation.ts';
import { fileResources, filesAttribute } from '../../../model/readiness/file-readiness.ts';
import { lacksAttribute, listensAttribute } from '../../../model/readiness/lacks.ts';
import { cloneShapeOf, isBound } from '../../../model/resources/clone-shape.ts';
import { fitResources } from '../../../model/resources/fitness.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { primitiveById, primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { RowTable } from '../../../model/resources/row-table.ts';
import { checksByAttribute } from '../../../model/rules/check-attribute.ts';
import { primitivesNamed } from '../../../model/rules/primitives-named.ts';
import { ruleNames } from '../../../model/rules/rule-names.ts';
import { type Order, promotionAttribute } from '../../../model/status.ts';
import { updateOf } from '../../../model/updates/update-status.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { changeOf } from '../../store/definition-on.ts';
import { ChangedResources } from '../changed-resources.ts';
import type { NodeContext } from '../context.ts';

/** OCF exit codes: running, and running but degraded. */
const RUNNING: readonly number[] = [0, 190];

type Attributes = Readonly<Record<string, string>>;

/** The last moment at which the log said that a copy works on this node. */
interface LastKnown {
  readonly event: number;
  /** Attributes of the node; they end with its membership. */
  readonly attributes: Attributes;
}

export class ReturningCopies {
  readonly #known = new RowTable<InstanceId, { instance: InstanceId; last?: LastKnown }>();
  readonly #basis = new Basis();
  readonly #changes = new ChangedResources();
  /** It holds for each copy without a `last` of its own. */
  #last: LastKnown = { event: 0, attributes: {} };

  /** Called after each step. A copy without a status keeps its entry: it has not been probed since the join. */
  follow({ state, self, incarnation }: NodeContext): void {
    const member = state.member(self);
    if (member?.presence !== 'joined' || member.incarnation !== incarnation) return;
    if (!this.#basis.isNew(state, state.changed, state.lastEvent)) return;
    const changes = this.#changes.take(state, incarnation);
    const { instances, orders } = state.rowsOn(self, changes);
    for (const { instance, last } of this.#known.within(changes))
      this.#known.set(instance, { instance, last: last ?? this.#last });
    this.#last = { event: state.lastEvent, attributes: member.attributes ?? {} };
    for (const { instance, role, assignment, failed, blocked } of instances) {
      if (isExclusive(instance)) continue;
      const works = role === 'started' && assignment !== undefined && !failed && !blocked;
      if (works) this.#known.set(instance, { instance });
      else this.#known.delete(instance);
    }
    for (const { instance, action } of orders) if (action !== 'probe') this.#known.delete(instance);
  }

  /** Whether a probe has found a copy that may continue without a restart. */
  continues(
    { action, instance, node }: Order,
    result: OperationResult,
    { state }: NodeContext,
  ): boolean {
    const { config, level } = state;
    const known = action === 'probe' ? this.#known.get(instance) : undefined;
    const last = known && (known.last ?? this.#last);
    if (last === undefined || config === undefined || level < RETURNING_LEVEL) return false;
    if (result.status !== 'done' || !RUNNING.includes(result.exitCode)) return false;
    const primitive = primitiveById(config, primitiveOf(instance));
    const shape = cloneShapeOf(config, primitiveOf(instance));
    if (primitive === undefined || shape === undefined) return false;
    if (hasOtherRevision(state, instance, node)) return false;
    // Without a start, a copy with `fit` would get clients before its first check.
    if (isBound(instance, shape) || shape.notify || fitResources(config).has(primitive.id)) {
      return false;
    }
    if (
      kindOf(primitive.agent).setsAttributesAtStart &&
      hasAgentAttributes(config, last.attributes)
    )
      return false;
    const events = state.eventsAfter(last.event, state.lastEvent - last.event);
    if (events.length < state.lastEvent - last.event) return false;
    const isMissed = restartCauses(config, primitive, shape.clone);
    return !events.some(({ what }) => isMissed(what));
  }
}

/** Its node was lost during its turn in an update, so its definition is unproven. */
function hasOtherRevision(state: ClusterState, instance: InstanceId, node: NodeId): boolean {
  if (updateOf(state.facts(), instance) === undefined) return false;
  const started = state.definition(instance, node);
  const next = state.present(instance, node);
  return started !== undefined && next !== undefined && changeOf(started, next) !== 'none';
}

/** Whether a resource agent may have set one of these: it may do that only in its start. */
function hasAgentAttributes(config: ClusterConfig, attributes: Attributes): boolean {
  const repeated = new Set([
    ...[lacksAttribute, listensAttribute, weaknessAttribute, ...loadKinds.map(loadAttribute)],
    ...Object.keys(connectionAttributes(missingConnections(attributes))),
    ...checksByAttribute(config).keys(),
    // A promotable copy restarts anyway, and then sets its own score.
    ...config.resources
      .flatMap((it) => (it.kind === 'clone' && it.promotable ? primitivesOf(it) : []))
      .map(({ id }) => promotionAttribute(id)),
    ...[...fileResources(config).keys()].map(filesAttribute),
  ]);
  return Object.keys(attributes).some(
    (name) => !repeated.has(name) && !featureModels.some((it) => it.isRepeatedAttribute?.(name)),
  );
}

/**
 * Events that would have stopped a copy on a member: a planned stop or an update of its clone, a replacement for it, or a new start of
 * a resource that must start before it.
 */
function restartCauses(
  config: ClusterConfig,
  { id }: PrimitiveConfig,
  clone: ResourceId,
): (what: Happening) => boolean {
  const resource = resourceById(config, clone);
  const isLimited = resource?.kind === 'clone' && resource.max !== undefined;
  const before = prerequisites(config, id);
  return (what) => {
    if (what.kind === 'update-ended')
      return what.resource === chainTo(config.resources, id).at(-1)?.id;
    if (what.kind !== 'ordered') return false;
    const ordered = primitiveOf(what.instance);
    if (ordered !== id) return before.has(ordered) && ['start', 'promote'].includes(what.action);
    return what.action === 'stop'
      ? what.reason.rule !== 'failed'
      : what.action === 'start' && isLimited;
  };
}

/** Of a rule with sets, all resources count. */
function prerequisites(config: ClusterConfig, id: ResourceId): ReadonlySet<ResourceId> {
  const idsOf = (names: readonly ResourceId[]): readonly ResourceId[] =>
    names.flatMap((name) => primitivesNamed(config, name)).map((primitive) => primitive.id);
  return new Set(
    config.rules.flatMap((rule) => {
      const isOrder = rule.kind === 'order' || rule.kind === 'order-sets';
      if (!isOrder || rule.strength !== 'mandatory') return [];
      const dependents = rule.kind === 'order' ? [rule.then] : ruleNames(rule);
      return idsOf(dependents).includes(id) ? idsOf(ruleNames(rule)) : [];
    }),
  );
}
