import type { Element } from '../element.ts';
import { NotCib } from '../not-cib.ts';
import { parseXml, XmlError } from '../parse-xml.ts';
import { table } from '../table.ts';
import { elementOf } from '../written-elements.ts';
import { readSet, readSets } from './attribute-sets.ts';
import { readColocation, readLocation, readOrder, readTicket } from './constraints.ts';
import {
  REFERENCE,
  readBundle,
  readClone,
  readDescription,
  readGroup,
  readPrimitive,
} from './resources.ts';
import { type Statement, statementsOf } from './statements.ts';
import { WordReader } from './word-reader.ts';

/** The section of a configuration to which a command belongs, and how the rest of it is read. */
interface Command {
  readonly section: string;
  readonly read: (reader: WordReader) => Element;
}

const resource = (read: Command['read']): Command => ({ section: 'resources', read });
const constraint = (read: Command['read']): Command => ({ section: 'constraints', read });
const access: Command = { section: 'acls', read: readAccess };

const commands: ReadonlyMap<string, Command> = table({
  node: { section: 'nodes', read: readNode },
  primitive: resource((reader) => readPrimitive(reader, 'primitive')),
  rsc_template: resource((reader) => readPrimitive(reader, 'template')),
  group: resource(readGroup),
  clone: resource((reader) => readClone(reader, 'clone')),
  ms: resource((reader) => readClone(reader, 'master')),
  master: resource((reader) => readClone(reader, 'master')),
  bundle: resource(readBundle),
  location: constraint(readLocation),
  colocation: constraint(readColocation),
  collocation: constraint(readColocation),
  order: constraint(readOrder),
  rsc_ticket: constraint(readTicket),
  property: {
    section: 'crm_config',
    read: (reader) => readProperties(reader, 'cluster_property_set'),
  },
  rsc_defaults: {
    section: 'rsc_defaults',
    read: (reader) => readProperties(reader, 'meta_attributes'),
  },
  op_defaults: {
    section: 'op_defaults',
    read: (reader) => readProperties(reader, 'meta_attributes'),
  },
  tag: { section: 'tags', read: readTag },
  alert: { section: 'alerts', read: readAlert },
  role: access,
  user: access,
  acl_target: access,
  acl_group: access,
});

type Target = Readonly<Record<string, string | undefined>>;

const sets = { attributes: 'instance_attributes', meta: 'meta_attributes' };

/** Reads the output of `crm configure show` as XML elements. Throws NotCib. */
export function readCrm(text: string): Element {
  return cibOf(statementsOf(text));
}

/** Whether a command of `crm configure` defines a part of the configuration. */
export function isDefinition(command: string): boolean {
  return commands.has(command) || /^(?:xml|fencing[-_]topology)$/.test(command);
}

/** The configuration that statements of crmsh make. Throws NotCib. */
export function cibOf(statements: readonly Statement[]): Element {
  const sections = new Map<string, Element[]>();
  const put = (section: string, element: Element): void => {
    const elements = sections.get(section);
    if (elements === undefined) sections.set(section, [element]);
    else elements.push(element);
  };
  const topologies: Statement[] = [];
  let last = '';
  for (const statement of statements) {
    const [first] = statement.words;
    const name = first?.text.toLowerCase().replace('fencing-topology', 'fencing_topology') ?? '';
    const command = commands.get(name);
    if (name === 'xml') {
      const element = readXml(statement);
      // Sets of defaults that have conditions follow those that have none.
      put(element.name === 'meta_attributes' ? last : sectionOf(element), element);
    } else if (name === 'fencing_topology') topologies.push(statement);
    else if (command !== undefined) {
      last = command.section;
      put(last, readWith(statement, command.read));
    }
    // A word that crmsh itself does not know is reported as an element that has no place.
    else put('', elementOf(statement, name, {}));
  }
  const nodes = (sections.get('nodes') ?? []).map(({ attributes }) => attributes.uname ?? '');
  const levels = topologies.flatMap((statement) => readTopology(afterCommand(statement), nodes));
  if (levels.length > 0) sections.set('fencing-topology', levels);
  const resources = resolved(sections.get('resources') ?? []);
  const children = [...sections].flatMap(([name, elements]) => {
    if (name === '') return elements;
    return elementOf(
      elements[0] ?? { line: 1 },
      name,
      {},
      name === 'resources' ? resources : elements,
    );
  });
  const top = { line: 1 };
  return elementOf(top, 'cib', {}, [elementOf(top, 'configuration', {}, children)]);
}

