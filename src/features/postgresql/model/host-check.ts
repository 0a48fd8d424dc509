/* What an emergency will need on each node, for `apply` and `doctor`. */

import type { Risk } from './risks.ts';
import { type Disk, lackOfRoom } from './room.ts';

/** What a node has found out about the server that a database uses or would use. */
export interface HostCheck {
  readonly disks: readonly Disk[];
  /** Why WAL could not be saved beside the data directory, and why no copy could be put into it. */
  readonly placeFault?: string | undefined;
  readonly layoutFault?: string | undefined;
  /** The names of `locale -a`. */
  readonly installedLocales: readonly string[];
  readonly hasUnloggedTables: boolean;
  /** A rule of pg_hba.conf that only `listen_addresses` keeps from admitting strangers. Since feature level 30. */
  readonly hiddenRule?: string | undefined;
  /** Why a running server does not let holdfast in. */
  readonly loginFault?: string | undefined;
  /** Undefined: the server does not answer. */
  readonly server?: ServerCheck | undefined;
}

export interface ServerCheck {
  readonly isPrimary: boolean;
  readonly version: number;
  /** Those of `checkedSettings`. */
  readonly settings: Readonly<Record<string, number>>;
  /** How many senders and slots others than holdfast use. */
  readonly otherSenders: number;
  readonly otherSlots: number;
  readonly locales: readonly string[];
  /** The slots that a promotion loses. */
  readonly plainSlots: readonly string[];
  readonly risks: readonly Risk[];
}

export const checkedSettings: readonly string[] = [
  'superuser_reserved_connections',
  'max_wal_senders',
  'max_replication_slots',
];

export interface Concern {
  readonly severity: 'warning' | 'note';
  readonly node: string;
  readonly text: string;
  readonly fix: string;
}

export interface Checked {
  readonly node: string;
  readonly check: HostCheck;
}

/** `settings`: those of the resource, which may not be in effect yet. */
export function concernsOf(
  name: string,
  settings: Readonly<Record<string, string>>,
  all: readonly Checked[],
): readonly Concern[] {
  const sizeOf = ({ disks }: HostCheck): number => disks.reduce((sum, it) => sum + it.usedBytes, 0);
  const size = Math.max(...all.map(({ check }) => sizeOf(check)));
  const locales = [...new Set(all.flatMap(({ check }) => check.server?.locales ?? []))];
  return all
    .flatMap(({ node, check }) =>
      [
        ...placeConcerns(name, check, size, all.length),
        ...connectionConcerns(name, settings, check, all.length),
        ...dataConcerns(name, check),
      ].map((it) => ({ ...it, node })),
    )
    .concat(all.flatMap((it) => localeConcern(name, it, locales) ?? []));
}

type Found = Omit<Concern, 'node'>;

function warning(text: string, fix: string): Found {
  return { severity: 'warning', text, fix };
}

function placeConcerns(
  name: string,
  check: HostCheck,
  size: number,
  copies: number,
): readonly Found[] {
  const { placeFault, layoutFault, disks } = check;
  const lack = lackOfRoom(disks, size);
  const emptied = disks.map((it) => ({ ...it, freeBytes: it.freeBytes + it.usedBytes }));
  const fitsAlone = lackOfRoom(emptied, size) === undefined;
  const effect = !fitsAlone
    ? `has no room for a copy of ${name}`
    : `has no room for a new copy of ${name} beside the present one, so a repair ${copies > 2 ? 'deletes that first, and only while two other copies are current' : 'would wait for you'}`;
  return [
    placeFault &&
      warning(
        `could not return after a failover of ${name}, because it cannot save WAL: ${placeFault}`,
        'let the owner of the server write to that directory',
      ),
    layoutFault &&
      warning(
        `could not get a new copy of ${name}: ${layoutFault}`,
        'put the node on standby for that',
      ),
    lack && {
      ...warning(`${effect}: ${lack}`, 'free some room on that disk'),
      ...(fitsAlone && copies > 2 && { severity: 'note' as const }),
    },
  ].flatMap((it) => it || []);
}

function connectionConcerns(
  name: string,
  wanted: Readonly<Record<string, string>>,
  { loginFault, server }: HostCheck,
  copies: number,
): readonly Found[] {
  if (loginFault !== undefined)
    return [
      warning(
        `does not let holdfast into the server of ${name}: ${loginFault}`,
        'put this line first in pg_hba.conf, and reload: local all postgres peer',
      ),
    ];
  if (server === undefined) return [];
  // A full copy takes two senders, and its check a third. The archive has a slot too.
  const needs: readonly (readonly [setting: string, least: number, effect: string])[] = [
    ['superuser_reserved_connections', 3, 'clients can take the connections that a rewind needs'],
    [
      'max_wal_senders',
      server.otherSenders + copies + 1,
      'a replica may be unable to connect or to be copied',
    ],
    ['max_replication_slots', server.otherSlots + copies, 'a replica may get no slot'],
  ];
  return needs.flatMap(([setting, least, effect]) => {
    const value = Number(wanted[setting] ?? server.settings[setting]);
    return value < least
      ? warning(
          `has ${setting} = ${value} for ${name}, so ${effect}`,
          `holdfast resource set ${name} settings.${setting}=${least}`,
        )
      : [];
  });
}

function dataConcerns(name: string, { hasUnloggedTables, server }: HostCheck): readonly Found[] {
  if (!server?.isPrimary) return [];
  const { plainSlots, version } = server;
  const notes: readonly (readonly [boolean, string, string])[] = [
    [
      hasUnloggedTables,
      `has unlogged tables in ${name}, which a failover or a switchover empties`,
      'if their rows matter: ALTER TABLE … SET LOGGED',
    ],
    [
      plainSlots.length > 0,
      `has slots in ${name} that a promotion loses: ${plainSlots.join(', ')}`,
      `create them again after each promotion; a logical slot can survive it with the option failover${version < 17 ? ', from PostgreSQL 17 on' : ''}`,
    ],
  ];
  return notes.flatMap(([holds, text, fix]) => (holds ? { severity: 'note', text, fix } : []));
}

/** The C library ignores the case and the punctuation of an encoding. */
function localeConcern(
  name: string,
  { node, check }: Checked,
  used: readonly string[],
): Concern | undefined {
  const plain = (locale: string): string =>
    locale.replace(/\.[^@]*/, (it) => it.toLowerCase().replaceAll('-', ''));
  const installed = new Set(
    [...check.installedLocales, ...(check.server?.locales ?? [])].map(plain),
  );
  const missing = used.filter((it) => !installed.has(plain(it)));
  if (missing.length === 0) return undefined;
  const text = `lacks the locale ${missing.join(', ')}, so its copy of ${name} would refuse clients`;
  return {
    ...warning(text, 'generate it with dpkg-reconfigure locales, and restart that server'),
    node,
  };
}
