import { askedName } from './asked-name.ts';
import {
  type DnsAnswer,
  type DnsQuery,
  type DnsRecord,
  recordType,
  resultCode,
} from './message.ts';
import type { Endpoint, Zone, ZoneNode } from './zone.ts';

/** A number from 0 (included) to 1 (excluded). */
export type Fraction = () => number;

type Question = Pick<DnsQuery, 'labels' | 'type'>;

/** The answer to a question, from the data alone. `random`: instances that are equally near come in another order each time. */
export function answerTo({ labels, type }: Question, zone: Zone, random: Fraction): DnsAnswer {
  if (type === recordType.axfr || type === recordType.ixfr) return empty(resultCode.notImplemented);
  const name = askedName(labels, type, zone.domain);
  const site = labels.at(-1 - zone.domain.labels.length) ?? '';
  const other = name.kind === 'unknown' ? zone.sites?.named(site) : undefined;
  // "No such name" would be wrong while the services of that site are unknown.
  if (other === 'unheard') return empty(resultCode.serverFailed);
  if (other !== undefined) return answerTo({ labels, type }, other, random);
  switch (name.kind) {
    case 'foreign':
      return empty(resultCode.refused);
    case 'domain':
      return aboutDomain(type, zone);
    case 'between':
      return nothing(zone);
    case 'unknown':
      return nothing(zone, resultCode.noSuchName);
    case 'address':
      return found([{ kind: 'address', bytes: Buffer.from(name.hex, 'hex') }], type, zone);
    case 'reverse': {
      const target = zone.nameOf(name.hex);
      if (target === undefined) return nothing(zone, resultCode.noSuchName);
      return found([{ kind: 'pointer', target }], type, zone);
    }
    case 'node': {
      const node = zone.nodes.get(name.node);
      return node === undefined
        ? nothing(zone, resultCode.noSuchName)
        : found(recordsOfNode(node), type, zone);
    }
    case 'service': {
      const { service, tag } = name;
      let endpoints = endpointsOf(service, tag, zone, random);
      // A client that names this site gets no other one.
      if (endpoints.length === 0 && site !== zone.domain.datacenter) {
        const others = zone.sites?.elsewhere(service) ?? [];
        const found = others.map((it) => endpointsOf(service, tag, it, random));
        endpoints = found.find(({ length }) => length > 0) ?? [];
      }
      if (endpoints.length === 0) return nothing(zone, resultCode.noSuchName);
      return type === recordType.srv ? placesOf(endpoints) : addressesOf(endpoints, type, zone);
    }
  }
}

function empty(code: DnsAnswer['code']): DnsAnswer {
  return { code, answers: [], authority: [], additional: [] };
}

/** No such records, or no such name. The authority says for how long a client may remember that: not at all. */
function nothing(zone: Zone, code: DnsAnswer['code'] = resultCode.ok): DnsAnswer {
  return { ...empty(code), authority: [authorityOf(zone)] };
}

function authorityOf({ domain, servers, serial }: Zone): DnsRecord {
  const name = domain.labels.join('.');
  return { name, kind: 'authority', server: servers[0]?.name ?? `ns.${name}`, serial };
}

/** Those of the records that have the wanted type. */
function found(records: readonly DnsRecord[], type: number, zone: Zone): DnsAnswer {
  const answers = records.filter((record) => hasType(record, type));
  return answers.length === 0 ? nothing(zone) : { ...empty(resultCode.ok), answers };
}

function hasType(record: DnsRecord, type: number): boolean {
  if (type === recordType.any) return true;
  switch (record.kind) {
    case 'address':
      return type === (record.bytes.length === 4 ? recordType.a : recordType.aaaa);
    case 'pointer':
      return type === recordType.ptr;
    case 'text':
      return type === recordType.txt;
    default:
      return false;
  }
}

function aboutDomain(type: number, zone: Zone): DnsAnswer {
  const servers = zone.servers.map(
    ({ name }): DnsRecord => ({ kind: 'name-server', target: name }),
  );
  const additional = zone.servers.flatMap(addressRecord);
  if (type === recordType.ns && servers.length > 0) {
    return { ...empty(resultCode.ok), answers: servers, additional };
  }
  if (type !== recordType.soa) return nothing(zone);
  return { ...empty(resultCode.ok), answers: [{ ...authorityOf(zone), name: undefined }] };
}

function recordsOfNode({ address, attributes }: ZoneNode): readonly DnsRecord[] {
  const texts = Object.entries(attributes).map(
    // RFC 1464 quotes the equals sign in names.
    ([name, value]): DnsRecord => ({
      kind: 'text',
      text: `${name.replaceAll(/[`=]/g, '`$&')}=${value}`,
    }),
  );
  return address === undefined ? texts : [{ kind: 'address', bytes: address }, ...texts];
}

function addressRecord({
  name,
  address,
}: Pick<ZoneNode, 'name' | 'address'>): readonly DnsRecord[] {
  return address === undefined ? [] : [{ name, kind: 'address', bytes: address }];
}

/** The nearest first; those that are equally near in a random order, so that each gets its share of the clients. */
function endpointsOf(
  service: string,
  tag: string | undefined,
  zone: Zone,
  random: Fraction,
): readonly Endpoint[] {
  const groups = zone.endpoints(service);
  return groups.flatMap((group) => {
    const wanted = tag === undefined ? [...group] : group.filter(({ tags }) => tags.includes(tag));
    for (let last = wanted.length - 1; last > 0; last -= 1) {
      const other = Math.floor(random() * (last + 1));
      const held = wanted[last] as Endpoint;
      wanted[last] = wanted[other] as Endpoint;
      wanted[other] = held;
    }
    return wanted;
  });
}

function placesOf(endpoints: readonly Endpoint[]): DnsAnswer {
  const places = new Set<string>();
  const targets = new Map<string, DnsRecord>();
  const answers: DnsRecord[] = [];
  for (const { target, port, share, address } of endpoints) {
    const place = `${target} ${port}`;
    if (places.has(place)) continue;
    places.add(place);
    answers.push({ kind: 'service', share, port, target });
    if (address !== undefined)
      targets.set(target, { name: target, kind: 'address', bytes: address });
  }
  return { ...empty(resultCode.ok), answers, additional: [...targets.values()] };
}

/** Several instances may have one address. The name of a host counts only if there is no address: it must be the only answer. */
function addressesOf(endpoints: readonly Endpoint[], type: number, zone: Zone): DnsAnswer {
  const answers = new Map<string, DnsRecord>();
  for (const { target, address } of endpoints) {
    if (address !== undefined && !answers.has(target)) {
      answers.set(target, { kind: 'address', bytes: address });
    }
  }
  const [first] = endpoints;
  if (answers.size > 0 || first === undefined) return found([...answers.values()], type, zone);
  return { ...empty(resultCode.ok), answers: [{ kind: 'alias', target: first.target }] };
}
