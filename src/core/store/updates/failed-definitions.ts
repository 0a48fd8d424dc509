import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../../../model/config.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Objection } from '../../../model/outcome.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { allPrimitives, primitiveById } from '../../../model/resources/resources.ts';
import { isWarm } from '../../../model/resources/warm-standby.ts';
import { works } from '../../../model/status.ts';
import { changeOf } from '../definition-on.ts';
import type { State } from '../state.ts';
import { asOfRevision, type StoredUpdate } from './stored-update.ts';
import { isLacking } from './update-causes.ts';

/**
 * Only its update keeps a definition that has failed from the instances that work. Under another name, or in another clone or
 * group, all of them would get it. The leader asks this before it appends a configuration.
 */
export function againstFailedDefinition(state: State, next: ClusterConfig): Objection | undefined {
  const { config, updates = [], instances } = state;
  if (config === undefined) return undefined;
  for (const update of updates.filter((it) => it.halt !== undefined || isLacking(it))) {
    const loose = update.primitives
      .flatMap((id) => primitiveById(config, id) ?? [])
      .filter((it) => changeOf(asOfRevision(it, update, update.former), it) !== 'none')
      .filter((it) => leaves(update, it, config, next))
      .find(({ id }) =>
        [...instances.values()].some((it) => primitiveOf(it.instance) === id && works(it)),
      );
    if (loose === undefined) continue;
    return {
      text: `the last change of ${loose.id} has failed; with another name, group or clone it would restart with that change, and could not go back`,
      hint: `undo it, or correct it in a change of its own; or accept the outage: holdfast resource stop ${update.resource} --wait`,
    };
  }
  return undefined;
}

/** Whether the next configuration still has a definition, and no longer under its update. That follows a new name of the whole. */
function leaves(
  update: StoredUpdate,
  failed: PrimitiveConfig,
  config: ClusterConfig,
  next: ClusterConfig,
): boolean {
  const isFailed = (it: PrimitiveConfig): boolean => changeOf(failed, it) === 'none';
  const same = primitiveById(next, failed.id);
  if (same === undefined)
    return allPrimitives(next).some((it) => !primitiveById(config, it.id) && isFailed(it));
  const before = topOf(config, failed.id);
  const after = topOf(next, failed.id);
  if (!isFailed(same) || before === undefined || after === undefined) return false;
  if (hasCopies(before) !== hasCopies(after)) return true;
  const isRenamed =
    next.resources.every(({ id }) => id !== before.id) &&
    config.resources.every(({ id }) => id !== after.id) &&
    update.primitives.every((id) => (topOf(next, id) ?? after) === after);
  return after.id !== before.id && !isRenamed;
}

function topOf({ resources }: ClusterConfig, id: ResourceId): ResourceConfig | undefined {
  return chainTo(resources, id).at(-1);
}

function hasCopies(resource: ResourceConfig): boolean {
  return resource.kind === 'clone' || isWarm(resource);
}
