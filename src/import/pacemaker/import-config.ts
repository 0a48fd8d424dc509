import { isFalse } from '../../core/scheduler/policy/texts.ts';
import {
  type ClusterConfig,
  type DefaultsConfig,
  FOREVER_MS,
  type OperationDefaults,
  UNLIMITED,
} from '../../model/config.ts';
import { notRunYet } from '../../model/config-file/checks/not-run-yet.ts';
import type { ConfigUse } from '../../model/config-file/read-config.ts';
import { noFencing } from '../../model/fencing/fencing.ts';
import { isName, type ResourceId, resourceId } from '../../model/ids.ts';
import type { Imported } from '../import-text.ts';
import { Names } from '../names.ts';
import { type Note, Notes, type Place } from '../notes.ts';
import { childNamed, childrenNamed, type Element, indexById, STRAY_TEXT } from './element.ts';
import { featureImports } from './feature-import.ts';
import { withFenceDelays } from './fence-delays.ts';
import { withFencing } from './fencing-from.ts';
import { cloneNames, conditionalMetaFrom, metaFrom, noteForeign, readMetas } from './meta-from.ts';
import { nodeNamesById, nodesFrom } from './nodes-from.ts';
import { onFailFrom, timeoutFrom } from './operations-from.ts';
import { fenceActionFrom, optionsFrom } from './options-from.ts';
import { type PairSets, readPairSets, readPairsNow, type Texts } from './pairs.ts';
import { namesOf } from './resource-names.ts';
import { resourcesFrom, templatesFrom } from './resources-from.ts';
import { rulesFrom } from './rules-from.ts';
import { schema } from './schema.ts';
import type { Source } from './source.ts';
import { table } from './table.ts';
import { withTwoNodes } from './two-nodes.ts';

/**
 * The purpose of a configuration. written: a file of holdfast. A simulation of the original keeps its fence devices as
 * resources; `memory` keeps all names and values as well, also those that no file could hold.
 */
export type ImportUse = ConfigUse | 'memory';

const sections: ReadonlyMap<string, string> = table({
  crm_config: 'options',
  resources: 'resources',
  constraints: 'rules',
  'fencing-topology': 'fencing',
  rsc_defaults: 'defaults',
  op_defaults: 'defaults',
  primitive: 'resources',
  template: 'templates',
  group: 'groups',
  clone: 'clones',
  master: 'clones',
  bundle: 'bundles',
  tag: 'tags',
  alert: 'alerts',
  rsc_location: 'rules',
  rsc_colocation: 'rules',
  rsc_order: 'rules',
  rsc_ticket: 'rules',
});

/** Pacemaker's own timeout of operations, ms. */
const TIMEOUT_MS = 20_000;

interface Defaults {
  readonly defaults: DefaultsConfig;
  /** Settings of clones, which have no defaults here: they belong to each clone. */
  readonly cloneDefaults: Texts;
}

/** Converts a Pacemaker configuration. `nowS`: the present time, for conditions relative to it. */
export function importConfig(
  cib: Element,
  nowS: number,
  use: ImportUse,
  secrets?: Source['secrets'],
): Imported {
  const configuration = childNamed(cib, 'configuration');
  const section = (name: string): Element | undefined => childNamed(configuration, name);
  const source = { ...newSource(cib, timeOf(cib, nowS), use !== 'memory'), secrets };
  const { names, notes } = source;
  noteAllParts(cib, source);
  const place = notes.at(section('crm_config'), 'options');
  const sets = readPairsNow(
    section('crm_config'),
    'cluster_property_set',
    source,
    place,
    'cib-bootstrap-options',
  );
  const texts = sets.always;
  const { defaults, cloneDefaults } = defaultsFrom(configuration, texts, source);
  const nodes = nodesFrom(section('nodes'), source);
  const from = { ...source, defaults, cloneDefaults, isForCluster: use === 'cluster' };
  const templates = templatesFrom(section('resources'), from);
  const resources = resourcesFrom(section('resources'), from);
  const own = namesOf(resources);
  const tags = tagsFrom(section('tags'), own, source);
  const rules = rulesFrom(section('constraints'), {
    ...source,
    nodeNamesById: nodeNamesById(section('nodes')),
    tops: (section('resources')?.children ?? []).flatMap(({ name, attributes: { id } }) =>
      name === 'template' ? [] : (id ?? []),
    ),
    known: new Set([...own, ...Object.keys(templates), ...Object.keys(tags)]),
  });
  noteAccess(section('acls'), source);
  const ofFeatures = featureImports.map((feature) =>
    feature.read?.(section(feature.section ?? ''), source),
  );
  const whole: ClusterConfig = {
    name: clusterName(texts['cluster-name'], names),
    options: optionsFrom(sets, place),
    nodes,
    resources,
    rules,
    defaults,
    ...(Object.keys(templates).length === 0 ? {} : { templates }),
    ...(Object.keys(tags).length === 0 ? {} : { tags }),
    fencing: { ...noFencing, action: fenceActionFrom(texts) },
    ...Object.assign({}, ...ofFeatures),
  };
  if (use !== 'cluster') return { config: whole, notes: notes.list() };
  const fenced = withFencing(whole, { ...source, topology: section('fencing-topology'), texts });
  const delayed = withFenceDelays(withTwoNodes(fenced, source), whole, sets, source);
  const config = featureImports.reduce(
    (it, feature) => feature.convert?.(it, source) ?? it,
    delayed,
  );
  noteSimulated(config, source);
  const placed = (note: Note): Note =>
    featureImports.reduce(
      (it, feature) => feature.placeNote?.(it, config) ?? it,
      atDevice(note, config),
    );
  return { config, notes: notes.list().map(placed) };
}

