import { execFileSync } from 'node:child_process';
import { webcrypto, X509Certificate } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JsonName } from '@peculiar/x509';
import { expect, onTestFinished, test } from 'vitest';
import { subjectNames } from '../../../src/features/coordination/process/subject-names.ts';
import { removeScratch } from '../../remove-scratch.ts';

/** A value that begins with `#` is DER in hexadecimal digits. */
const names: readonly JsonName[] = [
  [{ C: ['DE'] }, { O: ['Shop'] }, { CN: ['app1'] }, { E: ['ops@example.org'] }],
  [{ DC: ['org'] }, { DC: ['example'] }, { '0.9.2342.19200300.100.1.1': ['ann'] }],
  [{ ST: ['Hessen'] }, { L: ['Kassel'] }, { '2.5.4.9': ['Weg 1'] }, { OU: ['a'], CN: ['b'] }],
  [{ '2.5.4.5': ['1234'] }, { '2.5.4.12': ['Dr'] }, { '2.999.4294967299': ['x'] }],
  [{ O: ['Shop + Sons, Inc.'] }, { CN: ['Jörg = <no #1>; ok'] }],
  [{ O: ['#0c06202061622020'] }, { CN: ['#0c04225c0061'] }],
  [{ CN: ['#14024a6f'] }],
  [{ CN: ['x'.repeat(300)] }],
];

test('certificates have the same identity as in Java', async () => {
  await import('reflect-metadata');
  const { X509CertificateGenerator } = await import('@peculiar/x509');
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const texts: string[] = [];
  for (const name of names) {
    const asked = { name, signingAlgorithm: algorithm, keys };
    texts.push((await X509CertificateGenerator.createSelfSigned(asked)).toString('pem'));
  }
  const directory = mkdtempSync(join(tmpdir(), 'subjects-'));
  onTestFinished(() => removeScratch(directory));
  const file = join(directory, 'all.pem');
  writeFileSync(file, `${texts.join('\n')}\n`);
  const program = join(import.meta.dirname, 'clients/Subjects.java');
  const ofJava = execFileSync('java', [program, file], { encoding: 'utf8' });
  const own = texts.map((text) => subjectNames(new X509Certificate(text))[0]);
  expect(own).toEqual(ofJava.split('\n').slice(0, -1));
}, 60_000);
