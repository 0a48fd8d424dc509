import type { Element } from '../element.ts';
import { elementOf, operationOf } from '../written-elements.ts';
import { readColocations, readLocations, readOrders, readTickets } from './constraints.ts';
import { attributesOf, type Line, labelOf, outlineOf, pairsOf, sentenceOf } from './outline.ts';
import { readRule } from './rules.ts';
import { unreadLines } from './unread-lines.ts';

const kinds = new Map([
  ['Resource', 'primitive'],
  ['Group', 'group'],
  ['Clone', 'clone'],
  ['Master', 'master'],
  ['Bundle', 'bundle'],
]);

const sets = new Map([
  ['Attributes', 'instance_attributes'],
  ['Meta Attrs', 'meta_attributes'],
  ['Meta Attributes', 'meta_attributes'],
  ['Utilization', 'utilization'],
]);

const engines = new Set(['Docker', 'Podman', 'Rkt']);

/** Reads the output of `pcs config` as XML elements. */
export function readPcs(text: string): Element {
  const sections = new Map<string, Element[]>();
  const put = (name: string, elements: readonly Element[]): void => {
    const known = sections.get(name) ?? [];
    for (const element of elements) known.push(element);
    sections.set(name, known);
  };
  const outline = outlineOf(text);
  for (const heading of outline) {
    const found = readSection(heading);
    if (found === undefined)
      put('', [elementOf(heading, labelOf(heading).label || heading.text, {})]);
    else put(found.name, found.elements);
  }
  const top = { line: 1 };
  const children = [...sections].flatMap(([name, elements]) => {
    const [first] = elements;
    if (first === undefined) return [];
    return name === '' ? elements : [elementOf(first, name, {}, elements)];
  });
  const configuration = elementOf(top, 'configuration', {}, children);
  const remarks = unreadLines(outline, configuration);
  return { ...elementOf(top, 'cib', {}, [configuration]), lacks: lacksOf(text), remarks };
}

/** Parts that no version prints, and parts that some do not. */
function lacksOf(text: string): string {
  const isOld = /^\s*(?:Attributes: \S+=|Operations: \S)/m.test(text);
  const isSorted = /^\s*Resources: '/m.test(text);
  const parts = [
    'attributes, standby and capacity of nodes',
    'conditions of parameters',
    'settings that resources share by reference',
    'what alerts are for',
    'access lists',
    ...(isOld ? ['what resources use'] : []),
    ...(isSorted ? ['node attributes of colocations'] : []),
    ...(isSorted ? ['the order of the resources in a set (it sorts them: put them right)'] : []),
  ];
  return `pcs config does not print ${parts.join(', ')}. \`pcs cluster cib > cib.xml\` has everything`;
}

interface Section {
  /** The name in the configuration in XML. */
  readonly name: string;
  readonly elements: readonly Element[];
}

function readSection(heading: Line): Section | undefined {
  const { parts } = heading;
  const { label, rest } = labelOf(heading);
  const each = (name: string, read: (line: Line) => readonly Element[]): Section => ({
    name,
    elements: parts.filter(({ text }) => !/^No .* (?:defined|set)$/.test(text)).flatMap(read),
  });
  switch (label) {
    case 'Cluster Name':
      return { name: 'crm_config', elements: clusterName(heading, rest) };
    case 'Corosync Nodes':
      return { name: label, elements: [] };
    case 'Quorum':
      // Of corosync. Its options are usually empty; a device has a vote, which is named.
      return parts.some((part) => part.parts.length > 0)
        ? undefined
        : { name: label, elements: [] };
    case 'Pacemaker Nodes':
      return each('nodes', (line) =>
        line.text.split(/\s+/).map((uname) => elementOf(line, 'node', { id: uname, uname })),
      );
    case 'Resources':
    case 'Stonith Devices':
      return each('resources', (line) => [readResource(line) ?? elementOf(line, line.text, {})]);
    case 'Fencing Levels':
      return each('fencing-topology', readLevels);
    case 'Location Constraints':
    case 'Location Set Constraints':
      return each('constraints', readLocations);
    case 'Ordering Constraints':
    case 'Order Constraints':
    case 'Order Set Constraints':
      return each('constraints', readOrders);
    case 'Colocation Constraints':
    case 'Colocation Set Constraints':
      return each('constraints', readColocations);
    case 'Ticket Constraints':
    case 'Ticket Set Constraints':
      return each('constraints', readTickets);
    case 'Alerts':
      return each('alerts', readAlert);
    case 'Resources Defaults':
      return { name: 'rsc_defaults', elements: readDefaults(heading) };
    case 'Operations Defaults':
      return { name: 'op_defaults', elements: readDefaults(heading) };
    case 'Cluster Properties':
      return { name: 'crm_config', elements: [readProperties(heading, rest)] };
    case 'Tags':
      return each('tags', (line) => [
        elementOf(
          line,
          'tag',
          { id: line.text },
          line.parts.map((part) => elementOf(part, 'obj_ref', { id: part.text })),
        ),
      ]);
    default:
      return undefined;
  }
}

