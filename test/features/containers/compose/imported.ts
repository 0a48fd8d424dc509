import { relative } from 'node:path';
import {
  type ComposeInput,
  importCompose,
} from '../../../../src/features/containers/import/compose/import-compose.ts';
import type { Note } from '../../../../src/import/notes.ts';
import type { PrimitiveConfig } from '../../../../src/model/config.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { allPrimitives } from '../../../../src/model/resources/resources.ts';
import { ruleSentence } from '../../../../src/model/rules/rule-text.ts';

/** A project in /srv/shop after its import. Services have their names of Compose. */
export interface Imported {
  readonly notes: readonly Note[];
  readonly resources: Readonly<Record<string, PrimitiveConfig>>;
  readonly parameters: Readonly<Record<string, PrimitiveConfig['parameters']>>;
  readonly rules: readonly string[];
}

export function imported(text: string, more: Partial<ComposeInput> = {}): Imported {
  const absent = { variables: undefined, address: undefined, readFile: () => undefined };
  const result = importCompose({
    text,
    directory: '/srv/shop',
    environment: {},
    ...absent,
    ...more,
  });
  const read = readConfig(result.text);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  const all = allPrimitives(read.config).map((it) => [it.id.replace('shop-', ''), it] as const);
  return {
    notes: result.notes.filter(({ kind }) => kind !== 'comment'),
    resources: Object.fromEntries(all),
    parameters: Object.fromEntries(all.map(([name, { parameters }]) => [name, parameters])),
    rules: read.config.rules.map((rule) => ruleSentence(rule).replaceAll('shop-', '')),
  };
}

/** Imports `compose.yaml` among these files, whose paths count from the directory of the project. */
export function importedFiles(files: Readonly<Record<string, string>>): Imported {
  const readFile = (path: string): string | undefined => files[relative('/srv/shop', path)];
  return imported(files['compose.yaml'] ?? '', { readFile });
}
