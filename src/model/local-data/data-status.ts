/** What the log knows about data that resources keep on single nodes (docs/dev/adr/0119). */

import { type InstanceId, isName, type NodeId, type ResourceId } from '../ids.ts';

export interface DataStatus {
  /** Oldest start first. A place outlives its resource, which may be configured again. */
  readonly places: readonly DataPlace[];
  readonly found: readonly FoundData[];
  /**
   * Containers from before `DATA_LEVEL`, and databases from before `HOST_DATA_LEVEL`. They move without their data, as they did
   * then, until they have `data: local` or the cluster has `SAFE_DEFAULTS_LEVEL`.
   */
  readonly movable: readonly ResourceId[];
  /** Only for resources that will be tied to a node, and have none yet. Since feature level 29. */
  readonly copies?: readonly DataCopy[] | undefined;
}

/** A resource may have written on a node. */
export interface DataPlace {
  /** The name of the resource, or the instance for a copy of a unique clone. */
  readonly owner: InstanceId;
  readonly node: NodeId;
  /** Volumes, absolute paths, and the `mark` of its owner. */
  readonly names: readonly string[];
  /** The start that has made this place, until its answer shows whether it has run anything. */
  readonly order?: number | undefined;
  /** The node was removed, or is one of a backup: a member of this name may be another machine. */
  readonly isGone?: true | undefined;
}

/** What only a node can see: the paths that the image of a container declares as volumes, or the directories of a service's data. */
export interface FoundData {
  readonly resource: ResourceId;
  readonly paths: readonly string[];
}

/** The owner of an instance reports all directories in which the resource keeps data on a local disk. Since feature level 29. */
export interface DataFoundCommand {
  readonly kind: 'data-found';
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly paths: readonly string[];
}

export interface DataSize {
  /** Directories count too. */
  readonly files: number;
  readonly bytes: number;
}

/** What a probe has found on a node before the cluster has run the resource. */
export interface DataCopy extends DataSize {
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly wasRunning: boolean;
}

/** The part of the answer to a start or a probe that is about data. */
export interface DataAnswer {
  /** As in `FoundData`; undefined: the operation has ended before it could look. */
  readonly paths?: readonly string[] | undefined;
  /** The start has failed before the resource could write anything. */
  readonly isUntouched?: true | undefined;
  /** For the probe of a resource that has no node yet: the content of its data directory. */
  readonly size?: DataSize | undefined;
  /** The directories of that size, if the cluster knew of none. Unlike `paths`, they do not choose this node. Since feature level 30. */
  readonly present?: readonly string[] | undefined;
}

/** A volume or a path of the node that a resource uses. */
export interface DataUse {
  readonly name: string;
  readonly isWritten: boolean;
  /** The configuration does not name it, so no user has put it on shared storage. */
  readonly isAnonymous: boolean;
}

/** No volume or path begins with this character. */
export const MARK = '@';

export const noData: DataStatus = { places: [], found: [], movable: [] };

/** Whether a value from outside has this form. */
export function isDataStatus(value: unknown): value is DataStatus {
  const { places, found, movable } = Object(value);
  return isListOf(places, isPlace) && isListOf(found, isFound) && isListOf(movable, isNameText);
}

function isPlace(value: unknown): boolean {
  const { owner, node, names, isGone = true } = Object(value);
  const isOwner = isText(owner) && isName(owner.replace(/:\d+$/, ''));
  return isOwner && isNameText(node) && isListOf(names, isText) && isGone === true;
}

function isFound(value: unknown): boolean {
  const { resource, paths } = Object(value);
  return isNameText(resource) && isListOf(paths, isText);
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every(isItem);
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

function isNameText(value: unknown): boolean {
  return isText(value) && isName(value);
}
