import { didYouMean } from '../../base/nearest-word.ts';
import type {
  BundleConfig,
  CloneConfig,
  DefaultsConfig,
  GroupConfig,
  PrimitiveConfig,
  ResourceConfig,
  TemplateConfig,
} from '../config.ts';
import { resourceId } from '../ids.ts';
import { primitivesOf } from '../resources/resources.ts';
import { cloneSettings, groupSettings } from '../settings/copies.ts';
import { complete } from '../settings/setting.ts';
import { readSettings } from './declared-settings.ts';
import { entriesOf, readFields, readMap } from './fields.ts';
import type { Place } from './findings.ts';
import { requiredKeys } from './known-keys.ts';
import { readBundle } from './read-bundle.ts';
import { readMeta } from './read-meta.ts';
import {
  type PrimitiveSource,
  readPrimitive,
  readTemplates,
  readVariants,
} from './read-primitives.ts';
import { bundleShape, cloneShape, groupShape, metaShape } from './resource-schema.ts';
import { shown } from './shown.ts';
import { checkName } from './texts.ts';

export type ResourceNames = ReadonlyMap<string, NamedKind>;
type NamedKind = 'resource' | 'group' | 'clone' | 'bundle' | 'template' | 'tag' | 'task';

export interface ReadResources {
  readonly resources: readonly ResourceConfig[];
  readonly names: ResourceNames;
  readonly templates: Readonly<Record<string, TemplateConfig>>;
}

/** Reads all sections that define resources, and puts the members into their groups and clones. */
export function readResources(
  top: Readonly<Record<string, unknown>>,
  defaults: DefaultsConfig | undefined,
  root: Place,
): ReadResources {
  const names = collectNames(top, root);
  const templates = readTemplates(top.templates, defaults, root);
  const primitives = readPrimitives(top.resources, { templates, defaults }, names, root);
  const holders = new Map<string, string>();
  const groups = readGroups(top.groups, primitives, names, holders, root);
  const clones = readClones(top.clones, primitives, groups, names, holders, root);
  const bundles = readBundles(top.bundles, primitives, names, holders, root);
  const byName = new Map<string, ResourceConfig>([...primitives, ...groups, ...clones, ...bundles]);
  const resources = [...byName.entries()]
    .filter(([name]) => !holders.has(name))
    .map(([, resource]) => resource);
  sortAsWritten(resources, [...primitives.keys()]);
  return { resources, names, templates };
}

/** Groups, clones and bundles stand where their first primitive does. */
function sortAsWritten(resources: ResourceConfig[], primitives: readonly string[]): void {
  const places = new Map<string, number>(primitives.map((name, i) => [name, i]));
  const placeOf = (resource: ResourceConfig): number => {
    const [first] = primitivesOf(resource);
    return places.get(first?.id ?? '') ?? primitives.length;
  };
  resources.sort((a, b) => placeOf(a) - placeOf(b));
}

const sections = [
  ['resources', 'resource'],
  ['groups', 'group'],
  ['clones', 'clone'],
  ['bundles', 'bundle'],
  ['templates', 'template'],
  ['tags', 'tag'],
  ['tasks', 'task'],
] as const;

function collectNames(top: Readonly<Record<string, unknown>>, root: Place): ResourceNames {
  const names = new Map<string, NamedKind>();
  for (const [section, what] of sections) {
    for (const name of Object.keys(readMap(top[section], root.in(section)) ?? {})) {
      checkName(name, root.in(section, name), what);
      const other = names.get(name);
      if (other === undefined) names.set(name, what);
      else root.in(section, name).addKey(`'${shown(name)}' is already the name of a ${other}`);
    }
  }
  return names;
}

function readPrimitives(
  value: unknown,
  from: PrimitiveSource,
  names: ResourceNames,
  root: Place,
): Map<string, PrimitiveConfig> {
  const primitives = new Map<string, PrimitiveConfig>();
  for (const [name, item] of entriesOf(value)) {
    const place = root.in('resources', name);
    const primitive = readPrimitive(name, item, place, from);
    if (primitive === undefined) continue;
    const { inside } = primitive;
    if (inside !== undefined && !names.has(inside)) {
      reportUnknownName(inside, place.in('inside'), names.keys());
    }
    primitives.set(name, primitive);
  }
  return primitives;
}

/** Notes that one resource is part of another; a resource can be part of one only. */
function hold(member: string, holder: string, place: Place, holders: Map<string, string>): void {
  const other = holders.get(member);
  if (other === undefined) holders.set(member, holder);
  else if (other === holder) place.add(`'${shown(member)}' is in the list twice`);
  else place.add(`'${shown(member)}' is already in ${other}`);
}

