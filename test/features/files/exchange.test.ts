import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasJournal } from '../../../src/features/files/host/journal-place.ts';
import { type Installation, Jobs } from '../../../src/features/files/host/process/jobs.ts';
import { digestOf } from '../../../src/features/files/host/process/scan.ts';
import { Worker } from '../../../src/features/files/host/worker.ts';
import { batchesFor, type Entry } from '../../../src/features/files/model/tree.ts';
import { type Layout, ScratchHost } from './host.ts';

const before: Layout = {
  'a/changed': 'old',
  'a/removed/deep': 'gone',
  'a/to-directory': 'file',
  'a/to-file/inner': 'inner',
  'a/link': '-> changed',
  single: 'one',
};
const after: Layout = {
  'a/changed': 'new',
  'a/to-directory/empty': '',
  'a/to-file': 'file',
  'a/link': '-> to-file',
  single: 'two',
  'b/added': 'x'.repeat(100),
};

/** A host with the files `before`, and the push that brings it those of `after`. */
function prepared(to: Layout = after): { host: ScratchHost; wanted: Installation } {
  const host = new ScratchHost(['a', 'b', 'single'], ['*.local']);
  host.lay(before);
  const own = host.survey().tree;
  host.lay(to);
  chmodSync(host.at('a'), 0o750);
  const { entries, digest } = host.survey().tree;
  const fetched: Record<string, string[]> = {};
  for (const pieces of batchesFor(own.entries, entries)) {
    const texts = new Jobs(host.state).pieces({ ...host.subject, pieces });
    for (const [i, { content }] of pieces.entries())
      fetched[content] = [...(fetched[content] ?? []), texts[i] ?? ''];
  }
  host.lay(before);
  return {
    host,
    wanted: {
      ...host.subject,
      expected: own.digest,
      entries,
      digest,
      fetched,
      hasOwnChanges: true,
    },
  };
}

/** Returns whether the work was interrupted before that write. Nothing handles the error, as after a power cut. */
function interrupted(host: ScratchHost, write: number, work: (jobs: Jobs) => unknown): boolean {
  let count = 0;
  const cut = new Error('power cut');
  try {
    work(
      new Jobs(host.state, () => {
        count += 1;
        if (count > write) throw cut;
      }),
    );
    return false;
  } catch (error) {
    if (error !== cut) throw error;
    return true;
  }
}

describe('an exchange of files', () => {
  it('leaves all old files or all new ones, wherever it and its recovery are interrupted', () => {
    const { host, wanted } = prepared();
    const ends: string[] = [];
    for (let write = 0, isCut = true; isCut; write += 1) {
      host.lay(before);
      isCut = interrupted(host, write, (jobs) => [jobs.install(wanted), jobs.keep(wanted)]);
      const isHalf = ![wanted.expected, wanted.digest].includes(host.survey().tree.digest);
      interrupted(host, (write * 7) % 23, (jobs) => jobs.recover());
      new Jobs(host.state).recover();
      const side = { [wanted.expected]: 'old', [wanted.digest]: 'new' }[host.survey().tree.digest];
      ends.push(`${isHalf ? 'half, then ' : ''}${side}`);
      expect([hasJournal(host.state), existsSync(host.at('.holdfast-push'))]).toEqual([
        false,
        false,
      ]);
    }
    expect([...new Set(ends)]).toEqual(['old', 'half, then old', 'new']);
  }, 90_000);

  it('saves what it replaces or removes, and leaves excluded files', async () => {
    const { host, wanted } = prepared();
    host.add({ 'a/own.local': 'mine' });
    const worker = new Worker(host.state);
    const saved = await worker.run('install', wanted);
    await worker.run('keep', wanted);
    expect(host.survey().tree.digest).toBe(wanted.digest);
    const texts = ['a/changed', 'a/removed/deep'].map((it) =>
      readFileSync(join(saved, host.at(it)), 'utf8'),
    );
    expect([...texts, readFileSync(host.at('a/own.local'), 'utf8')]).toEqual([
      'old',
      'gone',
      'mine',
    ]);
  }, 30_000);

  it('does not remove a directory with excluded files', () => {
    const { host, wanted } = prepared();
    host.add({ 'a/removed/own.local': 'mine' });
    const jobs = new Jobs(host.state);
    expect(() => jobs.install(wanted)).toThrow('removed has excluded or special files');
    jobs.recover();
    expect(host.survey().tree.digest).toBe(wanted.expected);
  });

  it('saves a repair by hand before it puts the former files back', () => {
    const { host, wanted } = prepared();
    new Jobs(host.state).install(wanted);
    host.add({ 'a/changed': 'repaired' });
    expect(new Jobs(host.state).recover()).toBe('web');
    const [time = ''] = readdirSync(join(host.state, 'web/edited'));
    expect(readFileSync(join(host.state, 'web/edited', time, host.at('a/changed')), 'utf8')).toBe(
      'repaired',
    );
    expect(host.survey().tree.digest).toBe(wanted.expected);
  });

  it('does not write through a directory that has become a link', () => {
    const { host, wanted } = prepared({ ...before, 'a/to-file/inner': 'other' });
    host.add({ 'elsewhere/inner': 'precious' });
    const jobs = new Jobs(host.state, () => {
      if (!existsSync(join(host.state, 'push-changing.json')) || existsSync(host.at('moved')))
        return;
      renameSync(host.at('a/to-file'), host.at('moved'));
      symlinkSync('../elsewhere', host.at('a/to-file'));
    });
    expect(() => jobs.install(wanted)).toThrow('has become a link');
    expect(readFileSync(host.at('elsewhere/inner'), 'utf8')).toBe('precious');
  });

  it.each<[string, (entry: Entry, host: ScratchHost) => Partial<Entry>, string]>([
    ['an unknown owner', () => ({ owner: 'no-such-user' }), 'it has no user no-such-user'],
    ['another path', (_, host) => ({ path: host.at('a/../other') }), 'it got other files'],
    ['a content that is missing', () => ({ content: 'other' }), 'has changed during the push'],
  ])('changes nothing with %s', (_, change, message) => {
    const { host, wanted } = prepared();
    const entries = wanted.entries.map((it) =>
      it.path === host.at('single') ? { ...it, ...change(it, host) } : it,
    );
    const jobs = new Jobs(host.state);
    expect(() => jobs.install({ ...wanted, entries, digest: digestOf(entries) })).toThrow(message);
    expect(host.survey().tree.digest).toBe(wanted.expected);
  });

  it('does not begin after a further edit', () => {
    const { host, wanted } = prepared();
    rmSync(host.at('single'));
    expect(() => new Jobs(host.state).install(wanted)).toThrow('its files are being changed');
  });
});
