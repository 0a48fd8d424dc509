import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import { exampleFile, exampleHosts, installFile } from '../services/example.ts';
import { DataTrial } from './data-trial.ts';
import {
  addressHost,
  createShop,
  entriesOn,
  patience,
  shopClients,
  sql,
} from './mariadb-clients.ts';

/** Hosts share /usr with the machine, so the provider is a link to a directory that each host has for itself. */
const provider = '/usr/lib/ocf/resource.d/local';
const agents = '/etc/local-agents';
const slow = { timeoutMs: patience.timeout };

/** The primary and the two replicas. */
type Roles = readonly [Host, Host, Host];

let cluster: TestCluster;
let trial: DataTrial;

async function install(host: Host): Promise<void> {
  await installFile(host, 'mariadb', '70-cluster.cnf', '/etc/mysql/mariadb.conf.d/70-cluster.cnf');
  await installFile(host, 'mariadb', 'replica.sh', '/var/tmp/replica.sh');
  await installFile(host, 'mariadb', 'mariadb-semisync', `${agents}/mariadb-semisync`);
  await host.execOrThrow(['chmod', '755', `${agents}/mariadb-semisync`]);
}

async function untilAttribute(host: Host, name: string, value: string): Promise<void> {
  await cluster.until(
    `${name} of ${host.name} is ${value}`,
    ({ facts, lease }) =>
      lease.standing &&
      facts.members.some(
        ({ node, attributes }) => node === host.name && attributes?.[name] === value,
      ),
    { ...slow, host },
  );
}

/** Waits until a host replicates from the primary and has caught up. */
async function untilReplica(host: Host): Promise<void> {
  const state = "show global status like 'Slave_running'";
  await vi.waitFor(async () => expect(await sql(host, state)).toMatch(/ON$/), patience);
  await untilAttribute(host, 'mariadb-state', 'complete');
  await untilAttribute(host, 'promotion-mariadb', '100');
}

/** Waits until both replicas have caught up. */
async function roles(): Promise<Roles> {
  const primary = await addressHost(cluster);
  const [first, second] = cluster.hosts.filter((host) => host !== primary);
  if (first === undefined || second === undefined) throw new Error('the example has three nodes');
  for (const host of [first, second]) await untilReplica(host);
  return [primary, first, second];
}

/** A former primary must also fetch the commits of its own that its crash recovery has removed. */
async function untilAllHaveTheData(): Promise<void> {
  const [, ...replicas] = await roles();
  const entries = trial.confirmed.map(({ entry }) => entry);
  const missingOn = async (host: Host): Promise<readonly string[]> => {
    const there = new Set(await entriesOn(host));
    return entries.filter((entry) => !there.has(entry));
  };
  for (const host of replicas) await expect.poll(() => missingOn(host), patience).toEqual([]);
}

async function untilStatus(host: Host, text: RegExp): Promise<void> {
  await expect.poll(() => holdfast(host, ['status']).catch(String), patience).toMatch(text);
}

/** From now on a replica receives and acknowledges commits, and does not apply them. Returns how to end that. */
async function holdBack(host: Host): Promise<() => Promise<unknown>> {
  const lock = host.spawn(['mariadb', '-e', 'lock tables shop.entries read; do sleep(1000)']);
  const session = "select id from information_schema.processlist where info like 'do sleep%'";
  await expect.poll(() => sql(host, session), patience).not.toBe('');
  return async () => {
    if (host.state === 'on') await sql(host, `kill ${await sql(host, session)}`);
    await lock.ended;
  };
}

/** Blocks the connections of a replica to the primary, and none of the cluster. Returns how to end that. */
async function disconnect(replica: Host, primary: Host): Promise<() => Promise<unknown>> {
  const rule = `ip saddr ${primary.address(0)} tcp sport 3306 drop`;
  const table = `table ip test { chain in { type filter hook input priority 0; ${rule}; }; }`;
  await replica.execOrThrow(['nft', '-f', '-'], { input: `${table}\n` });
  return () => replica.execOrThrow(['nft', 'delete', 'table', 'ip', 'test']);
}

/** The primary loses its power while its last commits are only in the relay log of the second replica. */
async function failoverWithUnequalReplicas([primary, lacking, advanced]: Roles): Promise<{
  readonly advanced: Host;
  readonly promoted: Host;
}> {
  const release = await holdBack(advanced);
  const connect = await disconnect(lacking, primary);
  await untilStatus(advanced, new RegExp(`on ${lacking.name}: it is not connected to`));
  await untilAttribute(advanced, 'promotion-mariadb', '20');
  await trial.untilWrites();
  await primary.powerOff();
  // The promotion has begun.
  const status = (): Promise<string> =>
    advanced.execOrThrow(['mariadb', '-Ee', 'show replica status']);
  await expect.poll(status, patience).toContain('Slave_IO_Running: No');
  await release();
  const promoted = await addressHost(cluster, primary);
  await connect();
  await primary.powerOn();
  return { advanced, promoted };
}