function readGroups(
  value: unknown,
  primitives: ReadonlyMap<string, PrimitiveConfig>,
  names: ResourceNames,
  holders: Map<string, string>,
  root: Place,
): Map<string, GroupConfig> {
  const groups = new Map<string, GroupConfig>();
  for (const [name, item] of entriesOf(value)) {
    const place = root.in('groups', name);
    const shape = { ...groupShape, ...metaShape };
    const fields = readFields(item, place, shape, requiredKeys.group);
    if (fields === undefined) continue;
    const members: PrimitiveConfig[] = [];
    for (const [i, member] of (fields.members ?? []).entries()) {
      const at = place.in('members', i);
      const known = checkPart(member, ['resource'], at, names);
      if (known) hold(member, `group '${shown(name)}'`, at, holders);
      const primitive = primitives.get(member);
      if (known && primitive !== undefined) members.push(primitive);
    }
    const meta = readMeta(fields, place);
    const variants = readVariants(fields.variants, place, false);
    const { inside } = fields;
    if (inside !== undefined && !names.has(inside)) {
      reportUnknownName(inside, place.in('inside'), names.keys());
    }
    groups.set(name, {
      kind: 'group',
      id: resourceId(name),
      members,
      ...complete(groupSettings, readSettings(groupSettings, fields, place)),
      meta,
      ...(variants.length === 0 ? {} : { variants }),
      ...(inside === undefined ? {} : { inside: resourceId(inside) }),
    });
  }
  return groups;
}

/** Whether a name is known and of a kind that may stand here; reports it otherwise. */
function checkPart(
  name: string,
  wanted: readonly ('resource' | 'group')[],
  place: Place,
  names: ResourceNames,
): boolean {
  const kind = names.get(name);
  if (kind === undefined) {
    reportUnknownName(name, place, names.keys());
    return false;
  }
  if ((wanted as readonly string[]).includes(kind)) return true;
  place.add(`'${shown(name)}' is a ${kind}, not a ${wanted.join(' or a ')}`);
  return false;
}

/** Reports an unknown name, with the most similar known one. */
export function reportUnknownName(name: string, place: Place, known: Iterable<string>): void {
  place.add(`there is no resource '${shown(name)}'`, didYouMean(name, known));
}

function readClones(
  value: unknown,
  primitives: ReadonlyMap<string, PrimitiveConfig>,
  groups: ReadonlyMap<string, GroupConfig>,
  names: ResourceNames,
  holders: Map<string, string>,
  root: Place,
): Map<string, CloneConfig> {
  const clones = new Map<string, CloneConfig>();
  for (const [name, item] of entriesOf(value)) {
    const place = root.in('clones', name);
    const shape = { ...cloneShape, ...metaShape };
    const fields = readFields(item, place, shape, requiredKeys.clone);
    if (fields?.of === undefined) continue;
    const at = place.in('of');
    if (!checkPart(fields.of, ['resource', 'group'], at, names)) continue;
    hold(fields.of, `clone '${shown(name)}'`, at, holders);
    const of = primitives.get(fields.of) ?? groups.get(fields.of);
    if (of === undefined) continue;
    checkPromotable(fields, place);
    checkReplaceAfter(fields, place);
    const variants = readVariants(fields.variants, place, false);
    const read = readSettings(cloneSettings, fields, place);
    const { promotable, promotedMax, promotedMaxPerNode, ...copies } = complete(
      cloneSettings,
      read,
    );
    clones.set(name, {
      kind: 'clone',
      id: resourceId(name),
      of,
      ...copies,
      meta: readMeta(fields, place),
      ...(variants.length === 0 ? {} : { variants }),
      ...(promotable ? { promotable: { max: promotedMax, maxPerNode: promotedMaxPerNode } } : {}),
    });
  }
  return clones;
}

/** Copies with data belong to their nodes, and only spare nodes can replace them. */
function checkReplaceAfter(fields: Readonly<Record<string, unknown>>, place: Place): void {
  if (fields['replace-after'] === undefined) return;
  const at = place.in('replace-after');
  if (fields.max === undefined) at.addKey('needs `max`, the desired number of copies');
  const perNode = fields['max-per-node'];
  if (fields.unique === true || (perNode !== undefined && perNode !== 1)) {
    at.addKey(
      'needs copies that are alike, one on each node',
      'remove `unique` and `max-per-node`',
    );
  }
}

function checkPromotable(fields: Readonly<Record<string, unknown>>, place: Place): void {
  if (fields.promotable === true) return;
  for (const key of ['promoted-max', 'promoted-max-per-node'] as const) {
    if (fields[key] === undefined) continue;
    place.in(key).addKey('needs `promotable: true`');
  }
}

function readBundles(
  value: unknown,
  primitives: ReadonlyMap<string, PrimitiveConfig>,
  names: ResourceNames,
  holders: Map<string, string>,
  root: Place,
): Map<string, BundleConfig> {
  const bundles = new Map<string, BundleConfig>();
  for (const [name, item] of entriesOf(value)) {
    const place = root.in('bundles', name);
    const shape = { ...bundleShape, ...metaShape };
    const fields = readFields(item, place, shape, requiredKeys.bundle);
    if (fields === undefined) continue;
    const at = place.in('of');
    const isKnown = fields.of !== undefined && checkPart(fields.of, ['resource'], at, names);
    if (isKnown) hold(fields.of ?? '', `bundle '${shown(name)}'`, at, holders);
    const of = isKnown ? primitives.get(fields.of ?? '') : undefined;
    const bundle = readBundle(name, of, fields, place);
    if (bundle !== undefined) bundles.set(name, bundle);
  }
  return bundles;
}
