import { EtcdConnection, putCall, rangeCall } from './etcd-connection.ts';
import type { SendNext } from './load.ts';
import { type Ensemble, host, untilReady } from './products.ts';
import {
  bytesOf,
  createRecord,
  int,
  requestOf,
  TreeConnection,
  treeOp,
} from './tree-connection.ts';

const CONNECTIONS_PER_SERVER = 3;
const KEYS = 1000;
/** What every node contains. */
export const value: Buffer = Buffer.alloc(100, 'v');

/** Clients of all three servers, which take turns. */
export interface Clients {
  readonly write: SendNext;
  /** A read that sees all writes that were done before it was asked. */
  readonly freshRead: SendNext;
  /** A read from the server of the connection, which may be a little behind. */
  readonly read?: SendNext;
  readonly close: () => void;
}

/** Returns one item after the other, again and again. */
export function taking<Item>(items: readonly Item[]): () => Item {
  let at = -1;
  return () => {
    at = (at + 1) % items.length;
    return items[at] as Item;
  };
}

function paths(): readonly string[] {
  return Array.from({ length: KEYS }, (_, i) => `/bench/${i}`);
}

/** For holdfast and ZooKeeper. Makes the nodes that are written and read. */
export async function openTreeClients({ name, ports }: Ensemble): Promise<Clients> {
  const connections: TreeConnection[] = [];
  for (const port of ports) {
    for (let i = 0; i < CONNECTIONS_PER_SERVER; i += 1) {
      await untilReady(`a session with ${name}`, async () => {
        connections.push(await TreeConnection.open(host, port));
        return true;
      });
    }
  }
  const connection = taking(connections);
  await connection().ask(requestOf(treeOp.create, createRecord('/bench', value)));
  const creates = paths().map((path) => requestOf(treeOp.create, createRecord(path, value)));
  const codes = await Promise.all(creates.map((create) => connections[0]?.ask(create)));
  if (codes.some((code) => code !== 0)) throw new Error(`${name}: cannot create the nodes`);
  const keys = paths().map((path) => ({
    write: requestOf(treeOp.write, bytesOf(path), bytesOf(value), int(-1)),
    sync: requestOf(treeOp.sync, bytesOf(path)),
    read: requestOf(treeOp.read, bytesOf(path), Buffer.of(0)),
  }));
  const key = taking(keys);
  return {
    write: (answered) => connection().send(key().write, answered),
    freshRead: (answered) => {
      const to = connection();
      const { sync, read } = key();
      to.send(sync, () => undefined);
      to.send(read, answered);
    },
    read: (answered) => connection().send(key().read, answered),
    close: () => {
      for (const each of connections) each.close();
    },
  };
}

export async function openEtcdClients({ name, ports }: Ensemble): Promise<Clients> {
  const connections: EtcdConnection[] = [];
  for (const port of ports) {
    for (let i = 0; i < CONNECTIONS_PER_SERVER; i += 1) {
      await untilReady(`a connection to ${name}`, async () => {
        connections.push(await EtcdConnection.open(host, port));
        return true;
      });
    }
  }
  const connection = taking(connections);
  const key = taking(
    paths().map((path) => ({ put: putCall(path, value), range: rangeCall(path) })),
  );
  const write: SendNext = (answered) => connection().send(key().put, answered);
  for (let i = 0; i < KEYS; i += 1) {
    await untilReady(
      `a write to ${name}`,
      () => new Promise((done) => write((e) => done(e === 0))),
    );
  }
  return {
    write,
    freshRead: (answered) => connection().send(key().range, answered),
    close: () => {
      for (const each of connections) each.close();
    },
  };
}
