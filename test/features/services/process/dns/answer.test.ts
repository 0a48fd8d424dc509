import { decode, encode, type Packet, type Question } from 'dns-packet';
import { describe, expect, test } from 'vitest';
import { Prng } from '../../../../../src/base/prng.ts';
import type { Catalog } from '../../../../../src/features/services/model/catalog.ts';
import {
  answerMessage,
  type Transport,
} from '../../../../../src/features/services/process/dns/answer-message.ts';
import { MessageWriter } from '../../../../../src/features/services/process/dns/message-writer.ts';
import { readQuery } from '../../../../../src/features/services/process/dns/read-query.ts';
import { type Zone, zoneOf } from '../../../../../src/features/services/process/dns/zone.ts';
import { distancesFrom } from '../../../../../src/features/services/process/nearness.ts';
import { nodeId } from '../../../../../src/model/ids.ts';
import { catalogOf, instance, node } from '../support/catalog.ts';

const alpha = node('alpha', 1, { attributes: { site: 'north' } });
const bravo = node('bravo', 2, { attributes: { site: 'south' } });
const catalog = catalogOf(
  [alpha, bravo],
  [
    instance('web', alpha, {
      port: 8080,
      tags: ['Green', 'v1.2'],
      weights: { passing: 10, warning: 1 },
    }),
    instance('web', bravo, { port: 8081, status: 'warning', weights: { passing: 10, warning: 3 } }),
    instance('web', bravo, { id: 'broken', port: 8082, status: 'critical' }),
    instance('ldap', undefined, { address: '192.0.2.31', port: 389 }),
    instance('six', undefined, { address: '2001:db8::1:0', port: 443 }),
    instance('outside', undefined, { address: 'www.example.org', port: 443 }),
    instance('down', alpha, { status: 'critical' }),
    instance('bad name!', alpha),
  ],
);
const writer = new MessageWriter();
const prng = new Prng(1);

function zone(of: Catalog = catalog, domain = 'consul'): Zone {
  const self = nodeId('alpha');
  const distance = distancesFrom(self, of, () => undefined);
  return zoneOf(of, { domain, datacenter: of.cluster, self, distance, serial: 42 });
}

interface Asked {
  readonly in?: Zone;
  readonly transport?: Transport;
  readonly packet?: Packet;
}

interface Reply {
  readonly bytes: number;
  readonly code: number;
  readonly isCut: boolean;
  readonly answers: readonly string[];
  readonly authority: readonly string[];
  readonly additional: readonly string[];
  readonly packet: Packet;
}

function ask(name: string, type: string, asked: Asked = {}): Reply {
  const question = { name, type, class: 'IN' } as Question;
  return reply(
    encode({ id: 7, type: 'query', flags: 256, questions: [question], ...asked.packet }),
    asked,
  );
}

function reply(bytes: Buffer, { in: used = zone(), transport = 'datagram' }: Asked): Reply {
  const reading = readQuery(bytes);
  if (reading.kind !== 'query') throw new Error(`the question was read as ${reading.kind}`);
  const message = answerMessage(reading.query, used, transport, writer, () => prng.fraction());
  const packet = decode(message);
  const texts = (records: Packet['answers'] = []): readonly string[] =>
    records.filter(({ type }) => type !== 'OPT').map(recordText);
  return {
    bytes: message.length,
    code: (packet.flags ?? 0) & 0xf,
    isCut: ((packet.flags ?? 0) & 0x200) !== 0,
    answers: texts(packet.answers),
    authority: texts(packet.authorities),
    additional: texts(packet.additionals),
    packet,
  };
}

function recordText(record: NonNullable<Packet['answers']>[number]): string {
  const data: unknown = 'data' in record ? record.data : '';
  const isPlain = typeof data !== 'object' || data === null;
  const shown = isPlain
    ? String(data)
    : Array.isArray(data)
      ? data.map(String).join('|')
      : Object.values(data).join(' ');
  return `${record.name} ${record.type} ${shown}`;
}

