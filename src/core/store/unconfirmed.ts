/**
 * Where probes are turned off, the cluster must still find the instances that it has started itself. So the definition of
 * an instance outlasts its status until a probe or a stop has shown that it does not run: the instance is *unconfirmed*.
 * Any other instance without a status may count as stopped (`scheduler/skipped-probes.ts`).
 */

import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../model/ids.ts';
import type { Snapshot } from '../../model/plan.ts';
import { allPrimitives } from '../../model/resources.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { definitionOn } from './definition-on.ts';
import { fromInstanceKey, instanceKey, type State } from './state.ts';

/** The feature level from which on all nodes accept a start without a probe. */
const SKIPPED_PROBES_LEVEL = 12;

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
  return !skipsProbes(state) || state.definitions.has(instanceKey(instance, node));
}

/** Called when a status is dropped without a stop. Returns whether its definition must remain. */
export function keepUnconfirmed(state: State, { instance, node, role }: InstanceStatus): boolean {
  if (role === 'stopped' || !skipsProbes(state)) return false;
  const key = instanceKey(instance, node);
  // The target of a live migration has none yet.
  const definition = state.definitions.get(key) ?? definitionOn(state, instance, node);
  if (definition !== undefined) state.definitions.set(key, definition);
  return true;
}

export function unconfirmedOf(state: State): Pick<Snapshot, 'unconfirmed' | 'unprobed'> {
  const keys = [...state.definitions.keys()].filter((key) => !state.instances.has(key));
  const unconfirmed = keys.sort().map(fromInstanceKey);
  const unprobed = unconfirmed.filter(({ instance }) => !isExclusive(instance));
  return {
    ...(skipsProbes(state) ? { unconfirmed } : {}),
    ...(unprobed.length > 0 ? { unprobed } : {}),
  };
}

/** Whether something may run on a node although the state has no status for it, as after each join. */
export function hasUnprobed(state: State, node: NodeId): boolean {
  const isUnconfirmed = (key: string): boolean =>
    !state.instances.has(key) && fromInstanceKey(key).node === node;
  return [...state.definitions.keys()].some(isUnconfirmed) || lacksStatus(state, node);
}

/** Whether the cluster has yet to order or get the first probe of some resource on a node. */
export function lacksProbes(state: State, node: NodeId): boolean {
  return state.config?.nodes[node]?.role !== 'witness' && lacksStatus(state, node);
}

function lacksStatus(state: State, node: NodeId): boolean {
  if (state.config === undefined || skipsProbes(state)) return false;
  const known = new Set(state.instances.on(node).map(({ instance }) => primitiveOf(instance)));
  return allPrimitives(state.config).some(({ id }) => !known.has(id));
}