function atDevice(note: Note, { fencing }: ClusterConfig): Note {
  const [section, id = ''] = note.path;
  const isDevice = fencing?.devices.some((device) => device.id === id) === true;
  return section === 'resources' && isDevice ? { ...note, path: ['fencing', 'devices', id] } : note;
}

/** When the configuration was in use, seconds since 1970. */
export function timeOf(cib: Element, nowS: number): number {
  const at = Number(cib.attributes['execution-date']);
  return Number.isInteger(at) && at > 0 ? at : nowS;
}

function newSource(cib: Element, nowS: number, isWritten: boolean): Source {
  const index = indexById(cib);
  const nodes = childNamed(childNamed(cib, 'configuration'), 'nodes');
  return {
    index,
    nowS,
    notes: new Notes(),
    names: new Names(index.keys(), isWritten),
    nodeNames: new Names(nodeNamesById(nodes).values(), isWritten),
    isWritten,
  };
}

function clusterName(name: string | undefined, names: Names): string {
  if (name === undefined || name === '') return 'imported';
  return isName(name) ? name : names.of(name);
}

function tagsFrom(
  section: Element | undefined,
  known: readonly string[],
  { names, notes }: Source,
): Readonly<Record<string, readonly ResourceId[]>> {
  const all = new Set(known);
  return Object.fromEntries(
    childrenNamed(section, 'tag').flatMap((tag) => {
      const { id = '' } = tag.attributes;
      const name = names.define(id, tag, (it) => notes.at(tag, 'tags', it));
      const members = childrenNamed(tag, 'obj_ref').flatMap((reference) => {
        const member = names.of(reference.attributes.id ?? '');
        if (all.has(member)) return [resourceId(member)];
        const place = notes.at(reference, 'tags', name);
        place.leftOut(`'${reference.attributes.id}' is not a resource`);
        return [];
      });
      if (members.length > 0) return [[name, members] as const];
      notes.at(tag).leftOut(`tag ${id}: it has no resources`);
      return [];
    }),
  );
}

function noteAccess(section: Element | undefined, { notes }: Source): void {
  for (const item of section?.children ?? []) {
    const text = `${item.name} ${item.attributes.id}: access is by group of the local user here`;
    notes.at(item).leftOut(text);
  }
}

/** Names what can be written down and simulated, and no cluster runs yet. */
function noteSimulated(config: ClusterConfig, { index, notes }: Source): void {
  for (const { path, message, hint } of notRunYet(config)) {
    const [section = '', id = ''] = path.map(String);
    const text = hint === undefined ? message : `${message}; instead: ${hint}`;
    notes.at(index.get(id), section, id).adapted(text);
  }
}

/**
 * Copies the comments, and notes every element and attribute that is not in Pacemaker's schemas: no other code reads
 * them, so they would be lost silently.
 */
function noteAllParts(cib: Element, source: Source): void {
  const root = { ...cib, children: cib.children.filter(({ name }) => name !== 'status') };
  visit(root, source.notes.at(root), source);
  for (const remark of cib.remarks ?? []) source.notes.add({ path: [], ...remark });
}

