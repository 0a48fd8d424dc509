/** A repository as `npm run repository` makes it. */
export interface Repository {
  /** Without a slash at its end. */
  readonly url: string;
  /** The public key that signs it, in ASCII armor. */
  readonly key: string;
}

/** The holdfast to install: a file on the host, or a version from its repository; undefined: the newest. */
export type WantedBuild = { readonly file: string } | { readonly version: string | undefined };

export type PackageFormat = 'deb' | 'rpm';

/**
 * All that holdfast knows about the package manager of a distribution, as scripts of sh(1) for root. They ask no questions,
 * and wait for another installation. Callers name packages as Debian does.
 */
export interface PackageManager {
  readonly name: 'apt' | 'dnf' | 'zypper';
  readonly format: PackageFormat;
  /** What an administrator types to install packages. */
  hint(...packages: readonly string[]): string;
  /** What an administrator types to get the files of a package back, whether it is still installed or not. */
  restoreHint(name: string): string;
  /** What an administrator types to get the newest version of a package. */
  updateHint(name: string): string;
  /** What an administrator types to free disk space. */
  readonly cleanHint: string;
  /** The distribution's name of a package. */
  nameOf(debianName: string): string;
  /** Makes sure that the packages of the distribution are known. It never fails: they may not be needed. */
  readonly prepare: string;
  /** Replaces any other version, also a newer one. An upgrade adds no optional packages. */
  installHoldfast(build: WantedBuild, isUpgrade: boolean): string;
  /** `isMinimal`: without the packages that they recommend. */
  install(packages: readonly string[], isMinimal: boolean): string;
  remove(packages: readonly string[]): string;
  /** Prints `NAME VERSION` for each of these packages that is completely installed. */
  installed(packages: readonly string[]): string;
  addRepository(repository: Repository): string;
  readonly removeRepository: string;
  /** Prints the URL of the repository and its key on the following lines; nothing if the host has none. */
  readonly showRepository: string;
  /** Reads the index of the repository again. It fails if that is unreachable or not signed by the key. */
  readonly refreshRepository: string;
  /** Prints a text with all versions that the repository has for this host. */
  readonly listVersions: string;
}

/** Reads what `showRepository` prints. */
export function parseRepository(text: string): Repository | undefined {
  const [, url, key] = /^(\S+)\n(-----BEGIN PGP .*)$/s.exec(text) ?? [];
  return url === undefined || key === undefined ? undefined : { url, key };
}

/** Reads what `listVersions` prints: versions with their revision, the newest first. */
export function parseVersions(text: string): readonly string[] {
  const numbers = (version: string): readonly number[] => version.split(/[.-]/).map(Number);
  return [...new Set(text.match(/\b\d+\.\d+\.\d+-\d+\b/g))].sort((a, b) => {
    const older = numbers(a);
    const differences = numbers(b).map((number, i) => number - (older[i] ?? 0));
    return differences.find((difference) => difference !== 0) ?? 0;
  });
}

/** Whether a text is the version of a package with its revision, such as 0.2.1300-1. */
export function isPackageVersion(text: string): boolean {
  return /^\d{1,9}\.\d{1,9}\.\d{1,9}-\d{1,9}$/.test(text);
}

/** The version of the program in a package. */
export function withoutRevision(version: string): string {
  return version.replace(/-[^-]*$/, '');
}
