import { isSameNode } from '../edits/add-config.ts';
import { resourceSections } from '../edits/edit-config.ts';
import { resourceLikeKeys } from '../feature-config.ts';
import { fieldOf } from '../fields.ts';
import { parseChecked } from '../parse-checked.ts';
import type { LateProblem } from '../problem-at.ts';
import { ownersIn, type Thing, thingsIn, thingText } from './things.ts';

/** The file that claims things. */
export interface Claimant {
  readonly text: string;
  /** Undefined: it is added, and is no part. */
  readonly part: string | undefined;
  /** It may replace things that belong to no part. */
  readonly isAdding: boolean;
}

/** The lists whose things must have different names. */
const sharedNames: ReadonlySet<string> = new Set([
  ...resourceSections,
  ...resourceLikeKeys,
  'templates',
  'tags',
  'tasks',
]);

/**
 * The things of a file that it may not have, with their places in it: those of another part, also as members of its groups
 * and clones, and those that the whole configuration has outside of all parts with another definition.
 */
export function claimProblems(whole: string, claimant: Claimant): readonly LateProblem[] {
  const present = parseChecked(whole);
  const added = parseChecked(claimant.text);
  const before: unknown = present.toJS();
  const file: unknown = added.toJS();
  const owners = ownersIn(before);
  const taken = new Map(thingsIn(before).map((thing) => [nameOf(thing), thing]));
  const otherOwner = (thing: Thing | undefined): string | undefined => {
    const owner = thing && owners.get(thingText(thing));
    return owner === claimant.part ? undefined : owner;
  };
  const ofThing = (thing: Thing): readonly LateProblem[] => {
    const old = taken.get(nameOf(thing));
    if (old === undefined) return [];
    const { path } = thing;
    const isSame = isSameNode(present.getIn(old.path, true), added.getIn(path, true));
    const owner = otherOwner(old);
    if (owner !== undefined) {
      if (isSame && claimant.part === undefined) return [];
      const hint = `${remedyFor(thing)}, or change it in the file of ${owner}`;
      return [{ path, message: `${thingText(old)} belongs to part ${owner}`, hint }];
    }
    if (isSame || claimant.isAdding || owners.has(thingText(old))) return [];
    const message = `the cluster has another ${thingText(old)}, which belongs to no part`;
    return [{ path, message, hint: `${remedyFor(thing)}, or take it over with --add` }];
  };
  const ofMembers = (holder: Thing): readonly LateProblem[] =>
    membersOf(file, holder).flatMap((name) => {
      const owner = otherOwner(taken.get(name));
      if (owner === undefined || claimant.part === undefined) return [];
      const message = `${name} belongs to part ${owner}, and cannot be in ${thingText(holder)}`;
      return [{ path: holder.path, message, hint: 'write a rule about it: `together`, `order`' }];
    });
  return thingsIn(file).flatMap((thing) => {
    const own = ofThing(thing);
    return own.length > 0 ? own : ofMembers(thing);
  });
}

function nameOf(thing: Thing): string {
  return sharedNames.has(thing.list) ? thing.name : thingText(thing);
}

function remedyFor({ list }: Thing): string {
  return list === 'sections' || list === 'rules' ? 'remove it here' : 'give this one another name';
}

function membersOf(file: unknown, { list, name }: Thing): readonly string[] {
  if (!resourceSections.includes(list)) return [];
  const body = fieldOf(fieldOf(file, list), name);
  return [fieldOf(body, 'members') ?? fieldOf(body, 'of') ?? []].flat().map(String);
}
