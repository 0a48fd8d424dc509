import type { PartConfig } from '../../config.ts';
import { namedKeys, serviceKeys } from '../feature-config.ts';
import { entriesOf, fieldOf } from '../fields.ts';
import type { Path } from '../findings.ts';
import { ruleIdOf } from '../rules/read-rules.ts';

/** Sections of the file in which every name is a thing of its own, each with the word for one of them. */
export const namedSections: readonly (readonly [section: string, kind: string])[] = [
  ['resources', 'resource'],
  ['groups', 'group'],
  ['clones', 'clone'],
  ['bundles', 'bundle'],
  ['templates', 'template'],
  ['tags', 'tag'],
  ...namedKeys.map(({ key, each }) => [key, each] as const),
];

/** Sections that concern the whole cluster. A part has all of such a section, or nothing of it. */
const wholeSections: readonly string[] = [
  'options',
  'nodes',
  'defaults',
  'fencing',
  ...serviceKeys.map(({ key }) => key),
];

/** The lists of an entry of `parts:`, each with the word for one of its names. */
export const partLists: ReadonlyMap<string, string> = new Map([
  ...namedSections,
  ['rules', 'rule'],
  ['sections', 'section'],
]);

/** The smallest piece of a configuration that can belong to a part. */
export interface Thing {
  /** The list that names it in `parts:`. */
  readonly list: string;
  readonly name: string;
  /** Its place in the file. */
  readonly path: Path;
}

/** All things of a file, given as plain data. Rules that cannot be read are left out. */
export function thingsIn(file: unknown): readonly Thing[] {
  const rules = fieldOf(file, 'rules');
  return [
    ...wholeSections
      .filter((name) => entriesOf(file).some(([key, value]) => key === name && value !== null))
      .map((name) => ({ list: 'sections', name, path: [name] })),
    ...namedSections.flatMap(([list]) =>
      entriesOf(fieldOf(file, list)).map(([name]) => ({ list, name, path: [list, name] })),
    ),
    ...(Array.isArray(rules) ? rules : []).flatMap((rule, at) => {
      const name = ruleIdOf(rule);
      return name === undefined ? [] : [{ list: 'rules', name, path: ['rules', at] }];
    }),
  ];
}

/** `resource db`; equal for the same thing in two files. */
export function thingText({ list, name }: Pick<Thing, 'list' | 'name'>): string {
  return `${partLists.get(list)} ${name}`;
}

/** The part of each thing that `parts:` names, by `thingText`. */
export function ownersIn(file: unknown): ReadonlyMap<string, string> {
  return new Map(
    entriesOf(fieldOf(file, 'parts')).flatMap(([part, lists]) =>
      entriesOf(lists).flatMap(([list, names]) =>
        [names].flat().map((name) => [thingText({ list, name: String(name) }), part] as const),
      ),
    ),
  );
}

/** The things of a file that belong to one of its parts. */
export function thingsOfPart(file: unknown, part: string): readonly Thing[] {
  const owners = ownersIn(file);
  return thingsIn(file).filter((thing) => owners.get(thingText(thing)) === part);
}

/** The entry of `parts:` for these things. */
export function listsOf(things: readonly Thing[]): PartConfig {
  const lists: Record<string, readonly string[]> = {};
  for (const { list, name } of things) lists[list] = [...(lists[list] ?? []), name];
  return lists;
}
