import { isFalse, isTrue } from '../../core/scheduler/policy/texts.ts';
import type {
  BundleConfig,
  BundleMount,
  BundleNetwork,
  CloneConfig,
  GroupConfig,
  PromotableConfig,
  ResourceConfig,
  TemplateConfig,
} from '../../model/config.ts';
import { isPort } from '../../model/config-file/read-bundle.ts';
import { resourceId } from '../../model/ids.ts';
import { isAddress } from '../../model/network/ip-address.ts';
import { isImageName } from '../../model/text/image-name.ts';
import type { Place } from '../notes.ts';
import { childNamed, childrenNamed, type Element } from './element.ts';
import { cloneNames, metaFrom, noteForeign, readMetas } from './meta-from.ts';
import { type PairSets, readPairSets, type Texts } from './pairs.ts';
import {
  baseFrom,
  metaVariants,
  primitiveFrom,
  type ResourcesFrom,
  readCloneMetas,
} from './primitive-from.ts';

const engines = ['docker', 'podman', 'rkt'];

/** The resources of a Pacemaker configuration, in their order. */
export function resourcesFrom(
  section: Element | undefined,
  from: ResourcesFrom,
): readonly ResourceConfig[] {
  return (section?.children ?? []).flatMap((child) => resourceFrom(child, from) ?? []);
}

function resourceFrom(element: Element, from: ResourcesFrom): ResourceConfig | undefined {
  switch (element.name) {
    case 'primitive':
      return primitiveFrom(element, from, []);
    case 'group':
      return groupFrom(element, from, []);
    case 'clone':
    case 'master':
      return cloneFrom(element, from);
    case 'bundle':
      return bundleFrom(element, from);
    default:
      return undefined;
  }
}

export function templatesFrom(
  section: Element | undefined,
  from: ResourcesFrom,
): Readonly<Record<string, TemplateConfig>> {
  const { names, notes } = from;
  return Object.fromEntries(
    childrenNamed(section, 'template').flatMap((element) => {
      const { id = '' } = element.attributes;
      const name = names.define(id, element, (it) => notes.at(element, 'templates', it));
      const place = notes.at(element, 'templates', name);
      const body = baseFrom(element, from, place);
      if (body === undefined) notes.at(element).leftOut(`template ${id}: it has no agent`);
      return body === undefined ? [] : [[name, body] as const];
    }),
  );
}

function groupFrom(
  element: Element,
  from: ResourcesFrom,
  inherited: readonly PairSets[],
): GroupConfig | undefined {
  const { index, names, notes } = from;
  const { id: written = '' } = element.attributes;
  const id = names.define(written, element, (it) => notes.at(element, 'groups', it));
  const place = notes.at(element, 'groups', id);
  const parameters = readPairSets(element, 'instance_attributes', { index, place });
  const members = childrenNamed(element, 'primitive').flatMap(
    (child) => primitiveFrom(child, from, [parameters, ...inherited]) ?? [],
  );
  if (members.length === 0) {
    notes.at(element).leftOut(`group ${written}: it has no members`);
    return undefined;
  }
  const metas = readMetas(element, from, place);
  noteForeign(metas, place, ['ordered', 'container']);
  if (isFalse(metas.always.ordered)) {
    const text = 'ordered=false has no counterpart: members of a group start in their order';
    place.line(metas.lines.get('ordered')).leftOut(text);
  }
  const { container } = metas.always;
  const variants = metaVariants(metas, place);
  return {
    kind: 'group',
    id: resourceId(id),
    members,
    meta: metaFrom(metas.always, place, metas.lines),
    ...(variants.length === 0 ? {} : { variants }),
    ...(container === undefined ? {} : { inside: resourceId(names.of(container)) }),
  };
}

