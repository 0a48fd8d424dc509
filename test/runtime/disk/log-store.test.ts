import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Entry, RaftSnapshot } from '../../../src/core/raft/entry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { DiskError } from '../../../src/runtime/disk/disk-error.ts';
import type { LogWrite } from '../../../src/runtime/disk/log-contract.ts';
import { nodeLog } from '../../../src/runtime/disk/log-kinds.ts';
import { type LogSettings, LogStore } from '../../../src/runtime/disk/log-store.ts';
import { until } from '../net/until.ts';
import { identity } from './stored-state.ts';

let directory = '';
const stores: LogStore[] = [];
beforeEach(async () => {
  directory = join(mkdtempSync(join(tmpdir(), 'holdfast-log-')), 'state');
  await LogStore.create(directory, identity, { floor: 0 });
});
afterEach(async () => {
  for (const store of stores.splice(0)) await store.close();
  rmSync(join(directory, '..'), { recursive: true, force: true });
});

interface Opened {
  readonly store: LogStore;
  readonly written: number[];
  readonly troubles: (readonly [DiskError, boolean])[];
  readonly recoveries: number[];
  /** Resolves when the write with this ticket is durable. */
  readonly done: (ticket: number) => Promise<unknown>;
}

async function open(settings: Partial<LogSettings> = {}): Promise<Opened> {
  const written: number[] = [];
  const troubles: (readonly [DiskError, boolean])[] = [];
  const recoveries: number[] = [];
  const store = await LogStore.open({
    directory,
    identity,
    lockWaitMs: 0,
    onWritten: (ticket) => written.push(ticket),
    onTrouble: (error, final) => troubles.push([error, final]),
    onRecovered: () => recoveries.push(written.length),
    ...settings,
  });
  stores.push(store);
  return { store, written, troubles, recoveries, done: (t) => until(() => written.includes(t)) };
}

function command(index: number, text = 'x', term = 1): Entry {
  return { index, term, kind: 'command', command: { text } };
}

function appending(...entries: Entry[]): LogWrite {
  return { raft: { term: entries.at(-1)?.term ?? 1, commit: 0, append: entries } };
}

/** Writes, closes, and opens again. */
async function reopened(...writes: LogWrite[]): Promise<Opened> {
  const { store, written } = await open();
  for (const [i, write] of writes.entries()) store.write(i, write);
  await store.close();
  expect(written).toEqual(writes.map((_, i) => i));
  return open();
}

const snapshot: RaftSnapshot = {
  index: 7,
  term: 2,
  configuration: { voters: [nodeId('alpha'), nodeId('beta')], learners: [] },
  configurationIndex: 3,
  data: JSON.stringify({ big: 'é'.repeat(500_000) }),
};

