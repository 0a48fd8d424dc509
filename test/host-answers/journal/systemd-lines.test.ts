import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { JournalPage, JournalQuery } from '../../../src/api/host-questions.ts';
import { readSystemdLines } from '../../../src/host-answers/journal/systemd-lines.ts';
import { removeScratch } from '../../remove-scratch.ts';

/** Speaks as journalctl(1) does, from a file of entries: place, direction and following, no matches. */
const program = `#!/usr/bin/env node
const { readFileSync } = require('node:fs');
const argv = process.argv.slice(2);
const value = (name) => argv.find((word) => word.startsWith(name + '='))?.slice(name.length + 1);
const entries = () => readFileSync(process.env.TEST_JOURNAL, 'utf8').trim().split('\\n').filter(Boolean).map(JSON.parse);
const after = value('--after-cursor');
const sinceMs = Number((value('--since') ?? '@0').slice(1)) * 1000;
const priority = Number(value('--priority'));
let told = 0;
function tell() {
  const all = entries();
  const from = after === undefined ? 0 : all.findIndex((it) => it.__CURSOR === after) + 1;
  const wanted = all.slice(from)
    .filter((it) => Number(it.__REALTIME_TIMESTAMP) / 1000 >= sinceMs && Number(it.PRIORITY) <= priority);
  const ordered = argv.includes('--reverse') ? wanted.reverse() : wanted;
  for (const it of ordered.slice(told)) process.stdout.write(JSON.stringify(it) + '\\n');
  told = wanted.length;
}
tell();
if (argv.includes('--follow')) setInterval(tell, 20);
`;

let directory: string;
let entries: Readonly<Record<string, unknown>>[];

function say(text: unknown, over: Readonly<Record<string, unknown>> = {}): void {
  const number = entries.length + 1;
  entries.push({
    __CURSOR: `s=1;i=${number}`,
    __REALTIME_TIMESTAMP: String(number * 1_000_000),
    PRIORITY: '6',
    SYSLOG_IDENTIFIER: 'holdfast',
    _SYSTEMD_UNIT: 'holdfast.service',
    MESSAGE: text,
    ...over,
  });
  const lines = entries.map((entry) => `${JSON.stringify(entry)}\n`);
  writeFileSync(join(directory, 'entries'), lines.join(''));
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-journalctl-'));
  entries = [];
  writeFileSync(join(directory, 'journalctl'), program);
  chmodSync(join(directory, 'journalctl'), 0o755);
  writeFileSync(join(directory, 'entries'), '');
  vi.stubEnv('PATH', `${directory}:${process.env.PATH}`);
  vi.stubEnv('TEST_JOURNAL', join(directory, 'entries'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  removeScratch(directory);
});

const plain: JournalQuery = {
  sinceMs: undefined,
  after: undefined,
  priority: 7,
  resource: undefined,
  limit: 100,
  waitMs: 0,
};

function read(query: Partial<JournalQuery>, names?: readonly string[]): Promise<JournalPage> {
  return readSystemdLines({ ...plain, ...query }, { units: [], identifiers: [], names });
}

const texts = ({ lines }: JournalPage): readonly string[] => lines.map(({ text }) => text);

describe('the journal of systemd', () => {
  test('gives the newest lines, and from there on what comes', async () => {
    for (let i = 1; i <= 9; i += 1) say(`line ${i}`);
    const newest = await read({ limit: 3 });
    expect(texts(newest)).toEqual(['line 7', 'line 8', 'line 9']);
    const waiting = read({ after: newest.cursor, waitMs: 10_000 });
    say('late');
    const late = await waiting;
    expect(texts(late)).toEqual(['late']);
    expect(texts(await read({ after: late.cursor }))).toEqual([]);
  });

  test('gives everything since a moment, page by page, once', async () => {
    for (let i = 1; i <= 25; i += 1) say(`line ${i}`);
    const found: string[] = [];
    let page = await read({ sinceMs: 5000, limit: 8 });
    while (!page.isEnd) {
      found.push(...texts(page));
      page = await read({ sinceMs: 5000, limit: 8, after: page.cursor });
    }
    found.push(...texts(page));
    expect(found).toEqual(Array.from({ length: 21 }, (_, i) => `line ${i + 5}`));
  });

  test('has lines of others whole, and of the node those that name what is asked for', async () => {
    say('start web');
    say('start ip');
    say('GET /', { SYSLOG_IDENTIFIER: 'nginx', _SYSTEMD_UNIT: 'nginx.service' });
    say([98, 97, 100, 255]);
    say('of web', { SYSLOG_IDENTIFIER: 'Dummy(web)[71]' });
    expect(texts(await read({}, ['web']))).toEqual(['start web', 'GET /', 'of web']);
    expect(texts(await read({ limit: 2 }))).toEqual(['bad\u{fffd}', 'of web']);
  });

  test('has of one resource only the output of its own processes, whatever the others write', async () => {
    const inCell = (instance: string) => ({
      SYSLOG_IDENTIFIER: 'daemon',
      _SYSTEMD_CGROUP: `/system.slice/holdfast.service/e7/${instance}/start-12`,
    });
    say('cannot bind', { SYSLOG_IDENTIFIER: 'holdfast/web:1' });
    say('by syslog', inCell('web:1'));
    say('GET /web', inCell('app'));
    for (const other of ['app', 'web-2', 'app:0'])
      say('GET /web', { SYSLOG_IDENTIFIER: `holdfast/${other}` });
    expect(texts(await read({ limit: 2 }, ['web']))).toEqual(['cannot bind', 'by syslog']);
    expect(texts(await read({}))).toHaveLength(6);
  });

  test('has of one resource the lines of systemd about its unit, but not those about holdfast', async () => {
    const about = (UNIT: string) => ({
      SYSLOG_IDENTIFIER: 'systemd',
      _SYSTEMD_UNIT: 'init.scope',
      UNIT,
    });
    say('Started nginx.service', about('nginx.service'));
    say('Started holdfast.service', about('holdfast.service'));
    say('holdfast.service: Found left-over process 2103 (web)', about('holdfast.service'));
    expect(texts(await read({}, ['web']))).toEqual(['Started nginx.service']);
    expect(texts(await read({}))).toHaveLength(3);
  });

  test('leaves out the sessions that PAM opens for the commands of agents', async () => {
    const opened = 'session opened for user postgres(uid=107) by (uid=0)';
    say(`pam_unix(runuser:session): ${opened}`, { SYSLOG_IDENTIFIER: 'runuser' });
    say('pam_unix(su-l:session): session closed for user postgres', { SYSLOG_IDENTIFIER: 'su' });
    say('postgres: My data is inconsistent.');
    say(`pam_unix(sshd:session): ${opened}`, { _SYSTEMD_UNIT: 'ssh.service' });
    const kept = ['postgres: My data is inconsistent.', `pam_unix(sshd:session): ${opened}`];
    expect(texts(await read({}))).toEqual(kept);
    expect(texts(await read({}, ['postgres']))).toEqual(kept);
  });

  test('that says nothing goes on from where it was asked', async () => {
    const nothing = await read({ sinceMs: 1000 });
    expect(nothing).toMatchObject({ lines: [], isEnd: true });
    say('first');
    expect(texts(await read({ after: nothing.cursor }))).toEqual(['first']);
  });
});
