/* The texts that holdfast adds to the configuration of a server. */

import { isIP } from 'node:net';
import { canonicalJson } from '../../../../base/canonical-json.ts';
import { textHash } from '../../../../base/text-hash.ts';
import { type NodeId, nodeId } from '../../../../model/ids.ts';
import type { Goal, Source } from '../../model/replicas/protocol.ts';
import { limitSettings } from './disk-state.ts';
import { AGENT_ROLE, REPLICA_ROLE } from './session.ts';

type Values = Readonly<Record<string, string | number>>;

export type Role =
  | { readonly kind: 'sealed' }
  | {
      readonly kind: 'primary';
      readonly waitsFor: readonly NodeId[] | undefined;
      /** Logical consumers get only what the replicas of all these slots have, so that none is ahead of the next primary. */
      readonly standbySlots?: readonly string[] | undefined;
      /** W8: its successor might use the number of its timeline again. */
      readonly holdsArchive?: true | undefined;
    }
  /** `isSlow`: the source has refused for a while, and each attempt is a line in the log. */
  | {
      readonly kind: 'replica';
      readonly source: Source;
      readonly place: string;
      readonly slot: string;
      readonly isSlow: boolean;
      /** It copies the logical slots of its source that are to survive a promotion. */
      readonly syncsSlots?: true | undefined;
      readonly restoreCommand?: string | undefined;
    };

/** No node can have this name. A replica has such a list too, because PostgreSQL notices only late that an empty one has been filled. */
const impossibleName = 'no replica';

/** Nothing may delay the replay of a sealed copy, and it keeps the WAL that a rewind reads. */
const sealedValues: Values = {
  max_standby_streaming_delay: 0,
  max_standby_archive_delay: 0,
  wal_keep_size: '1TB',
  // Each look for more WAL is a line in the log. A reload ends the wait.
  wal_retrieve_retry_interval: '1min',
};

const requiredValues: Values = { hot_standby: 'on', wal_log_hints: 'on' };

/** The server shows this mark once it has read the file. */
export function roleMark(role: Role): string {
  const words = role.kind === 'replica' ? [role.source.node, role.source.key] : [];
  return [role.kind, ...words, textHash(canonicalJson(role))].join(' ');
}

export function sourceIn(mark: string | null | undefined): Source | undefined {
  const [kind, node = '', key] = mark?.split(' ') ?? [];
  return kind === 'replica' ? { node: nodeId(node), key: Number(key) } : undefined;
}

export function standbyNames(role: Role): string {
  const waitsFor = role.kind === 'primary' ? role.waitsFor : [];
  const names = (waitsFor?.length ? waitsFor : [impossibleName]).map((name) => `"${name}"`);
  return waitsFor === undefined ? '' : `ANY 1 (${names.join(', ')})`;
}

/** Whether a server with this value of `synchronous_standby_names` confirms no commit without one of these nodes. */
export function waitsOnlyFor(value: string, nodes: readonly string[]): boolean {
  const names = /^ANY 1 \("(.*)"\)$/.exec(value)?.[1]?.split('", "');
  return names?.every((name) => name === impossibleName || nodes.includes(name)) === true;
}

/** The settings that must hold even for the second after a template has replaced the configuration. */
export function pinText(role: Role): string {
  return fileText({ synchronous_standby_names: standbyNames(role), ...requiredValues });
}

export function roleText(role: Role): string {
  const replica = role.kind === 'replica' ? role : undefined;
  const slots = role.kind === 'primary' ? role.standbySlots : undefined;
  return fileText({
    primary_conninfo: replica?.place ?? '',
    primary_slot_name: replica?.slot ?? '',
    synchronous_standby_names: standbyNames(role),
    restore_command: replica?.restoreCommand ?? '',
    recovery_min_apply_delay: 0,
    wal_retrieve_retry_interval: replica?.isSlow ? '1s' : '50ms',
    ...(role.kind === 'sealed' && sealedValues),
    ...(role.kind === 'primary' &&
      role.holdsArchive && { archive_command: '', archive_library: '' }),
    ...(slots && { synchronized_standby_slots: slots.join() }),
    ...(replica?.syncsSlots && { sync_replication_slots: 'on', hot_standby_feedback: 'on' }),
    'holdfast.role': roleMark(role),
  });
}

