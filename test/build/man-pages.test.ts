import { execFileSync } from 'node:child_process';
import { beforeAll, describe, expect, test } from 'vitest';
import { type ManPage, manPages } from '../../build/package/man-pages.ts';
import { manFromMarkdown, roffInline } from '../../build/package/markdown-man.ts';
import { exitCodeTable } from '../../src/api/exit-codes.ts';
import { commandTable } from '../../src/cli/command-table.ts';
import { loadCommand } from '../../src/cli/dispatch.ts';
import { helpTopics } from '../../src/cli/help/help-topics.ts';

describe('manual pages', () => {
  let pages: readonly ManPage[];
  const textOf = (file: string): string =>
    (pages.find((page) => page.file === file)?.text ?? '').replaceAll('\\-', '-');

  beforeAll(async () => {
    pages = await manPages('2026-11-20');
  });

  test('there is one in each of the sections 1, 5, 7 and 8', () => {
    expect(new Set(pages.map(({ file }) => file.at(-1)))).toEqual(new Set(['1', '5', '7', '8']));
  });

  test('every command, flag, topic and exit code is in holdfast(1)', async () => {
    const text = textOf('holdfast.1');
    for (const words of commandTable.keys()) {
      expect(text).toContain(`.SS "holdfast ${words}`);
      const { flags } = await loadCommand(words);
      for (const flag of Object.keys(flags ?? {})) expect(text).toContain(`--${flag}`);
    }
    for (const topic of helpTopics.keys()) expect(text).toContain(`.SH ${topic.toUpperCase()}`);
    for (const [code] of exitCodeTable) expect(text).toContain(`.B ${code}\n`);
  });

  test('a page has the sections of its document', () => {
    expect(textOf('holdfast.yaml.5')).toContain('.SH "GROUPS AND CLONES"');
    expect(textOf('holdfast-agent.8')).toContain('.SH "STOP, RESTART, SHUTDOWN"');
  });

  test('man(1) reads each of them without a complaint', () => {
    for (const { text } of pages) {
      const argv = ['--warnings', '-E', 'UTF-8', '-Tutf8', '-Z', '-l', '-'];
      const env = { ...process.env, LC_ALL: 'C.UTF-8', MANWIDTH: '80', MANROFFSEQ: '' };
      const shell = ['-c', 'exec man "$@" 2>&1 >/dev/null', 'sh', ...argv];
      expect(execFileSync('/bin/sh', shell, { input: text, env, encoding: 'utf8' })).toBe('');
    }
  });
});

describe('Markdown as a manual page', () => {
  test('what looks like a request or an escape is text', () => {
    expect(roffInline('.SH is `\\fB`')).toBe('\\&.SH is \\fB\\efB\\fR');
  });

  test('emphasis, code and links', () => {
    expect(roffInline('**a** and *b* and [c-d](e.md)')).toBe('\\fBa\\fR and \\fIb\\fR and c\\-d');
  });

  test('a table becomes a list, its middle columns are in brackets', () => {
    const table =
      '| key | default | meaning |\n|---|---|---|\n| `a\\|b` | `5s` | x |\n| `c` | | y |';
    expect(manFromMarkdown(table)).toEqual([
      '.TP',
      '\\fBa|b\\fR (default: \\fB5s\\fR)',
      'x',
      '.TP',
      '\\fBc\\fR',
      'y',
    ]);
  });

  test('an item goes on over its lines, and the next one is its own', () => {
    expect(manFromMarkdown('- one\n  more\n- two\n\nafter')).toEqual([
      '.IP "\\(bu" 4',
      'one more',
      '.IP "\\(bu" 4',
      'two',
      '.PP',
      'after',
    ]);
  });
});
