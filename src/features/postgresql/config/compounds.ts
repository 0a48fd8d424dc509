/* The way back from the parts of a database to its entry in the file. */

import type { Document } from 'yaml';
import * as z from 'zod';
import type { ResourceConfig } from '../../../model/config.ts';
import type { Compounds } from '../../../model/config-file/feature-config.ts';
import type { Path } from '../../../model/config-file/findings.ts';
import { text } from '../../../model/config-file/shape-parts.ts';
import { resourceId } from '../../../model/ids.ts';
import { type DatabaseConfig, databaseWithPart, partId } from '../model/database.ts';
import { ROLE_TIMEOUT_MS, ruleNamesOf } from './database-parts.ts';
import { parametersOf } from './read-database.ts';

export const databaseCompounds: Compounds = {
  // Other agents may have parameters of these names.
  parameters: {
    settings: z.union([text, z.record(z.string(), text)]),
    clients: z.union([text, z.array(z.string())]),
  },
  folded: (config) =>
    config.resources
      .filter(({ id }) => databaseWithPart(config, id) === undefined)
      .map((resource) => {
        const database = config.databases?.find(({ name }) => name === resource.id);
        return database === undefined ? resource : folded(database, resource);
      }),
  rules: ({ databases = [] }) => databases.flatMap(ruleNamesOf),
  parts: partsIn,
  writtenAt,
};

function folded(database: DatabaseConfig, clone: ResourceConfig): ResourceConfig {
  if (clone.kind !== 'clone' || clone.of.kind !== 'primitive') return clone;
  const {
    promoteTimeoutMs = ROLE_TIMEOUT_MS,
    demoteTimeoutMs = ROLE_TIMEOUT_MS,
    ...others
  } = clone.of.operations;
  return {
    ...clone.of,
    id: clone.id,
    agent: { kind: 'postgresql' },
    parameters: parametersOf(database),
    operations: {
      ...others,
      ...(promoteTimeoutMs !== ROLE_TIMEOUT_MS && { promoteTimeoutMs }),
      ...(demoteTimeoutMs !== ROLE_TIMEOUT_MS && { demoteTimeoutMs }),
    },
    meta: { ...clone.meta, ...clone.of.meta },
  };
}

function partsIn(document: Document, name: string): readonly string[] {
  if (document.getIn(['resources', name, 'agent']) !== 'postgresql') return [];
  return (['server', 'address', 'readers'] as const)
    .filter((part) => part === 'server' || document.hasIn(['resources', name, 'with', part]))
    .map((part) => partId({ name: resourceId(name) }, part));
}

function writtenAt(document: Document, [section, key, ...rest]: Path): Path | undefined {
  const id = String(key);
  if (section === 'clones') {
    const isMade = partsIn(document, id).length > 0 && !document.hasIn([section, id]);
    return isMade ? ['resources', id, ...rest] : undefined;
  }
  const [, name, part] = /^(.+)-(server|address|readers)$/.exec(id) ?? [];
  if (section !== 'resources' || !name || !part) return undefined;
  if (!partsIn(document, name).includes(id) || document.hasIn([section, id])) return undefined;
  return [section, name, ...(part !== 'server' && rest[0] === 'with' ? ['with', part] : rest)];
}
