import { createSocket } from 'node:dgram';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  ClusterVoter,
  type VoterEnd,
} from '../../../src/features/witness/process/cluster-voter.ts';
import { withFreePorts } from '../../../src/features/witness/process/free-ports.ts';
import { Witness } from '../../../src/features/witness/process/witness.ts';
import type { ClusterReport } from '../../../src/features/witness/process/witness-protocol.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { NodeDirectories } from '../../../src/model/nodes/node-directories.ts';
import { WriteCheck } from '../../../src/runtime/disk/write-check.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { sendAsCopy } from './impostor.ts';
import { createLoopbackCluster, type LoopbackCluster } from './loopback-cluster.ts';

/** Long enough for a busy machine: the tests are about what happens, not about when. */
const calm = { detectMinMs: 4000, detectMaxMs: 12_000 };
const waitMs = 60_000;

let directory: string;
let witness: Witness;
const nodes: ClusterVoter[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-witness-'));
  witness = newWitness();
});

afterEach(async () => {
  await Promise.all(nodes.splice(0).map((node) => node.close()));
  await witness.stop();
  removeScratch(directory);
});

function newWitness(): Witness {
  const place = {
    stateDirectory: join(directory, 'witness'),
    runDirectory: join(directory, 'witness-run'),
  };
  return new Witness(place);
}

function witnessPlace(name: string): NodeDirectories {
  return {
    etc: join(directory, 'witness', name, 'identity'),
    state: join(directory, 'witness', name, 'state'),
    run: join(directory, 'witness-run', name),
  };
}

const usedPorts = new Set<number>();

/** Three free ports in a row that no other cluster of this file has. */
async function freePorts(): Promise<number> {
  for (;;) {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    await new Promise((resolve) => server.close(resolve));
    const ports = [port, port + 1, port + 2];
    if (port > 65_000 || ports.some((one) => usedPorts.has(one))) continue;
    const wanted = ports.map((one) => ({ link: 'net0', host: '127.0.0.1', port: one }));
    const free = await withFreePorts(wanted);
    for (const one of ports) usedPorts.add(one);
    if (free.every((link, at) => link.port === ports[at])) return port;
  }
}

async function cluster(name: string, level?: number): Promise<LoopbackCluster> {
  return createLoopbackCluster(directory, witnessPlace(name), name, await freePorts(), calm, level);
}

async function startNode(
  directories: NodeDirectories,
  onEnd: (end: VoterEnd) => void = () => {},
): Promise<ClusterVoter> {
  const node = await ClusterVoter.start({
    writeCheck: new WriteCheck({ path: `${directories.state}/check` }),
    directories,
    hasRole: () => true,
    isSharedWitness: false,
    report: () => {},
    onEnd,
  });
  nodes.push(node);
  return node;
}

async function until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + waitMs;
  while (!(await isSo())) {
    if (performance.now() > end) expect.fail(`not within ${waitMs} ms: ${what}`);
    await pause(50);
  }
}

const isVoting = (name: string) => (): boolean =>
  witness.list().some((it) => it.cluster === name && it.isVoting);

/** Waits until the witness votes, and a node of the cluster has applied that it is a member. */
async function untilServed(name: string, node: ClusterVoter | undefined): Promise<void> {
  const isMember = (): boolean => node?.state.member(nodeId('w'))?.presence === 'joined';
  await until(`${name} has its witness`, () => isVoting(name)() && isMember());
}

