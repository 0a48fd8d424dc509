import { canonicalJson } from '../../base/canonical-json.ts';
import type { PrimitiveConfig } from '../../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import { parametersOn } from '../../model/resources/resource-settings.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { copyOf, revisionOf, updateOf } from '../../model/updates/update-status.ts';
import { kept } from '../../sections/kept/kept.ts';
import type { State } from './state.ts';
import { asOfRevision } from './updates/stored-update.ts';

/**
 * The definition with which an instance starts on a node, with the parameters that apply there. During an update it is that
 * of the revision of its copy, or of the given one.
 */
export function definitionOn(
  state: State,
  instance: InstanceId,
  node: NodeId,
  revision?: number,
): PrimitiveConfig | undefined {
  const configured = primitiveById(state.config, primitiveOf(instance));
  const update = updateOf(state, instance);
  const primitive =
    configured && update
      ? asOfRevision(configured, update, revision ?? revisionOf(update, copyOf(instance)))
      : configured;
  if (primitive?.variants === undefined) return primitive;
  const parameters = parametersOn(primitive, node, {
    ...state.config?.nodes[node]?.attributes,
    ...state.sections.of(kept).get(node),
    ...state.members.get(node)?.attributes,
  });
  return { ...primitive, parameters };
}

/**
 * How a running instance changes from one definition to another: without an action, by a restart, or by a reload if
 * only reloadable parameters differ.
 */
export function changeOf(
  running: PrimitiveConfig,
  wanted: PrimitiveConfig,
  reloadable: readonly string[] = [],
): 'none' | 'reload' | 'restart' {
  if (canonicalJson(running.agent) !== canonicalJson(wanted.agent)) return 'restart';
  const before = running.parameters;
  const after = wanted.parameters;
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  const changed = [...names].filter((name) => before[name] !== after[name]);
  if (changed.length === 0) return 'none';
  return changed.every((name) => reloadable.includes(name)) ? 'reload' : 'restart';
}
