import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { AppliedLog } from '../../src/core/node/log/applied-log.ts';
import type { EntryContent } from '../../src/core/raft/entry.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import type { Command } from '../../src/model/command.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import { initCluster, recoverQuorum } from '../../src/provision/local.ts';
import type { RecoverOptions } from '../../src/provision/local-types.ts';
import { LogStore } from '../../src/runtime/disk/log-store.ts';
import { loadNodeFile } from '../../src/runtime/identity/node-file.ts';
import { removeScratch } from '../remove-scratch.ts';
import { flipBit, recordBytes } from '../runtime/disk/damage.ts';

const [alpha, bravo, charlie, delta] = ['alpha', 'bravo', 'charlie', 'delta'].map(nodeId) as [
  NodeId,
  NodeId,
  NodeId,
  NodeId,
];

let root: string;
let options: RecoverOptions;
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'recover-'));
  const directories = {
    etc: join(root, 'etc'),
    state: join(root, 'state'),
    run: join(root, 'run'),
  };
  await initCluster({
    directories,
    name: 'lab',
    node: 'alpha',
    links: [{ link: 'net0', host: '127.0.0.1', port: 7400 }],
    config: undefined,
    profile: 'default',
  });
  options = { directories, lost: ['bravo', 'charlie'], by: 'root', dryRun: false };
  const store = await open();
  store.write(1, { raft: { term: 3, commit: 5, append: [...fourNodes()] } });
  await store.close();
});
afterEach(() => removeScratch(root));

function open(how: 'open' | 'openToRepair' = 'open'): Promise<LogStore> {
  return LogStore[how]({
    directory: join(options.directories.state, 'log'),
    identity: { clusterUuid: loadNodeFile(options.directories).clusterId, node: alpha },
    lockWaitMs: 0,
    onWritten: () => {},
    onTrouble: (error) => {
      throw error;
    },
    onRecovered: () => {},
  });
}

/** Alpha, bravo and charlie vote, delta learns, and all have joined. */
function* fourNodes() {
  let index = 2;
  const entry = (content: EntryContent) => {
    index += 1;
    return { ...content, index, term: 3 };
  };
  const command = (value: Command) => entry({ kind: 'command', command: value });
  for (const node of [bravo, charlie, delta]) {
    yield command({ kind: 'add-node', node, addresses: [], tokenId: undefined, atMs: 1 });
  }
  for (const node of [alpha, bravo, charlie, delta]) {
    const facts = { previous: 0, addresses: [], selfStopMs: 500, version: '1', atMs: 2 };
    yield command({ kind: 'join', node, ...facts });
  }
  const configuration = { voters: [alpha, bravo, charlie], learners: [delta] };
  yield entry({ kind: 'configuration', configuration });
}

async function stored() {
  const store = await open();
  const { state } = store;
  await store.close();
  return state;
}

async function recoveredEvents() {
  return ClusterState.restore((await stored()).snapshot?.data ?? '').eventsAfter(0, 1000);
}

