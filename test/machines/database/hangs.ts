/* Processes of a server that hang, while its postmaster answers. */
import type { Host } from '../../lab/host.ts';
import type { Faults, Round } from './round.ts';
import { shell, sql, switchWal, waitFor } from './servers.ts';

type Part = 'walsender' | 'walreceiver' | 'startup' | 'archiver';

/** Stops the processes of that type with SIGSTOP, for ever or for `ms`. `only`: the replica whose sender is meant. */
export async function hang(
  host: Host,
  part: Part,
  { ms, only }: { readonly ms?: number | undefined; readonly only?: Host | undefined } = {},
): Promise<void> {
  const query = `select string_agg(pid::text, ' ') from pg_stat_activity
    where backend_type = '${part}' and application_name like '${only?.name ?? '%'}'`;
  const pids = await waitFor(
    `${host.name} has a ${part}`,
    async () => (await sql(host, query)) || false,
  );
  await shell(host, `kill -STOP ${pids}`);
  if (ms !== undefined)
    await shell(host, `systemd-run -q --collect sh -c 'sleep ${ms / 1000}; kill -CONT ${pids}'`);
}

/** In half of the rounds, only holdfast can end the hang. */
async function hangOn(
  round: Round,
  hosts: readonly Host[],
  part: Part,
  only?: Host,
): Promise<void> {
  const ms = round.random.chance(0.5) ? 3 * round.ms : undefined;
  const names = hosts.map(({ name }) => name).join(', ');
  round.note(`${part} stopped on ${names} for ${ms === undefined ? 'ever' : `${ms} ms`}`);
  await Promise.all(hosts.map((host) => hang(host, part, { ms, only })));
}

export const hangFaults: Faults = {
  'hung-sender': (round) => hangOn(round, [round.primary], 'walsender', round.replica),
  'hung-senders': (round) => hangOn(round, [round.primary], 'walsender'),
  'hung-receiver': (round) => hangOn(round, [round.replica], 'walreceiver'),
  'hung-receivers': (round) => hangOn(round, [round.replica, round.other], 'walreceiver'),
  'hung-replay': (round) => hangOn(round, [round.replica], 'startup'),
  async 'hung-archiver'(round) {
    await hangOn(round, [round.primary], 'archiver');
    await switchWal(round.primary, 2);
  },
};

/** Freezes the processes of that type in a cgroup of their own, from which no signal but SIGKILL frees them. Returns what thaws them. */
export async function freeze(host: Host, part: Part): Promise<() => Promise<unknown>> {
  const pids = await sql(
    host,
    `select string_agg(pid::text, ' ') from pg_stat_activity where backend_type = '${part}'`,
  );
  const group = await shell(
    host,
    `set -- ${pids}; group=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/$1/cgroup)/${part}; mkdir -p "$group"
    for pid; do echo $pid >"$group/cgroup.procs"; done; echo 1 >"$group/cgroup.freeze"; echo "$group"`,
  );
  return () => host.exec(['sh', '-c', `echo 0 >'${group}/cgroup.freeze'`]);
}
