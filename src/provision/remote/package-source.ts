import { readFileSync } from 'node:fs';
import { type Repository, withoutRevision } from '../../model/package-manager/package-manager.ts';
import { LocalError } from '../local-types.ts';
import type { HostFacts } from './host-facts.ts';
import { type PackageFile, readPackageFile } from './package-file.ts';

export interface RepositorySource extends Repository {
  readonly kind: 'repository';
  /** The version of the cluster, without a revision. Undefined: the newest. */
  readonly version: string | undefined;
}

/** Where a host gets holdfast from. */
export type PackageSource = PackageFile | RepositorySource;

export interface SourceFlags {
  readonly package: string | undefined;
  readonly repository: string | undefined;
  readonly 'repository-key': string | undefined;
}

/** The source that the flags name, if any. Throws a `LocalError`. */
export function readSource(flags: SourceFlags): PackageSource | undefined {
  const { package: file, repository: url, 'repository-key': keyFile } = flags;
  if (url === undefined && keyFile === undefined) {
    return file === undefined ? undefined : readPackageFile(file);
  }
  if (file !== undefined) {
    throw new LocalError('bad-request', '--package and --repository cannot be combined');
  }
  if (url === undefined || keyFile === undefined) {
    const message = '--repository and --repository-key are required together';
    const hint = 'the key is holdfast.asc of the repository; get it from a source that you trust';
    throw new LocalError('bad-request', message, hint);
  }
  // It goes into a file that all users can read, so it must not have a password.
  if (!/^(?:https?:\/\/[\w[]|file:\/\/\/)[\w.~:/%+[\]-]*$/.test(url)) {
    const message = '--repository: want an http, https or file URL without a user or query';
    throw new LocalError('bad-request', message, '--repository https://example.org/holdfast');
  }
  const key = readKey(keyFile);
  return { kind: 'repository', url: url.replace(/\/+$/, ''), key, version: undefined };
}

function readKey(file: string): string {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new LocalError('bad-request', `${file} cannot be read: ${why}`, undefined, cause);
  }
  // Only this block: a secret key in the same file must not reach the hosts.
  const block = /-----BEGIN PGP PUBLIC KEY BLOCK-----.+?-----END PGP PUBLIC KEY BLOCK-----/s;
  const [key] = block.exec(text) ?? [];
  if (key !== undefined) return `${key.replaceAll('\r', '')}\n`;
  const message = `${file} is not a public OpenPGP key in ASCII armor`;
  throw new LocalError('bad-request', message, 'gpg --armor --export ID > holdfast.asc');
}

/**
 * The source for one host: the given one, else the repository of the host if it lacks holdfast. A repository installs the
 * version of the cluster, not a newer one.
 */
export function sourceFor(
  { installed, repository }: HostFacts,
  given: PackageSource | undefined,
  version: string | undefined,
): PackageSource | undefined {
  if (given !== undefined) return given.kind === 'repository' ? { ...given, version } : given;
  if (installed !== undefined || repository === undefined) return undefined;
  return { kind: 'repository', ...repository, version };
}

/** The package of a working node is changed by an upgrade, one node after the other, and not here. */
export function mustInstall(facts: HostFacts, source: PackageSource | undefined): boolean {
  if (source === undefined) return false;
  if (facts.installed === undefined) return true;
  if (facts.member !== undefined) return false;
  if (source.kind !== 'repository') return facts.installed !== source.version;
  return source.version !== undefined && withoutRevision(facts.installed) !== source.version;
}