function visit(element: Element, above: Place, source: Source): void {
  const known = schema.get(element.name);
  const place = placeOf(element, source) ?? above.from(element);
  // Access rights are left out as a whole.
  if (!element.name.startsWith('acl')) place.describe(element);
  if (element.lacks !== undefined) place.leftOut(element.lacks);
  for (const [name, value] of Object.entries(element.attributes)) {
    if (known?.attributes.has(name) === true) continue;
    place.leftOut(`${name}=${value} of <${element.name}> is not known to Pacemaker`);
  }
  for (const child of element.children) {
    if (child.name === STRAY_TEXT) {
      place.from(child).leftOut(`the text '${child.attributes.text}' stands between elements`);
    } else if (known?.children.has(child.name) === true) visit(child, place, source);
    else {
      const { id } = child.attributes;
      const name = id === undefined ? '' : ` ${id}`;
      place.from(child).leftOut(`<${child.name}>${name} has no place in <${element.name}>`);
    }
  }
}

/** Where an element comes to stand, for those that have a place of their own. */
function placeOf(element: Element, { notes, names, nodeNames }: Source): Place | undefined {
  const { id = '', uname } = element.attributes;
  if (element.name === 'node') return notes.at(element, 'nodes', nodeNames.of(uname ?? id));
  const section = sections.get(element.name);
  if (section === undefined) return undefined;
  return id === '' ? notes.at(element, section) : notes.at(element, section, names.of(id));
}

/**
 * The defaults of a Pacemaker cluster, with its built-in ones where they differ from those here. `texts`: the options of
 * the cluster, which had some of the defaults in older versions.
 */
function defaultsFrom(configuration: Element | undefined, texts: Texts, source: Source): Defaults {
  const section = childNamed(configuration, 'rsc_defaults');
  const place = source.notes.at(section, 'defaults', 'resources');
  const sets = readMetas(section, source, place);
  noteForeign(sets, place, [...cloneNames]);
  const stickiness = texts['default-resource-stickiness'];
  const builtin = {
    ...(isFalse(texts['is-managed-default']) ? { managed: false } : {}),
    ...(stickiness === undefined ? {} : metaFrom({ 'resource-stickiness': stickiness }, place)),
    restarts: UNLIMITED,
    failureWindowMs: FOREVER_MS,
  };
  const resources = [
    ...sets.sometimes.map(({ when, pairs }) => ({
      when,
      meta: conditionalMetaFrom(pairs, place, sets.lines),
    })),
    { meta: { ...builtin, ...metaFrom(sets.always, place, sets.lines) } },
  ];
  const operations = operationDefaultsFrom(childNamed(configuration, 'op_defaults'), source);
  return {
    defaults: { resources, operations },
    cloneDefaults: cloneDefaultsFrom(sets, place),
  };
}

function cloneDefaultsFrom({ always, lines }: PairSets, place: Place): Texts {
  const found = Object.entries(always).filter(([name]) => cloneNames.has(name));
  for (const [name, value] of found) {
    place.line(lines.get(name)).adapted(`${name}=${value} is a setting of each clone now`);
  }
  return Object.fromEntries(found);
}

function operationDefaultsFrom(
  section: Element | undefined,
  source: Source,
): readonly OperationDefaults[] {
  const place = source.notes.at(section, 'defaults', 'operations');
  const sets = readPairSets(section, 'meta_attributes', { index: source.index, place });
  return [
    ...sets.sometimes.map(({ when, pairs }) => ({ when, ...oneFrom(pairs, sets, place) })),
    { timeoutMs: TIMEOUT_MS, ...oneFrom(sets.always, sets, place) },
  ];
}

function oneFrom(pairs: Texts, { lines }: PairSets, place: Place): OperationDefaults {
  const at = (name: string): Place => place.line(lines.get(name));
  const { timeout, 'on-fail': onFailText, 'record-pending': _, ...rest } = pairs;
  for (const [name, value] of Object.entries(rest)) {
    at(name).leftOut(`${name}=${value} has no counterpart`);
  }
  const onFail = onFailFrom(onFailText, at('on-fail'));
  const timeoutMs = timeoutFrom(timeout, 'operations', at('timeout'));
  return {
    ...(timeoutMs === undefined ? {} : { timeoutMs }),
    ...(onFail === undefined ? {} : { onFail }),
  };
}
