import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bundle } from '../../build/bundle.ts';
import { projectRoot } from '../lab/project.ts';
import { removeScratch } from '../remove-scratch.ts';

/** Names the directory of the programs to the processes that vitest starts, one for each test file. */
const variable = 'HOLDFAST_TEST_PROGRAMS';
const cache: string = join(projectRoot, '.cache');
const ownDirectory: string = join(cache, `programs-${process.pid}`);

let built: Promise<string> | undefined;

/**
 * The directory of the programs that hosts run, as they are shipped: `heart.js`, `cli.js` and so on. They are built once
 * for a run of vitest, or of another program, and nothing changes them while hosts run them.
 */
export function builtPrograms(): Promise<string> {
  const given = process.env[variable];
  built ??= given === undefined ? build() : Promise.resolve(given);
  return built;
}

/** Called by vitest before the first test file (`globalSetup`). */
export async function setup(): Promise<void> {
  process.env[variable] = await builtPrograms();
}

/** Called by vitest after the last test file. */
export async function teardown(): Promise<void> {
  const directory = await builtPrograms();
  // The soak gives the same programs to all its pieces.
  if (directory !== ownDirectory) return;
  delete process.env[variable];
  removeScratch(directory);
}

async function build(): Promise<string> {
  removeLeftovers();
  await bundle(ownDirectory);
  return ownDirectory;
}

/** Removes what runs left that were killed. */
function removeLeftovers(): void {
  mkdirSync(cache, { recursive: true });
  for (const name of readdirSync(cache)) {
    const pid = /^programs-(\d+)$/.exec(name)?.[1];
    if (pid === undefined || existsSync(`/proc/${pid}`)) continue;
    rmSync(join(cache, name), { recursive: true, force: true });
  }
}
