import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { downloadPackage } from '../../lab/debian-package.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { installPatroni, patronictl } from '../services/patroni.ts';
import { testPatroniFaults } from './patroni-faults.ts';
import { protectedEtcd } from './protected-etcd.ts';

const directory = mkdtempSync(join(tmpdir(), 'patroni-4-'));
let deb: string;

beforeAll(async () => {
  deb = await downloadPackage('trixie', 'patroni', directory);
});
afterAll(() => removeScratch(directory));

// Unlike that of Debian 12, this Patroni sends nested transactions.
testPatroniFaults({
  ...protectedEtcd,
  name: 'etcd-pg4',
  async prepare(host): Promise<void> {
    await protectedEtcd.prepare?.(host);
    await installPatroni(host, deb);
  },
  async check(primary): Promise<void> {
    expect(await patronictl(primary, 'version', 'shop', primary.name)).toMatch(/Patroni 4\./);
  },
});