/** The name in corosync.conf, where the cluster itself has none. */
function clusterName(heading: Line, name: string): readonly Element[] {
  if (name === '') return [];
  const pair = elementOf(heading, 'nvpair', { name: 'cluster-name', value: name });
  return [elementOf(heading, 'cluster_property_set', { id: 'corosync', score: '-1' }, [pair])];
}

function readDefaults({ parts }: Line): readonly Element[] {
  const written = parts.filter(({ text }) => text !== 'No defaults set');
  const sets = written.filter(({ text }) => text.startsWith('Meta Attrs'));
  const loose = written.filter((line) => !sets.includes(line));
  const [first] = loose;
  const plain =
    first === undefined ? [] : [elementOf(first, 'meta_attributes', {}, loose.flatMap(settingOf))];
  return [...plain, ...sets.map((line) => readSet(line, 'meta_attributes'))];
}

function readProperties(heading: Line, id: string): Element {
  const attributes = { id: id === '' ? 'cib-bootstrap-options' : id };
  return elementOf(heading, 'cluster_property_set', attributes, heading.parts.flatMap(settingOf));
}

/** `name: value` of older versions, `name=value (id: …)` of newer ones. */
function settingOf(line: Line): readonly Element[] {
  const { words } = sentenceOf(line.text);
  const colon = /^([\w-]+): (.*)$/.exec(words);
  const pairs = colon === null ? pairsOf(words) : [[colon[1] ?? '', colon[2] ?? ''] as const];
  return pairs.map(([name, value]) => elementOf(line, 'nvpair', { name, value }));
}

/** `Alert: ID (path=…)`, with its options and recipients below. */
function readAlert(line: Line): readonly Element[] {
  return [readWithOptions(line, 'alert')];
}

function readWithOptions(line: Line, name: string): Element {
  const match = /^(\S+)(?:\s+\((.*)\))?$/.exec(labelOf(line).rest);
  const parts = line.parts.map((part) => ({ part, ...labelOf(part) }));
  const description = parts.find(({ label }) => label === 'Description')?.rest;
  const children = parts.flatMap(({ part, label, rest }): readonly Element[] => {
    switch (label) {
      case 'Options':
        return [setOf(part, 'instance_attributes', rest)];
      case 'Meta options':
        return [setOf(part, 'meta_attributes', rest)];
      case 'Recipients':
        return part.parts.map((recipient) => readWithOptions(recipient, 'recipient'));
      case 'Description':
        return [];
      default:
        return [elementOf(part, label || part.text, {})];
    }
  });
  const attributes = { id: match?.[1], ...attributesOf(match?.[2] ?? ''), description };
  return elementOf(line, name, attributes, children);
}

function setOf(line: Line, name: string, text: string): Element {
  const pairs = pairsOf(text).map(([key, value]) =>
    elementOf(line, 'nvpair', { name: key, value }),
  );
  return elementOf(line, name, {}, pairs);
}

/** `Target: alpha` with its levels; newer versions add the type of the target. */
function readLevels(line: Line): readonly Element[] {
  const { label, rest } = labelOf(line);
  const target = targetOf(/\((\w+)\)/.exec(label)?.[1], rest);
  return line.parts.map((part) => {
    const match = /^Level (\d+)(?: -|:) (.*)$/.exec(part.text);
    // Up to version 0.11 commas separate the devices, since 0.12 blanks.
    const devices = match?.[2]
      ?.replaceAll("'", '')
      .trim()
      .split(/[\s,]+/)
      .join(',');
    return elementOf(part, 'fencing-level', { ...target, index: match?.[1], devices });
  });
}

