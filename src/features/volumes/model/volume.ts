/* What the log knows about replicated directories (docs/dev/model/volumes.md). */

import type { LinkId, NodeId, ResourceId } from '../../../model/ids.ts';
import type { DrbdBan } from '../../drbd/model/bans.ts';
import type { Owner } from './owners.ts';

declare module '../../../model/status.ts' {
  interface ClusterStatus {
    /** Since feature level 29. */
    readonly volumes?: readonly Volume[] | undefined;
  }
}

declare module '../../../model/command.ts' {
  interface LogCommands {
    readonly volumes: VolumeCommand;
  }
}

/** All that a node keeps on its disk about a volume, so that a restored cluster finds it again. */
export interface Layout {
  /** Also its name in DRBD, and that of its file. */
  readonly id: string;
  /** The resource that mounts it. */
  readonly name: ResourceId;
  /** Gives its device and its port. */
  readonly slot: number;
  /** The nodes with a copy; none until the first has been chosen. */
  readonly nodes: readonly NodeId[];
  readonly storage?: string | undefined;
  readonly sizeMb: number;
  /** The directories whose data is in the volume. */
  readonly paths: readonly string[];
}

/** A volume of which a host has a note. */
export interface Found extends Layout {
  readonly isMounted?: true | undefined;
}

/** The part of the record that decides who may write. `current` and `index` mean the same as for DRBD by hand. */
export interface Standing extends DrbdBan {
  readonly holder?: NodeId | undefined;
  readonly link: 'cut' | 'open' | 'broken';
  readonly outdated?: NodeId | undefined;
  readonly deposed?: NodeId | undefined;
  /** The holder may use a disk that DRBD does not trust: a new one, or one that a person has chosen. */
  readonly isForced?: true | undefined;
  /** The path of the cluster that an open link uses. */
  readonly route?: LinkId | undefined;
  /** A resync may have begun since both copies were current, so the holder may have forgotten some changes. Since feature level 30. */
  readonly hasReopened?: true | undefined;
}

export interface Volume extends Layout, Standing {
  /** The resource or group that has `replicate`, or had it last. */
  readonly owner: ResourceId;
  /** The primitives of the owner, and those of earlier owners until their directories have left. */
  readonly users: readonly ResourceId[];
  /** The nodes that have looked for an earlier volume of this name. */
  readonly surveyed: readonly NodeId[];
  /** What they have found, until it is decided which data counts. Since feature level 30. */
  readonly earlier?: Readonly<Record<string, Found>> | undefined;
  /** The directories that its next start mounts. That start moves the data of those that differ from `paths`. */
  readonly ordered: readonly string[];
  /** The node with the plain directories, while data moves into the volume or out of it. */
  readonly pin?: NodeId | undefined;
  /** The nodes that no longer have a copy, and have not taken their device down yet. */
  readonly former: readonly NodeId[];
  readonly isEnded?: true | undefined;
  /** The request that has made `index`, if the log has granted it. */
  readonly grant?: Grant | undefined;
  readonly copies: Readonly<Record<string, CopyReport>>;
}

export type Request = 'alone' | 'take' | 'detached' | 'link' | 'pair' | 'yield';

export interface Grant {
  readonly node: NodeId;
  readonly request: Request;
  /** The index that the request has named. */
  readonly seen: number;
  /** The link was cut before it. */
  readonly wasCut: boolean;
}

export type CopyState = 'missing' | 'down' | 'apart' | 'syncing' | 'connected' | 'frozen';

/** For the screens. Only the moment at which a link is opened depends on it, and safety does not. */
export interface CopyReport {
  readonly state: CopyState;
  /** DRBD could not start a service from it, as in the middle of a resync. */
  readonly isPartial?: true | undefined;
  readonly percent?: number | undefined;
  /** Of the file system, on the node that has mounted it. */
  readonly usedPercent?: number | undefined;
  readonly sizeMb?: number | undefined;
  readonly trouble?: string | undefined;
  readonly owners?: readonly Owner[] | undefined;
  /** The holder has finished V1 in this incarnation, and reaches the other node on this path. A link that opened earlier would only be cut again. */
  readonly invites?: { readonly incarnation: number; readonly route: LinkId } | undefined;
}

export type VolumeChange =
  | {
      readonly kind: 'ask';
      readonly request: Request;
      readonly seen: number;
      readonly route?: LinkId | undefined;
    }
  /** A person chooses the data of this node, and gives up what may be newer. `isPlain`: its directories instead of an earlier volume. */
  | { readonly kind: 'force'; readonly isPlain?: true }
  | { readonly kind: 'surveyed'; readonly found?: Found | undefined }
  /** The earlier volume of this node counts, because nothing speaks against it. Since feature level 30. */
  | { readonly kind: 'recall'; readonly seen: number }
  /** The first node chooses itself, and later the holder chooses the other one. */
  | {
      readonly kind: 'place';
      readonly seen: number;
      readonly partner: NodeId | undefined;
      readonly sizeMb: number;
    }
  | { readonly kind: 'order' | 'switched'; readonly paths: readonly string[] }
  | { readonly kind: 'retired' }
  | { readonly kind: 'report'; readonly report: CopyReport };

export interface VolumeCommand {
  readonly kind: 'volume';
  readonly volume: string;
  readonly node: NodeId;
  readonly incarnation: number;
  readonly change: VolumeChange;
}

const FIRST_MINOR = 900;
const FIRST_PORT = 7900;
export const SLOTS = 32;

export function minorOf({ slot }: Pick<Layout, 'slot'>): number {
  return FIRST_MINOR + slot;
}

export function portOf({ slot }: Pick<Layout, 'slot'>): number {
  return FIRST_PORT + slot;
}

export function layoutOf({ id, name, slot, nodes, storage, sizeMb, paths }: Layout): Layout {
  return { id, name, slot, nodes, ...(storage !== undefined && { storage }), sizeMb, paths };
}

export function otherOf({ nodes }: Pick<Layout, 'nodes'>, node: NodeId): NodeId | undefined {
  return nodes.find((it) => it !== node);
}

export function areSamePaths(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((path) => b.includes(path));
}
