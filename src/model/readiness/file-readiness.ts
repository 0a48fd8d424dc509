/**
 * What the rest of holdfast knows of `files:` (docs/dev/adr/0123). Each node states in one attribute for each resource whether it
 * could take over: `ready`, or a grade with its reason, such as `differs: REASON`. The attribute ends with the membership, so a node
 * that returns is not ready until it has compared its files.
 */

import type { ClusterConfig, MetaConfig, PrimitiveConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { allPrimitives } from '../resources/resources.ts';
import type { MemberStatus } from '../status.ts';
import { plainPath } from './file-paths.ts';
import type { Lack, NodeLack } from './lacks.ts';

export type FilesConfig = NonNullable<MetaConfig['files']>;

export interface FileResource {
  readonly primitive: PrimitiveConfig;
  readonly files: FilesConfig;
  readonly paths: readonly string[];
  readonly exclude: readonly string[];
  /** Equal exactly if the same files are meant. */
  readonly scope: string;
}

/** `fails`: the resource would not start there. `differs`: it would, and might behave differently. `outdated`: it must not, because the node has missed a push. */
export interface FileVerdict {
  readonly grade: 'differs' | 'fails' | 'outdated';
  readonly text: string;
}

type Resources = Pick<ClusterConfig, 'resources'>;

const PREFIX = 'files-of-';
const READY = 'ready';
const known = new WeakMap<Resources['resources'], ReadonlyMap<ResourceId, FileResource>>();
const none: ReadonlyMap<ResourceId, FileResource> = new Map();

/** The primitives with `files`. */
export function fileResources(
  config: Resources | undefined,
): ReadonlyMap<ResourceId, FileResource> {
  if (config === undefined) return none;
  const found = known.get(config.resources) ?? new Map(allPrimitives(config).flatMap(entryOf));
  known.set(config.resources, found);
  return found;
}

function entryOf(primitive: PrimitiveConfig): readonly (readonly [ResourceId, FileResource])[] {
  const { files } = primitive.meta;
  if (files === undefined) return [];
  const paths = (files.paths ?? []).map(plainPath).toSorted();
  const exclude = (files.exclude ?? []).map(plainPath).toSorted();
  const scope = JSON.stringify([paths, exclude]);
  return [[primitive.id, { primitive, files, paths, exclude, scope }]];
}

/** Whether a change of the configuration makes a resource name other files. */
export function namesOtherFiles(before: Resources | undefined, after: Resources): boolean {
  return [...fileResources(after)].some(
    ([id, { paths, scope }]) => paths.length > 0 && fileResources(before).get(id)?.scope !== scope,
  );
}

export function filesAttribute(resource: ResourceId): string {
  return `${PREFIX}${resource}`;
}

export function verdictValue(verdict: FileVerdict | undefined): string {
  return verdict === undefined ? READY : `${verdict.grade}: ${verdict.text}`;
}

/** What keeps a node from being ready for a resource with `files`; undefined: nothing does. */
export function fileVerdictIn(
  attributes: Readonly<Record<string, string>> | undefined,
  resource: ResourceId,
): FileVerdict | undefined {
  const value = attributes?.[filesAttribute(resource)];
  if (value === READY) return undefined;
  const [, grade, text = 'it has not checked its files yet'] =
    /^(differs|fails|outdated): (.*)$/s.exec(value ?? '') ?? [];
  return { grade: grade === 'fails' || grade === 'outdated' ? grade : 'differs', text };
}

/** What the working members have stated. A node that has not checked yet, or may not run the resource, is left out. */
export function fileLacks(
  config: Resources | undefined,
  members: readonly MemberStatus[],
): readonly NodeLack[] {
  return [...fileResources(config).keys()].flatMap((resource) =>
    members.flatMap(({ node, presence, attributes }): readonly NodeLack[] => {
      if (presence !== 'joined' || attributes?.[filesAttribute(resource)] === undefined) return [];
      const text = fileVerdictIn(attributes, resource)?.text;
      return text === undefined ? [] : [{ node, ...fileLack(resource, text) }];
    }),
  );
}

export function fileLack(resource: ResourceId, text: string): Lack {
  return { resources: [resource], text, fix: `holdfast files diff ${resource}`, isOfFiles: true };
}
