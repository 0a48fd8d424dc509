import type { ClusterConfig } from '../../../model/config.ts';

/** A node of the tree with all below it. The root of the whole tree belongs to no part. */
export interface TreePart {
  readonly root: string;
  /** Nodes that do not belong to it, with all below them. */
  readonly except: readonly string[];
}

export function isAtOrBelow(path: string, root: string): boolean {
  return path === root || path.startsWith(root === '/' ? root : `${root}/`);
}

export function isInPart(path: string, { root, except }: TreePart): boolean {
  return path !== '/' && isAtOrBelow(path, root) && !except.some((it) => isAtOrBelow(path, it));
}

declare module '../../../model/feature-model.ts' {
  interface FeatureModel {
    /** The parts of the coordination tree that clients cannot change. */
    readOnlyParts?(config: ClusterConfig | undefined): readonly TreePart[] | undefined;
  }
}