/** The settings in the administrator's own files. */
export function settingsIn(text: string): Readonly<Record<string, string>> {
  const lines = [...text.matchAll(/^[ \t]*(\w+)[ \t]*=?[ \t]*'?([^'#\s]*)/gm)];
  return Object.fromEntries(lines.map(([, name = '', value = '']) => [name.toLowerCase(), value]));
}

/** Those of the limits that are above what the server would have anyway. */
export function raisedLimits(
  { settings, limits = {} }: Goal,
  own: Values,
): Readonly<Record<string, number>> {
  const usual = (name: string): number =>
    Number(settings[name] ?? own[name] ?? limitSettings[name]?.[1]);
  return Object.fromEntries(Object.entries(limits).filter(([name, least]) => least > usual(name)));
}

/** The slots of absent replicas may fill a tenth of the disk. */
export function baseText(goal: Goal, own: Values, diskBytes: number): string {
  const tenthMb = Math.max(64, Math.floor(diskBytes / 10 / 2 ** 26) * 64);
  const defaults = {
    // After a crash, PostgreSQL would otherwise flush each of its files alone before the recovery begins.
    recovery_init_sync_method: 'syncfs',
    wal_keep_size: `${Math.min(256, tenthMb)}MB`,
    max_slot_wal_keep_size: `${tenthMb}MB`,
  };
  return fileText({
    listen_addresses: '*',
    ...Object.fromEntries(Object.entries(defaults).filter(([name]) => own[name] === undefined)),
    ...Object.fromEntries(
      Object.entries(goal.settings).filter(([name]) => name !== 'restore_command'),
    ),
    ...raisedLimits(goal, own),
    ...requiredValues,
    recovery_target_timeline: 'latest',
  });
}

export function fileText(
  values: Values,
  head: string = '# Written by holdfast. Change `settings` of the resource instead.',
): string {
  const lines = Object.entries(values).map(
    ([name, value]) => `${name} = '${String(value).replaceAll(/['\\]/g, '$&$&')}'`,
  );
  return [head, ...lines, ''].join('\n');
}

/** Whom holdfast admits to a server. */
export interface Access {
  /** The addresses of the nodes. */
  readonly peers: readonly string[];
  readonly clients: readonly string[];
  /** All connections need TLS, and `superusers` are no clients. */
  readonly isStrict: boolean;
  /** Undefined: they are not known yet, so no client is admitted. */
  readonly superusers: readonly string[] | undefined;
}

/** The rules of holdfast go first in pg_hba.conf. Those for clients go last, so that the administrator's rules win. */
export function accessLines({
  peers,
  clients,
  isStrict,
  superusers,
}: Access): readonly [readonly string[], readonly string[]] {
  const network = (host: string): string => `${host}${{ 4: '/32', 6: '/128' }[isIP(host)] ?? ''}`;
  const type = isStrict ? 'hostssl' : 'host';
  const ofPeers = peers.map(
    (host) =>
      `${type} replication,postgres ${REPLICA_ROLE} ${network(host.replace(/%.*/, ''))} scram-sha-256`,
  );
  // pg_hba.conf has no word for superusers, and no way to write a line break in a name.
  const names = (isStrict ? superusers : [])?.map((it) =>
    /[\r\n]/.test(it) ? 'all' : `"${it.replaceAll('"', '""')}"`,
  );
  const ofClients = clients.flatMap((it) => [
    ...(names?.length ? [`${type} all ${names.join()} ${network(it)} reject`] : []),
    `${type} all all ${network(it)} scram-sha-256`,
  ]);
  return [
    [
      `local postgres ${AGENT_ROLE} peer map=holdfast`,
      ...ofPeers,
      `host all ${AGENT_ROLE},${REPLICA_ROLE} all reject`,
      ...(isStrict ? [`host replication ${AGENT_ROLE},${REPLICA_ROLE} all reject`] : []),
    ],
    names === undefined ? [] : ofClients,
  ];
}

/** A file of the administrator with these lines of holdfast, in place of earlier ones. */
export function withOwnLines(
  text: string,
  first: readonly string[],
  last: readonly string[] = [],
): string {
  const marked = (lines: readonly string[]): string =>
    lines.map((line) => `${line} # added by holdfast\n`).join('');
  const rest = text.replaceAll(/^.* # added by holdfast$\n?/gm, '');
  return `${marked(first)}${rest}${last.length > 0 && /[^\n]$/.test(rest) ? '\n' : ''}${marked(last)}`;
}
