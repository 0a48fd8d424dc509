/* The random faults of an administrator. Nobody undoes a change of a file, a setting or a role. */

import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import {
  emptyConfD,
  fillConnections,
  reload,
  startBackup,
  startConsumer,
  type Template,
  writeTemplate,
} from './administrator.ts';
import type { Faults, Round } from './round.ts';
import { sql, switchWal } from './servers.ts';

/** The guide says that such a change of `synchronous_standby_names` holds for about a second. */
const windowMs = 5000;

/** Changes one node or all, and mostly reloads them. */
async function rollOut(round: Round, change: (host: Host) => Promise<unknown>): Promise<void> {
  const { db, primary, victim, random, note } = round;
  const hosts = random.pick([[primary], [victim], db.nodes]);
  const reloads = random.chance(0.75);
  note(`on ${hosts.map(({ name }) => name).join(', ')}, ${reloads ? 'with' : 'without'} a reload`);
  await Promise.all(
    hosts.map(async (host) => {
      await change(host);
      if (reloads) await reload(host);
    }),
  );
}

const replace = (name: Template) => (round: Round) =>
  rollOut(round, (host) => writeTemplate(host, name));

function runOne(
  { random, note }: Round,
  host: Host,
  statements: readonly string[],
): Promise<string> {
  const statement = random.pick(statements);
  note(`on ${host.name}: ${statement}`);
  return sql(host, `${statement}; select pg_reload_conf()`);
}

async function archiveBehind(
  { archive, primary, random }: Round,
  state: 'slow' | 'absent',
): Promise<void> {
  archive.become(state);
  await switchWal(primary, random.integer(1, 6));
}

export const archiveFaults: Faults = {
  'slow-archive': (round) => archiveBehind(round, 'slow'),
  'absent-archive': (round) => archiveBehind(round, 'absent'),
};

export const administratorFaults: Faults = {
  template: replace('postgresql.conf'),
  'template-hba': replace('pg_hba.conf'),
  'template-ident': replace('pg_ident.conf'),
  'template-standbys'(round) {
    const names = round.random.pick(['', '*', 'reporting', round.replica.name]);
    const line = `synchronous_standby_names = '${names}'`;
    round.note(line);
    return rollOut(round, (host) => writeTemplate(host, 'postgresql.conf', `${line}\n`));
  },
  'empty-conf-d': (round) => rollOut(round, emptyConfD),
  'template-all': (round) =>
    rollOut(round, async (host) => {
      await emptyConfD(host);
      for (const name of ['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf'] as const)
        await writeTemplate(host, name);
    }),
  async reloads({ victim, random }) {
    for (let left = random.integer(1, 10); left > 0; left -= 1) {
      await victim.execOrThrow(['systemctl', 'reload', 'postgresql']);
      await pause(random.integer(0, 1000));
    }
  },
  'alter-system': (round) =>
    runOne(round, round.victim, [
      "alter system set work_mem = '8MB'",
      'alter system reset work_mem',
      "alter system set primary_conninfo = ''",
      "alter system set primary_slot_name = 'other'",
      "alter system set recovery_min_apply_delay = '1h'",
    ]),
  async 'alter-standbys'(round) {
    await runOne(round, round.random.pick([round.primary, round.victim]), [
      "alter system set synchronous_standby_names = ''",
      "alter system set synchronous_standby_names = 'reporting'",
      'alter system reset synchronous_standby_names',
      'alter system reset all',
    ]);
    await pause(windowMs);
  },
  password: (round) =>
    runOne(round, round.primary, ["alter role holdfast_replica password 'other'"]),
  'alter-role': (round) =>
    runOne(round, round.primary, [
      'alter role holdfast_replica nologin',
      'alter role holdfast_replica noreplication',
      'alter role holdfast_replica connection limit 0',
      "alter role holdfast_replica valid until '2000-01-01'",
      'alter role holdfast_agent nologin',
      'alter role holdfast_agent nosuperuser',
    ]),
  backup: ({ victim }) => startBackup(victim),
  consumer: ({ primary }) => startConsumer(primary, 'working'),
  'stalled-consumer': ({ primary }) => startConsumer(primary, 'stalled'),
  // The clients leave after a time, because the writer needs a connection after a promotion too.
  async 'full-connections'({ db, ms }) {
    setTimeout(await fillConnections(db.lab, db.nodes), 5000 + 2 * ms).unref();
  },
};
