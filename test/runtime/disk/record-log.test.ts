import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Entry, RaftSnapshot, SnapshotFile } from '../../../src/core/raft/entry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { DiskError } from '../../../src/runtime/disk/disk-error.ts';
import { RecordLog } from '../../../src/runtime/disk/record-log.ts';
import type {
  RecordLogSettings,
  RecordWrite,
  StoredRecords,
} from '../../../src/runtime/disk/record-log-contract.ts';
import { fc } from '../../properties.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { until } from '../net/until.ts';
import { flipBit } from './damage.ts';

const identity = {
  clusterUuid: 'c1b8b6a2-0000-4000-8000-000000000001',
  node: nodeId('alpha'),
  group: 1,
};
const configuration = { voters: [nodeId('alpha'), nodeId('beta')], learners: [] };
const SEGMENT_BYTES = 4096;

let directory = '';
const logs: RecordLog[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-records-'));
});

afterEach(async () => {
  for (const log of logs.splice(0)) await log.close();
  removeScratch(directory);
});

interface Opened {
  readonly log: RecordLog;
  readonly stored: StoredRecords | undefined;
  readonly written: () => number;
}

async function open(options: Partial<RecordLogSettings> = {}): Promise<Opened> {
  let written = 0;
  const [log, stored] = await RecordLog.open({
    directory,
    identity,
    segmentBytes: SEGMENT_BYTES,
    lockWaitMs: 0,
    onWritten: (ticket) => {
      written = ticket;
    },
    onTrouble: (error) => {
      throw error;
    },
    onRecovered: () => undefined,
    ...options,
  });
  logs.push(log);
  return { log, stored, written: () => written };
}

async function close(log: RecordLog): Promise<void> {
  logs.splice(logs.indexOf(log), 1);
  await log.close();
}

/** Opens the log, gives it these writes one after the other, and closes it. */
async function write(...writes: readonly RecordWrite[]): Promise<void> {
  const { log, written } = await open();
  for (const [i, one] of writes.entries()) {
    log.write(i + 1, one);
    await until(() => written() === i + 1);
  }
  await close(log);
}

async function stored(): Promise<StoredRecords | undefined> {
  const opened = await open();
  await close(opened.log);
  return opened.stored;
}

async function refusal(options: Partial<RecordLogSettings> = {}): Promise<DiskError> {
  return open(options).then(
    () => expect.fail('the log was opened'),
    (error: DiskError) => error,
  );
}

function command(index: number, text = `command ${index}`, term = 1): Entry {
  return { index, term, kind: 'command', command: Buffer.from(text) };
}

/** Commands as texts, to compare them. */
function textsOf(records: StoredRecords | undefined): readonly string[] | undefined {
  return records?.entries.map((entry) =>
    entry.kind === 'command' ? String(entry.command) : entry.kind,
  );
}

function snapshotOf(index: number, data: SnapshotFile): RaftSnapshot<SnapshotFile> {
  return { index, term: 1, configuration, configurationIndex: 1, data };
}

function names(pattern: RegExp): readonly string[] {
  return readdirSync(directory).filter((name) => pattern.test(name));
}

describe('a log of records', () => {
  it('returns what was written, and says when it begins', async () => {
    const { log, stored: before, written } = await open();
    expect(before).toBeUndefined();
    const first: Entry = { index: 1, term: 1, kind: 'configuration', configuration };
    log.write(1, { term: 1, votedFor: nodeId('beta'), commit: 0 });
    log.write(2, { term: 1, votedFor: nodeId('beta'), commit: 0, append: [first, command(2)] });
    log.write(3, { term: 3, commit: 1, append: [{ index: 3, term: 3, kind: 'no-op' }] });
    await until(() => written() === 3);
    await close(log);
    const after = await stored();
    expect(after).toMatchObject({ term: 3, commit: 1 });
    expect(after?.votedFor).toBeUndefined();
    expect(after?.entries[0]).toEqual(first);
    expect(textsOf(after)).toEqual(['configuration', 'command 2', 'no-op']);
  });

  it('keeps what any sequence of writes leaves, over many segments and restarts', async () => {
    const step = fc.record({
      term: fc.integer({ min: 1, max: 2 ** 40 }),
      commit: fc.nat(),
      count: fc.integer({ min: 0, max: 9 }),
      bytes: fc.integer({ min: 0, max: 1500 }),
      truncated: fc.integer({ min: 0, max: 3 }),
      restarts: fc.boolean(),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 20 }), async (steps) => {
        removeScratch(directory);
        let expected: string[] = [];
        let opened = await open();
        for (const [i, { term, commit, count, bytes, truncated, restarts }] of steps.entries()) {
          const kept = Math.max(0, expected.length - truncated);
          const added = Array.from({ length: count }, (_, j) => `${i}.${j}${'x'.repeat(bytes)}`);
          expected = [...expected.slice(0, kept), ...added];
          opened.log.write(i + 1, {
            term,
            commit,
            truncateFrom: kept + 1,
            append: added.map((text, j) => command(kept + 1 + j, text, term)),
          });
          if (!restarts) continue;
          await close(opened.log);
          opened = await open();
          expect(opened.stored).toMatchObject({ term, commit });
          expect(textsOf(opened.stored)).toEqual(expected);
        }
        await close(opened.log);
      }),
      { numRuns: 30 },
    );
  });

  it('is read from the disk, not from the page cache, after a write has failed', async () => {
    await write({ term: 1, commit: 0, append: [command(1)] });
    const failedSyncMark = join(directory, '..', `failed-write-${process.pid}`);
    writeFileSync(failedSyncMark, '');
    const again = await open({ failedSyncMark });
    expect(textsOf(again.stored)).toEqual(['command 1']);
    expect(existsSync(failedSyncMark)).toBe(false);
  });

  it('is opened by one process only', async () => {
    await open();
    const error = await refusal();
    expect(error.kind).toBe('in-use');
    expect(error.message).toContain('another process has it open; stop that process first');
  });

  it('is not used for another node, and begins again for another group', async () => {
    await write({ term: 1, commit: 0, append: [command(1)] });
    const other = { ...identity, node: nodeId('beta') };
    expect((await refusal({ identity: other })).message).toContain('it belongs to node alpha');
    const { log, stored: before } = await open({ identity: { ...identity, group: 2 } });
    expect(before).toBeUndefined();
    await close(log);
    expect(await open({ identity: { ...identity, group: 2 } })).toMatchObject({
      stored: { term: 0, entries: [] },
    });
  });
});