function cloneFrom(element: Element, from: ResourcesFrom): CloneConfig | undefined {
  const { index, names, notes } = from;
  const { id: written = '' } = element.attributes;
  const id = names.define(written, element, (it) => notes.at(element, 'clones', it));
  const place = notes.at(element, 'clones', id);
  const parameters = readPairSets(element, 'instance_attributes', { index, place });
  const [child, ...others] = element.children.filter(
    ({ name }) => name === 'primitive' || name === 'group',
  );
  const of =
    child?.name === 'group'
      ? groupFrom(child, from, [parameters])
      : child && primitiveFrom(child, from, [parameters]);
  if (of === undefined) {
    notes.at(element).leftOut(`clone ${written}: there is nothing to be cloned`);
    return undefined;
  }
  for (const other of others) {
    const text = `<${other.name}> ${other.attributes.id}: a clone has one resource only`;
    place.from(other).leftOut(text);
  }
  const metas = readCloneMetas(element, from, place);
  noteForeign(metas, place, [...cloneNames]);
  const { always } = metas;
  const variants = metaVariants(metas, place);
  const count = new Counts(always, metas.lines, place);
  const unique = always['globally-unique'];
  const max = count.of('clone-max');
  const min = count.of('clone-min');
  const isPromotable = element.name === 'master' || isTrue(always.promotable);
  const promotable = promotableFrom(count, isPromotable);
  return {
    kind: 'clone',
    id: resourceId(id),
    of,
    max,
    maxPerNode: count.of('clone-node-max', 1000) ?? 1,
    interleave: isTrue(always.interleave),
    meta: metaFrom(always, place, metas.lines),
    ...(variants.length === 0 ? {} : { variants }),
    ...(promotable === undefined ? {} : { promotable }),
    ...(min === undefined ? {} : { min }),
    ...(unique === undefined ? {} : { unique: isTrue(unique) }),
    ...(isTrue(always.ordered) ? { ordered: true } : {}),
    ...(isTrue(always.notify) ? { notify: true } : {}),
  };
}

function promotableFrom(count: Counts, isPromotable: boolean): PromotableConfig | undefined {
  const max = count.of('promoted-max');
  const maxPerNode = count.of('promoted-node-max', 1000);
  if (isPromotable) return { max: max ?? 1, maxPerNode: maxPerNode ?? 1 };
  for (const name of ['promoted-max', 'promoted-node-max']) {
    if (count.of(name) !== undefined) {
      count.at(name).leftOut(`${name} is a setting of promotable clones only`);
    }
  }
  return undefined;
}

/** A bundle: containers with what runs inside. */
function bundleFrom(element: Element, from: ResourcesFrom): BundleConfig | undefined {
  const { names, notes } = from;
  const { id: written = '' } = element.attributes;
  const id = names.define(written, element, (it) => notes.at(element, 'bundles', it));
  const place = notes.at(element, 'bundles', id);
  const container = element.children.find(({ name }) => engines.includes(name));
  const { name: engine = 'podman', attributes = {} } = container ?? {};
  if (attributes.image === undefined) {
    notes.at(element).leftOut(`bundle ${written}: it has no image`);
    return undefined;
  }
  if (!isImageName(attributes.image)) {
    notes
      .at(element)
      .leftOut(`bundle ${written}: '${attributes.image}' is not the name of an image`);
    return undefined;
  }
  const [child] = childrenNamed(element, 'primitive');
  const network = networkFrom(childNamed(element, 'network'), attributes.network, place);
  if (child && network.firstAddress === undefined && network.controlPort === undefined) {
    const text = `bundle ${written}: nothing can reach what is inside, without ip-range-start and control-port`;
    notes.at(element).leftOut(text);
    return undefined;
  }
  if (engine === 'rkt') place.adapted('rkt is no longer maintained: podman takes its place');
  const metas = readCloneMetas(element, from, place);
  noteForeign(metas, place, ['promotable', 'promoted-max', 'interleave', 'notify']);
  const variants = metaVariants(metas, place);
  const count = new Counts(attributes, new Map(), place.from(container));
  const said = count.of('promoted-max') ?? count.of('masters') ?? 0;
  const isPromotable = said === 0 && isTrue(metas.always.promotable);
  const promotedMax = isPromotable
    ? (new Counts(metas.always, metas.lines, place).of('promoted-max') ?? 1)
    : said;
  return {
    kind: 'bundle',
    id: resourceId(id),
    of: child && primitiveFrom(child, from, []),
    engine: engine === 'docker' ? 'docker' : 'podman',
    image: attributes.image,
    replicas: Math.max(1, count.of('replicas', 1000) ?? promotedMax),
    maxPerNode: Math.max(1, count.of('replicas-per-host', 1000) ?? 1),
    promotedMax,
    interleave: isTrue(metas.always.interleave),
    notify: isTrue(metas.always.notify),
    network,
    storage: childrenNamed(childNamed(element, 'storage'), 'storage-mapping').map(mountFrom),
    options: attributes.options,
    command: attributes['run-command'],
    meta: metaFrom(metas.always, place, metas.lines),
    ...(variants.length === 0 ? {} : { variants }),
  };
}

