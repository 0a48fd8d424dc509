import { existsSync, realpathSync } from 'node:fs';
import { runProgram } from '../programs/run-program.ts';
import { UserError } from './user-error.ts';

export interface PackageFile {
  /** Absolute, without links. */
  readonly file: string;
  /** Version of the program in it, without Debian's revision. */
  readonly version: string;
  /** For a .deb: its version as dpkg names it, with the revision. */
  readonly debian: string | undefined;
}

/** Reads which version a .deb or a tarball of holdfast holds. */
export async function readPackageFile(path: string): Promise<PackageFile> {
  if (!existsSync(path)) throw new UserError('no-input', `there is no file ${path}`);
  const file = realpathSync(path);
  const debian = file.endsWith('.deb') ? await debVersion(file) : undefined;
  const version = debian?.replace(/-[^-]*$/, '') ?? (await tarballVersion(file));
  if (version !== undefined) return { file, version, debian };
  const hint = 'use the .deb package of holdfast, or its tarball for Linux';
  throw new UserError('invalid-config', `${path} is not a package of holdfast`, hint);
}

/** Throws for the versions before 0.2, which all call themselves 0.1.0: they read only format 1 of the log. */
export function refuseFormerLog({ version }: PackageFile): void {
  if (!version.startsWith('0.1.')) return;
  const message = `version ${version} cannot read the log of an upgraded node, which has format 2, and would not start`;
  const hint = 'see "Downgrade" in /usr/share/doc/holdfast/operations.md';
  throw new UserError('bad-request', message, hint);
}

async function debVersion(file: string): Promise<string | undefined> {
  const { stdout } = await runProgram(['dpkg-deb', '-f', file, 'Package', 'Version']);
  const [name, version] = stdout.split('\n').map((line) => line.replace(/^\w+: /, ''));
  return name === 'holdfast' ? version : undefined;
}

async function tarballVersion(file: string): Promise<string | undefined> {
  const { stdout } = await runProgram(['tar', '-tzf', file]);
  return /^holdfast-(\d[^/]*)\//.exec(stdout)?.[1];
}