describe('names of services', () => {
  test('have the addresses of all instances that are not critical', () => {
    const { code, answers, packet } = ask('web.service.consul', 'A');
    expect(code).toBe(0);
    expect(answers).toEqual(['web.service.consul A 10.0.0.1', 'web.service.consul A 10.0.0.2']);
    expect(packet.answers?.map((record) => 'ttl' in record && record.ttl)).toEqual([0, 0]);
  });

  test('have the places of the instances, and their addresses as additional records', () => {
    const { answers, additional } = ask('web.service.consul', 'SRV');
    expect(answers).toEqual([
      'web.service.consul SRV 1 10 8080 alpha.node.shop.consul',
      'web.service.consul SRV 1 3 8081 bravo.node.shop.consul',
    ]);
    expect(additional).toEqual([
      'alpha.node.shop.consul A 10.0.0.1',
      'bravo.node.shop.consul A 10.0.0.2',
    ]);
  });

  test.each([
    'web.service.shop.consul',
    'green.web.service.consul',
    'v1.2.web.service.consul',
    '_web._green.service.consul',
    '_web._tcp.service.consul',
    '_web._tcp.consul',
    'WEB.Service.CONSUL',
  ])('%s is one of them, in the spelling of the question', (name) => {
    const { code, answers } = ask(name, 'SRV');
    expect(code).toBe(0);
    expect(answers[0]).toBe(`${name} SRV 1 10 8080 alpha.node.shop.consul`);
  });

  test('with an address of its own an instance is a name of that address, which can be asked', () => {
    const { answers, additional } = ask('ldap.service.consul', 'SRV');
    expect(answers).toEqual(['ldap.service.consul SRV 1 1 389 c000021f.addr.shop.consul']);
    expect(additional).toEqual(['c000021f.addr.shop.consul A 192.0.2.31']);
    expect(ask('c000021f.addr.shop.consul', 'A').answers).toEqual(additional);
    const six = '20010db8000000000000000000010000.addr.shop.consul AAAA 2001:db8::1:0';
    expect(ask('six.service.consul', 'SRV').additional).toEqual([six]);
    expect(ask(six.split(' ')[0] ?? '', 'AAAA').answers).toEqual([six]);
  });

  test('lead to the name of a host where an instance has no address', () => {
    expect(ask('outside.service.consul', 'A').answers).toEqual([
      'outside.service.consul CNAME www.example.org',
    ]);
    expect(ask('outside.service.consul', 'SRV').answers).toEqual([
      'outside.service.consul SRV 1 1 443 www.example.org',
    ]);
  });
});

describe('without a result', () => {
  const authority = [
    'consul SOA alpha.node.shop.consul hostmaster.alpha.node.shop.consul 42 3600 600 86400 0',
  ];

  test.each([
    'nothing.service.consul',
    'down.service.consul',
    'red.web.service.consul',
    'web.service.other.consul',
    'charlie.node.consul',
    'web.consul',
    'xyz.addr.consul',
    'bad.service.consul',
    '9.0.0.10.in-addr.arpa',
  ])('%s does not exist, and clients must not remember that', (name) => {
    expect(ask(name, 'A')).toMatchObject({ code: 3, answers: [], authority });
  });

  test.each([
    ['web.service.consul', 'AAAA'],
    ['web.service.consul', 'MX'],
    ['alpha.node.consul', 'AAAA'],
    ['service.consul', 'A'],
    ['_tcp.service.consul', 'A'],
    ['shop.consul', 'NS'],
    ['consul', 'A'],
    ['0.0.10.in-addr.arpa', 'NS'],
  ])('%s exists without records of the type %s', (name, type) => {
    expect(ask(name, type)).toMatchObject({ code: 0, answers: [], authority });
  });

  test('names of other domains are refused, and copies of the whole domain are not made', () => {
    expect(ask('www.example.org', 'A')).toMatchObject({ code: 5, authority: [] });
    expect(ask('consul', 'AXFR')).toMatchObject({ code: 4 });
  });
});

