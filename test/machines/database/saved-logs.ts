import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../lab/host.ts';
import type { Database } from './database.ts';
import { configDirectory, dataDirectory, sql, version } from './servers.ts';

const directory = join(import.meta.dirname, '../../../.cache/database');

const state = `holdfast status; holdfast status --json | tr -d ' \\n'; echo; ps -o pid,stat,lstart,args -u postgres | grep -v ': shop '
  df -m ${dataDirectory}; cd ${dataDirectory}; ls -l . ..; ls pg_wal pg_wal/archive_status
  grep -Ev '^\\s*(#|$)' postgresql.auto.conf pgsql_tmp/*.conf ${configDirectory}/*.conf ${configDirectory}/conf.d/*`;
const views = `\\x\\t off
  table pg_stat_replication; table pg_replication_slots; table pg_stat_wal_receiver; table pg_stat_archiver`;
const logs = `holdfast events --lines 300
  journalctl -q -u holdfast -u 'postgresql*' -n 1500 --no-hostname -o short-precise
  grep -hv -e ' shop@' -e '^\\s' /var/log/postgresql/*.log | uniq -f 4 | tail -n 1500`;

/** Writes the state and the logs of all nodes into a file, and returns its name. Nodes that are off are switched on for their logs. */
export async function saveLogs(db: Database, lines: readonly string[]): Promise<string> {
  const ask = (host: Host, script: string): Promise<string> =>
    host
      .exec(['sh', '-c', `{ ${script}; } 2>&1`], { timeoutMs: 60_000 })
      .then((it) => it.stdout, String);
  const states = await db.each(
    async (host) =>
      `=== state of ${host.name}\n${await ask(host, state)}\n${await sql(host, views, 5000).catch(String)}`,
  );
  const journals = await db.each(async (host) => {
    if (host.state === 'off') await host.powerOn().catch(String);
    return `=== logs of ${host.name}\n${await ask(host, logs)}`;
  });
  const archive = await Promise.all(
    db.nodes
      .slice(0, 1)
      .map((host) =>
        ask(host, 'echo === archive; ls -l --full-time /run/lab/shared/archive | tail -n 200'),
      ),
  );
  const file = join(
    directory,
    `${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}-${version}.txt`,
  );
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, [...lines, ...states, ...journals, ...archive].join('\n'));
  return file;
}