describe('shared witness', { timeout: 4 * waitMs }, () => {
  it('votes for two clusters, and makes a majority in one when a node of it is gone', async () => {
    const shop = await cluster('shop');
    const bank = await cluster('bank');
    const started = [...shop.nodes, ...bank.nodes].map((place) => startNode(place));
    await witness.start();
    const [first, second, other] = await Promise.all(started);
    await untilServed('shop', first);
    await untilServed('bank', other);
    const incarnation = other?.state.member(nodeId('w'))?.incarnation;
    // The witness may join first, and a node that was never a member is not lost.
    const hasJoined = (): boolean => second?.state.member(nodeId('a'))?.presence === 'joined';
    await until('the first node is a member', hasJoined);
    await first?.close();
    const isLost = (): boolean => second?.state.member(nodeId('a'))?.presence === 'down';
    await until('the loss is committed by the other node and the witness', isLost);
    expect(isVoting('bank')()).toBe(true);
    expect(other?.state.member(nodeId('w'))?.incarnation).toBe(incarnation);
  });

  it('remains a member of its clusters when it restarts', async () => {
    const shop = await cluster('shop');
    const [first] = await Promise.all(shop.nodes.map((place) => startNode(place)));
    await witness.start();
    await untilServed('shop', first);
    const member = (): unknown => {
      const found = first?.state.member(nodeId('w'));
      return [found?.presence, found?.incarnation];
    };
    const before = member();
    await witness.stop();
    witness = newWitness();
    await witness.start();
    await untilServed('shop', first);
    expect(member()).toEqual(before);
  });

  it('serves the others when the files of one cluster are damaged', async () => {
    const shop = await cluster('shop');
    await cluster('bank');
    rmSync(join(witnessPlace('bank').state, 'log'), { recursive: true });
    await Promise.all(shop.nodes.map((place) => startNode(place)));
    await witness.start();
    await until('shop has its witness', isVoting('shop'));
    const broken = witness.list().find(({ id }) => id === 'bank');
    expect(broken).toMatchObject({ isVoting: false });
    expect(broken?.trouble).toMatch(/log/);
  });

  it('closes the ports of a cluster that floods it, and serves the others', async () => {
    const shop = await cluster('shop');
    await cluster('bank');
    await Promise.all(shop.nodes.map((place) => startNode(place)));
    await witness.start();
    await untilServed('shop', nodes[0]);
    const incarnation = nodes[0]?.state.member(nodeId('w'))?.incarnation;
    const bank = (): ClusterReport | undefined => witness.list().find(({ id }) => id === 'bank');
    const port = bank()?.links[0]?.port ?? 0;
    const sender = createSocket('udp4');
    const isClosed = (): boolean => {
      for (let count = 0; count < 500; count += 1) sender.send('flood', port, '127.0.0.1');
      return bank()?.trouble?.includes('too many packets') === true;
    };
    await until('the flooded ports are closed', isClosed).finally(() => sender.close());
    expect(isVoting('shop')()).toBe(true);
    expect(nodes[0]?.state.member(nodeId('w'))).toMatchObject({ incarnation, presence: 'joined' });
  });

  it('deletes only the files of the cluster that it leaves', async () => {
    await cluster('shop');
    await cluster('bank');
    await witness.start();
    expect(await witness.leave('shop')).toBe(true);
    expect(await witness.leave('shop')).toBe(false);
    const names = readdirSync(join(directory, 'witness'));
    expect(names.filter((name) => name !== '.check')).toEqual(['bank']);
  });
});

/** The condition that each of these members receives the heartbeats of this number of peers. */
function hearing(members: readonly ClusterVoter[], count: number): () => Promise<boolean> {
  return async () => {
    const answers = await Promise.all(members.map((member) => member.ask({ kind: 'status' })));
    return answers.every(
      (answer) =>
        answer.kind === 'status' &&
        answer.status.peers.filter(({ heard }) => heard).length === count,
    );
  };
}

describe('keys of the heartbeats', { timeout: 4 * waitMs }, () => {
  it('become those of pairs at feature level 11, also for a member that is off then', async () => {
    const shop = await cluster('shop', 10);
    const ends: string[] = [];
    const start = (place: NodeDirectories): Promise<ClusterVoter> =>
      startNode(place, (end) => ends.push(end.kind === 'failed' ? end.reason : end.kind));
    const [a, b, w] = await Promise.all([...shop.nodes, shop.witness].map(start));
    if (a === undefined || b === undefined || w === undefined) throw new Error('three members');
    const hasJoined = (): boolean =>
      a.state.members().every(({ presence }) => presence === 'joined');
    await until('all have joined', hasJoined);
    await until('they hear each other', hearing([a, b, w], 2));
    const incarnations = (): unknown =>
      [a, b].map(({ node }) => a.state.member(node.node)?.incarnation);
    const before = incarnations();

    // Each member can speak for another one while they share a key: this one is made to end.
    await sendAsCopy(b.node, w.node, 1);
    await until('the witness has ended', () => ends.length === 1);
    expect(ends).toEqual(['another machine sends as w: a copy of it?']);
    await w.close();
    await until('the level is raised', async () => {
      await a.ask({ kind: 'raise-level', by: 'test' });
      return a.state.level >= 11 && b.state.level >= 11;
    });

    rmSync(shop.witness.run, { recursive: true }); // A reboot.
    mkdirSync(shop.witness.run);
    const again = await start(shop.witness);
    await until('the witness is back', () => again.state.level >= 11 && again.isVoting);
    await until('they hear each other again', hearing([a, b, again], 2));
    for (const to of [a, again]) await sendAsCopy(b.node, to.node, 2);
    // Heartbeats that follow the forged ones show that those were read.
    for (const member of [a, again]) {
      const arrived = member.arrivals;
      await until('more has arrived', () => member.arrivals > arrived + 1 || ends.length > 1);
    }
    expect(ends).toHaveLength(1);
    expect(incarnations()).toEqual(before);
  });
});
