import type { PrimitiveConfig } from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { CARRIED_UPDATES_LEVEL } from '../../../model/levels.ts';
import { revisionOf, type UpdateStatus } from '../../../model/updates/update-status.ts';
import type { State } from '../state.ts';

/** The part of a primitive whose change needs a restart. All its other settings apply to all copies immediately. */
export type Definition = Pick<PrimitiveConfig, 'id' | 'agent' | 'parameters' | 'variants'>;

export interface StoredUpdate extends UpdateStatus {
  /** By revision. They are in no report: parameters may be private. */
  readonly definitions: Readonly<Record<number, readonly Definition[]>>;
  /** Orders by which a new definition may have changed data. After the first one that has, no more are added. */
  readonly starts?: readonly number[] | undefined;
}

export function updateFor({ updates }: State, resource: ResourceId): StoredUpdate | undefined {
  return updates?.find((update) => update.resource === resource);
}

/** Replaces the update of a resource, and forgets the definitions that it no longer needs. */
export function putUpdate(state: State, update: StoredUpdate): void {
  const needed = [update.revision, update.former, ...Object.values(update.revisions)];
  const kept = new Set([...needed, ...update.turns.map(({ from }) => from)].map(String));
  const definitions = Object.entries(update.definitions).filter(([key]) => kept.has(key));
  const next = { ...update, definitions: Object.fromEntries(definitions), index: state.index };
  const all = state.updates ?? [];
  const at = all.findIndex(({ resource }) => resource === update.resource);
  state.updates = at < 0 ? [...all, next] : all.with(at, next);
}

export function removeUpdate(state: State, resource: ResourceId): void {
  const rest = state.updates?.filter((update) => update.resource !== resource) ?? [];
  state.updates = rest.length === 0 ? undefined : rest;
}

/** A configured primitive with the definition of a revision. A primitive that is newer stays as it is. */
export function asOfRevision(
  primitive: PrimitiveConfig,
  { definitions }: StoredUpdate,
  revision: number,
): PrimitiveConfig {
  const definition = definitions[revision]?.find(({ id }) => id === primitive.id);
  if (definition === undefined) return primitive;
  const { variants: _, ...rest } = primitive;
  return { ...rest, ...definition };
}

/** The definitions that copies still have during an update, or may go back to. */
export function keptDefinitions({ level, updates = [] }: State): readonly Definition[] {
  return level < CARRIED_UPDATES_LEVEL ? [] : updates.flatMap(definitionsIn);
}

/** The definitions of all its revisions. */
export function definitionsIn({ definitions }: StoredUpdate): readonly Definition[] {
  return Object.values(definitions).flat();
}

export function withoutDefinitions(
  update: StoredUpdate,
  gone: readonly Definition[],
): StoredUpdate {
  const definitions = Object.entries(update.definitions).map(
    ([revision, all]) => [revision, all.filter((it) => !gone.includes(it))] as const,
  );
  return { ...update, definitions: Object.fromEntries(definitions) };
}

export function withRevision(update: StoredUpdate, copy: number, revision: number): StoredUpdate {
  if (revisionOf(update, copy) === revision) return update;
  return { ...update, revisions: { ...update.revisions, [copy]: revision } };
}
