import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Entry } from '../../../src/core/raft/entry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { DiskError } from '../../../src/runtime/disk/disk-error.ts';
import { RecordLog } from '../../../src/runtime/disk/record-log.ts';
import type { RecordWrite } from '../../../src/runtime/disk/record-log-contract.ts';
import { readEnd } from '../../../src/runtime/disk/record-log-end.ts';
import { wholeSnapshot } from '../../../src/runtime/disk/snapshot-files.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { until } from '../net/until.ts';
import { flipBit, recordBytes } from './damage.ts';
import { inMemory } from './power-failures.ts';
import { identity } from './stored-state.ts';

let root = '';
let directory = '';
let expected: unknown;

function open(onWritten: () => void = () => {}): ReturnType<typeof RecordLog.open> {
  return RecordLog.open({
    directory,
    identity: { ...identity, group: 1 },
    segmentBytes: 512,
    needsLock: false,
    onWritten,
    onTrouble: (error) => expect.fail(error.message),
    onRecovered: () => {},
  });
}

async function content(): Promise<unknown> {
  const [log, stored] = await open();
  try {
    const file = stored?.snapshot?.data;
    return { stored, snapshot: file && (await Array.fromAsync(log.readSnapshot(file))) };
  } finally {
    await log.close();
  }
}

function entry(index: number): Entry {
  return { index, term: index, kind: 'command', command: Buffer.alloc(60, index) };
}

/** Three segments and a snapshot. The last write is a promise. */
beforeEach(async () => {
  root = mkdtempSync(join(inMemory, 'holdfast-damage-'));
  directory = join(root, 'log');
  const { piece, file: data } = wholeSnapshot(Buffer.from('the state after the first entry'));
  const configuration = { voters: [identity.node], learners: [] };
  const snapshot = { index: 1, term: 1, configuration, configurationIndex: 1, data };
  const votedFor = nodeId('beta');
  const writes: readonly RecordWrite[] = [
    { term: 2, commit: 0, append: [entry(1), entry(2)] },
    { term: 2, commit: 1, piece, snapshot, discardBefore: 2 },
    { term: 3, votedFor, commit: 2, append: [entry(3)] },
  ];
  let written = Promise.withResolvers<void>();
  const [log] = await open(() => written.resolve());
  for (const write of [...writes, { term: 3, votedFor, commit: 3, facts: { promise: 1 } }]) {
    written = Promise.withResolvers<void>();
    log.write(1, write);
    await written.promise;
  }
  await log.close();
  expected = await content();
});
afterEach(() => removeScratch(root));

function files(): readonly string[] {
  const names = readdirSync(directory).filter((name) => !name.startsWith('spare-'));
  return names.map((name) => join(directory, name));
}

function segments(): readonly string[] {
  return files().filter((path) => /log-\d+$/.test(path));
}

/** The bytes that count, and a few of the free space of a segment. */
function bytesOf(path: string): number {
  const { size } = statSync(path);
  return segments().includes(path) ? Math.min(size, recordBytes(path) + 20) : size;
}

/** What a start finds after this damage of one file, which is restored afterwards. */
async function outcome(path: string, damage: () => void): Promise<string> {
  const whole = readFileSync(path);
  damage();
  const found = await content().then(
    (state) => (isDeepStrictEqual(state, expected) ? 'same' : 'another state'),
    ({ kind, message }: DiskError) =>
      kind === 'corrupt' && message.startsWith(`${path}: `) ? 'refused' : message,
  );
  writeFileSync(path, whole);
  return found;
}

describe('a damaged log has the same state, or is refused with the name of the file', () => {
  test.each([
    ['one flipped bit', flipBit],
    ['a cut', truncateSync],
  ])('after %s at each byte of each file', { timeout: 60_000 }, async (_what, damage) => {
    expect(segments().length).toBeGreaterThan(2);
    const outcomes = new Map<string, string>();
    for (const path of files()) {
      for (let at = 0, bytes = bytesOf(path); at < bytes; at += 1) {
        outcomes.set(await outcome(path, () => damage(path, at)), `${path} at byte ${at}`);
      }
    }
    expect([...outcomes.keys()].sort(), [...outcomes].join('\n')).toEqual(['refused', 'same']);
  });

  test('if any one file is missing, or has only zeros', async () => {
    for (const path of files()) {
      expect(await outcome(path, () => rmSync(path)), path).toBe('refused');
      const zeros = Buffer.alloc(statSync(path).size);
      expect(await outcome(path, () => writeFileSync(path, zeros)), path).toBe('refused');
    }
  });

  test('if its last record has become zeros, as it was before the write', async () => {
    const path = segments().at(-1) ?? '';
    const data = readFileSync(path);
    const erased = data.fill(0, data.lastIndexOf(data.subarray(0, 8)));
    expect(await outcome(path, () => writeFileSync(path, erased))).toBe('refused');
  });

  test('if the newest segments are missing, or all of them', async () => {
    const newest = segments().at(-1);
    for (const path of segments().toReversed()) {
      rmSync(path);
      await expect(content()).rejects.toThrow(`${newest}: it is missing`);
    }
  });

  test('if the newest segment is missing together with the file that names it', async () => {
    for (const path of [segments().at(-1) ?? '', join(directory, 'end')]) rmSync(path);
    await expect(content()).rejects.toThrow(`${directory}/end: it is missing or damaged`);
  });

  test('if its process was killed after the last write', async () => {
    const before = await readEnd(directory);
    const [log] = await open();
    log.write(1, { term: 4, commit: 3 });
    const known = readFileSync(join(directory, 'end'));
    await until(() => !readFileSync(join(directory, 'end')).equals(known));
    cpSync(directory, join(root, 'killed'), { recursive: true, filter: (it) => !/spare/.test(it) });
    await log.close();
    directory = join(root, 'killed');
    expect(await readEnd(directory)).not.toEqual(before);
    const path = segments().at(-1) ?? '';
    expect(await outcome(path, () => flipBit(path, recordBytes(path) - 1))).toBe('refused');
  });
});