describe('log store', () => {
  it('reads from the disk, not from the page cache, after a sync has failed', async () => {
    const { store, done } = await open();
    store.write(1, appending(command(1)));
    await done(1);
    await store.close();
    const failedSyncMark = join(directory, '..', 'failed-sync');
    writeFileSync(failedSyncMark, '');
    const again = await open({ failedSyncMark });
    expect(again.store.state.entries).toEqual([command(1)]);
    expect(existsSync(failedSyncMark)).toBe(false);
  });

  it('stays shut after a failed sync as long as the disk cannot be read again', async () => {
    const { store } = await open();
    await store.close();
    const failedSyncMark = join(directory, '..', 'failed-sync');
    writeFileSync(failedSyncMark, '');
    // The kernel refuses to sync a file of /proc.
    symlinkSync('/proc/version', join(directory, 'unsyncable'));
    await expect(open({ failedSyncMark })).rejects.toThrow('cannot be read from the disk again');
    expect(existsSync(failedSyncMark)).toBe(true);
  });

  it('is empty when it was just made', async () => {
    const { store } = await open();
    expect(store.state).toEqual({
      term: 0,
      votedFor: undefined,
      commit: 0,
      snapshot: undefined,
      entries: [],
      promises: [],
      floor: 0,
      detectMaxMs: 0,
    });
  });

  it('gives back term, vote, commit, entries, promises and floor', async () => {
    const promise = { node: nodeId('beta'), incarnation: 4, term: 2, round: 1 };
    const { store } = await reopened(
      { raft: { term: 2, votedFor: nodeId('beta'), commit: 0 } },
      appending(command(1), command(2, 'ü', 2)),
      { raft: { term: 3, votedFor: nodeId('alpha'), commit: 2 }, promises: [promise], floor: 2 },
      {
        promises: [
          { ...promise, node: nodeId('gamma') },
          { ...promise, round: 2 },
        ],
      },
      { promises: [{ ...promise, round: 2 }] },
    );
    expect(store.state).toMatchObject({
      term: 3,
      votedFor: 'alpha',
      commit: 2,
      entries: [command(1), command(2, 'ü', 2)],
      promises: [{ ...promise, round: 2 }],
      floor: 2,
    });
  });

  it('forgets the vote when a write has none', async () => {
    const { store } = await reopened(
      { raft: { term: 2, votedFor: nodeId('beta'), commit: 0 } },
      { raft: { term: 3, commit: 0 } },
    );
    expect(store.state).toMatchObject({ term: 3, votedFor: undefined });
  });

  it('removes the tail that a new leader overwrites', async () => {
    const { store } = await reopened(appending(command(1), command(2), command(3)), {
      raft: { term: 4, commit: 1, truncateFrom: 2, append: [command(2, 'new', 4)] },
    });
    expect(store.state.entries).toEqual([command(1), command(2, 'new', 4)]);
  });

  it('replaces the snapshot in one step with the entries behind it', async () => {
    const { store } = await reopened(
      appending(command(1), command(2)),
      { raft: { term: 2, commit: 7, snapshot: { ...snapshot, index: 5 }, discardBefore: 6 } },
      { raft: { term: 2, commit: 7, snapshot, discardBefore: 8 } },
      appending(command(8, 'after', 2)),
    );
    expect(store.state.snapshot).toEqual(snapshot);
    expect(store.state.entries).toEqual([command(8, 'after', 2)]);
  });

  it('goes on behind a snapshot that fills an empty log', async () => {
    const { store } = await reopened(
      { raft: { term: 2, commit: 7, snapshot, truncateFrom: 1 } },
      appending(command(8, 'after', 2)),
    );
    expect(store.state.snapshot).toEqual(snapshot);
    expect(store.state.entries).toEqual([command(8, 'after', 2)]);
  });

  it.each([
    ['is shorter', 3],
    ['is longer', 12],
  ])('begins again behind the snapshot of a leader when its own log %s', async (_what, length) => {
    const own = Array.from({ length }, (_, i) => command(i + 1));
    const { store } = await reopened(
      appending(...own),
      { raft: { term: 3, commit: 7, snapshot, discardBefore: 8, truncateFrom: 1 } },
      appending(command(8, 'after', 3)),
      appending(command(9, 'and on', 3)),
    );
    expect(store.state.entries).toEqual([command(8, 'after', 3), command(9, 'and on', 3)]);
  });

  it('keeps a tail of entries before the snapshot', async () => {
    const entries = [1, 2, 3, 4, 5, 6, 7, 8].map((index) => command(index));
    const { store } = await reopened(appending(...entries), {
      raft: { term: 2, commit: 8, snapshot, discardBefore: 4 },
    });
    expect(store.state.entries.map(({ index }) => index)).toEqual([4, 5, 6, 7, 8]);
  });

  it('reports many outstanding writes in order', async () => {
    const { store, written, done } = await open();
    for (let i = 1; i <= 2000; i += 1) store.write(i, appending(command(i)));
    await done(2000);
    expect(written).toEqual(Array.from({ length: 2000 }, (_, i) => i + 1));
  });

  it('writes what is queued before it closes', async () => {
    const { store } = await open();
    for (let i = 1; i <= 100; i += 1) store.write(i, appending(command(i)));
    await store.close();
    expect((await open()).store.state.entries).toHaveLength(100);
  });

  it('lets nobody else read what it holds', async () => {
    const { store, done } = await open();
    store.write(1, appending(command(1)));
    await done(1);
    const modes = ['', 'log.db', 'segments', 'segments/log-00000001'].map(
      (n) => statSync(join(directory, n)).mode & 0o777,
    );
    expect(modes).toEqual([0o700, 0o600, 0o700, 0o600]);
  });

  it('refuses an entry that would leave a gap', async () => {
    const { store } = await open();
    store.write(1, appending(command(1)));
    expect(() => store.write(2, appending(command(3)))).toThrow('a gap in the log after entry 1');
  });

  it('keeps a value that a write leaves undefined, also in later segments', async () => {
    const large = 'x'.repeat(200_000);
    const { store, done } = await open();
    const unreported = [
      { report: 1, follows: 0, wallMs: 5, what: { kind: 'lease-ended' } },
    ] as never;
    store.write(0, { unreported });
    for (const index of [1, 2, 3]) {
      store.write(index, { ...appending(command(index, large)), unreported: undefined });
      await done(index);
    }
    store.write(4, { raft: { term: 2, commit: 7, snapshot, discardBefore: 8 } });
    await store.close();
    expect(segments()).toEqual(['log-00000003']);
    expect((await open()).store.state.unreported).toEqual(unreported);
  });

  it('stays small while it writes no entries, as without a quorum', async () => {
    const { store, done } = await open();
    store.write(0, appending(command(1)));
    const promise = { node: nodeId('b'.repeat(100_000)), incarnation: 4, term: 2 };
    for (let round = 1; round <= 20; round += 1) {
      store.write(round, { promises: [{ ...promise, round }] });
      await done(round);
    }
    await store.close();
    expect(segments()).toHaveLength(2);
    expect((await open()).store.state).toMatchObject({
      entries: [command(1)],
      promises: [{ round: 20 }],
    });
  });

  it('is copied with its content', async () => {
    const { store } = await reopened(appending(command(1)), {
      raft: { term: 2, commit: 7, snapshot, discardBefore: 8 },
    });
    const copy = join(directory, '..', 'copy');
    await store.copyTo(copy);
    expect((await open({ directory: copy })).store.state).toEqual(store.state);
  });
});

