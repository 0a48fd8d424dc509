import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makePackages } from '../../build/package.ts';

/** The Debian package of these sources: from the directory that `HOLDFAST_TEST_PACKAGES` names, or made once. */
export async function currentPackage(): Promise<string> {
  if (process.env.HOLDFAST_TEST_PACKAGES === undefined) {
    const outdir = mkdtempSync(join(tmpdir(), 'holdfast-packages-'));
    process.once('exit', () => rmSync(outdir, { recursive: true, force: true }));
    await makePackages({ outdir, formats: ['deb'], isFast: true });
    process.env.HOLDFAST_TEST_PACKAGES = outdir;
  }
  const directory = process.env.HOLDFAST_TEST_PACKAGES;
  const [name, ...others] = globSync('*.deb', { cwd: directory });
  if (name !== undefined && others.length === 0) return join(directory, name);
  throw new Error(`want one file *.deb in ${directory}`);
}

/** The global setup of vitest: all test files inherit the variable, and so share one package. */
export async function setup(): Promise<void> {
  await currentPackage();
}
