import { readFileSync } from 'node:fs';
import { localManager } from '../../model/package-manager/managers.ts';
import {
  parseRepository,
  parseVersions,
  withoutRevision,
} from '../../model/package-manager/package-manager.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { UserError } from '../user-error.ts';

const REFRESH_MS = 300_000;
const SHOWN_MAX = 5;

/** The version with its revision that `--to` means, by the repository of this node. */
export async function repositoryVersion(wanted: string): Promise<string> {
  if (!/^(?:latest|\d+\.\d+\.\d+(?:-\d+)?)$/.test(wanted)) {
    const message = `--to: '${wanted}' is not a version`;
    throw new UserError('bad-request', message, '--to latest, or --to 0.2.1300');
  }
  const manager = localManager(readFileSync);
  const sh = (script: string): ReturnType<typeof runProgram> =>
    runProgram(['/bin/sh', '-c', script], { timeoutMs: REFRESH_MS, env: { LC_ALL: 'C' } });
  const repository = parseRepository((await sh(manager.showRepository)).stdout);
  if (repository === undefined) {
    const hint =
      'use --package FILE, or add it to all nodes: /usr/share/doc/holdfast/guides/repository.md';
    throw new UserError('no-input', 'this node has no repository of holdfast', hint);
  }
  const { exitCode, stderr } = await sh(manager.refreshRepository);
  if (exitCode !== 0) {
    const message = `the repository ${repository.url} cannot be read:\n${stderr.trim()}`;
    throw new UserError('unavailable', message, 'run it as root, and check the web server');
  }
  const versions = parseVersions((await sh(manager.listVersions)).stdout);
  const found = versions.find((it) => ['latest', it, withoutRevision(it)].includes(wanted));
  if (found !== undefined) return found;
  const message = `${repository.url} has no version ${wanted} for this node`;
  const hint = `it has: ${versions.slice(0, SHOWN_MAX).join(', ') || 'none'}`;
  throw new UserError('not-found', message, hint);
}
