import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { alteredPackage } from '../../lab/altered-package.ts';
import { currentPackage } from '../current-package.ts';
import { runFaults } from './random-faults.ts';

it('loses confirmed writes in the random faults if a primary continues without the log', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-unconsented-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const deb = await alteredPackage(
    await currentPackage(),
    directory,
    /exit 4; exit 1/,
    'exit 4; exit 4',
  );
  await expect(runFaults({ minutes: 20, only: ['partition'], deb })).rejects.toThrow(
    /lacks \d+ confirmed writes/,
  );
});
