import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  hasAuthority,
  isCertified,
  scannedCertificates,
} from '../../../src/provision/ssh/host-certificate.ts';
import { hostKeyOf, parseKnownHosts } from '../../../src/provision/ssh/known-hosts.ts';
import { removeScratch } from '../../remove-scratch.ts';

const kinds = ['ed25519', 'ecdsa', 'rsa'] as const;
const now = Date.UTC(2026, 10, 20);
let directory: string;
const path = (name: string): string => join(directory, name);
const keygen = (...argv: readonly string[]): void => {
  execFileSync('ssh-keygen', ['-q', ...argv], { cwd: directory });
};
const text = (name: string): string => readFileSync(path(name), 'utf8').trim();

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'certificates-'));
  for (const kind of kinds) {
    for (const who of ['authority', 'host']) keygen('-t', kind, '-N', '', '-f', `${who}-${kind}`);
  }
});
afterAll(() => removeScratch(directory));

/** Signs the key of a host, and judges it as a client that knows the authority for these names. */
function judge(
  flags: readonly string[],
  { kind = 'ed25519', names = '*', host = 'alpha', key = 'host-ed25519' } = {},
): boolean {
  copyFileSync(path(`host-${kind}.pub`), path('signed.pub'));
  keygen('-s', `authority-${kind}`, '-I', 'id', ...flags, 'signed.pub');
  const [type = '', base64 = ''] = text(`${key}.pub`).split(' ');
  const entries = parseKnownHosts(`@cert-authority ${names} ${text(`authority-${kind}.pub`)}\n`);
  const scanned = scannedCertificates(`${host} ${text('signed-cert.pub')}\n# alpha:22 SSH-2.0\n`);
  const shown = hostKeyOf(Buffer.from(base64, 'base64'));
  expect(shown.type).toBe(type);
  return isCertified(scanned, shown, { host, name: host }, entries, now);
}

describe('a host key that an authority of known_hosts has signed', () => {
  test.each(kinds)('is known by an authority with a key of type %s', (kind) => {
    expect(judge(['-h', '-n', 'alpha'], { kind, key: `host-${kind}` })).toBe(true);
    expect(judge(['-h', '-n', 'alpha'], { kind, key: 'host-ed25519' })).toBe(kind === 'ed25519');
  });

  test('is known for the names of the certificate and of the line alone', () => {
    expect(judge(['-h', '-n', '*.example.org'], { host: 'a.example.org' })).toBe(true);
    expect(judge(['-h'])).toBe(true);
    expect(judge(['-h', '-n', 'bravo'])).toBe(false);
    expect(judge(['-h', '-n', 'alpha'], { names: 'bravo' })).toBe(false);
  });

  test('is not known by a certificate for users, one that is over, or one with conditions', () => {
    expect(judge(['-n', 'alpha'])).toBe(false);
    expect(judge(['-h', '-n', 'alpha', '-V', '20200101:20200201'])).toBe(false);
    expect(judge(['-h', '-n', 'alpha', '-O', 'critical:x=y'])).toBe(false);
  });

  test('is not known by a certificate that was changed, or by nonsense', () => {
    judge(['-h', '-n', 'alpha']);
    const [type, base64 = ''] = text('signed-cert.pub').split(' ');
    const [known = ''] = text('host-ed25519.pub').split(' ').slice(1);
    const entries = parseKnownHosts(`@cert-authority * ${text('authority-ed25519.pub')}`);
    const place = { host: 'alpha', name: 'alpha' };
    const shown = hostKeyOf(Buffer.from(known, 'base64'));
    const whole = Buffer.from(base64, 'base64');
    for (let at = 0; at < whole.length; at += 7) {
      const changed = Buffer.from(whole);
      changed[at] = (changed[at] ?? 0) ^ 1;
      const cut = whole.subarray(0, at);
      expect(isCertified([changed, cut], shown, place, entries, now), `${type} ${at}`).toBe(false);
    }
  });
});

test('an authority speaks for a host with its port or without', () => {
  const entries = parseKnownHosts('@cert-authority alpha ssh-ed25519 QUJD');
  expect(hasAuthority(entries, { host: 'alpha', name: '[alpha]:2222' })).toBe(true);
  expect(hasAuthority(entries, { host: 'bravo', name: 'bravo' })).toBe(false);
  expect(
    hasAuthority(parseKnownHosts('alpha ssh-ed25519 QUJD'), { host: 'alpha', name: 'alpha' }),
  ).toBe(false);
});
