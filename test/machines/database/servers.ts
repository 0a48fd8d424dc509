/* Debian's PostgreSQL on booted machines, whatever manages it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import { Lab, type LabOptions } from '../../lab/lab.ts';
import { type DebianRelease, debianReleases } from '../../lab/machine-image.ts';

const { HOLDFAST_DATABASE_KEEP: kept, HOLDFAST_DATABASE_WAIT: waitSeconds = 120 } = process.env;

export const release: DebianRelease = chosenRelease();
export const version: number = { bookworm: 15, trixie: 17 }[release];
export const programs: string = `/usr/lib/postgresql/${version}/bin`;
export const dataDirectory: string = `/var/lib/postgresql/${version}/main`;
export const configDirectory: string = `/etc/postgresql/${version}/main`;

function chosenRelease(): DebianRelease {
  const name = process.env.HOLDFAST_DATABASE_RELEASE ?? 'bookworm';
  const found = debianReleases.find((it) => it === name);
  if (found !== undefined) return found;
  throw new Error(`HOLDFAST_DATABASE_RELEASE=${name}: want ${debianReleases.join(' or ')}`);
}

export function bootLab(options: Pick<LabOptions, 'hosts' | 'packages'> = {}): Promise<Lab> {
  const name = kept ?? `db${process.pid}`;
  const system = { machines: true, release, packages: ['postgresql'], ...options };
  return Lab.up({ name, owned: kept === undefined, say: console.error, ...system });
}

export async function endLab(lab: Lab): Promise<void> {
  if (lab.name !== kept) await lab.down();
}

/** Asks until the answer is neither undefined nor false. A timeout reports the last error. */
export async function waitFor<T>(
  what: string,
  ask: () => Promise<T | undefined | false>,
  timeoutMs: number = Number(waitSeconds) * 1000,
): Promise<T> {
  for (const endMs = performance.now() + timeoutMs; ; ) {
    const begunMs = performance.now();
    let reason = '';
    try {
      const answer = await ask();
      if (answer !== undefined && answer !== false) return answer;
    } catch (error) {
      reason = `: ${error}`;
    }
    if (performance.now() > endMs) throw new Error(`not within ${timeoutMs} ms: ${what}${reason}`);
    // Costly questions are asked less often, because they take CPU time from the hosts.
    await pause(Math.min(50 + 3 * (performance.now() - begunMs), 1500));
  }
}

export async function shell(host: Host, script: string): Promise<string> {
  return (await host.execOrThrow(['sh', '-ec', `cd /; ${script}`], { timeoutMs: 400_000 })).trim();
}

/** Runs statements as the administrator, each in its own transaction. */
export async function sql(host: Host, input: string, timeoutMs: number = 30_000): Promise<string> {
  const user = ['setpriv', '--reuid=postgres', '--regid=postgres', '--init-groups'];
  const psql = [`${programs}/psql`, '-XqAt', '--set=ON_ERROR_STOP=1'];
  return (await host.execOrThrow([...user, ...psql], { input, timeoutMs })).trim();
}

/** As after `apt-get install`. The server of the image is disabled, and has the same identifier on all hosts. */
export async function freshServer(host: Host): Promise<void> {
  await shell(
    host,
    `pg_dropcluster ${version} main; pg_createcluster --locale C.UTF-8 ${version} main -- --no-sync
    rm -f /etc/rc?.d/K01postgresql; systemctl add-wants multi-user.target postgresql; systemctl start postgresql`,
  );
}

export function startTime(host: Host): Promise<string> {
  return sql(host, 'select pg_postmaster_start_time()');
}

export async function killPostmaster(host: Host): Promise<void> {
  await shell(host, `kill -KILL "$(head -n 1 ${dataDirectory}/postmaster.pid)"`);
}

/** Kills the process that serves a client, as the OOM killer does. */
export async function killBackend(host: Host): Promise<void> {
  const oldest = "select min(pid) from pg_stat_activity where usename = 'shop'";
  await waitFor('a backend is killed', async () =>
    shell(host, `kill -KILL ${await sql(host, oldest)}`),
  );
}

/** Stays the same through a rewind, and changes with a full copy: the inode and birth time of a table that nobody writes. */
export async function copyMark(host: Host): Promise<string> {
  const path = "current_setting('data_directory') || '/' || pg_relation_filepath('pg_am')";
  return shell(host, `stat -c '%i %w' ${await sql(host, `select ${path}`)}`);
}

export async function writeWal(primary: Host, mb: number): Promise<void> {
  await sql(primary, `select pg_logical_emit_message(true, 'test', repeat('x', ${mb} << 20))`);
}

/** Ends so many segments of WAL without a commit, and returns the name of the last one. */
export async function switchWal(primary: Host, count: number = 1): Promise<string> {
  const once = `select pg_logical_emit_message(false, 'test', 'x');
    select pg_walfile_name(pg_switch_wal());`;
  return (await sql(primary, once.repeat(count))).slice(-24);
}

/** The host gets nothing from the PostgreSQL of other hosts, until `mendPort` or a power-off. */
export async function cutPort(host: Host): Promise<void> {
  await shell(
    host,
    `nft 'add table inet port_cut; add chain inet port_cut input { type filter hook input priority 0; }
    add rule inet port_cut input tcp sport 5432 drop'`,
  );
}

export async function mendPort(host: Host): Promise<void> {
  await host.exec(['nft', 'delete table inet port_cut']);
}

/** Limits what PostgreSQL sends to one replica, or to all of these together, until `unthrottle` or a power-off. */
export async function throttle(
  primary: Host,
  replicas: Host | readonly Host[],
  rate: string = '500kbit',
): Promise<void> {
  for (const link of [0, 1]) {
    const filters = [replicas]
      .flat()
      .map(
        (replica) =>
          `tc filter add dev net${link} parent 1: protocol ip u32 match ip dst ${replica.address(link)} match ip sport 5432 0xffff flowid 1:1`,
      );
    await shell(
      primary,
      `tc qdisc add dev net${link} root handle 1: htb
      tc class add dev net${link} parent 1: classid 1:1 htb rate ${rate}
      ${filters.join('\n')}`,
    );
  }
}

export async function unthrottle(host: Host): Promise<void> {
  for (const device of ['net0', 'net1'])
    await host.exec(['tc', 'qdisc', 'del', 'dev', device, 'root']);
}

/** Cuts each of these hosts off from all other hosts for a time. The clients still reach all. */
export async function cutOff(lab: Lab, alone: readonly Host[], ms: number): Promise<void> {
  const rest = lab.hosts.filter((host) => !alone.includes(host)).map(({ name }) => name);
  await lab.partition([...alone.map(({ name }) => [name]), ...(rest.length > 0 ? [rest] : [])]);
  await pause(ms);
  await lab.partition([]);
}
