import { expect, test } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import {
  addressIdentity,
  digestIdentities,
} from '../../../src/features/coordination/tree/identities.ts';
import { code, op } from '../../../src/features/coordination/tree/operations.ts';
import { WireReader } from '../../../src/features/coordination/tree/wire.ts';
import type { Request } from '../../features/coordination/tree/requests.ts';
import {
  type Answer,
  type TestClient,
  TestServer,
} from '../../features/coordination/tree/test-server.ts';
import { answerText } from './answer-text.ts';
import { RandomRequests, type WatchKind } from './random-requests.ts';
import { WireClient } from './wire-client.ts';
import { ZooKeeperServer } from './zookeeper-server.ts';

/*
 * The same random requests to a server of ZooKeeper and to the tree: all answers and events must be equal, but for times,
 * ids, and the order of children.
 */

const credentials = [undefined, 'ann:x', 'bob:y'];
const watches: readonly WatchKind[] = ['once', 'persistent', 'recursive'];
const changes = ['', 'created', 'deleted', 'data', 'children'];

/** One client of each server, with the same identities. */
class ClientPair {
  readonly name: string;
  readonly real: WireClient;
  readonly own: TestClient;

  private constructor(name: string, real: WireClient, own: TestClient) {
    this.name = name;
    this.real = real;
    this.own = own;
  }

  static async open(name: string, port: number, server: TestServer): Promise<ClientPair> {
    const credential = credentials[Number(name[0])];
    const real = await WireClient.open(port);
    const proved = credential === undefined ? [] : digestIdentities(credential, undefined);
    const own = server.open([addressIdentity('127.0.0.1'), ...proved]);
    if (credential !== undefined) await real.authenticate(credential);
    return new ClientPair(name, real, own);
  }

  async events(): Promise<readonly [real: readonly string[], own: readonly string[]]> {
    await this.real.ping();
    const real = this.real.events.splice(0).map((body) => {
      const input = new WireReader().reset(body);
      const kind = changes[input.int()];
      input.int();
      return `${kind} ${Buffer.from(input.text(), 'latin1').toString()}`;
    });
    return [real.toSorted(), this.own.takeEvents().toSorted()];
  }

  async close(): Promise<void> {
    await this.real.close();
    this.own.close();
  }
}

/** Where the tree does not do as ZooKeeper 3.8.0. Neither answer changes anything. */
const differences: readonly { readonly operation: number; readonly own: number }[] = [
  // `exists` needs the right to read since 3.8.4 and 3.9.2.
  { operation: op.exists, own: code.notAllowed },
  // Until 3.9 a client is also said to have the watches of others.
  { operation: op.checkWatches, own: code.noWatch },
];

function isKnownDifference({ operation }: Request, real: Answer, own: Answer): boolean {
  const isListed = differences.some(
    (known) => known.operation === operation && known.own === own.error,
  );
  return isListed && real.error === code.ok;
}

test.each([
  ['with watches', true],
  ['with nodes that some clients may not read', false],
])('the tree answers as ZooKeeper does, %s', async (_name, hasWatches) => {
  const zookeeper = await ZooKeeperServer.start();
  try {
    await compareServers(zookeeper.port, hasWatches);
  } finally {
    await zookeeper.stop();
  }
});

async function compareServers(port: number, hasWatches: boolean): Promise<void> {
  const seed = Number(process.env.HOLDFAST_SEED ?? Math.floor(Math.random() * 2 ** 31));
  const steps = Number(process.env.HOLDFAST_STEPS ?? 3000);
  const prng = new Prng(seed);
  const requests = new RandomRequests(prng, hasWatches);
  const server = new TestServer();
  const names = new Map<bigint, string>();
  const nameOf = (id: bigint): string => names.get(id) ?? 'an unknown session';
  let sessions = 0;
  const open = async (number: number): Promise<ClientPair> => {
    sessions += 1;
    const pair = await ClientPair.open(`${number}, session ${sessions}`, port, server);
    names.set(pair.real.session, pair.name);
    names.set(BigInt(pair.own.session.id), pair.name);
    return pair;
  };
  const pairs = [await open(0), await open(1), await open(2)];
  const history: string[] = [];

  async function compare(pair: ClientPair, request: Request): Promise<void> {
    const real = await pair.real.send(request);
    const own = pair.own.send(request);
    const record = request.record.toString('latin1');
    history.push(`${pair.name}: ${request.operation} ${JSON.stringify(record)}`);
    const where = `seed ${seed}, step ${history.length}:\n${history.slice(-15).join('\n')}`;
    if (!isKnownDifference(request, real, own)) {
      expect(answerText(request, own, nameOf), where).toBe(answerText(request, real, nameOf));
    }
    if (!hasWatches) return;
    const events = await Promise.all(pairs.map((each) => each.events()));
    for (const [at, [expected, received]] of events.entries()) {
      expect(received, `events of ${pairs[at]?.name}, ${where}`).toEqual(expected);
    }
  }

  for (const request of RandomRequests.quota()) await compare(pairs[0] as ClientPair, request);
  for (let step = 0; step < steps; step += 1) {
    const number = prng.integer(0, 2);
    const pair = pairs[number];
    const kind = hasWatches ? (watches[number] ?? 'none') : 'none';
    if (pair === undefined) throw new Error('no client');
    if (prng.chance(0.005)) {
      await pair.close();
      pairs[number] = await open(number);
    } else {
      await compare(pair, requests.next(kind));
    }
  }
}