function segments(): readonly string[] {
  return readdirSync(join(directory, 'segments')).filter((name) => name.startsWith('log-'));
}

describe('log store, after a crash', () => {
  it('has everything that was acknowledged when its process is killed amid writes', async () => {
    for (let round = 0; round < 3; round += 1) {
      const writer = spawn(process.execPath, [
        join(import.meta.dirname, 'writer.ts'),
        ...[directory, identity.clusterUuid, identity.node],
      ]);
      let printed = '';
      writer.stdout.on('data', (chunk) => {
        printed += chunk;
        if (printed.length > 4000 + 3000 * round) writer.kill('SIGKILL');
      });
      const ended = once(writer, 'close');
      await ended;
      const lines = printed.slice(0, printed.lastIndexOf('\n')).split('\n').map(Number);
      const { store } = await open();
      const acknowledged = lines.at(-1) ?? 0;
      expect(acknowledged).toBeGreaterThan(100);
      expect(store.state.entries.length).toBeGreaterThanOrEqual(acknowledged);
      await store.close();
    }
  });
});

describe('log store, bad state directory', () => {
  it.each(['', 'segments'])('that has lost "%s" does not pass for a new one', async (name) => {
    rmSync(join(directory, name), { recursive: true });
    await expect(open()).rejects.toMatchObject({
      kind: 'missing',
      message: expect.stringContaining('there is no log'),
    });
  });

  it('of another node is refused', async () => {
    await expect(open({ identity: { ...identity, node: nodeId('beta') } })).rejects.toMatchObject({
      kind: 'foreign',
    });
  });

  it.each(['log-', 'snapshot-'])(
    'with a changed byte in %sN is refused, with the remedy for a node',
    async (prefix) => {
      const { store } = await reopened({ raft: { term: 2, commit: 7, snapshot } });
      await store.close();
      const name = readdirSync(join(directory, 'segments')).find((it) => it.startsWith(prefix));
      const path = join(directory, 'segments', name ?? '');
      writeFileSync(path, readFileSync(path).fill(1, 30, 31));
      await expect(open()).rejects.toMatchObject({
        kind: 'corrupt',
        message: expect.stringContaining('holdfast quorum recover'),
      });
    },
  );

  it('that is open already is refused', async () => {
    await open();
    await expect(open()).rejects.toMatchObject({ kind: 'in-use' });
  });
});

describe('log store, full disk', () => {
  it('acknowledges nothing that is not on disk, and says so once', async () => {
    const { store, written, troubles, recoveries } = await open({
      kind: { ...nodeLog, bytesMax: 400_000 },
    });
    const big = 'z'.repeat(50_000);
    for (let i = 1; i <= 20; i += 1) {
      store.write(i, appending(command(i, big)));
      await until(() => written.includes(i) || troubles.length > 0);
    }
    const [error, final] = await until(() => troubles[0]);
    expect([error.kind, final]).toEqual(['full', false]);
    const before = written.length;
    expect(before).toBe(7);
    expect(recoveries).toEqual([]);
    await store.close();
    const again = await open();
    expect(again.store.state.entries.length).toBe(before);
  });
});
