import { type Document, isMap, isSeq, YAMLSeq } from 'yaml';
import { resourceId } from '../../ids.ts';
import { settingsOf } from '../../resources/resource-settings.ts';
import { resourceById } from '../../resources/resources.ts';
import { plainWord } from '../declared-settings.ts';
import { compounds, featureConfigs, namedKeys, resourceLikeKeys } from '../feature-config.ts';
import { isRecord } from '../fields.ts';
import { parseChecked } from '../parse-checked.ts';
import { readConfig } from '../read-config.ts';
import { editText, removeAt, setAt, setSwitch } from './edit-text.ts';
import { leaveRules } from './forget-name.ts';

/** What `resource create` writes. Times as in the file, such as `40s`. */
export interface NewResource {
  readonly name: string;
  /** The agent, or `@TEMPLATE`, from which it is made. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly startTimeout?: string | undefined;
  readonly stopTimeout?: string | undefined;
  readonly monitorEvery?: string | undefined;
  readonly monitorTimeout?: string | undefined;
  readonly restarts?: number | undefined;
  readonly health?: string | undefined;
  readonly stopped: boolean;
  /** Becomes the last member of this group, which is made if it is not there. */
  readonly group?: string | undefined;
  /** Copies run everywhere, as the clone of this name. */
  readonly clone?: string | undefined;
}

/** Adds a primitive. The name must be free. */
export function createResource(text: string, resource: NewResource): string {
  return editText(text, (document) => {
    const at = ['resources', resource.name];
    const node = document.createNode(bodyOf(resource));
    for (const { value } of node.items) if (isMap(value)) value.flow = true;
    if (!isMap(document.get('resources', true))) document.set('resources', document.createNode({}));
    const resources = document.get('resources', true);
    if (isMap(resources)) resources.flow = false;
    document.setIn(at, node);
    if (resource.group !== undefined) addMember(document, resource.group, resource.name);
    if (resource.clone !== undefined) {
      setAt(document, ['clones', resource.clone, 'of'], resource.name);
    }
  });
}

function bodyOf(resource: NewResource): Readonly<Record<string, unknown>> {
  const { agent, parameters, startTimeout, stopTimeout, monitorEvery, monitorTimeout } = resource;
  const monitor = {
    ...(monitorEvery === undefined ? {} : { every: monitorEvery }),
    ...(monitorTimeout === undefined ? {} : { timeout: monitorTimeout }),
  };
  const some = (key: string, value: object) =>
    Object.keys(value).length === 0 ? {} : { [key]: value };
  return {
    ...(agent.startsWith('@') ? { template: agent.slice(1) } : { agent }),
    ...some('with', parameters),
    ...(startTimeout === undefined ? {} : { start: { timeout: startTimeout } }),
    ...(stopTimeout === undefined ? {} : { stop: { timeout: stopTimeout } }),
    ...(monitorEvery === 'off' ? { monitor: 'off' } : some('monitor', monitor)),
    ...(resource.restarts === undefined ? {} : { restarts: resource.restarts }),
    ...(resource.health === undefined ? {} : { health: plainWord(resource.health) }),
    ...(resource.stopped ? { stopped: true } : {}),
  };
}

function addMember(document: Document, group: string, member: string): void {
  const path = ['groups', group, 'members'];
  const members = document.getIn(path, true);
  if (isSeq(members)) {
    members.add(document.createNode(member));
    return;
  }
  const list = document.createNode([member]);
  list.flow = true;
  setAt(document, path, list);
}

/** The sections whose entries have the settings of a resource. */
export const resourceSections: readonly string[] = ['resources', 'groups', 'clones', 'bundles'];

const sections = [...resourceSections, ...resourceLikeKeys];

/** The part of the file that defines a name. */
export function sectionOf(document: Document, name: string): string | undefined {
  return sections.find((section) => document.hasIn([section, name]));
}

/** Where the file defines a resource, group, clone or bundle. */
export function placeOf(text: string, name: string): readonly string[] {
  const section = sectionOf(parseChecked(text), name);
  return [section ?? 'resources', name];
}

/**
 * Takes a resource away, with all that cannot be without it: the members of a group, what a clone
 * copies, rules that name it, and a group that it leaves empty.
 */
export function deleteResource(
  text: string,
  name: string,
): { readonly text: string; readonly removed: readonly string[] } {
  const removed = new Set<string>();
  const edited = editText(text, (document) => removeResource(document, name, removed));
  return { text: edited, removed: [...removed] };
}

