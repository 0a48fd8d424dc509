import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { initDisk, inspectDisk } from '../../../src/host-answers/init-fence-disks.ts';
import { SLOTS_MAX } from '../../../src/model/fencing/fence-disk.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { AREA_BYTES, BLOCK_BYTES } from '../../../src/runtime/fence/disk-blocks.ts';
import { FenceDisks } from '../../../src/runtime/fence/fence-disks.ts';
import { removeScratch } from '../../remove-scratch.ts';

const owner = { node: nodeId('alpha'), incarnation: 7, since: 3 };
const watch = { ...owner, watchdogMs: 5000 };
const order = { ...owner, by: nodeId('bravo'), id: 'a\\n $(b)' };

let directory: string;
let disk: string;
let disks: FenceDisks;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'fence-disks-'));
  disk = join(directory, 'a $disk');
  writeFileSync(disk, Buffer.alloc(AREA_BYTES));
  disks = new FenceDisks('ours');
});
afterEach(() => {
  disks.keepOnly([]);
  removeScratch(directory);
});

function put(text: string, at = 0): void {
  const bytes = readFileSync(disk);
  bytes.write(text, at, 'latin1');
  writeFileSync(disk, bytes);
}

describe('the slots of a disk', () => {
  test('keep what is written, up to the last one, for every node', async () => {
    initDisk(disk, 'ours');
    const slot = SLOTS_MAX - 1;
    await disks.access({ kind: 'write-watch', disk, slot, watch });
    await disks.access({ kind: 'write-order', disk, slot, order });
    const empty = { watch: undefined, order: undefined };
    expect(await disks.slots(disk, slot - 1, 2)).toEqual([empty, { watch, order }]);
    expect(readFileSync(disk)).toHaveLength(AREA_BYTES);
  });

  test.each([
    'holdfast-fence-disk 1 watch {"node":"alpha","incarnation":7,',
    'holdfast-fence-disk 1 watch {"node":"alpha","incarnation":7,"since":3,"watchdogMs":-1}\n',
    'holdfast-fence-disk 1 watch null\n',
    '\xff\xfe\n',
  ])('are empty if they contain %j', async (text) => {
    initDisk(disk, 'ours');
    put(text, BLOCK_BYTES);
    expect(await disks.slots(disk, 0, 1)).toEqual([{ watch: undefined, order: undefined }]);
  });

  test('cannot be read without the header of this cluster', async () => {
    expect(await disks.slots(disk, 0, 1)).toBe('it is not initialized');
    initDisk(disk, 'theirs');
    expect(await disks.slots(disk, 0, 1)).toBe('it belongs to another holdfast cluster');
  });

  test('are not created where the disk is missing', async () => {
    const missing = join(directory, 'missing');
    const answer = await disks.access({ kind: 'write-order', disk: missing, slot: 0, order });
    expect(answer).toMatchObject({ error: 'No such file or directory' });
    expect(existsSync(missing)).toBe(false);
  });

  test('can be read while another disk hangs', async () => {
    initDisk(disk, 'ours');
    const pipe = join(directory, 'hangs');
    execFileSync('mkfifo', [pipe]);
    const hanging = disks.slots(pipe, 0, 1);
    expect(await Promise.race([hanging, disks.slots(disk, 0, 1)])).toHaveLength(1);
    disks.keepOnly([disk]);
    expect(await hanging).toBe('it is no longer used');
  });
});

describe('before it is initialized, a disk', () => {
  test('is found to be empty, and afterwards ready', async () => {
    expect(await inspectDisk(disk, 'ours')).toEqual({ kind: 'empty' });
    expect(initDisk(disk, 'ours')).toBeUndefined();
    expect(await inspectDisk(disk, 'ours')).toEqual({ kind: 'ready' });
  });

  test.each([
    ['the header of sbd', () => put('SBD_SBD_\x02\xff')],
    ['another holdfast cluster', () => initDisk(disk, 'theirs')],
    ['a newer version', () => put('holdfast-fence-disk 2 header {}\n')],
    ['other data', () => put('x', AREA_BYTES - 1)],
    ['swap', () => execFileSync('/sbin/mkswap', [disk], { stdio: 'ignore' })],
  ])('is found to have data: %s', async (text, fill) => {
    fill();
    const reason = expect.stringContaining(text);
    expect(await inspectDisk(disk, 'ours')).toEqual({ kind: 'data', reason });
  });

  test('is found to be too small', async () => {
    truncateSync(disk, AREA_BYTES / 2);
    expect(await inspectDisk(disk, 'ours')).toEqual({
      kind: 'unusable',
      reason: 'it is too small',
    });
  });
});
