import { mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type BackupContent, readBackup, writeBackup } from '../../src/cli/backup/backup-file.ts';
import { removeScratch } from '../remove-scratch.ts';

const content: BackupContent = {
  cluster: 'demo',
  clusterId: '0b0e7a52-6a0c-4f2e-9f0e-1f6f5c1b2a33',
  version: '0.1.0',
  configVersion: 7,
  wallMs: 1_795_000_000_000,
  config: 'cluster: demo # ours\n',
  kept: { '': { first: 'alpha' }, alpha: { score: '5' } },
  tickets: [{ ticket: 'site', state: 'granted' }],
  nodes: [{ node: 'alpha', vote: 'voter', addresses: ['net0=10.0.0.1:7400'] }],
};

let directory: string;
let file: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'backup-'));
  file = join(directory, 'demo.backup');
});
afterEach(() => removeScratch(directory));

it('is read as it was written, and is for its owner alone', () => {
  writeBackup(file, content);
  expect(readBackup(file)).toEqual(content);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

it('is refused when a single letter was changed', () => {
  writeBackup(file, content);
  writeFileSync(file, readFileSync(file, 'utf8').replace('# ours', '# Ours'));
  expect(() => readBackup(file)).toThrow(`${file} is damaged: its checksum does not match`);
});

it.each([
  ['nothing', '', 'is not a backup of a cluster'],
  ['another file', '{"kind": "state"}', 'is not a backup of a cluster'],
  [
    'another format',
    '{"kind": "holdfast-backup", "format": 9, "content": {}}',
    'has format 9, but this version reads only format 1',
  ],
])('is refused where it is %s', (_what, text, message) => {
  writeFileSync(file, text);
  expect(() => readBackup(file)).toThrow(message);
});

it('is refused where there is none, in words', () => {
  expect(() => readBackup(file)).toThrow(`${file} cannot be read: there is no such file`);
});