function afterCommand(statement: Statement): WordReader {
  const reader = new WordReader(statement);
  reader.next('a command');
  return reader;
}

function readWith(statement: Statement, read: (reader: WordReader) => Element): Element {
  const reader = afterCommand(statement);
  const element = read(reader);
  if (!reader.isOver) throw reader.wrong(`'${reader.peek()}' does not belong here`);
  const { comments, line } = statement;
  return { ...element, line, ...(comments.length === 0 ? {} : { comments }) };
}

/** `node [ID:] NAME[:TYPE] [attributes …] [utilization …]`. */
function readNode(reader: WordReader): Element {
  const { place } = reader;
  const id = reader.match(/^(?:\$id=(.+)|([\w-]+):)$/i);
  const [uname = '', type] = reader
    .next('the name of a node')
    .split(/:(?=(?:normal|member|ping|remote)$)/);
  const description = readDescription(reader);
  const names = { attributes: 'instance_attributes', utilization: 'utilization' };
  const sets = readSets(reader, names, 'instance_attributes');
  return elementOf(
    place,
    'node',
    { id: id?.[1] ?? id?.[2] ?? uname, uname, type, description },
    sets,
  );
}

/** `property [ID:] [rule …] name=value …`. */
function readProperties(reader: WordReader, name: string): Element {
  const id = reader.match(/^([\w-]+):$/)?.[1];
  const set = readSet(reader, name);
  return id === undefined ? set : { ...set, attributes: { ...set.attributes, id } };
}

function readTag(reader: WordReader): Element {
  const { place } = reader;
  const id = reader.next('a name').replace(/:$/, '');
  const members = reader.rest().map((word) => elementOf(word, 'obj_ref', { id: word.text }));
  return elementOf(place, 'tag', { id }, members);
}

/** Access rights are not imported, so that the name is enough. */
function readAccess(reader: WordReader): Element {
  const { place } = reader;
  const id = reader.next('a name');
  reader.rest();
  return elementOf(place, 'acl_role', { id });
}

/** Parts for which crmsh has no words are printed as XML. */
function readXml({ text, line }: Statement): Element {
  if (!text.endsWith('>')) throw new NotCib(`line ${line}: there is text after its XML`, true);
  try {
    return { ...parseXml(text.replace(/^xml\s+/i, '')), line };
  } catch (cause) {
    if (!(cause instanceof XmlError)) throw cause;
    throw new NotCib(`line ${line}: ${cause.message}`, true, cause);
  }
}

/** Where an element that was printed as XML belongs. */
function sectionOf({ name }: Element): string {
  if (name === 'node') return 'nodes';
  if (name.startsWith('rsc_') && name !== 'rsc_defaults') return 'constraints';
  if (name === 'cluster_property_set') return 'crm_config';
  if (name.startsWith('acl_')) return 'acls';
  if (name === 'tag' || name === 'alert') return `${name}s`;
  return 'resources';
}

/**
 * Puts resources into their groups and clones, because each has its own line. A resource without a definition stays
 * without an agent, which is reported.
 */
function resolved(resources: readonly Element[]): readonly Element[] {
  // An element that is printed as XML has its parts in it, and they are printed once more.
  const inside = new Set(
    resources.flatMap(({ children }) =>
      children.flatMap(({ name, attributes }) => (isResource(name) ? (attributes.id ?? []) : [])),
    ),
  );
  const own = resources.filter(({ attributes: { id = '' } }) => !inside.has(id));
  const byId = new Map(own.map((element) => [element.attributes.id, element]));
  const used = new Set<string | undefined>();
  const fill = (element: Element): Element => {
    const children = element.children.map((child): Element => {
      if (child.name !== REFERENCE) return child;
      const { id } = child.attributes;
      const found = byId.get(id);
      // Each belongs to one other at most; a second time, and in a circle, it is only named.
      if (found === undefined || used.has(id)) return { ...child, name: 'primitive' };
      used.add(id);
      return fill(found);
    });
    return { ...element, children };
  };
  const parts = new Set(
    own.flatMap(({ children }) =>
      children.flatMap(({ name, attributes }) => (name === REFERENCE ? [attributes.id] : [])),
    ),
  );
  const filled = own.filter(({ attributes }) => !parts.has(attributes.id)).map(fill);
  const lost = own.find(({ attributes: { id } }) => parts.has(id) && !used.has(id));
  if (lost === undefined) return filled;
  throw new NotCib(
    `line ${lost.line}: ${lost.attributes.id} is in a circle of groups or clones`,
    true,
  );
}

