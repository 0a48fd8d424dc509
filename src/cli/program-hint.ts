import { readFileSync } from 'node:fs';
import type { ProgramError } from '../base/program-end.ts';
import { localManager } from '../model/package-manager/managers.ts';

/** Debian packages that are not named after their program. */
const packages: Readonly<Record<string, string>> = { ssh: 'openssh-client', xz: 'xz-utils' };

/** A command that helps on this host with a program that has failed. */
export function programHint({ end }: ProgramError): string {
  const [program = ''] = end.argv;
  return end.kind === 'missing'
    ? localManager(readFileSync).hint(packages[program] ?? program)
    : `to see why, run: ${end.argv.join(' ')}`;
}
