import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createWebServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { askBalancer } from '../../../../src/features/farms/balancer/balancer-socket.ts';
import {
  readBusyServers,
  STAT_COMMAND,
} from '../../../../src/features/farms/core/balancer-view.ts';
import { OLD_WORKERS_MAX } from '../../../../src/features/farms/core/old-workers.ts';
import type { FarmServer } from '../../../../src/features/farms/core/wanted-servers.ts';
import type { FarmConfig } from '../../../../src/features/farms/model.ts';
import { freePorts } from '../../../free-ports.ts';
import { fc, slowRuns } from '../../../properties.ts';
import { sampleFarm } from '../core/sample-farm.ts';
import { RealBalancer } from './real-balancer.ts';

const soon = { timeout: 30_000 };
let balancer: RealBalancer;
let port: number;
const backEnds: Server[] = [];

beforeEach(async () => {
  [port = 0] = await freePorts(1);
  balancer = new RealBalancer();
});
afterEach(async () => {
  await balancer.end();
  for (const backEnd of backEnds.splice(0)) backEnd.close();
});

const server = (number: number, share: number): FarmServer => ({
  name: `127.0.0.1:${number}`,
  share,
  note: undefined,
});

/** With another `change` it needs a reload. */
const farmWith = (change: number, ...lines: readonly string[]): FarmConfig =>
  sampleFarm(`listen: [127.0.0.1:${port}]`, `connections: ${100 + change}`, ...lines);

const untilFollowed = (): Promise<void> =>
  expect.poll(() => balancer.present(), soon).toEqual(balancer.wanted);

const stateOf = (number: number): string | undefined =>
  balancer.controller.backEnds()?.find(({ address }) => address === `127.0.0.1:${number}`)?.state;

async function listening(backEnd: Server): Promise<number> {
  backEnds.push(backEnd);
  await once(backEnd.listen(0, '127.0.0.1'), 'listening');
  return (backEnd.address() as AddressInfo).port;
}

/** A key and its certificate. */
function selfSigned(name: string): string {
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout -`;
  return execFileSync('openssl', request.split(' '), { encoding: 'utf8', stdio: 'pipe' });
}

type Step = readonly number[] | 'reload' | 'restart';

test('HAProxy gets the wanted back ends, also around restarts and reloads', async () => {
  const settings = ['check: { http: / }', 'sticky: cookie'];
  await balancer.want(farmWith(0, ...settings), [server(1, 1)]);
  balancer.start();
  const list = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 6 });
  const step: fc.Arbitrary<Step> = fc.oneof(
    { arbitrary: list, weight: 4 },
    fc.constantFrom('reload' as const, 'restart' as const),
  );
  let changes = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 5 }), async (steps) => {
      let numbers: readonly number[] = [1];
      for (const item of steps) {
        if (item === 'restart') {
          await balancer.kill();
          balancer.start();
        } else if (item === 'reload') changes += 1;
        else numbers = item;
        const servers = numbers.map((number) => server(number, number % 3));
        await balancer.want(farmWith(changes, ...settings), servers);
      }
      await untilFollowed();
    }),
    { ...slowRuns(6), endOnFailure: true },
  );
});

describe('connections from before a reload', () => {
  const echoing = (): Promise<number> =>
    listening(createServer((socket) => socket.on('error', () => {}).pipe(socket)));

  async function client(): Promise<Socket> {
    const socket = connect(port, '127.0.0.1').on('error', () => {});
    socket.write('x');
    await once(socket, 'data');
    const stat = await askBalancer(balancer.place.admin, [STAT_COMMAND]);
    if (readBusyServers(stat ?? '')?.length) return socket;
    // The former worker has accepted it in its last moment.
    socket.destroy();
    return await client();
  }

  test('keep a back end from being drained, and end after its removal', async () => {
    const first = await echoing();
    const second = await echoing();
    await balancer.want(farmWith(0, 'mode: tcp'), [server(first, 1), server(second, 1)]);
    balancer.start();
    await untilFollowed();
    const clients = [await client(), await client()];
    await balancer.want(farmWith(1, 'mode: tcp'), [server(first, 0), server(second, 1)]);
    await untilFollowed();
    // A back end without clients shows when the controller knows the old worker.
    const all = [server(first, 0), server(second, 1), server(await echoing(), 0)];
    await balancer.want(farmWith(1, 'mode: tcp'), all);
    const states = () => balancer.controller.backEnds()?.map(({ state }) => state);
    await expect.poll(states, soon).toEqual(['drains', 'up', 'drained']);
    await balancer.want(farmWith(1, 'mode: tcp'), [server(second, 1)]);
    expect(stateOf(first)).toBe('leaves');
    await expect.poll(() => stateOf(first), soon).toBeUndefined();
    expect(clients.filter(({ closed }) => closed)).toHaveLength(1);
  });

  test('end in the oldest worker when there are too many', async () => {
    const servers = [server(await echoing(), 1)];
    await balancer.want(farmWith(0, 'mode: tcp'), servers);
    balancer.start();
    await untilFollowed();
    const clients: Socket[] = [];
    for (let change = 1; change <= OLD_WORKERS_MAX + 1; change += 1) {
      clients.push(await client());
      await balancer.want(farmWith(change, 'mode: tcp'), servers);
      await untilFollowed();
    }
    const workers = async (): Promise<number | undefined> =>
      (await askBalancer(balancer.place.main, ['show proc']))?.match(/ worker /g)?.length;
    await expect.poll(workers, soon).toBe(OLD_WORKERS_MAX + 1);
    await expect
      .poll(() => clients.map(({ closed }) => closed))
      .toEqual(clients.map((_, at) => at === 0));
  });
});

test('the check asks for its path as it is written, and a back end that fails it gets no request after a reload', async () => {
  const path = `/it's?a="b"&c=$d\\e#f`;
  const asked = new Set<string | undefined>();
  let isStalled = false;
  const web = (name: string, health: number): Promise<number> =>
    listening(
      createWebServer((request, response) => {
        asked.add(request.url);
        if (request.url === '/') response.end(name);
        // The new process must know it without a check of its own.
        else if (health === 200 || !isStalled) response.writeHead(health).end();
      }),
    );
  const good = await web('good', 200);
  const bad = await web('bad', 500);
  const check = `check: { http: ${JSON.stringify(path)}, every: 2s }`;
  const servers = [server(bad, 1), server(good, 1)];
  expect(await balancer.want(farmWith(0, check), servers)).toBeUndefined();
  balancer.start();
  await expect.poll(() => stateOf(bad), soon).toBe('down');
  expect([...asked]).toEqual([path]);
  isStalled = true;
  await balancer.want(farmWith(1, check), servers);
  await untilFollowed();
  for (let i = 0; i < 4; i += 1) {
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('good');
  }
  await expect.poll(() => readFileSync(balancer.place.serverStates, 'utf8'), soon).toBe('1\n');
});