describe('a majority that is gone for good', () => {
  it('is judged by what is on the disk, where the agent has ended after a failed sync', async () => {
    const { run } = options.directories;
    mkdirSync(run, { recursive: true });
    writeFileSync(join(run, 'failed-sync'), '');
    await recoverQuorum({ ...options, lost: [] });
    expect(readdirSync(run)).toEqual([]);
  });

  it('is left behind: this node votes alone, the lost ones are no members, and keys are new', async () => {
    const report = await recoverQuorum(options);
    expect(report).toMatchObject({ changed: true, stays: ['alpha', 'delta'], lastTerm: 3 });
    expect(existsSync(report.backup ?? '')).toBe(true);
    const { snapshot, entries, term, commit } = await stored();
    expect(entries).toEqual([]);
    expect(term).toBe(4);
    expect(commit).toBe(snapshot?.index);
    expect(snapshot?.configuration).toEqual({ voters: [alpha], learners: [delta] });
    const state = ClusterState.restore(snapshot?.data ?? '');
    expect(state.members().map(({ node }) => node)).toEqual([alpha, delta]);
    const former = loadNodeFile(options.directories).secrets.datagramKeys[0]?.secretBase64;
    expect(state.secrets.datagramKeys[0]?.secretBase64).not.toBe(former);
    const told = state.eventsAfter(0, 1000).map(({ what }) => what.kind);
    expect(told).toContain('node-removed');
  });

  it('keeps the numbers of events, to which the history of a node that was alone refers', async () => {
    const before = await stored();
    const applied = new AppliedLog(before.snapshot);
    for (const entry of before.entries) applied.apply(entry);
    const known = applied.state.eventsAfter(0, 1000);
    await recoverQuorum(options);
    expect((await recoveredEvents()).slice(0, known.length)).toEqual(known);
  });

  it('does not date the loss of a node by the time of the recovery', async () => {
    await recoverQuorum(options);
    const losses = (await recoveredEvents()).filter(({ what }) => what.kind === 'node-lost');
    expect(losses.map(({ what }) => what)).toMatchObject([
      { node: bravo, silentMs: 'unknown' },
      { node: charlie, silentMs: 'unknown' },
    ]);
  });

  it('is only shown where no node is named, and in a dry run', async () => {
    const before = await stored();
    expect(await recoverQuorum({ ...options, lost: [] })).toMatchObject({
      changed: false,
      lastIndex: 10,
      members: expect.arrayContaining([expect.objectContaining({ node: 'delta', isVoter: false })]),
    });
    expect(await recoverQuorum({ ...options, dryRun: true })).toMatchObject({ changed: false });
    expect(await stored()).toEqual(before);
    expect(readdirSync(options.directories.state)).toEqual(['log']);
  });

  it.each([
    ['a quorum is left', ['bravo'], 'unsafe', /alpha, charlie are 2 of 3 voters/],
    ['this node is named', ['alpha', 'bravo'], 'bad-request', /is this node/],
    [
      'a name is unknown',
      ['bravo', 'echo'],
      'not-found',
      /echo is not a node of this cluster: alpha, bravo/,
    ],
  ])('is refused where %s', async (_what, lost, code, message) => {
    const before = await stored();
    await expect(recoverQuorum({ ...options, lost })).rejects.toMatchObject({
      code,
      message: expect.stringMatching(message),
    });
    expect(await stored()).toEqual(before);
  });

  it('is refused while the agent holds the log', async () => {
    const store = await open();
    await expect(recoverQuorum(options)).rejects.toMatchObject({
      hint: 'stop it first: systemctl stop holdfast',
    });
    await store.close();
  });
});

describe('a majority whose logs are damaged', () => {
  let segment: string;
  beforeEach(() => {
    segment = join(options.directories.state, 'log/segments/log-00000001');
    options = { ...options, lost: [], damaged: ['alpha', 'bravo'] };
  });

  async function damageLastWrite(): Promise<void> {
    const store = await open();
    store.write(1, {
      raft: { term: 4, commit: 10, append: [{ index: 11, term: 4, kind: 'no-op' }] },
    });
    await store.close();
    flipBit(segment, recordBytes(segment) - 1);
  }

  async function expectAllAreMembers(): Promise<void> {
    const { snapshot, condition } = await stored();
    expect(condition).toBeUndefined();
    expect(snapshot?.configuration).toEqual({ voters: [alpha], learners: [bravo, charlie, delta] });
    expect(snapshot?.index).toBeGreaterThan(1_000_000);
  }

  it('continues with the whole log of this node, and removes no node', async () => {
    await recoverQuorum({ ...options, damaged: ['bravo', 'charlie'] });
    await expectAllAreMembers();
  });

  it.each(['in its place', 'moved aside by an agent'])(
    'continues with the readable part of a log that is %s, and keeps its files',
    async (where) => {
      await damageLastWrite();
      if (where !== 'in its place') await (await open('openToRepair')).close();
      const report = await recoverQuorum(options);
      expect(report).toMatchObject({ lastIndex: 10, damage: expect.stringContaining(segment) });
      expect(readdirSync(join(report.backup ?? '', 'segments'))).toContain('log-00000001');
      await expectAllAreMembers();
    },
  );

  it('loses nothing if only the first bytes of a segment are damaged', async () => {
    flipBit(segment, 0);
    expect(await recoverQuorum(options)).toMatchObject({ changed: true, lastIndex: 10 });
  });

  it('does not use a damaged log unless its node is named', async () => {
    await damageLastWrite();
    const others = { ...options, damaged: ['bravo', 'charlie'] };
    await expect(recoverQuorum(others)).rejects.toMatchObject({ code: 'unsafe' });
    expect(readdirSync(options.directories.state)).toEqual(['log']);
  });

  it('is refused for a whole log, for a minority, and if nothing can be read', async () => {
    await expect(recoverQuorum(options)).rejects.toThrow('its log is not damaged');
    await expect(recoverQuorum({ ...options, damaged: ['bravo'] })).rejects.toThrow(
      'have a quorum',
    );
    rmSync(segment);
    await expect(recoverQuorum(options)).rejects.toThrow('no part of it can be used');
  });
});
