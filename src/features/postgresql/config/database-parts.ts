import { isRecord } from '../../../model/config-file/fields.ts';
import type { Plain } from '../../../model/config-file/plain.ts';
import { metaShape } from '../../../model/config-file/resource-schema.ts';
import { durationText } from '../../../model/text/duration.ts';
import { type DatabaseConfig, partId } from '../model/database.ts';

/** A promotion replays the remaining WAL, and a demotion writes a checkpoint. */
export const ROLE_TIMEOUT_MS = 600_000;

/** The settings that only a primitive can have. */
const serverSettings: readonly string[] = ['files', 'health'];
/** The settings that also apply to the addresses. */
const commonSettings: readonly string[] = [
  'stopped',
  'managed',
  'maintenance',
  'patience',
  'unhealthy-nodes',
];

/** A database as ordinary resources and rules, in the form of the file. */
export interface DatabaseParts {
  readonly resources: Plain;
  readonly clones: Plain;
  readonly rules: readonly Plain[];
}

/** `body`: the keys of its resource, without `with`. */
export function databaseParts(database: DatabaseConfig, body: Plain): DatabaseParts {
  const { name, cluster, address, readers } = database;
  const only = (test: (key: string) => boolean): Plain =>
    Object.fromEntries(Object.entries(body).filter(([key]) => test(key)));
  const isOfClone = (key: string): boolean =>
    Object.hasOwn(metaShape, key) && !serverSettings.includes(key);
  // A demotion ends all sessions, so a drain would only delay the switchover.
  const floating = (ip: string): Plain => ({
    agent: 'address',
    with: { ip },
    drain: '0s',
    ...only((key) => commonSettings.includes(key)),
  });
  const server = partId(database, 'server');
  return {
    resources: {
      [server]: {
        ...only((key) => !isOfClone(key)),
        agent: cluster === undefined ? 'postgresql' : `postgresql:${cluster.replace('/', '-')}`,
        promote: withTimeout(body.promote),
        demote: withTimeout(body.demote),
      },
      ...(address && { [partId(database, 'address')]: floating(address) }),
      // It has no rules: `readerBans` places it, so it has no say in the choice of the primary.
      ...(readers && { [partId(database, 'readers')]: floating(readers) }),
    },
    clones: { [name]: { of: server, promotable: true, ...only(isOfClone) } },
    rules: address === undefined ? [] : addressRules(database),
  };
}

export function ruleNamesOf(database: DatabaseConfig): readonly string[] {
  return databaseParts(database, {}).rules.flatMap((rule) =>
    Object.values(rule).map((body) => Object(body).id),
  );
}

function withTimeout(operation: unknown = {}): unknown {
  return isRecord(operation) ? { timeout: durationText(ROLE_TIMEOUT_MS), ...operation } : operation;
}

function addressRules(database: DatabaseConfig): readonly Plain[] {
  const { name } = database;
  const address = partId(database, 'address');
  const order = (first: string, then: string): Plain => ({
    id: `${address}-${then}`,
    first: `${first} ${name}`,
    then: `${then} ${address}`,
    symmetrical: false,
  });
  return [
    { together: { id: `${address}-with`, dependent: address, with: `promoted ${name}` } },
    { order: order('promote', 'start') },
    { order: { ...order('demote', 'stop'), optional: true } },
  ];
}
