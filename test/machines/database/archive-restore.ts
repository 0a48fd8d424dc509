/* The restore to a point in time of docs/guides/postgresql-backups.md, and the promotions before it. */
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import type { Database } from './database.ts';
import { programs, shell, sql, switchWal, waitFor } from './servers.ts';

export const restored = '/var/lib/postgresql/restored';
export const asOwner = 'runuser -u postgres --';

export interface Moment {
  readonly time: string;
  /** The commits that were confirmed before it. */
  readonly confirmed: readonly string[];
}

/** Notes the present time, and then makes a mistake that a restore must undo. */
export async function momentBeforeMistake(db: Database, primary: Host): Promise<Moment> {
  const confirmed = db.writer.commits.map(({ id }) => String(id));
  await sql(primary, 'create table precious as select 42 as answer');
  const time = await sql(primary, 'select clock_timestamp()');
  await sql(primary, 'drop table precious');
  return { time, confirmed };
}

/** Waits until the log says that all finished segments are archived. */
export async function untilArchived(
  db: Database,
  primary: Host,
  timeoutMs?: number,
): Promise<void> {
  const last = await switchWal(primary);
  const next = Number(`0x${last.slice(8, 16)}`) * 256 + Number(`0x${last.slice(16)}`) + 1;
  await waitFor(
    `all up to ${last} is archived`,
    async () => {
      const { archive } = (await db.status()).status.facts.replicaSets?.[0] ?? {};
      expect(archive?.owed[0]?.[0], JSON.stringify(archive)).toBeGreaterThanOrEqual(next);
      return true;
    },
    timeoutMs,
  );
}

/** Starts the server in `restored`. It must have the state of that moment. */
export async function expectRestored(host: Host, { confirmed }: Moment): Promise<void> {
  const control = `${asOwner} ${programs}/pg_ctl -s -D ${restored}`;
  const ask = (query: string) => shell(host, `${asOwner} psql -XAt -p 5544 -c '${query}'`);
  const log = () => shell(host, `tail -n 15 ${restored}/log`);
  try {
    await shell(
      host,
      `cd ${restored}; echo 'port = 5544' >postgresql.conf; echo 'local all postgres peer' >pg_hba.conf
      ${control} -W -l log start`,
    );
    const end = /ready to accept connections|database system is shut down/;
    await waitFor('the restore ends', async () => end.test(await log()));
    expect(await log()).toContain('ready to accept connections');
    expect(await ask('table precious')).toBe('42');
    const rows = new Set((await ask('table entries')).split('\n'));
    expect(confirmed.filter((id) => !rows.has(id))).toEqual([]);
  } finally {
    await shell(host, `${control} -m immediate stop || true; rm -r ${restored}`);
  }
}

/** A switchover, one back, and a power-off. Each primary leaves segments behind, so the archive must be away. Returns the last primary. */
export async function promoteThreeTimes(db: Database): Promise<Host> {
  const { primary, replica } = await db.whole();
  for (const [from, to] of [
    [primary, replica],
    [replica, primary],
  ] as const) {
    await switchWal(from, 2);
    await db.type(`resource move db ${to.name} --wait=3min`);
    await db.whole();
  }
  await switchWal(primary, 2);
  await db.whole();
  await primary.powerOff();
  return await db.serving();
}
