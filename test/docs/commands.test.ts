import { test } from 'vitest';
import { exitCodeTable } from '../../src/api/exit-codes.ts';
import { commandTable } from '../../src/cli/command-table.ts';
import { loadCommand } from '../../src/cli/dispatch.ts';
import { describeCommand } from '../../src/cli/help/help.ts';
import { commandGroups } from '../../src/cli/help/help-groups.ts';
import { expectTables } from './expect-tables.ts';

/** Flags that the page explains once for all commands. */
const common = /^--(?:json|wait|dry-run)\b|--yes$/;

async function commandRow(name: string): Promise<string> {
  const about = describeCommand(name, await loadCommand(name));
  const usage = about.usage.replace(/ \[flags\]$/, '');
  const text = [about.summary, about.description].filter((part) => part).join(' ');
  const flags = about.flags
    .filter(([flag]) => !usage.includes(` ${flag.replace(/[ ,=].*/, '')}`))
    .map(([flag]) => flag.replace(/^-\w, /, ''))
    .filter((flag) => !common.test(flag))
    .map((flag) => `\`${flag}\``);
  return tableRow([`\`holdfast ${usage}\``, text, flags.join(', ')]);
}

function tableRow(cells: readonly string[]): string {
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
}

async function tables(): Promise<ReadonlyMap<string, readonly string[]>> {
  const all = new Map<string, readonly string[]>();
  for (const [subject, words] of commandGroups) {
    const names = [...commandTable.keys()].filter((name) =>
      words.includes(name.split(' ')[0] ?? name),
    );
    const rows = await Promise.all(names.toSorted().map(commandRow));
    all.set(subject, ['| command | what it does | flags |', '|---|---|---|', ...rows]);
  }
  const codes = exitCodeTable.map(([code, meaning]) => `| ${code} | ${meaning} |`);
  return all.set('exit codes', ['| code | meaning |', '|---|---|', ...codes]);
}

test('docs/reference/commands.md has the tables that the program makes', async () => {
  expectTables('reference/commands.md', await tables());
});
