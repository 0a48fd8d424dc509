import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { noteLines } from '../../src/cli/import/import-notes.ts';
import type { Note } from '../../src/import/notes.ts';
import { removeScratch } from '../remove-scratch.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';

const pair = join(import.meta.dirname, '../import/keepalived/testdata/pair');

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'import-'));
});
afterEach(() => removeScratch(directory));

function run(...args: readonly string[]): Promise<CommandEnd> {
  return runCommand(join(directory, 'no.sock'), 'import', 'keepalived', ...args);
}

test('import keepalived needs no cluster, and sums up what is different', async () => {
  const { exitCode, out } = await run(`alpha=${pair}-alpha.conf`, `bravo=${pair}-bravo.conf`);
  expect(exitCode).toBe(0);
  expect(out).toContain('  - prefer: { resource: VI_WEB, node: alpha, score: 500 }');
  const { out: json } = await run(`alpha=${pair}-alpha.conf`, `bravo=${pair}-bravo.conf`, '--json');
  const { notes } = JSON.parse(json) as { readonly notes: readonly Note[] };
  expect(noteLines(notes)).toEqual([
    'left out: 2 (pair-alpha.conf: 3, 9, 11, 12); see the comments',
  ]);
});

test('a script beside the file becomes a warm standby with a warning, unless --keep-scripts is given', async () => {
  const file = join(directory, 'keepalived.conf');
  const instance =
    'vrrp_instance VI {\nvirtual_ipaddress {\n192.0.2.1\n}\ntrack_script {\nchk\n}\n}';
  writeFileSync(file, `vrrp_script chk {\nscript /usr/local/bin/chk.sh\n}\n${instance}`);
  writeFileSync(join(directory, 'chk.sh'), '#!/bin/sh\npidof nginx || exit 1\n');
  const { out } = await run(file, '--json');
  expect(out).toContain('systemd:nginx');
  expect(out).toContain('"needsDecision": true');
  expect((await run('--keep-scripts', file)).out).not.toContain('systemd:nginx');
});

test.each(['<VIP>', '$VIP', 'x.x.x.x'])(
  'a template with %s gives no resource, and fails',
  async (ip) => {
    const file = join(directory, 'keepalived.conf');
    writeFileSync(file, `vrrp_instance VI {\nvirtual_ipaddress {\n${ip}\n}\n}`);
    const { exitCode, out } = await run(file, '--json');
    expect(exitCode).toBe(65);
    expect(JSON.parse(out)).toMatchObject({
      problems: [{ message: 'the result has no resource' }],
      notes: expect.arrayContaining([
        expect.objectContaining({
          line: 3,
          text: `'${ip}' is not an IP address`,
          needsDecision: true,
        }),
      ]),
    });
  },
);

describe('import keepalived refuses', () => {
  test.each([
    [
      'an unclosed brace',
      'global_defs {\nvrrp_instance a {\npriority 9\n}',
      65,
      "bad.conf, line 1: the '{' of",
    ],
    ['an empty file', '', 65, 'bad.conf, line 1: the file has no settings'],
    ['a binary file', '\x7fELF\0', 65, 'bad.conf, line 1: this is not a text in UTF-8'],
    ['a missing include', '\ninclude gone', 66, 'bad.conf, line 2: there is no file gone'],
  ])('%s', async (_, text, code, words) => {
    const file = join(directory, 'bad.conf');
    writeFileSync(file, text);
    const end = await run(`alpha=${file}`);
    expect(end).toMatchObject({ exitCode: code, out: '' });
    expect(end.error).toContain(words);
  });

  test.each([
    [['/no/such/file'], 66, 'cannot be read: there is no such file'],
    [[`${pair}-alpha.conf`, `${pair}-bravo.conf`], 64, 'the node of'],
    [[`a=${pair}-alpha.conf`, `a=${pair}-bravo.conf`], 64, 'node a has two files'],
    [[], 64, ''],
  ])('%j', async (args, code, words) => {
    const end = await run(...args);
    expect(end).toMatchObject({ exitCode: code, out: '' });
    expect(end.error).toContain(words);
  });
});