function networkFrom(
  element: Element | undefined,
  mode: string | undefined,
  place: Place,
): BundleNetwork {
  const attributes = element?.attributes ?? {};
  const here = place.from(element);
  const first = addressFrom(attributes['ip-range-start'], here);
  const port = new Counts(attributes, new Map(), here).of('control-port', 65_535) || undefined;
  const hostInterface = attributes['host-interface'];
  const netmask = attributes['host-netmask'];
  const hosts = attributes['add-host'];
  if (hosts !== undefined) here.leftOut(`add-host=${hosts} has no counterpart`);
  return {
    ports: childrenNamed(element, 'port-mapping').flatMap((port) => portFrom(port, place) ?? []),
    ...(mode === undefined ? {} : { mode }),
    ...(first === undefined ? {} : { firstAddress: first }),
    ...(port === undefined ? {} : { controlPort: port }),
    ...(hostInterface === undefined ? {} : { interface: hostInterface }),
    ...(netmask === undefined ? {} : { netmask }),
  };
}

function addressFrom(text: string | undefined, place: Place): string | undefined {
  if (text === undefined || isAddress(text)) return text;
  place.leftOut(`ip-range-start=${text} is not an IP address`);
  return undefined;
}

function portFrom(element: Element, above: Place): string | undefined {
  const { port = '', range, 'internal-port': inside } = element.attributes;
  const text = range ?? (inside === undefined ? port : `${port}:${inside}`);
  if (isPort(text)) return text;
  above.from(element).leftOut(`${text} is not a port`);
  return undefined;
}

function mountFrom({ attributes }: Element): BundleMount {
  const root = attributes['source-dir-root'];
  const { options } = attributes;
  return {
    source: root ?? attributes['source-dir'] ?? '',
    target: attributes['target-dir'] ?? '',
    perReplica: root !== undefined,
    ...(options === undefined ? {} : { options }),
  };
}

/** Settings and attributes that are whole numbers, of copies or ports. */
class Counts {
  readonly #texts: Texts;
  readonly #lines: ReadonlyMap<string, number>;
  readonly #place: Place;

  constructor(texts: Texts, lines: ReadonlyMap<string, number>, place: Place) {
    this.#texts = texts;
    this.#lines = lines;
    this.#place = place;
  }

  at(name: string): Place {
    return this.#place.line(this.#lines.get(name));
  }

  /** A number from 0 to `max`; undefined where none is written, or no number. */
  of(name: string, max: number = 10_000): number | undefined {
    const text = this.#texts[name];
    if (text === undefined) return undefined;
    const value = Number.parseInt(text, 10);
    if (Number.isNaN(value)) {
      this.at(name).leftOut(`${name}=${text} is not a number`);
      return undefined;
    }
    const used = Math.min(Math.max(0, value), max);
    if (used !== value) this.at(name).adapted(`${name}=${text}: from 0 to ${max} is possible here`);
    return used;
  }
}
