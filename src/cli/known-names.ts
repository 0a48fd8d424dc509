import type { StatusReport } from '../api/requests.ts';
import { viewOf } from '../api/view/cluster-view.ts';
import { nearestWord } from '../base/nearest-word.ts';
import type { ClusterConfig, ResourceConfig } from '../model/config.ts';
import { featureModels } from '../model/feature-model.ts';
import { primitiveOf } from '../model/ids.ts';
import { UserError } from './user-error.ts';

export function resourceNames(resources: readonly ResourceConfig[]): readonly string[] {
  return resources.flatMap((resource) => {
    if (resource.kind === 'group') return [resource.id, ...resourceNames(resource.members)];
    return resource.kind === 'clone'
      ? [resource.id, ...resourceNames([resource.of])]
      : [resource.id];
  });
}

/** The names include resources that were deleted from the configuration but could not be stopped: they may need a cleanup. */
export function cleanableNames(status: StatusReport): readonly string[] {
  const left = viewOf(status).instances.map(({ instance }) => primitiveOf(instance));
  return [...new Set([...resourceNames(status.resources), ...left])];
}

export function nodeNames(status: StatusReport): readonly string[] {
  return status.facts.members.map(({ node }) => node);
}

/** Refuses to change a resource that a feature has made, such as a part of a farm. */
export function checkChangeable(config: ClusterConfig, resource: string): void {
  const [owner] = featureModels.flatMap((feature) => feature.ownerOf?.(config, resource) ?? []);
  if (owner === undefined) return;
  const { kind, key, name } = owner;
  if (name === undefined) {
    const hint = 'change that in the configuration';
    throw new UserError('unsafe', `${resource} belongs to the ${kind} \`${key}\``, hint);
  }
  const hint = `change \`${key}: ${name}:\` in the configuration, or act on ${name} as a whole`;
  throw new UserError('unsafe', `${resource} belongs to the ${kind} ${name}`, hint);
}

export function checkPartName({ parts = {} }: ClusterConfig, part: string): void {
  checkKnown('part', part, Object.keys(parts));
}

/** Refuses an unknown name, with the most similar known one. */
export function checkKnown(what: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return;
  const near = nearestWord(name, known);
  const hint =
    near !== undefined
      ? `did you mean '${near}'?`
      : known.length === 0
        ? undefined
        : `available: ${[...new Set(known)].slice(0, 12).join(', ')}`;
  throw new UserError('not-found', `there is no ${what} '${name}'`, hint);
}
