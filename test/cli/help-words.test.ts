import { describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { linkLines } from '../../src/cli/commands/link-commands.ts';
import { helpText } from '../../src/cli/help/help.ts';
import { fenceLines } from '../../src/cli/render/fence-lines.ts';
import { quorumLines, quorumView } from '../../src/cli/render/quorum-view.ts';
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

  test('a word that is nearly one is told', async () => {
    await expect(helpText('blokced', 80)).rejects.toMatchObject({ hint: 'holdfast help blocked' });
  });
});
