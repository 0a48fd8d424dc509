import { cached } from '../../base/cached.ts';
import type { CloneConfig, ClusterConfig } from '../config.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { nodesThatMayRun } from '../rules/may-run.ts';
import { primitivesOf } from './resources.ts';
import { serversOf, warmGroupOf } from './warm-standby.ts';

/** The settings of a clone that its agent gets (OCF: meta attributes), and what its copies may be. */
export interface CloneShape {
  readonly clone: ResourceId;
  /** Copies in all. */
  readonly copies: number;
  readonly perNode: number;
  /** 0: its copies are all alike. */
  readonly promoted: number;
  readonly promotedPerNode: number;
  readonly unique: boolean;
  readonly notify: boolean;
  readonly interleave: boolean;
}

const clonesIn = cached(
  ({ resources }: ClusterConfig): ReadonlyMap<ResourceId, CloneConfig> =>
    new Map(
      resources
        .filter((it) => it.kind === 'clone')
        .flatMap((clone) => primitivesOf(clone).map(({ id }) => [id, clone] as const)),
    ),
);

/** The shape of the clone that copies a primitive; undefined where none does. `members`: of the cluster, for the number of copies. */
export function cloneShapeOf(
  config: ClusterConfig,
  primitive: ResourceId,
  members: readonly NodeId[] = [],
): CloneShape | undefined {
  const clone = clonesIn(config).get(primitive);
  if (clone === undefined) return warmShapeOf(config, primitive, members);
  const { promotable, maxPerNode, interleave, unique = false, notify = false } = clone;
  return {
    clone: clone.id,
    // Agents wait for this number of copies to report (`mariadb`, before its first promotion).
    copies: clone.max ?? Math.max(1, nodesThatMayRun(config, clone, members).length * maxPerNode),
    perNode: maxPerNode,
    promoted: promotable?.max ?? 0,
    promotedPerNode: promotable?.maxPerNode ?? 0,
    unique,
    notify,
    interleave,
  };
}

/** The servers of a warm standby are copies that are alike, one on each node. */
function warmShapeOf(
  config: ClusterConfig,
  primitive: ResourceId,
  members: readonly NodeId[],
): CloneShape | undefined {
  const group = warmGroupOf(config, primitive);
  if (group === undefined) return undefined;
  const servers = { ...group, members: serversOf(group) };
  const copies = Math.max(1, nodesThatMayRun(config, servers, members).length);
  const alike = { promoted: 0, promotedPerNode: 0, unique: false, notify: false };
  return { clone: group.id, copies, perNode: 1, interleave: true, ...alike };
}

/**
 * Whether an instance is bound to the lease of its node: what may be active once, and a copy that may be promoted,
 * for of promoted ones there must never be too many.
 */
export function isBound(instance: InstanceId, shape: CloneShape | undefined): boolean {
  return isExclusive(instance) || shape?.unique === true || (shape?.promoted ?? 0) > 0;
}

/**
 * The name that an agent gets. Copies that are alike, one on a node, have the primitive's own: what the agent keeps
 * under it is found again whatever number the copy has.
 */
export function nameForAgent(instance: InstanceId, shape: CloneShape | undefined): string {
  if (shape === undefined || shape.unique || shape.perNode > 1) return instance;
  return primitiveOf(instance);
}

/** The settings of the clone for its agent, as meta attributes (OCF: `OCF_RESKEY_CRM_meta_…`). */
export function cloneMeta(
  instance: InstanceId,
  shape: CloneShape | undefined,
): Readonly<Record<string, string>> {
  if (shape === undefined) return {};
  const meta: Record<string, string> = {
    clone: instance.split(':')[1] ?? '0',
    'clone-max': String(shape.copies),
    'clone-node-max': String(shape.perNode),
    'globally-unique': String(shape.unique),
    notify: String(shape.notify),
    interleave: String(shape.interleave),
  };
  if (shape.promoted === 0) return meta;
  return {
    ...meta,
    promotable: 'true',
    'promoted-max': String(shape.promoted),
    'promoted-node-max': String(shape.promotedPerNode),
  };
}
