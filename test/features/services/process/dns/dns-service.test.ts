import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { decode, encode, streamDecode, streamEncode } from 'dns-packet';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  type DnsService,
  type DnsSettings,
  startDns,
} from '../../../../../src/features/services/process/dns/dns-service.ts';
import { nodeId } from '../../../../../src/model/ids.ts';
import { catalogOf, instance, node, TestView } from '../support/catalog.ts';

const alpha = node('alpha', 1);
const bravo = node('bravo', 2);
const both = catalogOf([alpha, bravo], [instance('web', alpha), instance('web', bravo)]);

let view: TestView;
let settings: DnsSettings;
let service: DnsService;
let resolver: Resolver;

beforeEach(async () => {
  view = new TestView(both);
  settings = { listen: [], port: await freePort(), domain: 'consul', self: nodeId('alpha') };
  service = startDns(view, settings, () => undefined);
  resolver = new Resolver({ timeout: 5000, tries: 2 });
  resolver.setServers([`127.0.0.1:${settings.port}`]);
});

afterEach(() => service.close());

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

function question(name: string): Buffer {
  return encode({ id: 9, type: 'query', questions: [{ name, type: 'A', class: 'IN' }] });
}

test('a resolver gets the instances of the moment', async () => {
  expect((await resolver.resolve4('web.service.consul')).toSorted()).toEqual([
    '10.0.0.1',
    '10.0.0.2',
  ]);
  expect(await resolver.reverse('10.0.0.2')).toEqual(['bravo.node.shop.consul']);
  view.change(catalogOf([alpha, bravo], [instance('web', bravo, { port: 81 })]));
  expect(await resolver.resolveSrv('web.service.consul')).toEqual([
    expect.objectContaining({ name: 'bravo.node.shop.consul', port: 81, priority: 1, weight: 1 }),
  ]);
  await expect(resolver.resolve4('nothing.service.consul')).rejects.toMatchObject({
    code: 'ENOTFOUND',
  });
});

test('a resolver comes by TCP for an answer that does not fit', async () => {
  const instances = Array.from({ length: 200 }, (_, at) =>
    instance('many', undefined, { id: `${at}`, address: `10.1.0.${at}` }),
  );
  view.change(catalogOf([alpha], instances));
  expect(await resolver.resolve4('many.service.consul')).toHaveLength(200);
});

test('questions before the first catalog wait for it', async () => {
  service.close();
  const empty = new TestView();
  service = startDns(empty, settings, () => undefined);
  const client = createSocket('udp4');
  const answer = once(client, 'message') as Promise<[Buffer]>;
  client.send(question('web.service.consul'), settings.port, '127.0.0.1');
  await expect.poll(() => resolver.getServers().length).toBe(1);
  empty.change(both);
  expect(decode((await answer)[0]).answers).toHaveLength(2);
  client.close();
});

test('another domain or port is used without a restart', async () => {
  const port = await freePort();
  service.follow({ ...settings, port, domain: 'example' });
  resolver.setServers([`127.0.0.1:${port}`]);
  expect(await resolver.resolve4('web.service.example')).toHaveLength(2);
});

describe('by TCP', () => {
  test('a client can send several questions, in pieces', async () => {
    const socket = connect(settings.port, '127.0.0.1');
    const packet = streamEncode(decode(question('web.service.consul')));
    const bytes = Buffer.concat([packet, packet]);
    const received: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => received.push(chunk));
    socket.write(bytes.subarray(0, 20));
    await once(socket, 'connect');
    socket.write(bytes.subarray(20));
    await expect
      .poll(() => {
        const all = Buffer.concat(received);
        return all.length > 2 && all.length === 2 * (2 + all.readUInt16BE(0));
      })
      .toBe(true);
    expect(streamDecode(Buffer.concat(received)).answers).toHaveLength(2);
    socket.destroy();
  });

  test('a client that sends something else is disconnected, and harms no other one', async () => {
    const socket = connect(settings.port, '127.0.0.1');
    socket.write(Buffer.from([0, 3, 1, 2, 3]));
    socket.resume();
    await once(socket, 'close');
    expect(await resolver.resolve4('web.service.consul')).toHaveLength(2);
  });
});
