/* What the data directory says without its server. */

import type { Installation } from './installation.ts';

/** initdb uses only the object ids below this one (`FirstNormalObjectId`). */
export const FIRST_USER_OID = 16_384;

/** The settings that a replica needs at least as high as its primary, with their names in pg_controldata and their defaults. */
export const limitSettings: Readonly<Record<string, readonly [field: string, usual: number]>> = {
  max_connections: ['max_connections', 100],
  max_worker_processes: ['max_worker_processes', 8],
  max_wal_senders: ['max_wal_senders', 10],
  max_prepared_transactions: ['max_prepared_xacts', 0],
  max_locks_per_transaction: ['max_locks_per_xact', 64],
};

export interface DiskState {
  /** Undefined: it has no readable control file. */
  readonly identity: string | undefined;
  readonly hasFiles: boolean;
  readonly isStandby: boolean;
  /** It runs as a replica, or was shut down as one, so it has written nothing, whatever became of its standby.signal. */
  readonly isRecovering: boolean;
  /** It is a backup that has not been started yet. */
  readonly isRestored: boolean;
  /** Of a running postmaster. */
  readonly pid: number | undefined;
  /** Where the WAL ends, if it was shut down as a primary. */
  readonly cleanEnd: number | undefined;
  /** Where its newest timeline begins. */
  readonly lastSwitch: number | undefined;
  readonly limits: Readonly<Record<string, number>>;
  readonly segmentBytes: number;
}

const script = `[ -e "$PGDATA" ] || exit 0
cd "$PGDATA"
for name in *; do [ ! -e "$name" ] || [ "$name" = lost+found ] || echo "has $name: yes"; done
if { read -r pid <postmaster.pid && read -r name <"/proc/$pid/comm"; } 2>/dev/null && [ "$name" = postgres ] && kill -0 "$pid"; then
  grep -q '^State:.Z' "/proc/$pid/status" || echo "pid: $pid"
fi
for newest in pg_wal/*.history; do :; done
[ ! -f "$newest" ] || while read -r _ at _; do [ -z "$at" ] || echo "switch: $at"; done <"$newest"
[ ! -e global/pg_control ] || pg_controldata || true`;

export async function readDisk(installation: Installation): Promise<DiskState> {
  const text = await installation.sh(script);
  const fields = new Map(
    [...text.matchAll(/^([^:\n]+): *(.*)$/gm)].map(([, name, value]) => [name, value]),
  );
  const has = (name: string): boolean => fields.has(`has ${name}`);
  const number = (name: string): number => Number(fields.get(name) ?? 0);
  const state = fields.get('Database cluster state');
  const isClean = state === 'shut down';
  const limits = Object.entries(limitSettings).map(([name, [field]]) => [
    name,
    number(`${field} setting`),
  ]);
  return {
    identity: fields.get('Database system identifier'),
    hasFiles: text.startsWith('has '),
    isStandby: has('standby.signal'),
    isRecovering:
      state === 'shut down in recovery' || (state === 'in archive recovery' && number('pid') > 0),
    isRestored: has('backup_label') || has('recovery.signal'),
    pid: number('pid') || undefined,
    cleanEnd: isClean ? positionIn(fields.get('Latest checkpoint location')) : undefined,
    lastSwitch: positionIn(fields.get('switch')),
    limits: Object.fromEntries(limits),
    segmentBytes: number('Bytes per WAL segment'),
  };
}

/** Whether it has a database, table or tablespace that initdb has not made. Their files are named by object ids. */
export async function hasUserFiles(installation: Installation): Promise<boolean> {
  const names = await installation.sh('cd "$PGDATA"; ls pg_tblspc base base/?');
  return names.split('\n').some((name) => Number.parseInt(name, 10) >= FIRST_USER_OID);
}

/** The first LSN in a text, such as `0/3000148`. */
export function positionIn(text: string | undefined): number | undefined {
  const [, high, low] = /([\dA-F]+)\/([\dA-F]+)/.exec(text ?? '') ?? [];
  return high === undefined ? undefined : Number(`0x${high}`) * 2 ** 32 + Number(`0x${low}`);
}

export function lsnText(position: number): string {
  return `${hex(position / 2 ** 32)}/${hex(position % 2 ** 32)}`;
}

/** The name of the WAL file with this position, without its timeline. */
export function segmentName(position: number, segmentBytes: number): string {
  return `${hex(position / 2 ** 32)}${hex((position % 2 ** 32) / segmentBytes)}`;
}

function hex(value: number): string {
  return Math.floor(value).toString(16).toUpperCase().padStart(8, '0');
}