function isResource(name: string): boolean {
  return name === 'primitive' || name === 'group';
}

/** `fencing_topology [TARGET:] DEVICES …`: levels in their order, for one target after the other, or for all nodes. */
function readTopology(reader: WordReader, nodes: readonly string[]): readonly Element[] {
  const levels: Element[] = [];
  // A part of a configuration may lack its nodes: the levels are still for every node.
  let targets: readonly Target[] =
    nodes.length === 0 ? [{ 'target-pattern': '.*' }] : nodes.map((target) => ({ target }));
  let index = 0;
  while (!reader.isOver) {
    const { place } = reader;
    const target = readTarget(reader);
    if (target !== undefined) {
      [targets, index] = [[target], 0];
      continue;
    }
    const devices = reader.next('a device');
    index += 1;
    for (const one of targets) {
      levels.push(elementOf(place, 'fencing-level', { ...one, index: String(index), devices }));
    }
  }
  return levels;
}

function readTarget(reader: WordReader): Target | undefined {
  const attribute = reader.match(/^attr:([^=]+)=(.+?):?$/i);
  if (attribute !== undefined) {
    return { 'target-attribute': attribute[1], 'target-value': attribute[2] };
  }
  const pattern = reader.match(/^pattern:(.+)$/i);
  if (pattern !== undefined) return { 'target-pattern': pattern[1] };
  const name = reader.match(/^([^:]+):$/);
  return name === undefined ? undefined : { target: name[1] };
}

/** `alert ID PATH [attributes …] [meta …] [select KIND …] [to [{] RECIPIENT … [}]] …`. */
function readAlert(reader: WordReader): Element {
  const { place } = reader;
  const id = reader.next('a name');
  const path = reader.next('the path of a program');
  const description = readDescription(reader);
  const children: Element[] = [];
  for (;;) {
    const at = reader.place;
    const set = reader.match(/^(attributes|meta)$/i)?.[1]?.toLowerCase();
    if (set !== undefined) {
      children.push(readSet(reader, set === 'meta' ? sets.meta : sets.attributes));
    } else if (reader.match(/^select$/i) !== undefined) {
      children.push(elementOf(at, 'select', {}, readSelections(reader)));
    } else if (reader.match(/^to$/i) !== undefined) children.push(readRecipient(reader));
    else return elementOf(place, 'alert', { id, path, description }, children);
  }
}

function readSelections(reader: WordReader): readonly Element[] {
  const kinds: Element[] = [];
  for (;;) {
    const at = reader.place;
    const kind = reader.match(/^(nodes|fencing|resources|attributes)$/i)?.[1]?.toLowerCase();
    if (kind === undefined) return kinds;
    const names: Element[] = [];
    if (reader.match(/^\{$/) !== undefined) {
      while (reader.match(/^\}$/) === undefined) {
        names.push(elementOf(reader.place, 'attribute', { name: reader.next('}') }));
      }
    }
    kinds.push(elementOf(at, `select_${kind}`, {}, names));
  }
}

function readRecipient(reader: WordReader): Element {
  const { place } = reader;
  const isOpen = reader.match(/^\{$/) !== undefined;
  const value = reader.next('a recipient');
  const description = readDescription(reader);
  // Without brackets, settings after it belong to the alert.
  const own = isOpen ? readSets(reader, sets, sets.attributes) : [];
  if (isOpen && reader.match(/^\}$/) === undefined) throw reader.wrong('} is missing');
  return elementOf(place, 'recipient', { value, description }, own);
}
