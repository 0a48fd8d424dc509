import { afterEach, beforeEach, expect, it } from 'vitest';
import { HandshakeTurns } from '../../../src/runtime/net/handshake-turns.ts';
import { createAuthority } from '../../../src/runtime/pki/authority.ts';
import { clusterUuid, makeCredentials, StreamHost } from './stream-hosts.ts';
import { until } from './until.ts';

let voter: StreamHost;
let first: StreamHost;
let second: StreamHost;

/** Tells a host which nodes are workers. */
function configure(host: StreamHost, workers: readonly StreamHost[]): void {
  const all = [voter, first, second];
  host.streams.configure(all.map((item) => ({ ...item.member, isWorker: workers.includes(item) })));
}

beforeEach(async () => {
  const authority = await createAuthority(clusterUuid);
  const start = async (name: string): Promise<StreamHost> =>
    StreamHost.start(name, await makeCredentials(authority, name), { lateMs: 100, idleMs: 500 });
  [voter, first, second] = await Promise.all([start('alpha'), start('beta'), start('gamma')]);
});

afterEach(async () => {
  await Promise.all([voter, first, second].map(({ streams }) => streams.close()));
});

it('workers connect to voters, and to each other only while they have messages', async () => {
  for (const host of [voter, first, second]) configure(host, [first, second]);
  await until(() => voter.streams.linkOf(first.node) && voter.streams.linkOf(second.node));
  expect(first.streams.linkOf(second.node)).toBeUndefined();
  // From the node with the greater name, which does not choose the connection.
  for (const message of [1, 2]) expect(second.streams.send(first.node, message)).toBe(true);
  await until(() => first.received.length === 2);
  expect(first.received.map(({ message }) => message)).toEqual([1, 2]);
  await until(() => !first.streams.linkOf(second.node) && !second.streams.linkOf(first.node));
  first.streams.send(second.node, 3);
  await until(() => second.received.length === 1);
  expect(voter.events.filter((event) => event.startsWith('down'))).toEqual([]);
});

it('a worker learns that the other one cannot be reached', async () => {
  configure(first, [first, second]);
  await second.streams.close();
  first.streams.send(second.node, 1);
  await until(() => first.events.includes('down gamma failed'));
});

it('a new voter calls a worker that does not know of its vote', async () => {
  configure(first, [voter, first]);
  configure(voter, [first, second]);
  await until(() => first.streams.linkOf(voter.node));
  expect(voter.streams.counters().dialled).toBeGreaterThan(0);
});

it('only a few handshakes begin in one turn, and all in their order', async () => {
  const turns = new HandshakeTurns();
  const begun: number[] = [];
  const all = Array.from({ length: 100 }, (_, at) => at);
  for (const at of all) turns.take(() => begun.push(at));
  expect(begun).toHaveLength(8);
  await until(() => begun.length === 100);
  expect(begun).toEqual(all);
});
