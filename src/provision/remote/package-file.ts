import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { gunzipSync, zstdDecompressSync } from 'node:zlib';
import { architectureOf } from '../../model/package-manager/managers.ts';
import { LocalError } from '../local-types.ts';
import { rpmHeader } from './rpm-header.ts';

/** A file that holds the programs. */
export interface PackageFile {
  readonly kind: 'deb' | 'rpm' | 'tarball';
  readonly file: string;
  /** For a package: with its revision. */
  readonly version: string;
  /** The architecture as Debian names it. */
  readonly architecture: string;
  readonly sha256: string;
}

/** Reads the metadata of a package without dpkg and rpm, because a workstation may not have them. Throws a `LocalError`. */
export function readPackageFile(file: string): PackageFile {
  const about = packageAbout(file);
  if (about !== undefined) return about;
  const hint = 'give the .deb, .rpm or .tar.gz of holdfast with its own name';
  throw new LocalError('bad-request', `${file} is not a package of holdfast`, hint);
}

/** The same; undefined for a file that is no package of holdfast. */
export function packageAbout(file: string): PackageFile | undefined {
  const bytes = readBytes(file);
  const sha256 = createHash('sha256').update(bytes).digest('hex');
  const tarball = /^holdfast-(.+)-linux-([a-z0-9]+)\.tar\.gz$/.exec(basename(file));
  const [, version, architecture] = tarball ?? [];
  if (version !== undefined && architecture !== undefined) {
    return { kind: 'tarball', file, version, architecture, sha256 };
  }
  const rpm = rpmHeader(bytes);
  if (rpm?.name === 'holdfast') {
    const about = {
      version: `${rpm.version}-${rpm.release}`,
      architecture: architectureOf(rpm.architecture),
    };
    return { kind: 'rpm', file, ...about, sha256 };
  }
  const control = controlOf(bytes);
  if (control?.get('Package') !== 'holdfast') return undefined;
  const field = (name: string): string => control.get(name) ?? '';
  const deb = { version: field('Version'), architecture: field('Architecture') };
  return { kind: 'deb', file, ...deb, sha256 };
}

function readBytes(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new LocalError('bad-request', `${file} cannot be read: ${why}`, undefined, cause);
  }
}

/** The fields of `control` in the archive `control.tar` of the archive (deb(5)). */
function controlOf(bytes: Buffer): ReadonlyMap<string, string> | undefined {
  try {
    for (const { name, data } of arMembers(bytes)) {
      if (!name.startsWith('control.tar')) continue;
      const text = tarMember(unpacked(name, data), 'control');
      if (text === undefined) return undefined;
      const fields = text.toString('utf8').matchAll(/^([A-Za-z-]+): (.*)$/gm);
      return new Map([...fields].map(([, key = '', value = '']) => [key, value]));
    }
  } catch {
    // An unreadable file is not a package.
  }
  return undefined;
}

function unpacked(name: string, data: Buffer): Buffer {
  if (name.endsWith('.gz')) return gunzipSync(data);
  return name.endsWith('.zst') ? zstdDecompressSync(data) : data;
}

/** ar(5): a magic line, then members with a header of 60 bytes, each at an even place. */
function* arMembers(bytes: Buffer): Generator<{ readonly name: string; readonly data: Buffer }> {
  if (bytes.toString('latin1', 0, 8) !== '!<arch>\n') return;
  for (let at = 8; at + 60 <= bytes.length; ) {
    const name = bytes
      .toString('latin1', at, at + 16)
      .trim()
      .replace(/\/$/, '');
    const size = Number(bytes.toString('latin1', at + 48, at + 58));
    yield { name, data: bytes.subarray(at + 60, at + 60 + size) };
    at += 60 + size + (size % 2);
  }
}

/** tar(5): headers and contents in blocks of 512 bytes. */
function tarMember(bytes: Buffer, wanted: string): Buffer | undefined {
  for (let at = 0; at + 512 <= bytes.length; ) {
    const [name = ''] = bytes.toString('latin1', at, at + 100).split('\0');
    const size = Number.parseInt(bytes.toString('latin1', at + 124, at + 136), 8) || 0;
    if (name.replace(/^\.\//, '') === wanted) return bytes.subarray(at + 512, at + 512 + size);
    at += 512 + 512 * Math.ceil(size / 512);
  }
  return undefined;
}
