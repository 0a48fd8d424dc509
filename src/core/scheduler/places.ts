import { INFINITY_SCORE } from '../../model/config.ts';
import { isActive } from './facts.ts';
import type { Instance } from './units.ts';

/** Keeps a unit where it is, unless the node is banned or a person moves it. */
export const HOLD_SCORE: number = INFINITY_SCORE - 1;

/** The nodes on which it runs, otherwise its last ones, so that it keeps its place during a restart. */
export function currentPlaces(instance: Instance): readonly number[] {
  if (instance.notable.length === 0) return [];
  const places = placesOf(instance);
  if (places.length > 0) return places;
  const last = lastPlace(instance);
  return last === undefined ? [] : [last];
}

function lastPlace(instance: Instance): number | undefined {
  let newest = -1;
  let place: number | undefined;
  for (const node of instance.notable) {
    const stop = instance.locals[node]?.lastStop;
    if (stop === undefined || stop.order <= newest) continue;
    newest = stop.order;
    place = node;
  }
  return place;
}

/** Where it runs now. If an exclusive instance was found on several nodes, the node to which it was assigned. */
export function placesOf(instance: Instance): readonly number[] {
  const places = allPlaces(instance);
  if (places.length < 2) return places;
  let newest = -1;
  let owner: number | undefined;
  for (const node of places) {
    const assignment = instance.locals[node]?.assignment ?? -1;
    if (assignment <= newest) continue;
    newest = assignment;
    owner = node;
  }
  return owner === undefined ? places : [owner];
}

/** Whether a probe has found it on this node, or has failed there, while another node owns it and runs it well. */
export function isSecondCopy(instance: Instance, node: number): boolean {
  const local = instance.locals[node];
  if (local?.state !== 'failed' || local.assignment !== undefined) return false;
  return placesOf(instance).every((owner) => instance.locals[owner]?.state === 'started');
}

/** All nodes where it runs now, even if it should not. */
export function allPlaces({ notable, locals }: Instance): readonly number[] {
  return notable.filter((node) => {
    const local = locals[node];
    if (local === undefined) return false;
    return isActive(local) || local.state === 'blocked' || local.order?.action === 'start';
  });
}
