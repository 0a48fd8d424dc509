import { deepStrictEqual, ok } from 'node:assert';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../lab/host.ts';
import type { Database } from './database.ts';
import { dataDirectory, programs, shell, switchWal, waitFor } from './servers.ts';

const shared = '/run/lab/shared';
const restored = '/srv/restored';
const segmentBytes = 2 ** 24;

/** A file appears whole or not at all, and is never replaced. Compressed, the segments of an hour need little room. */
const command = `#!/bin/sh -e
file=${shared}/archive/$2.gz new=${shared}/archive/.$2.$(hostname).$$
[ ! -e ${shared}/slow ] || sleep 2
[ ! -e ${shared}/absent ] || { echo 'the archive is absent' >&2; exit 1; }
if [ ! -e "$file" ]; then gzip -1 <"$1" >"$new"; ln "$new" "$file" && exec rm "$new"; rm "$new"; fi
gzip -dc "$file" | cmp -s - "$1" || { echo "the archive has a different $2" >&2; exit 1; }
`;

export const archiveSettings = {
  archive_mode: 'on',
  archive_command: '/usr/local/bin/archive-wal %p %f',
} as const;

/** A WAL archive with one base backup, on a file server that all hosts have. */
export class Archive {
  readonly #db: Database;
  /** The number of the segment in which the backup begins. */
  #first = 0;

  constructor(db: Database) {
    this.#db = db;
  }

  async install(): Promise<void> {
    await this.#db.each(async (host) => {
      await host.writeFile('/usr/local/bin/archive-wal', command);
      await shell(
        host,
        `chmod 755 /usr/local/bin/archive-wal; install -d -o postgres ${shared}/archive ${shared}/backup`,
      );
    });
  }

  async takeBackup(primary: Host): Promise<void> {
    const label = await shell(
      primary,
      `runuser -u postgres -- pg_basebackup -D ${shared}/backup -l nightly -c fast -X none --no-sync
      cat ${shared}/backup/backup_label`,
    );
    this.#first = segmentAt(/^START WAL LOCATION: (\S+)/.exec(label)?.[1] ?? '');
  }

  /** A slow archive takes 2 s for each file. */
  become(state: 'well' | 'slow' | 'absent'): void {
    for (const flag of ['slow', 'absent']) {
      if (flag === state) writeFileSync(this.#path(flag), '');
      else rmSync(this.#path(flag), { force: true });
    }
  }

  /** Waits until the archive has each file from the backup to the present position of the primary. */
  async whole(): Promise<void> {
    // A repair may restart the primary at any moment.
    const needed = await waitFor('the primary ends a segment', async () => {
      const primary = this.#db.lab.host((await this.#db.writer.next()).node);
      const last = await switchWal(primary);
      const timeline = last.slice(0, 8);
      const history = await shell(
        primary,
        `[ ${timeline} = 00000001 ] || cat ${dataDirectory}/pg_wal/${timeline}.history`,
      );
      return filesUpTo(last, history, this.#first);
    });
    await waitFor('the archive has no hole', async () => {
      const lacking = needed.filter((name) => !existsSync(this.#path(`archive/${name}.gz`)));
      ok(lacking.length === 0, `up to ${needed.at(-1)}, it lacks ${lacking.join(' ')}`);
      return true;
    });
  }

  /** Restores the backup with the archive into a server of its own. Throws unless that has all confirmed commits. */
  async checkRestore(primary: Host): Promise<void> {
    const confirmed = this.#db.writer.commits.map(({ id }) => String(id));
    await this.whole();
    const control = `runuser -u postgres -- ${programs}/pg_ctl -s -D ${restored}`;
    await shell(
      primary,
      `rm -rf ${restored}; cp -a ${shared}/backup ${restored}; cd ${restored}; chmod 700 .
      rm -f standby.signal; touch recovery.signal pg_ident.conf; : >postgresql.auto.conf
      echo 'local all all trust' >pg_hba.conf
      printf '%s\\n' "listen_addresses = ''" 'port = 5544' 'hot_standby = off' 'fsync = off' 'max_wal_size = 128MB' \\
        "restore_command = 'gzip -dc ${shared}/archive/%f.gz >%p'" >postgresql.conf
      ${control} -W -l ${restored}/log start`,
    );
    const log = () => shell(primary, `tail -n 12 ${restored}/log`);
    try {
      const end = /ready to accept connections|database system is shut down/;
      await waitFor('the restore ends', async () => end.test(await log()), 900_000);
      const table = `runuser -u postgres -- ${programs}/psql -XAt -p 5544 -c 'table entries'`;
      const rows = new Set((await shell(primary, table)).split('\n'));
      const lost = confirmed.filter((id) => !rows.has(id));
      deepStrictEqual(lost.length, 0, `it lacks ${lost.length} confirmed commits, from ${lost[0]}`);
    } catch (cause) {
      throw new Error(`the restore has failed: ${cause}\n${await log()}`, { cause });
    } finally {
      await primary.exec(['sh', '-c', `cd /; ${control} -m immediate stop`]);
    }
  }

  #path(name: string): string {
    return join(this.#db.lab.directory, 'shared', name);
  }
}

function segmentAt(position: string): number {
  const [high = Number.NaN, low = Number.NaN] = position.split('/').map((it) => Number(`0x${it}`));
  ok(high + low >= 0, `no position of WAL: ${position}`);
  return Math.floor((high * 2 ** 32 + low) / segmentBytes);
}

function hex(value: number): string {
  return value.toString(16).toUpperCase().padStart(8, '0');
}

/** The files that a recovery reads. The segment in which a timeline ends is read from the next timeline. */
function filesUpTo(last: string, history: string, first: number): readonly string[] {
  const earlier = [...history.matchAll(/^(\d+)\t(\S+)/gm)].map(([, timeline, end = '']) => ({
    name: hex(Number(timeline)),
    end: segmentAt(end),
  }));
  const present = last.slice(0, 8);
  const count = Number(`0x${last.slice(8, 16)}`) * 256 + Number(`0x${last.slice(16)}`) - first + 1;
  const segments = Array.from({ length: count }, (_, index) => {
    const number = first + index;
    const timeline = earlier.find(({ end }) => number < end)?.name ?? present;
    return `${timeline}${hex(Math.floor(number / 256))}${hex(number % 256)}`;
  });
  const timelines = [...earlier.map(({ name }) => name), present].slice(1);
  return [...timelines.map((name) => `${name}.history`), ...segments];
}
