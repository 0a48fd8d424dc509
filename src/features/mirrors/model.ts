import type { ClusterConfig } from '../../model/config.ts';
import type { FeatureModel } from '../../model/feature-model.ts';
import type { Complete } from '../../model/settings/setting.ts';
import type { TreePart } from '../coordination/model/tree-part.ts';
import type { CopiedKeys } from '../services/model/discovery.ts';
import { root as consulRoot, folderPath } from '../services/model/key-path.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Parts of the coordination tree that one site writes and other sites copy. */
    readonly mirrors?: readonly MirrorConfig[];
  }
}

export const featureModel: FeatureModel = { readOnlyParts, copiedKeys };

/** Each one keeps a connection to the other site, which accepts 32 from one address. */
export const MIRRORS_MAX = 16;
/** The agents of both sites keep the paths of a mirror in memory. */
export const MIRROR_NODES_MAX = 100_000;

/** In the tree of a site with copies: the node that makes them, and the time of each. */
export const MIRRORS_PATH = '/zookeeper/mirrors';
/** These have sessions and counters that mean nothing in another cluster. */
export const ownTrees: readonly string[] = ['/zookeeper', consulRoot, '/etcd'];

export const mirrorSettings = {
  from: {
    type: 'text',
    required: true,
    means: 'the site that has the original, and may change it',
  },
  to: {
    type: 'list',
    minLength: 1,
    otherwise: 'all other clusters in `sites:`',
    means: 'the sites that get a read-only copy',
  },
  tree: {
    type: 'text',
    means: 'a path of the coordination tree, with all below it; `/` for the whole tree',
  },
  keys: {
    type: 'text',
    means: "instead of `tree`: a folder of Consul's keys, such as `shop/`; `/` for all keys",
  },
} as const;

/** One entry of `mirrors:`. It has either `tree` or `keys`. */
export interface MirrorConfig extends Complete<typeof mirrorSettings> {
  readonly id: string;
}

export function isCopiedTo({ from, to }: MirrorConfig, site: string): boolean {
  return site !== from && (to?.includes(site) ?? true);
}

/** The mirrors of which this cluster has a copy. */
export function copiesIn(config: ClusterConfig | undefined): readonly MirrorConfig[] {
  return config?.mirrors?.filter((mirror) => isCopiedTo(mirror, config.name)) ?? [];
}

/** The beginning of its keys; undefined: it has none. */
function prefixOf({ keys }: MirrorConfig): string | undefined {
  return keys === '/' ? '' : keys;
}

export function partOf(mirror: MirrorConfig): TreePart {
  const prefix = prefixOf(mirror);
  if (prefix !== undefined) return { root: folderPath(prefix), except: [] };
  const root = mirror.tree ?? '/';
  return { root, except: root === '/' ? ownTrees : [] };
}

/** What clients of this cluster cannot change. */
export function readOnlyParts(config: ClusterConfig | undefined): readonly TreePart[] | undefined {
  const parts = copiesIn(config).map(partOf);
  return parts.length === 0 ? undefined : [...parts, { root: MIRRORS_PATH, except: [] }];
}

function copiedKeys(config: ClusterConfig | undefined): readonly CopiedKeys[] | undefined {
  const copied = copiesIn(config).flatMap((mirror) => {
    const prefix = prefixOf(mirror);
    return prefix === undefined ? [] : [{ prefix, from: mirror.from }];
  });
  return copied.length === 0 ? undefined : copied;
}

/** `tree /app`, or `keys shop/`. */
export function dataText({ tree, keys }: MirrorConfig): string {
  return keys === undefined ? `tree ${tree}` : `keys ${keys}`;
}

/** Differs when a mirror stands for other data. */
export function sourceOf(mirror: MirrorConfig): string {
  return `${dataText(mirror)} of ${mirror.from}`;
}