function targetOf(kind: string | undefined, text: string): Readonly<Record<string, string>> {
  const attribute = /^([^=]+)=(.*)$/.exec(text);
  if (attribute !== null && (kind === undefined || kind === 'attribute')) {
    return { 'target-attribute': attribute[1] ?? '', 'target-value': attribute[2] ?? '' };
  }
  const isPattern = kind === undefined ? !/^[\w.-]+$/.test(text) : kind === 'regexp';
  return isPattern ? { 'target-pattern': text } : { target: text };
}

/** `Resource: ID (class=… type=…)` with what is indented below it; undefined: it is no resource. */
function readResource(line: Line): Element | undefined {
  const { label, rest } = labelOf(line);
  const name = kinds.get(label);
  const match = /^(\S+)(?:\s+\((.*)\))?$/.exec(rest);
  if (name === undefined || match === null) return undefined;
  const [, id = '', inBrackets = ''] = match;
  const parts = withOneNetwork(line.parts.flatMap(readPart));
  const description = line.parts.map(labelOf).find((part) => part.label === 'Description')?.rest;
  const attributes = { id, ...attributesOf(inBrackets), ...(description && { description }) };
  return elementOf(line, name, attributes, parts);
}

/** Moves the ports of a bundle into its network. */
function withOneNetwork(parts: readonly Element[]): readonly Element[] {
  const [first, ...more] = parts.filter(({ name }) => name === 'network');
  if (first === undefined || more.length === 0) return parts;
  const whole = { ...first, children: [first, ...more].flatMap(({ children }) => children) };
  return [...parts.filter(({ name }) => name !== 'network'), whole];
}

function readPart(line: Line): readonly Element[] {
  const { label, rest } = labelOf(line);
  const set = sets.get(label);
  if (set !== undefined) return [readSet(line, set)];
  if (engines.has(label)) return [elementOf(line, label.toLowerCase(), attributesOf(rest))];
  switch (label) {
    case 'Operations':
      return [elementOf(line, 'operations', {}, readOperations(line))];
    case 'Network':
      return [elementOf(line, 'network', attributesOf(rest))];
    case 'Port Mapping':
      return [
        elementOf(
          line,
          'network',
          {},
          line.parts.map((part) => mappingOf(part, 'port-mapping')),
        ),
      ];
    case 'Storage Mapping':
      return [
        elementOf(
          line,
          'storage',
          {},
          line.parts.map((part) => mappingOf(part, 'storage-mapping')),
        ),
      ];
    case 'Description':
      return [];
    default:
      // An unknown line is reported as an element that has no place.
      return [readResource(line) ?? elementOf(line, label || line.text, {})];
  }
}

/** A set in one line, or with its id in this line and its pairs below. */
function readSet(line: Line, name: string): Element {
  const { rest } = labelOf(line);
  if (line.parts.length === 0) return elementOf(line, name, {}, pairElements(line, rest));
  const rules = line.parts.filter((part) => /^Rule\b/.test(part.text));
  const pairs = line.parts
    .filter((part) => !rules.includes(part))
    .flatMap((part) => pairElements(part, sentenceOf(part.text).words));
  const [id, ...more] = rest.split(/\s+/);
  const attributes = { id, ...attributesOf(more.join(' ')) };
  return elementOf(line, name, attributes, [...rules.map(readRule), ...pairs]);
}

function pairElements(line: Line, text: string): readonly Element[] {
  return pairsOf(text).map(([name, value]) => elementOf(line, 'nvpair', { name, value }));
}

/** Older versions have an operation in each line, newer ones its settings below its name. */
function readOperations(line: Line): readonly Element[] {
  const { rest } = labelOf(line);
  if (rest === '') {
    return line.parts.map((part) => {
      const pairs = part.parts.flatMap((item) => pairElements(item, item.text));
      return operationOf(part, labelOf(part).label, pairs);
    });
  }
  return [{ ...line, text: rest }, ...line.parts].map((part) => {
    const { words } = sentenceOf(part.text);
    const [name = '', ...pairs] = words.split(/\s+/);
    return operationOf(part, name, pairElements(part, pairs.join(' ')));
  });
}

function mappingOf(line: Line, name: string): Element {
  return elementOf(line, name, attributesOf(sentenceOf(line.text).words));
}
