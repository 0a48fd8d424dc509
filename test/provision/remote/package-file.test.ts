import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { readPackageFile } from '../../../src/provision/remote/package-file.ts';
import { removeScratch } from '../../remove-scratch.ts';

const directory = mkdtempSync(join(tmpdir(), 'package-file-'));
afterAll(() => removeScratch(directory));

/** An archive of ar(1) with these members. */
function ar(members: Readonly<Record<string, Buffer>>): Buffer {
  const parts = Object.entries(members).flatMap(([name, data]) => [
    Buffer.from(
      `${name.padEnd(16)}${'0'.padEnd(12)}${'0'.padEnd(6)}${'0'.padEnd(6)}${'100644'.padEnd(8)}${String(data.length).padEnd(10)}\`\n`,
    ),
    data,
    Buffer.alloc(data.length % 2, '\n'),
  ]);
  return Buffer.concat([Buffer.from('!<arch>\n'), ...parts]);
}

function tar(name: string, text: string): Buffer {
  const header = Buffer.alloc(512);
  header.write(name);
  header.write(`${text.length.toString(8).padStart(11, '0')}\0`, 124);
  const body = Buffer.alloc(512 * Math.ceil(text.length / 512));
  body.write(text);
  return Buffer.concat([header, body, Buffer.alloc(1024)]);
}

function file(name: string, bytes: Buffer): string {
  const path = join(directory, name);
  writeFileSync(path, bytes);
  return path;
}

describe('a file with the programs', () => {
  const control = 'Package: holdfast\nVersion: 1.2.3-1\nArchitecture: arm64\nDescription: x\n y\n';

  test.each([
    ['control.tar.zst', zstdCompressSync],
    ['control.tar.gz', gzipSync],
  ])('as a package says its version without dpkg: %s', (name, pack) => {
    const members = {
      'debian-binary': Buffer.from('2.0\n\n'),
      [name]: Buffer.from(pack(tar('./control', control))),
      'data.tar': Buffer.from('odd'),
    };
    expect(readPackageFile(file('any.deb', ar(members)))).toMatchObject({
      kind: 'deb',
      version: '1.2.3-1',
      architecture: 'arm64',
      sha256: expect.stringMatching(/^[0-9a-f]{64}$/),
    });
  });

  test('as a tarball says it in its name', () => {
    const path = file('holdfast-0.1.0-linux-amd64.tar.gz', Buffer.from(''));
    expect(readPackageFile(path)).toMatchObject({
      kind: 'tarball',
      version: '0.1.0',
      architecture: 'amd64',
    });
  });

  test('of something else is refused', () => {
    const other = { 'control.tar': tar('control', control.replace('holdfast', 'nginx')) };
    expect(() => readPackageFile(file('nginx.deb', ar(other)))).toThrow(
      /is not a package of holdfast/,
    );
    expect(() => readPackageFile(file('x.deb', Buffer.from('!<arch>\nx')))).toThrow(
      /not a package/,
    );
    expect(() => readPackageFile(join(directory, 'none'))).toThrow(/cannot be read/);
  });
});