function removeResource(document: Document, name: string, removed: Set<string>): void {
  const section = sectionOf(document, name);
  if (section === undefined || removed.has(name)) return;
  removed.add(name);
  const parts = section === 'groups' ? membersOf(document, name) : cloned(document, section, name);
  const made =
    namedKeys.find(({ key }) => key === section)?.consistsOf?.parts(document, name) ??
    compounds.flatMap((it) => it.parts(document, name));
  removeAt(document, [section, name]);
  for (const part of parts) removeResource(document, part, removed);
  for (const holder of ['clones', 'bundles'] as const) {
    for (const outer of mapKeys(document, holder)) {
      if (cloned(document, holder, outer).includes(name)) removeResource(document, outer, removed);
    }
  }
  leaveGroups(document, name, removed);
  for (const part of made) leaveNames(document, part, removed);
  leaveNames(document, name, removed);
}

/** Removes what is said of a resource: in tags, rules and the keys of features. */
function leaveNames(document: Document, name: string, removed: Set<string>): void {
  leaveTags(document, name, removed);
  const gone = [
    ...leaveRules(document, name),
    ...featureConfigs.flatMap((feature) => feature.forgetResource?.(document, name) ?? []),
  ];
  for (const part of gone) removed.add(part);
}

function mapKeys(document: Document, section: string): readonly string[] {
  const value: unknown = document.toJS();
  const map = typeof value === 'object' && value !== null ? value : {};
  const part = (map as Readonly<Record<string, unknown>>)[section];
  return typeof part === 'object' && part !== null ? Object.keys(part) : [];
}

function membersOf(document: Document, group: string): readonly string[] {
  const members = document.getIn(['groups', group, 'members'], true);
  const list: unknown = isSeq(members) ? members.toJSON() : [];
  return Array.isArray(list) ? list.map(String) : [];
}

function cloned(document: Document, section: string, holder: string): readonly string[] {
  const of = document.getIn([section, holder, 'of']);
  return typeof of === 'string' ? [of] : [];
}

/** Takes a name out of the tags; a tag without any goes, with the rules about it. */
function leaveTags(document: Document, name: string, removed: Set<string>): void {
  for (const tag of mapKeys(document, 'tags')) {
    const members = document.getIn(['tags', tag], true);
    if (!isSeq(members)) continue;
    const names: unknown = members.toJSON();
    const at = Array.isArray(names) ? names.indexOf(name) : -1;
    if (at < 0) continue;
    document.deleteIn(['tags', tag, at]);
    if (members.items.length > 0) continue;
    removeAt(document, ['tags', tag]);
    for (const gone of leaveRules(document, tag)) removed.add(gone);
  }
}

function leaveGroups(document: Document, name: string, removed: Set<string>): void {
  for (const group of mapKeys(document, 'groups')) {
    const at = membersOf(document, group).indexOf(name);
    if (at < 0) continue;
    document.deleteIn(['groups', group, 'members', at]);
    if (membersOf(document, group).length === 0) removeResource(document, group, removed);
  }
}

function removeRules(
  document: Document,
  matches: (rule: Readonly<Record<string, unknown>>) => boolean,
): void {
  const rules = document.get('rules', true);
  if (!isSeq(rules)) return;
  rules.items = rules.items.filter((item) => {
    const rule: unknown = isMap(item) ? item.toJSON() : undefined;
    const body: unknown = Object.values(rule ?? {})[0];
    return typeof body !== 'object' || body === null || !matches(body as Record<string, unknown>);
  });
  if (rules.items.length === 0) document.delete('rules');
}

export interface NodeSwitches {
  /** `soft`: the node still runs the resources that no other node can run. */
  readonly standby?: boolean | 'soft' | undefined;
  readonly maintenance?: boolean | undefined;
  readonly role?: string | undefined;
}

/** Changes switches of a node; those that are not given stay. */
export function setNode(text: string, node: string, switches: NodeSwitches): string {
  return editText(text, (document) => {
    const set = (key: string, value: unknown, otherwise: unknown) => {
      if (value !== undefined) setSwitch(document, ['nodes', node, key], value, otherwise);
    };
    if (switches.standby !== undefined) {
      set('standby', switches.standby !== false, false);
      set('soft-standby', switches.standby === 'soft', false);
    }
    set('maintenance', switches.maintenance, false);
    set('role', switches.role, 'auto');
  });
}

