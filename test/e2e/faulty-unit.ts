import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { projectRoot } from '../lab/project.ts';
import type { Unit } from '../lab/unit.ts';
import { agentUnit } from './cluster.ts';

const library = join(projectRoot, '.cache', 'call-faults.so');
let isBuilt = false;

/** The unit of holdfast with the faults of `call-faults.c`. */
export async function faultyUnit(): Promise<Unit> {
  if (!isBuilt) build();
  const unit = await agentUnit();
  return { ...unit, env: { ...unit.env, LD_PRELOAD: library } };
}

/** Replaces the file as a whole, because the hosts of another test may have loaded it. */
function build(): void {
  const fresh = `${library}.${process.pid}`;
  mkdirSync(dirname(library), { recursive: true });
  const source = join(import.meta.dirname, 'call-faults.c');
  execFileSync('gcc', ['-shared', '-fPIC', '-o', fresh, source, '-ldl']);
  renameSync(fresh, library);
  isBuilt = true;
}