test.each(['one file', 'a file and its key', 'a directory'])(
  'HAProxy starts with the last good certificate and page after they went bad: %s',
  async (form) => {
    const directory = join(balancer.directory, 'ssl');
    mkdirSync(directory);
    const file = join(directory, 'shop.pem');
    const page = join(balancer.directory, 'sorry.html');
    const pair = (): string[] => selfSigned('shop').split(/(?=-----BEGIN)/);
    const put = (key = '', certificate = ''): void => {
      writeFileSync(file, form === 'one file' ? certificate + key : certificate);
      if (form !== 'one file') writeFileSync(`${file}.key`, key);
    };
    const named = form === 'a directory' ? directory : file;
    const farm = farmWith(0, `tls: { certificate: ${named}, port: ${port} }`, `page: ${page}`);
    const want = (): Promise<string | undefined> => balancer.want(farm, [server(1, 1)]);
    const [key, certificate] = pair();
    const [otherKey, other] = pair();
    writeFileSync(page, 'back soon');
    put(key, certificate);
    expect(await want()).toBeUndefined();
    put(key, other);
    expect(await want()).toContain(file);
    put(otherKey, other);
    rmSync(page);
    expect(await want()).toContain(page);
    balancer.start();
    await untilFollowed();
    writeFileSync(page, 'back soon');
    expect(await want()).toBeUndefined();
    await untilFollowed();
    expect(readdirSync(balancer.place.copies)).toHaveLength(1);
  },
);

test('with a CA, a back end needs a certificate of it for the name, also one that comes later', async () => {
  const ca = join(balancer.directory, 'trusted.pem');
  const [good = '', misnamed = '', unknown = ''] = ['shop', 'blog', 'shop'].map(selfSigned);
  const ports = await Promise.all(
    [good, misnamed, unknown].map((pem) =>
      listening(createTlsServer({ key: pem, cert: pem }, (_, response) => response.end())),
    ),
  );
  const farm = farmWith(
    0,
    `check: { check: "https://shop/", ca: ${ca}, every: 200ms, timeout: 5s }`,
  );
  const servers = ports.map((number) => server(number, 1));
  expect(await balancer.want(farm, [server(1, 1)])).toContain(ca);
  writeFileSync(ca, good + misnamed);
  expect(await balancer.want(farm, [])).toBeUndefined();
  balancer.start();
  await untilFollowed();
  await balancer.want(farm, servers);
  await expect.poll(() => ports.map(stateOf), soon).toEqual(['up', 'down', 'down']);
});
