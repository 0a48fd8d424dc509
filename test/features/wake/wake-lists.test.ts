import { describe, expect, it } from 'vitest';
import { isListDue } from '../../../src/features/wake/host/change-signs.ts';
import { batchesOf } from '../../../src/features/wake/host/wake-clients.ts';
import {
  ConnectionShare,
  type WakeMessage,
} from '../../../src/features/wake/port/connection-share.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { connectionOf } from '../../../src/model/network/client-connections.ts';
import { readConnections } from '../../../src/runtime/connection-list.ts';

const ip = '192.0.2.100';

describe('the connections of floating addresses', () => {
  it('are read from the sockets and from connection tracking, without those of the host to itself', () => {
    const sockets = [
      [ip, 80, '192.0.2.7', 40001],
      [ip, 80, '192.0.2.7', 40002],
      [ip, 53, '192.0.2.7', 40003, 1],
      ['2001:db8::100', 80, '2001:db8::7', 40004],
      [ip, 80, ip, 40005],
      ['192.0.2.1', 22, '192.0.2.7', 40006],
    ].map(([address, port, peer, peerPort, deviceIndex = 0]) => {
      return { address, port, peer, peerPort, deviceIndex };
    });
    const tracked = [
      { address: ip, port: 8080, peer: '192.0.2.7', peerPort: 40007 },
      { address: '192.0.2.1', port: 8080, peer: '192.0.2.7', peerPort: 40008 },
      { address: '2001:db8::100', port: 8080, peer: '2001:db8::7', peerPort: 40009 },
    ];
    const found = readConnections([ip, '2001:db8::100'], sockets, tracked);
    expect([...found.values()].map((list) => [...list])).toEqual([
      ['80 192.0.2.7 40001', '80 192.0.2.7 40002', '53 192.0.2.7 40003', '8080 192.0.2.7 40007'],
      ['80 2001:db8::7 40004', '8080 2001:db8::7 40009'],
    ]);
  });

  it('are listed again only after a sign of a change', () => {
    const signs = { opened: 5, established: 3, forwarded: 0 };
    const isDue = (change: object, count: number, ageMs = 790): boolean =>
      isListDue({ ...signs, ...change }, { ...signs, count, ageMs });
    expect(isDue({}, 1, 60_000)).toBe(false);
    expect(isDue({ opened: 9 }, 0)).toBe(false);
    expect(isDue({ opened: 9 }, 0, 10_000)).toBe(true);
    expect(isDue({ opened: 9 }, 1000)).toBe(true);
    expect(isDue({ opened: 9 }, 10_000)).toBe(false);
    expect(isDue({ established: 4 }, 10_000)).toBe(true);
    expect(isDue({ forwarded: 1 }, 0)).toBe(true);
  });
});

/** Nodes a to f, of which the first two others keep the lists of each. */
class Nodes {
  readonly woken: string[] = [];
  readonly sent: WakeMessage[] = [];
  readonly away = new Set<string>();
  readonly #shares = new Map<string, ConnectionShare>();

  of(name: string): ConnectionShare {
    return this.#shares.get(name) ?? this.restart(name);
  }

  restart(name: string): ConnectionShare {
    const share = new ConnectionShare({
      keepers: () =>
        [...'abcdef']
          .filter((it) => it !== name)
          .slice(0, 2)
          .map(nodeId),
      send: (to, message) => {
        if (this.away.has(to) || this.away.has(name)) return false;
        this.sent.push(message);
        this.of(to).receive(nodeId(name), message);
        return true;
      },
      onOrphans: (found) => this.woken.push(`${name}: ${[...(found.get(ip) ?? [])]}`),
      nowMs: () => 0,
    });
    this.#shares.set(name, share);
    return share;
  }

  take(name: string, ...connections: readonly string[]): this {
    this.of(name).take([ip]);
    this.of(name).look();
    return this.list(name, ...connections);
  }

  list(name: string, ...connections: readonly string[]): this {
    this.of(name).listed(new Map([[ip, new Set(connections)]]));
    return this;
  }
}

describe('the lists between nodes', () => {
  it('travel as differences, and not at all without one', () => {
    const nodes = new Nodes().take('a', 'x', 'y').list('a', 'y', 'z');
    expect(nodes.sent.splice(0).at(-1)?.news).toMatchObject([{ added: ['z'], removed: ['x'] }]);
    nodes.list('a', 'y', 'z').of('a').look();
    expect(nodes.sent).toEqual([]);
    nodes.away.add('a');
    expect(nodes.take('b').woken).toEqual(['b: y,z']);
  });

  it('reach a new holder that is no keeper', () => {
    const nodes = new Nodes().take('e', 'x');
    nodes.away.add('e');
    expect(nodes.take('f').woken).toEqual(['f: x']);
  });

  it('are sent again to a keeper whose agent has restarted', () => {
    const nodes = new Nodes().take('a', 'x');
    nodes.away.add('c');
    nodes.restart('b');
    nodes.of('a').connected(nodeId('b'));
    nodes.away.add('a');
    expect(nodes.take('b').woken).toEqual(['b: x']);
  });

  it('never return to the node that has made them', () => {
    const nodes = new Nodes().take('a', 'x');
    nodes.restart('a');
    expect(nodes.take('a', 'x').woken).toEqual([]);
  });

  it('do not make a node that was cut off wake the clients of its successor', () => {
    const nodes = new Nodes().take('a').take('b', 'alive');
    expect(nodes.woken).toEqual([]);
  });
});

it('wakes the clients of 100 addresses with one set of rules, and a second port of an address with another', () => {
  const to = (...ports: number[]) =>
    new Set(ports.map((port, at) => connectionOf(`${port}`, '192.0.2.7', `${40_000 + at}`)));
  const connections = new Map(
    Array.from({ length: 99 }, (_, at) => [`198.51.100.${at}`, to(9000 + at)]),
  );
  const batches = batchesOf(connections.set(ip, to(80, 443, 443)));
  expect(batches.map((clients) => [clients.length, clients[0]?.port])).toEqual([
    [101, 443],
    [1, 80],
  ]);
});