test('nodes have an address, their attributes as texts, and a name for the address', () => {
  expect(ask('alpha.node.consul', 'A').answers).toEqual(['alpha.node.consul A 10.0.0.1']);
  expect(ask('Alpha.node.shop.consul', 'TXT').answers).toEqual([
    'Alpha.node.shop.consul TXT site=north',
  ]);
  expect(ask('1.0.0.10.in-addr.arpa', 'PTR').answers).toEqual([
    '1.0.0.10.in-addr.arpa PTR alpha.node.shop.consul',
  ]);
  expect(ask('31.2.0.192.in-addr.arpa', 'PTR').answers).toEqual([
    '31.2.0.192.in-addr.arpa PTR ldap.service.consul',
  ]);
});

test('the domain names its servers, with their addresses', () => {
  expect(ask('consul', 'NS')).toMatchObject({
    answers: ['consul NS alpha.node.shop.consul', 'consul NS bravo.node.shop.consul'],
    additional: ['alpha.node.shop.consul A 10.0.0.1', 'bravo.node.shop.consul A 10.0.0.2'],
  });
  expect(ask('consul', 'SOA').answers).toHaveLength(1);
});

test('the domain can have several parts, and a cluster the name of a kind', () => {
  const own = zone({ ...catalog, cluster: 'service' }, 'sd.example.org.');
  const { answers } = ask('web.service.sd.example.org', 'SRV', { in: own });
  const target = 'alpha.node.service.sd.example.org';
  expect(answers[0]).toBe(`web.service.sd.example.org SRV 1 10 8080 ${target}`);
  expect(ask(target, 'A', { in: own }).answers).toEqual([`${target} A 10.0.0.1`]);
  expect(ask('web.service.consul', 'A', { in: own }).code).toBe(5);
});

describe('many instances', () => {
  const many = zone(
    catalogOf(
      [alpha],
      Array.from({ length: 200 }, (_, at) =>
        instance('many', undefined, { id: `${at}`, address: `10.1.0.${at}`, port: 1000 + at }),
      ),
    ),
  );
  const extension = (udpPayloadSize: number): Packet => ({
    additionals: [
      {
        type: 'OPT',
        name: '.',
        udpPayloadSize,
        extendedRcode: 0,
        ednsVersion: 0,
        flags: 0,
        flag_do: false,
        options: [],
      },
    ],
  });

  test.each(['A', 'SRV'])('%s records that do not fit are cut, with the sign for it', (type) => {
    const small = ask('many.service.consul', type, { in: many });
    expect(small.isCut).toBe(true);
    expect(small.bytes).toBeLessThanOrEqual(512);
    expect(small.bytes).toBeGreaterThan(450);
    const larger = ask('many.service.consul', type, { in: many, packet: extension(1232) });
    expect(larger.isCut).toBe(true);
    expect(larger.bytes).toBeLessThanOrEqual(1232);
    expect(larger.answers.length).toBeGreaterThan(2 * small.answers.length);
    expect(larger.packet.additionals?.at(-1)?.type).toBe('OPT');
    const whole = ask('many.service.consul', type, { in: many, transport: 'stream' });
    expect(whole.isCut).toBe(false);
    expect(new Set(whole.answers).size).toBe(200);
  });

  test('that are equally near come in another order each time, and each one first equally often', () => {
    const firsts = Array.from(
      { length: 400 },
      () => ask('many.service.consul', 'A', { in: many }).answers[0],
    );
    expect(new Set(firsts).size).toBeGreaterThan(150);
  });

  test('additional records are left out where only the answers fit', () => {
    const few = zone(
      catalogOf(
        [alpha],
        Array.from({ length: 9 }, (_, at) =>
          instance('few', undefined, { address: `10.1.0.${at}` }),
        ),
      ),
    );
    const { isCut, answers, additional } = ask('few.service.consul', 'SRV', { in: few });
    expect(isCut).toBe(false);
    expect(answers).toHaveLength(9);
    expect(additional.length).toBeLessThan(9);
  });
});