describe('a log that was interrupted', () => {
  const first = { term: 1, commit: 0, append: [command(1), command(2)] };
  const last = { term: 2, commit: 1, append: [command(3, 'the last one', 2)] };

  /** The file `end` as it was before the last write. */
  let endBefore = Buffer.alloc(0);

  /** The power fails during the last write. */
  function interrupt(): void {
    writeFileSync(join(directory, 'end'), endBefore);
  }

  /** Where the last record begins and ends in the only segment. */
  async function writeBoth(): Promise<readonly [path: string, from: number, to: number]> {
    await write(first);
    const path = join(directory, 'log-00000001');
    endBefore = readFileSync(join(directory, 'end'));
    await write(last);
    const after = readFileSync(path);
    const from = after.lastIndexOf(after.subarray(0, 8));
    return [path, from, from + 16 + after.readUInt32BE(from + 8)];
  }

  it('loses at most the write that was not finished, wherever it was cut', async () => {
    const [path, from, to] = await writeBoth();
    const whole = readFileSync(path);
    expect(to - from).toBeGreaterThan(40);
    for (let cut = from; cut <= to; cut += 1) {
      interrupt();
      // The rest of the space is still as it was before the write; or the file system has lost it.
      if (cut % 2 === 0) truncateSync(path, cut);
      else
        writeFileSync(path, Buffer.concat([whole.subarray(0, cut), Buffer.alloc(SEGMENT_BYTES)]));
      const found = await stored();
      const expected = ['command 1', 'command 2', ...(cut === to ? ['the last one'] : [])];
      expect(textsOf(found), `cut at byte ${cut}`).toEqual(expected);
      expect(found?.term).toBe(cut === to ? 2 : 1);
      writeFileSync(path, whole);
    }
  });

  it('continues after such a write', async () => {
    const [path, from] = await writeBoth();
    interrupt();
    truncateSync(path, from + 20);
    await write(last, { term: 2, commit: 3, append: [command(4)] });
    expect(textsOf(await stored())).toEqual([
      'command 1',
      'command 2',
      'the last one',
      'command 4',
    ]);
  });

  it('is refused if data before the last write changed', async () => {
    const [path, from] = await writeBoth();
    const data = readFileSync(path);
    data[from - 1] = (data[from - 1] ?? 0) ^ 1;
    writeFileSync(path, data);
    const error = await refusal();
    expect(error.kind).toBe('corrupt');
    expect(error.message).toMatch(
      /log-00000001: the record at byte \d+ is damaged.*from the other servers/,
    );
  });

  it('is refused if an earlier segment is damaged or missing', async () => {
    const large = 'x'.repeat(3000);
    await write(
      ...[1, 2, 3, 4].map((index) => ({ term: 1, commit: 0, append: [command(index, large)] })),
    );
    const [second = ''] = names(/^log-/).slice(1);
    const copy = mkdtempSync(join(tmpdir(), 'holdfast-copy-'));
    cpSync(directory, copy, { recursive: true });
    truncateSync(join(directory, second), 3000);
    expect((await refusal()).message).toContain(`${second}: only `);
    rmSync(join(directory, second));
    expect((await refusal()).message).toContain(`${second}: it is missing`);
    rmSync(copy, { recursive: true });
  });
});

