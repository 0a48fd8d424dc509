import { execFileSync } from 'node:child_process';
import { chmodSync, symlinkSync, truncateSync, utimesSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Jobs } from '../../../src/features/files/host/process/jobs.ts';
import { stampOf } from '../../../src/features/files/host/stamp.ts';
import {
  BYTES_MAX,
  baseAfter,
  batchesFor,
  ownChanges,
  PIECE_BYTES,
} from '../../../src/features/files/model/tree.ts';
import { ScratchHost } from './host.ts';

/** A key and a certificate in PEM. */
function issue(name: string, days: number): string {
  const key = ['-newkey', 'ed25519', '-nodes', '-keyout', '-'];
  const argv = ['req', '-x509', ...key, '-subj', `/CN=${name}`, '-days', String(days)];
  return execFileSync('openssl', argv, { encoding: 'utf8', stdio: 'pipe' });
}

describe('the files of a node', () => {
  it('differ by content, mode and name, and not by times, swap files or excluded ones', async () => {
    const host = new ScratchHost(['a'], ['*.bak']);
    host.lay({ 'a/x': 'one' });
    const { digest } = host.survey().tree;
    utimesSync(host.at('a/x'), 1, 1);
    host.add({ 'a/.x.swp': '', 'a/x.bak': '' });
    const digests = [host.survey().tree.digest];
    const stamps = [await stampOf(host.subject.paths)];
    expect(digests).toEqual([digest]);
    for (const change of [
      () => host.add({ 'a/x': 'two' }),
      () => chmodSync(host.at('a/x'), 0o600),
      () => host.add({ 'a/y': '/' }),
    ]) {
      change();
      digests.push(host.survey().tree.digest);
      stamps.push(await stampOf(host.subject.paths));
    }
    expect([new Set(digests).size, new Set(stamps).size]).toEqual([4, 4]);
  });

  it('include the targets of links that lead out, except those of packages', () => {
    const host = new ScratchHost(['live']);
    host.lay({
      'live/cert': '-> ../archive/1',
      'live/own': '-> /usr/bin/env',
      'live/root': '-> /',
      'archive/1': 'old',
    });
    const first = host.survey().tree;
    host.add({ 'archive/1': 'new' });
    const { digest, outside } = host.survey().tree;
    expect(outside.map(({ target }) => target)).toEqual([host.at('archive/1'), '/']);
    expect(digest).toBe(first.digest);
    expect(outside[0]?.digest).not.toBe(first.outside[0]?.digest);
  });

  it('are refused beyond the limit, and where a link leads into a directory of holdfast', () => {
    const host = new ScratchHost(['a/log']);
    host.lay({ 'a/log': '' });
    truncateSync(host.at('a/log'), BYTES_MAX + 1);
    expect(() => host.survey()).toThrow('more than 16 MiB');
    host.lay({ b: '/' });
    symlinkSync(host.state, host.at('a'));
    expect(() => host.survey()).toThrow('belongs to holdfast');
  });

  it('travel in pieces of a limited size, each content once', () => {
    const host = new ScratchHost(['a']);
    const large = 'x'.repeat(PIECE_BYTES * 1.5);
    host.lay({ 'a/1': large, 'a/2': large, 'a/3': 'small' });
    const batches = batchesFor([], host.survey().tree.entries);
    expect(batches.map((pieces) => pieces.map(({ length }) => length))).toEqual([
      [PIECE_BYTES],
      [PIECE_BYTES / 2, 5],
    ]);
  });

  it('count as changed there only if the source of a push has never had them', () => {
    const host = new ScratchHost(['a']);
    const remember = (index: number): boolean =>
      new Jobs(host.state).remember({
        ...host.subject,
        base: { digest: host.survey().tree.digest, index },
      });
    host.lay({ 'a/x': 'new', 'a/y': 'y' });
    const { entries } = host.survey().tree;
    const lost = (index: number): readonly string[] =>
      ownChanges(host.survey().tree, { entries, base: { digest: 'other', index } });
    host.add({ 'a/x': 'old' });
    expect(lost(5)).toEqual([host.at('a/x')]);
    remember(3);
    expect([lost(5), lost(2)]).toEqual([[], [host.at('a/x')]]);
    host.add({ 'a/y': 'edited' });
    expect(lost(5)).toEqual([host.at('a/y')]);
  });

  it('are all differences if the source has missed a push, however often it has pushed since', () => {
    const host = new ScratchHost(['a']);
    host.lay({ 'a/certificate': 'old' });
    const { digest, entries } = host.survey().tree;
    const common = baseAfter(undefined, digest, 1);
    host.add({ 'a/certificate': 'renewed' });
    const renewed = baseAfter(common, host.survey().tree.digest, 2);
    new Jobs(host.state).remember({ ...host.subject, base: renewed });
    const lost = (parent) =>
      ownChanges(host.survey().tree, {
        entries,
        base: baseAfter(baseAfter(parent, 'x', 3), 'y', 4),
      });
    expect([lost(common), lost(renewed)]).toEqual([[host.at('a/certificate')], []]);
  });
});

describe('private files', () => {
  it('are neither shown nor quoted', () => {
    const host = new ScratchHost(['a']);
    const pem = issue('shop', 1);
    host.lay({
      'a/open': 'listen 80',
      'a/key': pem,
      'a/closed/password': 'login correcthorse',
      'a/own': 'hunter22',
    });
    chmodSync(host.at('a/closed'), 0o700);
    chmodSync(host.at('a/own'), 0o640);
    const jobs = new Jobs(host.state);
    const contents = host.survey().tree.entries.map(({ content }) => content);
    const texts = Object.values(jobs.texts({ ...host.subject, contents }));
    expect(texts.filter((it) => it !== 'listen 80')).toEqual([]);
    const mask = (output: string): string => jobs.mask({ ...host.subject, output });
    expect(mask('ok\nerror near "correcthorse", hunter22 in listen\n')).toBe(
      'error near "***", *** in listen',
    );
    expect(mask(pem)).toBe('***');
    expect(mask(`bad ${issue('other', 1).split('\n')[1]}`)).toBe('bad ***');
  });
});

describe('the certificate that is reported', () => {
  it('is the first to expire of those in use', () => {
    const host = new ScratchHost(['tls']);
    host.lay({
      'tls/archive/1.pem': issue('former-name', 1),
      'tls/archive/2.pem': issue('shop', 80),
      'tls/live/cert.pem': '-> ../archive/2.pem',
      'tls/mail.pem.old': issue('mail', 2),
      'tls/mail.pem': issue('mail', 90),
      'tls/authorities.pem': issue('ca', 3).repeat(6),
      'tls/broken.pem': '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n',
    });
    const warned = (): readonly unknown[] => {
      const { path, expiresMs = 0, warnsFromMs = 0 } = host.survey().certificate ?? {};
      return [path, (expiresMs - warnsFromMs) / 86_400_000];
    };
    expect(warned()).toEqual([host.at('tls/archive/2.pem'), 14]);
    host.add({ 'tls/archive/other.pem': issue('other', 40) });
    expect(warned()).toEqual([host.at('tls/archive/other.pem'), 10]);
    host.add({ 'tls/short.pem': '-> ../outside.pem', 'outside.pem': issue('short', 6) });
    expect(warned()).toEqual([host.at('tls/short.pem'), 1.5]);
  });
});
