import { beforeAll, describe, expect, test } from 'vitest';
import { commandTable } from '../../src/cli/command-table.ts';
import {
  type Candidates,
  type CompletionTable,
  completionTable,
} from '../../src/cli/completion-table.ts';
import { type Candidate, completions } from '../../src/cli/completions.ts';

const names: Readonly<Record<Candidates, readonly string[]>> = {
  nodes: ['alpha', 'bravo'],
  resources: ['web', 'ip'],
  'nodes and resources': ['alpha', 'bravo', 'web', 'ip'],
  alerts: ['duty'],
  services: ['shop'],
  tasks: ['backup'],
  agents: ['address', 'ocf:heartbeat:nginx'],
  files: [':files'],
};

describe('completion', () => {
  let table: CompletionTable;
  const asked: Candidates[] = [];

  beforeAll(async () => {
    // As the bundle has it.
    table = JSON.parse(JSON.stringify(await completionTable()));
  });

  /** What stands on the line up to the cursor; the word in work is the last one. */
  async function completed(line: string): Promise<readonly string[]> {
    asked.length = 0;
    const find = async (kind: Candidates): Promise<readonly Candidate[]> => {
      asked.push(kind);
      return (names[kind] ?? []).map((word) => ({ word }));
    };
    const found = await completions(table, line.split(' '), find);
    return found.map(({ word }) => word);
  }

  test('every command can be completed from its first letter on', async () => {
    for (const words of commandTable.keys()) {
      const [noun = '', verb] = words.split(' ');
      expect(await completed(noun.slice(0, 1))).toContain(noun);
      if (verb !== undefined)
        expect(await completed(`${noun} ${verb.slice(0, 1)}`)).toContain(verb);
    }
  });

  test('a noun stands there once', async () => {
    expect(await completed('res')).toEqual(['resource']);
  });

  test('names are asked for only where names can stand', async () => {
    expect(await completed('node standby ')).toEqual(['alpha', 'bravo']);
    expect(asked).toEqual(['nodes']);
    expect(await completed('resource move web b')).toEqual(['bravo']);
    expect(await completed('alert set d')).toEqual(['duty']);
    expect(await completed('node standby alpha ')).toEqual([]);
    await completed('node st');
    expect(asked).toEqual([]);
  });

  test('a flag is offered once, and its value is no argument', async () => {
    expect(await completed('resource move web --d')).toEqual(['--dry-run']);
    expect(await completed('resource move --dry-run --d')).toEqual([]);
    expect(await completed('resource cleanup --node ')).toEqual(['alpha', 'bravo']);
    expect(await completed('resource cleanup --node=a')).toEqual(['--node=alpha']);
    expect(await completed('resource cleanup --node alpha ')).toEqual(['web', 'ip']);
  });

  test('settings are offered as they are declared, with the values that are known', async () => {
    expect(await completed('set detect.')).toEqual(['detect.min=', 'detect.max=']);
    expect(await completed('set takeover=')).toEqual(['takeover=lease', 'takeover=fencing']);
    expect(await completed('resource set web unhealthy')).toEqual(['unhealthy-nodes=']);
    expect(await completed('resource set web managed=f')).toEqual(['managed=false']);
    expect(await completed('resource set web critical=no crit')).toEqual([]);
    expect(await completed('resource set ')).toEqual(['web', 'ip']);
  });

  test('files are left to the shell', async () => {
    expect(await completed('apply -f ')).toEqual([':files']);
    expect(await completed('apply --file=/etc/x')).toEqual([':files']);
    expect(await completed('config check ')).toEqual([':files']);
  });

  test('help completes commands and topics', async () => {
    expect(await completed('help exit')).toEqual(['exit-codes']);
    expect(await completed('help node rem')).toEqual(['remove']);
  });

  test('words that mean nothing are completed by nothing', async () => {
    expect(await completed('nonsense ')).toEqual([]);
    expect(await completed('nonsense more words')).toEqual([]);
  });
});
