import { canonicalJson } from '../../base/canonical-json.ts';
import type { Command } from '../../model/command.ts';
import { primitiveOf } from '../../model/ids.ts';
import { dataChange, usersWith } from '../../model/local-data/data-change.ts';
import { type DataCopy, noData } from '../../model/local-data/data-status.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { record } from './event-log.ts';
import { dropCopies, factsOf } from './local-data.ts';
import type { State } from './state.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

/** A user says that the data of a resource is on a node now, or that it may begin without it. */
export function placeData(state: State, { resource, node, by, atMs }: Of<'place-data'>): Outcome {
  const { config, data = noData } = state;
  if (config === undefined || resourceById(config, resource) === undefined) {
    return refused('not-found', `there is no resource ${resource}`);
  }
  if (node !== undefined && !state.members.has(node)) {
    return refused('not-found', `there is no node ${node}`);
  }
  const facts = { ...state, ...factsOf(state) };
  const { places, running } = dataChange(config, facts, resource, node);
  if (running !== undefined) {
    return refused('unsafe', `${running.unit} still runs on ${running.node}: stop it first`);
  }
  const ids = usersWith(config, facts, resource).map(({ id }) => id);
  const isMeant = (copy: DataCopy): boolean => ids.includes(copy.resource);
  const isSame = canonicalJson(places) === canonicalJson(data.places);
  if (isSame && !data.copies?.some(isMeant)) return unchanged;
  state.data = { ...data, places };
  dropCopies(state, isMeant);
  const what = node === undefined ? 'forget the data of' : 'use the data of';
  record(state, atMs, { kind: 'asked', by, what, resource, node });
  return applied;
}

/** Adds what a backup knows. What the cluster knows itself about a resource is newer. */
export function restoreData(state: State, { data: saved }: Of<'restore-data'>): Outcome {
  const data = state.data ?? noData;
  const placed = new Set(data.places.map(({ owner }) => primitiveOf(owner)));
  const places = saved.places.filter(({ owner }) => !placed.has(primitiveOf(owner)));
  const examined = new Set(data.found.map(({ resource }) => resource));
  const found = saved.found.filter(({ resource }) => !examined.has(resource));
  const movable = saved.movable.filter((id) => !data.movable.includes(id) && !placed.has(id));
  if (places.length + found.length + movable.length === 0) return unchanged;
  state.data = {
    ...data,
    places: [
      ...places.map((it) => (state.members.has(it.node) ? it : { ...it, isGone: true as const })),
      ...data.places,
    ],
    found: [...data.found, ...found],
    movable: [...data.movable, ...movable],
  };
  return applied;
}
