import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from '@oclif/core/command';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { exitCodes, exitCodeTable, httpStatuses } from '../../src/api/exit-codes.ts';
import { routes } from '../../src/api/router.ts';
import { aliases, commandTable } from '../../src/cli/command-table.ts';
import { configJsonSchema } from '../../src/model/config-file/json-schema.ts';
import { ServedCluster } from '../cli/support/served-cluster.ts';
import { missingFrom, type Shape, schemaKeys, shapeOf } from './surface.ts';

/*
 * Programs that were written for the first release (commit cb7a3c4) keep working. The files in testdata/ were made from
 * that commit and never change. What later releases have added is in recorded.test.ts.
 */
function released<T>(name: string): T {
  return JSON.parse(readFileSync(join(import.meta.dirname, 'testdata', name), 'utf8')) as T;
}

interface ReleasedFlag {
  readonly type: 'boolean' | 'option';
  readonly char?: string;
  readonly options?: readonly string[];
  readonly multiple?: true;
}

interface ReleasedCommands {
  readonly commands: Readonly<
    Record<
      string,
      {
        readonly args: readonly { readonly name: string; readonly required: boolean }[];
        readonly strict: boolean;
        readonly flags: Readonly<Record<string, ReleasedFlag>>;
      }
    >
  >;
  readonly aliases: Readonly<Record<string, string>>;
}

interface ReleasedRoute {
  readonly method: string;
  readonly path: string;
  readonly role: string;
  readonly query?: readonly string[];
  readonly body?: 'text' | readonly string[];
}

interface ReleasedAnswer {
  readonly line: readonly string[];
  readonly exitCode: number;
  readonly shape: Shape;
}

const { commands, aliases: releasedAliases } = released<ReleasedCommands>('commands.json');

describe('what the first release offered is still there', () => {
  test.each(Object.entries(commands))('holdfast %s takes the same words', async (name, was) => {
    const load = commandTable.get(aliases.get(name) ?? name);
    expect(load, `${name} is no command any more`).toBeDefined();
    const now = (await load?.())?.default as Command.Class;
    const args = Object.values(now.args ?? {});
    expect(args.length).toBeGreaterThanOrEqual(was.args.length);
    // What may be left out may be left out for ever.
    args.forEach((arg, index) => {
      if (was.args[index]?.required !== true) expect(arg.required ?? false).toBe(false);
    });
    if (!was.strict) expect(now.strict).toBe(false);
    const flags = { ...now.baseFlags, ...now.flags };
    for (const [flag, older] of Object.entries(was.flags)) {
      const found =
        flags[flag] ?? Object.values(flags).find(({ aliases: others }) => others?.includes(flag));
      expect(found, `--${flag}`).toMatchObject({
        type: older.type,
        ...(older.char === undefined ? {} : { char: older.char }),
        ...(older.multiple === undefined ? {} : { multiple: true }),
      });
      const options = found?.type === 'option' ? found.options : undefined;
      if (options !== undefined)
        expect(options).toEqual(expect.arrayContaining([...(older.options ?? [])]));
    }
  });

  test('every other name of a command leads to a command', () => {
    for (const name of Object.keys(releasedAliases)) {
      expect(commandTable.has(aliases.get(name) ?? name), name).toBe(true);
    }
  });

  test('every route of the control API takes the same questions, for the same roles', () => {
    const ranks = ['view', 'operate', 'configure', 'admin'];
    for (const was of released<readonly ReleasedRoute[]>('routes.json')) {
      const name = `${was.method} ${was.path}`;
      const now = routes.find(({ method, path }) => method === was.method && path === was.path);
      expect(now, name).toBeDefined();
      expect(ranks.indexOf(now?.role ?? 'admin'), name).toBeLessThanOrEqual(
        ranks.indexOf(was.role),
      );
      expect(now?.query ?? [], name).toEqual(expect.arrayContaining([...(was.query ?? [])]));
      if (was.body === 'text') expect(now?.body, name).toBe('text');
      else expect(now?.body ?? [], name).toEqual(expect.arrayContaining([...(was.body ?? [])]));
    }
  });

  test('exit codes and HTTP statuses mean the same', () => {
    const was = released<{
      readonly exitCodes: object;
      readonly exitCodeTable: readonly (readonly [number, string])[];
      readonly httpStatuses: object;
    }>('exit-codes.json');
    expect(exitCodes).toMatchObject(was.exitCodes);
    expect(httpStatuses).toMatchObject(was.httpStatuses);
    const codes = exitCodeTable.map(([code]) => code);
    expect(codes).toEqual(expect.arrayContaining(was.exitCodeTable.map(([code]) => code)));
  });

  test('every key and value of a configuration file is still taken', () => {
    const was = readFileSync(join(import.meta.dirname, 'testdata/config-keys.txt'), 'utf8');
    const now = new Set(schemaKeys(configJsonSchema()));
    expect(
      was
        .trim()
        .split('\n')
        .filter((key) => !now.has(key)),
    ).toEqual([]);
  });
});

describe('a script of the first release, on a cluster of today', () => {
  let served: ServedCluster;
  beforeAll(async () => {
    served = await ServedCluster.start({ protection: 'lease' });
    for (const name of ['site.yaml', 'more.yaml']) {
      const text = readFileSync(join(import.meta.dirname, 'testdata', name), 'utf8');
      writeFileSync(join(served.directory, name), text);
    }
    await served.run('apply', '--yes', '-f', join(served.directory, 'site.yaml'), '--wait');
    served.revision = served.status.configVersion;
  });
  afterAll(() => served.stop());

  // In this order, on one cluster, as they were recorded.
  test.each(released<readonly ReleasedAnswer[]>('answers.json'))('$line', async (was) => {
    const line = was.line.map((word) => {
      if (word === 'REVISION') return String(served.revision);
      return word.endsWith('.yaml') ? join(served.directory, word) : word;
    });
    // This rollback removes resources, which a script must confirm since feature level 30.
    if (line.includes('rollback')) line.push('--yes');
    const { out, error, exitCode } = await served.run(...line, '--json');
    served.cluster.run(5000);
    expect([error, exitCode]).toEqual(['', was.exitCode]);
    expect(missingFrom(was.shape, shapeOf(JSON.parse(out)))).toEqual([]);
  });
});
