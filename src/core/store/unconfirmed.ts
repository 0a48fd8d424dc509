/**
 * Where probes are turned off, the cluster must still find the instances that it has started itself. So the definition of
 * an instance outlasts its status until a probe or a stop has shown that it does not run: the instance is *unconfirmed*.
 * Any other instance without a status may count as stopped (`scheduler/skipped-probes.ts`).
 */

import {
  type InstanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../model/ids.ts';
import { SKIPPED_PROBES_LEVEL } from '../../model/levels.ts';
import type { Snapshot } from '../../model/plan.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { definitionOn } from './definition-on.ts';
import { fromInstanceKey, instanceKey, keyOf } from './instance-key.ts';
import type { State } from './state.ts';

/** Whether any setting turns probes off, and all nodes know these settings. */
export function skipsProbes({ config, level, disarmed }: State): boolean {
  if (config === undefined || disarmed !== undefined || level < SKIPPED_PROBES_LEVEL) return false;
  return (
    !config.options.probes ||
    Object.values(config.nodes).some(({ probes }) => probes === false) ||
    config.rules.some((rule) => 'probe' in rule && rule.probe !== undefined)
  );
}

/** Whether an instance without a status must be probed on a node before it starts there. */
export function needsProbe(state: State, instance: InstanceId, node: NodeId): boolean {
  const key = instanceKey(instance, node);
  return !skipsProbes(state) || state.runs.definitions.has(key) || !!state.runs.get(key);
}

/** Called when a status is dropped without a stop. Returns whether its definition must remain. */
export function keepUnconfirmed(state: State, { instance, node, role }: InstanceStatus): boolean {
  if (role === 'stopped' || !skipsProbes(state)) return false;
  const key = instanceKey(instance, node);
  // The target of a live migration has none yet.
  const definition = state.runs.definitions.get(key) ?? definitionOn(state, instance, node);
  state.runs.define(key, definition);
  return true;
}

export function unconfirmedOf(state: State): Pick<Snapshot, 'unconfirmed' | 'unprobed'> {
  const keys = [...state.runs.definitions.keys()].filter((key) => !state.instances.has(key));
  const returned = state.runs.list.filter(({ isUnprobed }) => isUnprobed).map(keyOf);
  const unconfirmed = [...new Set([...keys, ...returned])].sort().map(fromInstanceKey);
  const unprobed = unconfirmed.filter(
    (it) => !isExclusive(it.instance) || state.runs.last(keyOf(it)) !== undefined,
  );
  return {
    ...(skipsProbes(state) ? { unconfirmed } : {}),
    ...(unprobed.length > 0 ? { unprobed } : {}),
  };
}

/** Whether something may run on a node although the state has no status for it, as after each join. */
export function hasUnprobed(state: State, node: NodeId): boolean {
  const isUnconfirmed = (key: string): boolean =>
    !state.instances.has(key) && fromInstanceKey(key).node === node;
  return (
    [...state.runs.definitions.keys()].some(isUnconfirmed) || withoutStatus(state, node).length > 0
  );
}

/** Whether the cluster has yet to order or get the first probe of some resource on a node. */
export function lacksProbes(state: State, node: NodeId): boolean {
  return lackingProbes(state, node).length > 0;
}

/** The primitives without that first probe. */
export function lackingProbes(state: State, node: NodeId): readonly ResourceId[] {
  return state.config?.nodes[node]?.role === 'witness' ? [] : withoutStatus(state, node);
}

function withoutStatus(state: State, node: NodeId): readonly ResourceId[] {
  if (state.config === undefined || skipsProbes(state)) return [];
  const known = new Set(state.instances.on(node).map(({ instance }) => primitiveOf(instance)));
  return allPrimitives(state.config).flatMap(({ id }) => (known.has(id) ? [] : [id]));
}
