import type { FeatureModel } from '../../model/feature-model.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { outdatedBans } from './model/outdated.ts';
import type { Base } from './model/tree.ts';

export const featureModel: FeatureModel = {
  bans: outdatedBans,
  isCommandLine: (keys, text) =>
    keys.at(-2) === 'files' && /^(?:test|reload)$/.test(keys.at(-1) ?? '') && text !== 'off',
};

/** All that the log has about the files of one resource. Their contents go from node to node. */
export interface FileSet {
  readonly resource: ResourceId;
  /** As in `FileResource`. */
  readonly scope: string;
  /** The newest report of each node that may run the resource, also of those that are away. */
  readonly reports: readonly FileReport[];
  /** The last node that has served clients with the right files. */
  readonly reference?: NodeId | undefined;
  /** The newest one. */
  readonly push?: Push | undefined;
}

/** The result of a check on one node. */
export interface FileCheck {
  /** Of all files in `paths`; undefined: `unreadable` says why there is none. Only the role admin sees digests. */
  readonly digest?: string | undefined;
  readonly unreadable?: string | undefined;
  /** Digest of the files outside `paths` to which links lead. */
  readonly linked?: string | undefined;
  /** How `test` has failed, in one line. */
  readonly failure?: string | undefined;
  /** The packages of the unit: `nginx 1.22.1-9`. */
  readonly packages?: string | undefined;
  /** The one that needs attention first. */
  readonly certificate?: Certificate | undefined;
}

export interface Certificate {
  readonly path: string;
  /** Wall clock, ms. */
  readonly expiresMs: number;
  readonly warnsFromMs: number;
}

export interface NodeCheck extends FileCheck {
  readonly node: NodeId;
  /** Clients get the service from this node, rather than from a copy elsewhere. */
  readonly serves?: true | undefined;
}

export interface FileReport extends NodeCheck {
  /** The index of the log since which the node has this digest. */
  readonly since: number;
}

export interface PushWish {
  readonly id: string;
  readonly from: NodeId;
  readonly digest: string;
  /** The base of `from` before the push. */
  readonly base?: Base | undefined;
  /** Changes that were made on other nodes are replaced too. */
  readonly overwrite: boolean;
  /** The nodes that may run the resource; in the log in the order of their turns. */
  readonly nodes: readonly NodeId[];
  readonly by: string;
}

export interface Push extends PushWish {
  readonly index: number;
  /** The leader's clock when the push began, or a turn began or ended. */
  readonly movedAtMs: number;
  readonly turn?: { readonly node: NodeId; readonly incarnation: number } | undefined;
  readonly results: readonly PushResult[];
  /** The push has done harm on this node, so no other one gets it. */
  readonly stoppedAt?: NodeId | undefined;
}

/** Unless a turn is `done`, the node has its former files. */
export type TurnEnd =
  | {
      readonly kind: 'done';
      /** The number of files, directories and links that have changed. */
      readonly changed: number;
      readonly service: 'reloaded' | 'not-running' | 'not-reloaded';
      /** The directory with the replaced files, if some of them had been changed on that node. */
      readonly savedIn?: string | undefined;
    }
  /** `waits`: the node tries again. `refused`: it does not. `harmed`: the new files are to blame. */
  | { readonly kind: 'waits' | 'refused' | 'harmed'; readonly text: string };

export type PushResult = TurnEnd & { readonly node: NodeId };
