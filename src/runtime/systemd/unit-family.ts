/** Which units make up a resource. For systemd a service is a graph of units, and all of them must run on one node only. */

import { isVitalUnit } from '../../model/agents/refused-units.ts';
import { isTrigger, typeOf, type Unit } from './unit.ts';

export interface Member {
  readonly unit: Unit;
  /**
   * part: systemd starts it with the main unit. companion: it stops with the main unit, but something else starts it.
   * triggered: a timer, socket or path starts it from time to time.
   */
  readonly role: 'main' | 'part' | 'companion' | 'triggered';
}

export interface Family {
  /** The full name of the main unit as the configuration has it, which may be an alias. */
  readonly name: string;
  readonly main: Unit;
  /** The main unit is the first. */
  readonly members: readonly Member[];
  /** Templates such as `echo@.service`, of which a socket starts one instance for each connection. */
  readonly templates: readonly string[];
  /** Sockets outside the family that start one of its services. */
  readonly sockets: readonly Unit[];
  /** A part of it is another resource of the cluster, and therefore no member. */
  readonly hasResourcePart: boolean;
}

export interface FamilySource {
  /** `isMember`: its state matters. Of other units only the relations are used. */
  unit(name: string, isMember: boolean): Promise<Unit>;
  /** Whether a unit is the main unit of a resource. */
  isResource(id: string): boolean;
}

const memberTypes = ['service', 'socket', 'timer', 'path', 'target', 'mount', 'automount'];

export async function readFamily(name: string, source: FamilySource): Promise<Family> {
  const main = await source.unit(name, true);
  const found = new Map([[main.id, main]]);
  const isNew = (id: string): boolean =>
    !found.has(id) &&
    memberTypes.includes(typeOf(id)) &&
    !/^holdfast[.-]/.test(id) &&
    !isVitalUnit(id) &&
    !source.isResource(id);
  const read = async (ids: readonly string[], isMember: boolean): Promise<readonly Unit[]> => {
    const asked = [...new Set(ids)].filter(isNew).map((id) => source.unit(id, isMember));
    return (await Promise.all(asked)).filter(({ loadState }) => loadState === 'loaded');
  };
  for (let size = 0; size < found.size; ) {
    size = found.size;
    const units = [...found.values()];
    const pulled = units.flatMap(({ pulls }) => pulls).filter(isServiceOrTrigger);
    const helpers = (await read(pulled, false)).filter((unit) => isHelper(unit, found));
    const tied = units.flatMap((it) => [...it.parts, ...(it.accepts ? [] : it.triggers)]);
    const more = await read([...tied, ...helpers.map(({ id }) => id)], true);
    for (const unit of more) found.set(unit.id, unit);
  }
  const units = [...found.values()];
  const sockets = units.flatMap((it) => it.triggeredBy).filter((id) => typeOf(id) === 'socket');
  return {
    name,
    main,
    members: withRoles(main, found),
    templates: units.filter((it) => it.accepts).map(({ id }) => templateOf(id)),
    sockets: await read(sockets, true),
    hasResourcePart: [...main.parts, ...main.pulls].some((id) => source.isResource(id)),
  };
}

export function isServiceOrTrigger(id: string): boolean {
  return typeOf(id) === 'service' || isTrigger(id);
}

/** Whether a unit that the family pulls in runs only for it. Any other one is a dependency that each node has for itself. */
function isHelper(unit: Unit, family: ReadonlyMap<string, Unit>): boolean {
  if (family.values().some(({ requiredBy }) => requiredBy.includes(unit.id))) return true;
  if (![...unit.pulledBy, ...unit.triggeredBy].every((id) => family.has(id))) return false;
  return unit.stopsWhenUnneeded || unit.pulledBy.some((id) => typeOf(id) === 'target');
}

function withRoles(main: Unit, family: ReadonlyMap<string, Unit>): readonly Member[] {
  const pulled = new Set([main.id]);
  for (const id of pulled) for (const next of family.get(id)?.pulls ?? []) pulled.add(next);
  return [...family.values()].map((unit): Member => {
    if (unit === main) return { unit, role: 'main' };
    if (pulled.has(unit.id)) return { unit, role: 'part' };
    return {
      unit,
      role: unit.triggeredBy.some((id) => family.has(id)) ? 'triggered' : 'companion',
    };
  });
}

function templateOf(socket: string): string {
  return socket.replace(/(?:@.*)?\.socket$/, '@.service');
}

export function unitsOf({ members }: Family): readonly Unit[] {
  return members.map(({ unit }) => unit);
}

/** The names under which the members beside the main unit get their drop-ins. */
export function otherNames({ members, templates }: Family): readonly string[] {
  return [...members.slice(1).map(({ unit }) => unit.id), ...templates];
}

/** Whether the main unit stays active without a process, so that its own state says nothing about the service. */
export function isWrapper({ main }: Family): boolean {
  return main.remains || typeOf(main.id) === 'target';
}