describe('snapshots of a log of records', () => {
  const pieces = Array.from({ length: 40 }, (_, i) => Buffer.alloc(20_000, i));

  async function writeSnapshot(log: RecordLog): Promise<SnapshotFile> {
    const writer = await log.createSnapshot();
    for (const piece of pieces) await writer.write(piece);
    return writer.finish();
  }

  async function contentOf(log: RecordLog, file: SnapshotFile): Promise<Buffer> {
    const read: Uint8Array[] = [];
    for await (const piece of log.readSnapshot(file)) read.push(piece);
    return Buffer.concat(read);
  }

  it('replace the segments before them, and are there after a restart', async () => {
    const { log, written } = await open();
    const count = 60;
    for (let index = 1; index <= count; index += 1) {
      log.write(index, { term: 1, commit: 0, append: [command(index, 'x'.repeat(1000))] });
      await until(() => written() === index);
    }
    expect(names(/^log-/).length).toBeGreaterThan(15);
    const file = await writeSnapshot(log);
    const snapshot = snapshotOf(50, file);
    log.write(count + 1, { term: 1, commit: 55, snapshot, discardBefore: 48 });
    await until(() => names(/^log-/).length < 8);
    await close(log);
    expect(names(/^spare-/).length).toBeLessThan(6);
    const after = await open();
    expect(after.stored?.snapshot).toEqual(snapshot);
    expect(after.stored?.entries.map(({ index }) => index)).toEqual(
      Array.from({ length: 13 }, (_, i) => 48 + i),
    );
    expect(await contentOf(after.log, file)).toEqual(Buffer.concat(pieces));
  });

  it('reach another server in parts of any size', async () => {
    const { log } = await open();
    const file = await writeSnapshot(log);
    const other = mkdtempSync(join(tmpdir(), 'holdfast-records-'));
    const follower = await open({ directory: other });
    const received = { name: 'received-50-1', bytes: file.bytes };
    for (let offset = 0, ticket = 1; offset < file.bytes; offset += 77_777, ticket += 1) {
      const length = Math.min(77_777, file.bytes - offset);
      const bytes = await log.readPart(file, offset, length);
      const isLast = offset + length === file.bytes;
      follower.log.write(ticket, {
        term: 1,
        commit: 0,
        piece: { file: received.name, offset, bytes },
        ...(isLast
          ? { snapshot: snapshotOf(50, received), discardBefore: 51, truncateFrom: 1 }
          : {}),
      });
      await until(() => follower.written() === ticket);
    }
    expect(await contentOf(follower.log, received)).toEqual(Buffer.concat(pieces));
    follower.log.write(99, { term: 1, commit: 51, append: [command(51)] });
    await close(follower.log);
    const again = await open({ directory: other });
    expect(again.stored).toMatchObject({ snapshot: { index: 50 }, entries: [{ index: 51 }] });
    await close(again.log);
    rmSync(other, { recursive: true });
  });

  it('reach no other server if they are damaged', async () => {
    const { log } = await open();
    const file = await writeSnapshot(log);
    flipBit(join(directory, `snapshot-${file.name}`), 400_000);
    await expect(log.readPart(file, 0, 100)).rejects.toMatchObject({ kind: 'corrupt' });
    await expect(log.readPart(file, 100, 100)).rejects.toMatchObject({ kind: 'corrupt' });
  });

  it('are removed when they are released, or not finished before the process ended', async () => {
    const { log } = await open();
    const file = await writeSnapshot(log);
    log.write(1, { term: 1, commit: 1, append: [command(1)] });
    log.write(2, { term: 1, commit: 1, snapshot: snapshotOf(1, file), discardBefore: 1 });
    const next = await writeSnapshot(log);
    log.write(3, { term: 1, commit: 1, snapshot: snapshotOf(1, next), discardBefore: 1 });
    log.release(file.name);
    await until(() => names(/^snapshot-/).length === 1);
    const unfinished = await log.createSnapshot();
    await unfinished.write(Buffer.alloc(300_000));
    const abandoned = await log.createSnapshot();
    await abandoned.abandon();
    expect(names(/^snapshot-/)).toHaveLength(2);
    await close(log);
    await stored();
    expect(names(/^snapshot-/)).toEqual([`snapshot-${next.name}`]);
    await unfinished.abandon();
  });

  it('are refused if they are damaged or missing', async () => {
    const { log } = await open();
    const file = await writeSnapshot(log);
    log.write(1, { term: 1, commit: 1, append: [command(1)] });
    log.write(2, { term: 1, commit: 1, snapshot: snapshotOf(1, file), discardBefore: 1 });
    await close(log);
    const path = join(directory, `snapshot-${file.name}`);
    const data = readFileSync(path);
    data[400_000] = 255;
    writeFileSync(path, data);
    expect((await refusal()).message).toContain(`${path}: changed at byte`);
    truncateSync(path, 100);
    expect((await refusal()).message).toContain(`it does not have its ${file.bytes} bytes`);
  });
});
