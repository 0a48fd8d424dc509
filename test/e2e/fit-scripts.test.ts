import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { judgeSample } from '../../src/features/fit/model/fit-finding.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';

const times = { everyMs: 1000, forMs: 10_000 };

let lab: Lab;
let primary: Host;
let replica: Host;
beforeAll(async () => {
  lab = await Lab.up({ name: `fits-${process.pid % 100_000}`, hosts: 2, owned: true });
  [primary, replica] = [lab.host('alpha'), lab.host('beta')];
});
afterAll(() => lab?.down());

/** The script for a server in docs/concepts/fit.md. */
function scriptFor(server: string): string {
  const page = readFileSync(join(projectRoot, 'docs/concepts/fit.md'), 'utf8');
  const found = new RegExp(`^For ${server},[^]*?\`\`\`sh\\n([^]*?)\`\`\``, 'm').exec(page);
  if (found?.[1] === undefined) throw new Error(`docs/concepts/fit.md has no script for ${server}`);
  return found[1];
}

/** In place of /root, which hosts share with the machine. */
const home = '/var/home';

/** What a script says of the server on a host, as a node with this `check` understands it. */
async function judged(host: Host, script: string): Promise<string> {
  const environment = ['env', '-i', 'PATH=/usr/sbin:/usr/bin:/sbin:/bin', `HOME=${home}`];
  const { exitCode = -1, stdout, stderr } = await host.exec([...environment, 'sh', '-c', script]);
  const line = (stdout.trim() || stderr.trim()).split('\n')[0] ?? '';
  const finding = judgeSample({ check: { exitCode, line } }, times);
  return finding.kind === 'good' ? 'good' : `${finding.kind}: ${finding.reason}`;
}

test('the script for MariaDB finds replicas that are behind', async () => {
  const script = scriptFor('MariaDB');
  const sql = (host: Host, statements: string): Promise<string> =>
    host.execOrThrow(['mariadb', '-BN', '-e', statements]);
  const start = async (host: Host, number: number): Promise<void> => {
    await host.execOrThrow(['install', '-d', '-o', 'mysql', '/run/mysqld']);
    const options = [`--server-id=${number}`, '--log-bin=changes', '--bind-address=0.0.0.0'];
    await host.startUnit({ name: 'mariadb', argv: ['mariadbd', '--user=mysql', ...options] });
    await expect
      .poll(() => host.exec(['mariadb', '-e', 'select 1']))
      .toMatchObject({ exitCode: 0 });
  };
  await Promise.all([start(primary, 1), start(replica, 2)]);
  await sql(
    primary,
    "create user copy identified by 'secret'; grant replication slave on *.* to copy",
  );
  const [file, position] = (await sql(primary, 'show master status')).split('\t');
  await sql(
    replica,
    `set global read_only = on; change master to master_host = '${primary.address(0)}',
     master_user = 'copy', master_password = 'secret', master_log_file = '${file}',
     master_log_pos = ${position}, master_connect_retry = 1; start replica`,
  );
  const ofReplica = (): Promise<string> => judged(replica, script);
  await expect.poll(ofReplica).toBe('good');
  expect(await judged(primary, script)).toBe('good');

  // The replica cannot apply a transaction while its table is locked.
  await sql(primary, 'create database shop; create table shop.orders (number int)');
  await expect.poll(() => sql(replica, 'show tables from shop')).toBe('orders\n');
  const lock = replica.spawn(['mariadb', '-e', 'lock tables shop.orders read; do sleep(1000)']);
  const locked = "select count(*) from information_schema.processlist where info like 'do sleep%'";
  await expect.poll(() => sql(replica, locked)).toBe('1\n');
  await sql(primary, 'insert into shop.orders values (1)');
  await expect.poll(ofReplica).toMatch(/^bad: it is 1\d s behind its primary$/);
  lock.kill();
  await lock.ended;
  await expect.poll(ofReplica).toBe('good');

  await primary.stopUnit('mariadb');
  await expect.poll(ofReplica).toBe('unknown: it does not replicate from a primary');
  expect(await judged(primary, script)).toMatch(/^unknown: .*Can't connect/);
  // As the agents promote it: what it replicated from remains configured.
  await sql(replica, 'stop replica; set global read_only = off');
  expect(await ofReplica()).toBe('good');

  await sql(replica, "alter user root@localhost identified by 'secret'");
  expect(await ofReplica()).toMatch(/^unknown: .*Access denied/);
  await replica.writeFile(`${home}/.my.cnf`, '[client]\npassword=secret\n');
  expect(await ofReplica()).toBe('good');
});

test('the script for Redis finds replicas without a connection to their primary', async () => {
  const script = scriptFor('Redis');
  const start = async (host: Host, options: readonly string[]): Promise<void> => {
    const argv = ['redis-server', '--dir', '/tmp', '--protected-mode', 'no', ...options];
    await host.startUnit({ name: 'redis', argv });
  };
  const ofReplica = (): Promise<string> => judged(replica, script);
  expect(await ofReplica()).toMatch(/^unknown: Could not connect to Redis/);
  await start(primary, ['--repl-ping-replica-period', '1']);
  await start(replica, ['--replicaof', primary.address(0), '6379', '--repl-timeout', '3']);
  await expect.poll(() => judged(primary, script)).toBe('good');
  await expect.poll(ofReplica).toBe('good');

  const lost = 'unknown: it has no connection to its primary';
  await primary.signalUnit('redis', 'SIGSTOP');
  await expect.poll(ofReplica).toBe(lost);
  await primary.signalUnit('redis', 'SIGCONT');
  await expect.poll(ofReplica).toBe('good');
  await primary.stopUnit('redis');
  await expect.poll(ofReplica).toBe(lost);
  await replica.execOrThrow(['redis-cli', 'replicaof', 'no', 'one']);
  expect(await ofReplica()).toBe('good');

  await replica.execOrThrow(['redis-cli', 'config', 'set', 'requirepass', 'secret']);
  expect(await ofReplica()).toBe('unknown: NOAUTH Authentication required.');
  expect(await judged(replica, `export REDISCLI_AUTH=secret\n${script}`)).toBe('good');
});