/** Sets an attribute of a node; undefined takes it away. */
export function setNodeAttribute(
  text: string,
  node: string,
  name: string,
  value: string | undefined,
): string {
  return editText(text, (document) => {
    const at = ['nodes', node, 'attributes', name];
    if (value === undefined) removeAt(document, at);
    else setAt(document, at, value);
  });
}

/** Sets all addresses of a node, by path. */
export function setNodeLinks(
  text: string,
  node: string,
  links: Readonly<Record<string, string>>,
): string {
  return editText(text, (document) => {
    const at = ['nodes', node, 'links'];
    const before = document.getIn(at, true);
    const former = isMap(before) ? before.items.map(({ key }) => String(key)) : [];
    for (const link of former) if (links[link] === undefined) document.deleteIn([...at, link]);
    for (const [link, address] of Object.entries(links)) {
      if (document.getIn([...at, link]) !== address) setAt(document, [...at, link], address);
    }
  });
}

/**
 * Takes away what is said of a node, and the rules about it. Those that keep something on it alone (`only`) stay: without them
 * it could start anywhere.
 */
export function forgetNode(text: string, node: string): string {
  return editText(text, (document) => {
    removeAt(document, ['nodes', node]);
    removeRules(document, (rule) => rule.node === node);
  });
}

const switchDefaults = { stopped: false, managed: true, maintenance: false } as const;

/** Sets a switch of a resource, group or clone, whatever it has from its group, template or the defaults. */
export function setResourceSwitch(
  text: string,
  name: string,
  key: keyof typeof switchDefaults,
  on: boolean,
): string {
  const change = (set: (document: Document, path: readonly string[]) => void): string =>
    editText(text, (document) => {
      const section = sectionOf(document, name);
      if (section !== undefined) set(document, [section, name, key]);
    });
  const edited = change((document, path) => setSwitch(document, path, on, switchDefaults[key]));
  const read = readConfig(edited);
  if (read.kind === 'invalid' || resourceById(read.config, resourceId(name)) === undefined) {
    return edited;
  }
  const { targetRole, managed, maintenance } = settingsOf(read.config, resourceId(name));
  const held = { stopped: targetRole === 'stopped', managed, maintenance };
  return held[key] === on ? edited : change((document, path) => setAt(document, path, on));
}

/** Turns an option on or off; off is its default. */
export function setOptionSwitch(text: string, name: string, on: boolean): string {
  return editText(text, (document) => setSwitch(document, ['options', name], on, false));
}

/**
 * Removes the rule with this id; without such a rule the text stays unchanged. An id that is not in the text is made
 * from the rule's words, so the text is read to find whose it is.
 */
export function deleteRule(text: string, id: string): string {
  const rules = parseChecked(text).get('rules', true);
  if (!isSeq(rules)) return text;
  const written = rules.items.findIndex((item) => writtenId(item) === id);
  if (written >= 0) return withoutRule(text, written);
  const read = readConfig(text);
  const made = read.kind === 'valid' ? read.config.rules.findIndex((rule) => rule.id === id) : -1;
  return made < 0 ? text : withoutRule(text, made);
}

/** The text without its rules. */
export function withoutRules(text: string): string {
  return editText(text, (document) => {
    document.delete('rules');
  });
}

function writtenId(item: unknown): unknown {
  const rule: unknown = isMap(item) ? item.toJSON() : undefined;
  const body: unknown = Object.values(rule ?? {})[0];
  return isRecord(body) ? body.id : undefined;
}

function withoutRule(text: string, index: number): string {
  return editText(text, (document) => {
    document.deleteIn(['rules', index]);
    const rules = document.get('rules', true);
    if (isSeq(rules) && rules.items.length === 0) document.delete('rules');
  });
}

/** Adds a rule as the file has it: `{ prefer: { resource: 'site', node: 'alpha' } }`. */
export function addRule(text: string, rule: Readonly<Record<string, object>>): string {
  return editText(text, (document) => {
    const node = document.createNode(rule);
    for (const { value } of node.items) if (isMap(value)) value.flow = true;
    if (!isSeq(document.get('rules', true))) document.set('rules', new YAMLSeq());
    const list = document.get('rules', true);
    if (isSeq(list)) list.items.push(node);
  });
}
