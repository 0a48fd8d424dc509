import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeDirectories } from '../../../model/nodes/node-directories.ts';
import type { JoinWish } from './witness-protocol.ts';

/** Work that needs large modules and is rare: a process of its own does it, so that the witness remains small. */
export type Errand =
  | ({
      readonly kind: 'join';
      readonly directories: NodeDirectories;
      /** The directories of the clusters that the witness has already. */
      readonly present: readonly NodeDirectories[];
    } & JoinWish)
  /** Gives a node the role `witness` in a configuration. */
  | {
      readonly kind: 'role';
      readonly node: string;
      readonly config: ClusterConfig;
      readonly source: string | undefined;
    };

export type RoleReport =
  | { readonly kind: 'edited'; readonly config: ClusterConfig; readonly source: string }
  /** This version cannot read the configuration. */
  | { readonly kind: 'unreadable' };

export interface JoinedReport {
  readonly cluster: string;
  readonly clusterId: string;
  readonly node: string;
}

export type ErrandEnd<Report> =
  | { readonly kind: 'done'; readonly report: Report }
  | {
      readonly kind: 'error';
      readonly code: string;
      readonly message: string;
      readonly hint?: string | undefined;
    };
