/*
 * The rule M7 of docs/dev/model/maintenance.md: what the lease has killed is recovered by the ordinary plan, even if it is in
 * maintenance or unmanaged. That plan is made for a configuration in which the cluster is in charge of it.
 */

import {
  type ClusterConfig,
  defaultNode,
  INFINITY_SCORE,
  type LocationRule,
  type ResourceConfig,
} from '../../model/config.ts';
import {
  instanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../model/ids.ts';
import { isLeftAlone } from '../../model/lease/outside.ts';
import type { Plan, Snapshot } from '../../model/plan.ts';
import { chainTo, partsOf } from '../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { influencesOf, reachedFrom, stopOrderOf } from '../../model/runs/neighbours.ts';
import type { InstanceStatus, Interrupted } from '../../model/status.ts';

/** Replaces the part of a plan that is tied to interrupted instances. No action outside that part waits for one inside. */
export function withRecovery(
  plan: Plan,
  snapshot: Snapshot,
  planFor: (input: Snapshot) => Plan,
): Plan {
  const { config, status } = snapshot;
  if (!status.interrupted?.length) return plan;
  const { dependents, prerequisites } = influencesOf(config);
  // A probe may find that a person has replaced the instance, or something that it needs.
  const probes = plan.actions.filter(({ action }) => action === 'probe');
  const waiting = reachedFrom(probes.map(idOf), dependents, prerequisites);
  const items = status.interrupted.filter(
    (item) =>
      !waiting.has(idOf(item)) &&
      status.members.some((it) => it.node === item.node && it.presence === 'joined'),
  );
  if (items.length === 0) return plan;
  const tied = reachedFrom(items.map(idOf), dependents, prerequisites);
  const recovery = planFor(inChargeOf(items, snapshot));
  const merged = <Item extends OfInstance>(
    usual: readonly Item[],
    own: readonly Item[],
  ): readonly Item[] => [
    ...usual.filter((it) => !tied.has(idOf(it))),
    ...own.filter((it) => tied.has(idOf(it))),
  ];
  return {
    ...plan,
    actions: merged(plan.actions, recovery.actions),
    recheckAtMs: recovery.recheckAtMs ?? plan.recheckAtMs,
  };
}

type OfInstance = Pick<Interrupted, 'instance'>;

function idOf({ instance }: OfInstance): ResourceId {
  return primitiveOf(instance);
}

function inChargeOf(items: readonly Interrupted[], snapshot: Snapshot): Snapshot {
  const { config, status } = snapshot;
  const killed = new Set(items.map(idOf));
  const members = new Set(
    status.members.flatMap((it) => (it.presence === 'joined' ? it.node : [])),
  );
  const active = status.instances.filter((it) => it.role !== 'stopped' && members.has(it.node));
  const untouched = active.filter(
    (it) => !killed.has(idOf(it)) && isLeftAlone(config, it.instance, it.node),
  );
  const isManaged = (id: ResourceId): boolean =>
    killed.has(id) ||
    !(isLeftAlone(config, instanceId(id)) || untouched.some((it) => idOf(it) === id));
  // What depends on a killed instance keeps running, and must not block its stop.
  const { dependents } = stopOrderOf(config);
  const above = reachedFrom(killed, dependents);
  const needed = reachedFrom(killed, stopOrderOf(config).prerequisites);
  const hidden = untouched.filter((it) => above.has(idOf(it)) && !needed.has(idOf(it)));
  const instances = status.instances.map((it): InstanceStatus => {
    if (hidden.includes(it))
      return { ...it, role: 'stopped', assignment: undefined, failed: undefined };
    // A copy that has outlived a crash of holdfast is marked for a restart, but it serves.
    return untouched.includes(it) && it.failed?.exitCode === 0 ? { ...it, failed: undefined } : it;
  });
  const stays = (item: Interrupted): boolean =>
    (isLeftAlone(config, item.instance) || hidden.some(({ node }) => node === item.node)) &&
    !active.some(
      (it) => idOf(it) === idOf(item) && it.node !== item.node && it.role === 'promoted',
    );
  const nodes = items.map(({ node }) => [
    node,
    { ...(config.nodes[node] ?? defaultNode), maintenance: false },
  ]);
  return {
    ...snapshot,
    wishes: [],
    status: { ...status, instances },
    config: {
      ...config,
      options: { ...config.options, maintenance: false },
      nodes: { ...config.nodes, ...Object.fromEntries(nodes) },
      resources: config.resources.map((it) => managing(it, isManaged)),
      rules: [
        ...config.rules,
        ...items.filter(stays).flatMap((it) => rulesToStay(it, config, members)),
      ],
    },
  };
}

function managing<Resource extends ResourceConfig>(
  resource: Resource,
  isManaged: (id: ResourceId) => boolean,
): Resource {
  const managed = primitivesOf(resource).some(({ id }) => isManaged(id));
  const parts = partsOf(resource).map((it) => managing(it, isManaged));
  const inner = resource.kind === 'group' ? { members: parts } : parts[0] && { of: parts[0] };
  return { ...resource, ...inner, meta: { ...resource.meta, managed, maintenance: false } };
}

/** Its neighbours could not follow an instance, or its promoted role, to another node. */
function rulesToStay(
  item: Interrupted,
  { resources }: ClusterConfig,
  members: ReadonlySet<NodeId>,
): readonly LocationRule[] {
  if (!isExclusive(item.instance) && !item.isPromoted) return [];
  const clone = chainTo(resources, idOf(item)).at(-1)?.id ?? idOf(item);
  const what = item.isPromoted
    ? ({ resource: clone, role: 'promoted' } as const)
    : { resource: idOf(item) };
  return [...members]
    .filter((node) => node !== item.node)
    .map((node) => ({
      kind: 'location',
      id: `maintenance-${idOf(item)}-${node}`,
      ...what,
      node,
      score: -INFINITY_SCORE,
    }));
}
