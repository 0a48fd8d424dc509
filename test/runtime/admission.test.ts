import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { Admission, type Guest, type Places } from '../../src/runtime/service/admission.ts';
import { type Holder, UnfinishedRequests } from '../../src/runtime/service/unfinished-requests.ts';

const ends: (() => unknown)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

/** A port for which 127.0.0.1 is this host, 127.0.0.2 another node, and each other address a stranger. */
async function port(places: Places, host = '127.0.0.1') {
  const lines: string[] = [];
  const admission = new Admission({
    name: 'tests',
    places: () => places,
    journal: { warn: (_, text) => lines.push(text) },
    isLocal: (address) => address === '127.0.0.1' || address === '::1',
    isMember: (address) => address === '127.0.0.2',
  });
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const arrive = async (last: number): Promise<Guest | string> => {
    const to = { host, port: (server.address() as AddressInfo).port };
    const client = connect({ ...to, localAddress: `127.0.0.${last}` }).on('error', () => {});
    const [socket] = (await once(server, 'connection')) as [Socket];
    ends.push(
      () => client.destroy(),
      () => socket.destroy(),
    );
    return admission.admit(socket);
  };
  ends.push(() => server.close());
  const admitted = async (last: number, count: number): Promise<readonly Guest[]> => {
    const guests: Guest[] = [];
    for (let i = 0; i < count; i += 1) {
      const guest = await arrive(last);
      if (typeof guest !== 'string') guests.push(guest);
    }
    return guests;
  };
  return { admission, lines, arrive, admitted };
}

describe('the places of a port', () => {
  test('are limited for each other machine, and are free again when a connection ends', async () => {
    const { arrive, admitted } = await port({ all: 20, address: 3 });
    const guests = await admitted(9, 5);
    expect(guests).toHaveLength(3);
    expect(await arrive(9)).toBe(
      '127.0.0.9 already has 3 connections to this service, which is the limit',
    );
    expect(await admitted(8, 1)).toHaveLength(1);
    const [{ socket }] = guests as [Guest];
    await once(socket.destroy(), 'close');
    expect(await admitted(9, 2)).toHaveLength(1);
  });

  test('are not all given to strangers', async () => {
    const { arrive, admitted } = await port({ all: 20, address: 20 });
    expect(await admitted(9, 20)).toHaveLength(18);
    expect(await arrive(8)).toContain('there is no place for 127.0.0.8');
    expect(await admitted(2, 1)).toHaveLength(1);
    expect(await admitted(1, 2)).toHaveLength(1);
  });

  test('are taken from a local user who has most of them', async () => {
    const { admission, admitted, lines } = await port({ all: 20, address: 20 });
    const guests = await admitted(1, 20);
    const user = `user ${process.getuid?.()}`;
    await expect.poll(() => guests.map((guest) => guest.user)).toEqual(guests.map(() => user));
    expect(await admitted(9, 12)).toHaveLength(10);
    expect(guests.filter(({ socket }) => socket.destroyed)).toEqual(guests.slice(10));
    expect(lines[0]).toBe(`${user} has 20 of the 20 connections for tests: closed the newest one`);
    const [other] = (await (await port({ all: 2, address: 2 })).admitted(9, 1)) as [Guest];
    expect(await admission.userOf(other)).toBe('127.0.0.9');
  });
});

describe('unfinished requests', () => {
  const closed: string[] = [];
  const holder = (client: string, name: string): Holder => ({
    client,
    close: () => closed.push(name),
  });
  afterEach(() => closed.splice(0));

  test('of a client above its budget end, the oldest first, and those of others stay', () => {
    const requests = new UnfinishedRequests(
      () => 100,
      () => {},
    );
    const finished = holder('a', 'finished');
    requests.hold(holder('b', 'other'), 90);
    requests.hold(finished, 40);
    requests.hold(holder('a', 'first'), 40);
    requests.hold(finished, 0);
    requests.hold(holder('a', 'second'), 40);
    expect(closed).toEqual([]);
    requests.hold(holder('a', 'third'), 40);
    expect(closed).toEqual(['first']);
  });

  test('of many clients together end for the one that holds most', () => {
    const requests = new UnfinishedRequests(
      () => 100,
      () => {},
    );
    for (let i = 0; i < 9; i += 1) requests.hold(holder(`c${i}`, `c${i}`), i === 4 ? 99 : 90);
    expect(closed).toEqual(['c4']);
  });
});
