import { expect, test } from 'vitest';
import { SimDisk } from './sim-disk.ts';

const write = { term: 1, commit: 0 };

test('the file of the former snapshot is there until the write that replaces it is on disk', () => {
  const disk = new SimDisk();
  const { name } = disk.addFile([Buffer.from('tree')]);
  disk.write(1, write);
  disk.release(name);
  expect(disk.read(name, 0, 4).toString()).toBe('tree');
  disk.synced(1);
  expect(() => disk.read(name, 0, 4)).toThrow('no file');
});

test('a crash before that keeps it', () => {
  const disk = new SimDisk();
  const { name } = disk.addFile([Buffer.from('tree')]);
  disk.write(1, write);
  disk.release(name);
  disk.crash(() => 0);
  expect(disk.read(name, 0, 4).toString()).toBe('tree');
});
