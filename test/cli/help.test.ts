import { describe, expect, test } from 'vitest';
import { commandTable } from '../../src/cli/command-table.ts';
import { helpText } from '../../src/cli/help/help.ts';
import { commandGroups, usualCommands } from '../../src/cli/help/help-groups.ts';
import { runCommand } from './support/run-command.ts';

const run = (...argv: readonly string[]) => runCommand('/nonexistent.sock', ...argv);

describe('holdfast without a command', () => {
  test('fits a screen, with what a normal week needs and the way to the rest', async () => {
    const { out } = await run();
    const lines = out.trimEnd().split('\n');
    expect(lines.length).toBeLessThanOrEqual(23);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
    expect(lines[3]).toMatch(/^ {2}status +Show the state/);
    const shown = lines
      .slice(3, 3 + usualCommands.length)
      .map((line) => line.trim().split('  ')[0]);
    expect(shown).toEqual(usualCommands);
    expect(lines.slice(3 + usualCommands.length)).toEqual([
      '',
      expect.stringContaining('All commands: holdfast help --all.'),
    ]);
  });

  test('--all lists every command, under one subject', async () => {
    const grouped = commandGroups.flatMap(([, words]) => words);
    expect(new Set(grouped).size).toBe(grouped.length);
    const all = (await run('help', '--all')).out;
    for (const name of commandTable.keys()) {
      expect(grouped, name).toContain(name.split(' ')[0]);
      expect(all, name).toContain(`\n  ${name} `);
    }
  });
});

test('help words is a list, a word a line, beside its meaning', async () => {
  const lines = await helpText('words', 80);
  expect(lines).toContain('  online       it can run resources.');
  expect(lines).toContain('Resources:');
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
});

test('the help of a command that changes settings says what each of them does', async () => {
  const lines = (await helpText('set', 100)).join('\n');
  expect(lines).toMatch(/\nsettings:\n/);
  expect(lines).toMatch(/\n {2}stop-all +no resource runs\n/);
  expect((await helpText('resource set', 100)).join('\n')).toMatch(
    /\n {2}unhealthy-nodes +true: it ignores/,
  );
});

test('the usage of a command names what it cannot do without', async () => {
  expect((await run('cluster', 'init', 'shop')).error).toMatch(
    /^holdfast: --link is missing: .*\n {2}hint: holdfast cluster init .*--link \S+ NAME \[flags\]$/,
  );
});

describe('holdfast completion', () => {
  test.each([
    ['bash', /^# bash completion.*complete -F _holdfast holdfast\n$/s],
    ['zsh', /^#compdef holdfast/],
    ['fish', /complete -c holdfast/],
  ])('prints the script for %s', async (shell, script) => {
    expect((await run('completion', shell)).out).toMatch(script);
  });

  test('names the shells that it knows', async () => {
    expect(await run('completion', 'csh')).toMatchObject({
      exitCode: 64,
      error: expect.stringContaining('hint: holdfast completion bash, zsh or fish'),
    });
  });
});
