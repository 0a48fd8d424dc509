import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { linkLines } from '../../src/cli/commands/link-commands.ts';
import { helpText } from '../../src/cli/help/help.ts';
import { helpTopics } from '../../src/cli/help/help-topics.ts';
import { helpWords } from '../../src/cli/help/help-words.ts';
import { fenceLines } from '../../src/cli/screen/fence-lines.ts';
import { quorumLines, quorumView } from '../../src/cli/screen/quorum-view.ts';
import { nodeLines, statusScreen } from '../../src/screen/status-screen.ts';
import { calm, failedResource, noQuorum, oneNodeLost } from './support/status-fixture.ts';

const screen = { width: 200, paint: (_mood: unknown, text: string): string => text };
const reports: readonly StatusReport[] = [calm(), failedResource(), noQuorum(), oneNodeLost()];

/** What stands in the columns of a table that hold words for states. */
function wordsIn(lines: readonly string[]): readonly string[] {
  const found: string[] = [];
  let columns: readonly { readonly from: number; readonly to: number }[] = [];
  for (const line of lines.flatMap((text) => text.split('\n'))) {
    const heads = [...line.matchAll(/[A-Z]+(?: [A-Z]+)*/g)];
    if (/^[A-Z]+ {2,}[A-Z]/.test(line)) {
      columns = heads.flatMap((head, i) =>
        ['STATE', 'VOTE'].includes(head[0])
          ? [{ from: head.index, to: heads[i + 1]?.index ?? line.length }]
          : [],
      );
    } else if (line === '') columns = [];
    else found.push(...columns.map(({ from, to }) => line.slice(from, to).trim()));
  }
  return found.filter((word) => word !== '' && word !== '-');
}

describe('words for states', () => {
  test('holdfast help explains every one that a screen shows, and every code of a problem', async () => {
    const words = reports.flatMap((status) => [
      ...wordsIn([
        statusScreen(status, screen),
        ...['', ...nodeLines(status, screen)],
        ...['', ...linkLines(status, screen)],
        ...['', ...quorumLines(status, quorumView(status), screen)],
        ...['', ...fenceLines(status, screen)],
      ]),
      ...problemsOf(status).map(({ code }) => code),
    ]);
    expect(words).toContain('online');
    expect(words).toContain('running');
    expect(words).toContain('up');
    for (const word of new Set(words)) {
      expect((await helpText(word, 80)).join(' '), word).toMatch(new RegExp(`^${word}: \\w`));
    }
  });

  test.each([
    ['features/farms/model/farm-status.ts', /type BackEndState =[^;]+/],
    ['features/coordination/model/coordination-status.ts', /type CoordinationState =[^;]+/],
    ['features/services/model/catalog.ts', /type ServiceStatus =[^;]+/],
    ['api/view/resource-view.ts', /function stateText\(.*?\n\}/s],
  ])('holdfast help explains each state in %s', async (file, declaration) => {
    const source = readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8');
    const states = [...(declaration.exec(source)?.[0] ?? '').matchAll(/'([^']+)'/g)];
    expect(states).not.toEqual([]);
    for (const [, state = ''] of states) expect(await help(state)).toContain(`${state}: `);
  });

  test.each([
    ['task', 'tasks/cli/task-lines.ts', /const outcomeWords[^;]+/],
    ['site', 'sites/cli/site-lines.ts', /const stateWords[^;]+/],
    ['alert', 'alerts/cli/commands.ts', /function stateCell[^;]+/],
  ])('holdfast help explains what each word means for a %s', async (subject, file, declaration) => {
    const source = readFileSync(new URL(`../../src/features/${file}`, import.meta.url), 'utf8');
    const words = [...(declaration.exec(source)?.[0] ?? '').matchAll(/(?<!mood): '([^':]+)/g)];
    expect(words).not.toEqual([]);
    for (const [, word = ''] of words)
      expect(await help(word)).toMatch(new RegExp(`^${word}: of an? ${subject}`, 'm'));
  });
});

async function help(about: string): Promise<string> {
  return (await helpText(about, 80)).join('\n');
}

describe('holdfast help WORD', () => {
  test.each([
    ...['behind', 'fit', 'farm', 'warm standby', 'copy', 'score', 'exclusive', 'lost', 'arbiter'],
    ...['feature level', 'health', 'overlap', 'hiccup', 'paused', 'patience', 'drain', 'handover'],
    ...['disarmed', 'brake'],
  ])('explains %s', async (word) => {
    expect(await help(word)).toMatch(new RegExp(`^${word}: \\w`, 'm'));
  });

  test('answers for each word that it may propose, and for each topic', async () => {
    for (const word of [...helpWords, ...helpTopics.keys()]) expect(await help(word)).not.toBe('');
  });

  test.each([
    ['warm-standby', 'warm standby'],
    ['no quorum', 'no-quorum'],
    ['exit codes', 'exit-codes'],
    ['active passive', 'active/passive'],
    ['vip', 'floating IP address'],
  ])('takes %s for %s', async (typed, word) => {
    expect(await help(typed)).toBe(await help(word));
  });

  test('adds the meaning to the help of a command or noun', async () => {
    expect(await help('agent')).toMatch(/^Run the agent.*usage: holdfast agent.*\n\nagent: /s);
    expect(await help('farm')).toMatch(/^farm: .*\n\nusage: holdfast farm VERB/s);
    expect(await help('node maintenance')).not.toContain('node-maintenance');
  });

  test('gives all meanings of a word, and their pages', async () => {
    expect(await help('fence-device')).toMatch(
      /^fence device: .*\nfence-device \(problem code\): .*\nsee \/usr\/share\/doc\/holdfast\/guides\/fencing.md/s,
    );
  });

  test.each([
    ['blokced', 'holdfast help blocked'],
    ['warm stanby', 'holdfast help warm-standby'],
    ['helth', 'holdfast help health'],
    ['constructor', 'holdfast help'],
    ['()', 'holdfast help'],
  ])('answers the unknown word %s with the hint %s', async (word, hint) => {
    await expect(help(word)).rejects.toMatchObject({ hint });
  });
});
