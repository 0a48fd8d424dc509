import type { ClusterOptions, ResourceConfig } from '../../config.ts';
import type { FencingConfig } from '../../fencing/fencing.ts';
import { partsOf } from '../../resources/resource-settings.ts';
import type { Place } from '../findings.ts';

/** Where the configuration file has a resource, by its kind. */
export const sectionOf = {
  primitive: 'resources',
  group: 'groups',
  clone: 'clones',
  bundle: 'bundles',
} as const;

/** Checks that `on-lease-lost` of each resource is possible for it. */
export function checkLeaseLost(
  resources: readonly ResourceConfig[],
  { onLeaseLost }: ClusterOptions,
  fencing: FencingConfig | undefined,
  root: Place,
): void {
  const hasDevice = (fencing?.devices.length ?? 0) > 0;
  for (const { resource, clone } of withClones(resources)) {
    const { onLeaseLost: own } = resource.meta;
    if (own === undefined) continue;
    const place = root.in(sectionOf[resource.kind], resource.id, 'on-lease-lost');
    if (onLeaseLost === 'keep') {
      place.add(
        'cannot be set for one resource while `on-lease-lost: keep` is set for the cluster',
        'remove it, or `on-lease-lost` under `options:`',
      );
    } else if (own === 'keep') {
      const problem = keepProblem(resource, clone, hasDevice);
      if (problem !== undefined) place.add(...problem);
    } else if (own === 'demote' && clone?.kind !== 'clone') {
      place.add('only copies of a promotable clone can be demoted', 'remove it');
    } else if (own === 'demote' && clone?.kind === 'clone' && clone.promotable === undefined) {
      place.add(`${clone.id} is not promotable`, 'remove it');
    } else if (own === 'demote' && clone?.kind === 'clone' && clone.unique === true) {
      const text = `${clone.id} is unique: each of its copies is exclusive and stops without a lease`;
      place.add(text, 'remove it, or `unique: true`');
    }
  }
}

function keepProblem(
  { meta }: ResourceConfig,
  clone: ResourceConfig | undefined,
  hasDevice: boolean,
): readonly [string, string] | undefined {
  if (clone?.kind === 'clone' && clone.promotable === undefined && clone.unique !== true) {
    return [`copies of ${clone.id} keep running without a lease anyway`, 'remove it'];
  }
  if (meta.needs === 'nothing' || meta.needs === 'quorum') {
    const text = `a resource that keeps running without a lease may start elsewhere only after its node is confirmed off, and \`needs: ${meta.needs}\` does not wait for that`;
    return [text, 'remove `needs`'];
  }
  if (hasDevice) return undefined;
  return [
    '`keep` needs a fence device: without one, resources of a lost node would never start again',
    'add devices under `fencing: devices:`, or remove it',
  ];
}

interface InClone {
  readonly resource: ResourceConfig;
  /** The outermost resource that it is part of, or itself. */
  readonly clone: ResourceConfig | undefined;
}

function withClones(resources: readonly ResourceConfig[]): readonly InClone[] {
  const below = (resource: ResourceConfig, clone: ResourceConfig): readonly InClone[] => [
    { resource, clone },
    ...partsOf(resource).flatMap((part) => below(part, clone)),
  ];
  return resources.flatMap((resource) => below(resource, resource));
}
