import { existsSync, realpathSync } from 'node:fs';
import { withoutRevision } from '../../model/package-manager/package-manager.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { UserError } from '../user-error.ts';

/** The package to upgrade to. */
export interface UpgradePackage {
  /** Absolute, without links. Undefined: each node has it in its repository. */
  readonly file: string | undefined;
  /** Version of the program in it, without a revision. */
  readonly version: string;
  /** For a deb or rpm: its version with the revision. */
  readonly build: string | undefined;
  /** The hosts that can install the file; undefined: not known, or all. */
  readonly format?: 'deb' | 'rpm' | undefined;
  readonly architecture?: string | undefined;
}

/** Reads which version a deb, an rpm or a tarball of holdfast holds. */
export async function readPackageFile(path: string): Promise<UpgradePackage> {
  if (!existsSync(path)) throw new UserError('no-input', `there is no file ${path}`);
  const file = realpathSync(path);
  const { packageAbout } = await import('../../provision/remote/package-file.ts');
  const about = packageAbout(file);
  if (about !== undefined && about.kind !== 'tarball' && file.endsWith(`.${about.kind}`)) {
    const { kind: format, version: build, architecture } = about;
    return { file, version: withoutRevision(build), build, format, architecture };
  }
  const version = await tarballVersion(file);
  if (version !== undefined)
    return { file, version, build: undefined, architecture: about?.architecture };
  const hint = 'use the .deb or .rpm package of holdfast, or its tarball for Linux';
  throw new UserError('invalid-config', `${path} is not a package of holdfast`, hint);
}

/** Throws for the versions before 0.2, which all call themselves 0.1.0: they read only format 1 of the log. */
export function refuseFormerLog({ version }: UpgradePackage): void {
  if (!version.startsWith('0.1.')) return;
  const message = `version ${version} cannot read the log of an upgraded node, which has format 2, and would not start`;
  const hint = 'see "Going back" in /usr/share/doc/holdfast/guides/upgrade.md';
  throw new UserError('bad-request', message, hint);
}

async function tarballVersion(file: string): Promise<string | undefined> {
  const { stdout } = await runProgram(['tar', '-tzf', file]);
  return /^holdfast-(\d[^/]*)\//.exec(stdout)?.[1];
}