beforeAll(async () => {
  // Hosts are lost again and again here, and must take part all the same.
  const options = 'options: { loss-limit: 0 }\n';
  cluster = await TestCluster.up({
    name: `maria-${process.pid % 100_000}`,
    hosts: exampleHosts,
    config: `cluster: database\n${options}`,
    prepare: install,
  });
  const alpha = cluster.host('alpha');
  await alpha.execOrThrow(['ln', '-sfT', agents, provider]);
  await holdfast(alpha, ['secret', 'set', 'replication'], { input: 'of-the-replicas\n' });
  const input = `${options}${exampleFile('mariadb', 'cluster.yaml')}`;
  await holdfast(alpha, ['apply', '--yes', '-f', '-', '--wait=3min'], { ...slow, input });
  await createShop(await addressHost(cluster));
  trial = new DataTrial(cluster, {
    clients: shopClients(cluster.lab),
    serving: (except) => addressHost(cluster, except),
    rejoin: untilAllHaveTheData,
    read: async () => await entriesOn(await addressHost(cluster)),
  });
  await roles();
}, 900_000);
afterAll(async () => {
  await trial?.stop();
  await cluster?.running[0]?.exec(['rm', '-f', provider]);
  await cluster?.down();
});

describe('examples/mariadb', { timeout: 600_000 }, () => {
  it.each([
    ['a power-off', () => trial.powerOff()],
    ['a partition', () => trial.partition()],
    ['a planned move', () => trial.plannedMove()],
  ])(
    'loses no confirmed write in %s, and the former primary becomes a replica',
    async (_name, fault) => {
      expect((await fault()).late).toEqual([]);
      expect(await trial.lost()).toEqual([]);
    },
  );

  it('promotes the replica that has received the last commits, after it has applied them', async () => {
    const { advanced, promoted } = await failoverWithUnequalReplicas(await roles());
    expect(promoted).toBe(advanced);
    expect(await trial.lost()).toEqual([]);
  });

  it('gives the other replica all commits first if a rule forbids the most advanced one', async () => {
    const hosts = await roles();
    const rule = ['rule', 'never', 'promoted database', hosts[2].name, '--id=not-there'];
    await holdfast(hosts[0], rule);
    const { advanced, promoted } = await failoverWithUnequalReplicas(hosts);
    expect(promoted).not.toBe(advanced);
    expect(await trial.lost()).toEqual([]);
    await holdfast(promoted, ['rule', 'delete', 'not-there']);
  });

  it('confirms no commit that still waits for a replica when the primary is demoted', async () => {
    const [primary, ...replicas] = await roles();
    const connects = await Promise.all(replicas.map((host) => disconnect(host, primary)));
    const waiting = primary.exec(
      ['mariadb', '-e', "insert into shop.entries values ('waits')"],
      slow,
    );
    await untilStatus(primary, /it is not connected to/);
    await holdfast(primary, ['node', 'standby', primary.name]);
    expect((await waiting).exitCode).not.toBe(0);
    await addressHost(cluster, primary);
    for (const connect of connects) await connect();
    await holdfast(primary, ['node', 'online', primary.name]);
    await roles();
    expect(await trial.lost()).toEqual([]);
  });

  it('promotes no copy while the only ones that run may lack confirmed commits', async () => {
    const [primary, lacking, forgetful] = await roles();
    const release = await holdBack(forgetful);
    await disconnect(lacking, primary);
    await trial.untilWrites();
    await Promise.all(cluster.hosts.map((host) => host.powerOff()));
    await release();
    await Promise.all([lacking.powerOn(), forgetful.powerOn()]);
    await untilStatus(lacking, /no copy is promoted until more of alpha bravo charlie run/);
    for (const host of [lacking, forgetful])
      await untilAttribute(host, 'mariadb-state', 'incomplete');
    await primary.powerOn();
    await trial.untilWrites();
    expect(await trial.lost()).toEqual([]);
  });

  it('names a former primary whose data has diverged, and takes it back after replica.sh', async () => {
    const [old, ...replicas] = await roles();
    // Commits that wait for a replica would keep the next statement out of the binary log.
    await trial.stop();
    const position = (): Promise<string> => sql(old, 'select @@gtid_binlog_pos');
    const before = await position();
    const connects = await Promise.all(replicas.map((host) => disconnect(host, old)));
    // Unlike a transaction, this is not undone by the crash recovery.
    const unconfirmed = old.spawn(['mariadb', '-e', 'create database unconfirmed']);
    await expect.poll(position, patience).not.toBe(before);
    await old.powerOff();
    await unconfirmed.ended;
    const primary = await addressHost(cluster, old);
    for (const connect of connects) await connect();
    await old.powerOn();
    await untilStatus(primary, new RegExp(`on ${old.name}: its data does not fit`));

    await holdfast(old, ['node', 'standby', old.name, '--wait=3min'], slow);
    const command = /ssh PRIMARY (.*) > dump\.sql/.exec(exampleFile('mariadb', 'replica.sh'))?.[1];
    await old.writeFile(
      '/var/tmp/dump.sql',
      await primary.execOrThrow(['sh', '-c', `${command}`], slow),
    );
    await old.execOrThrow(['sh', '/var/tmp/replica.sh', '/var/tmp/dump.sql'], slow);
    await holdfast(old, ['node', 'online', old.name]);
    await untilReplica(old);
    expect(await sql(old, 'show databases')).not.toContain('unconfirmed');
    await sql(primary, "insert into shop.entries values ('after')");
    await expect.poll(() => entriesOn(old), patience).toEqual(await entriesOn(primary));
    expect(await trial.lost()).toEqual([]);
  });
});
