import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { linkFlags, TestCluster } from '../e2e/cluster.ts';
import { installScripts, makeDatabases, sql } from '../e2e/services/database-cluster.ts';
import { exampleFile, exampleHosts } from '../e2e/services/example.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { patientClient } from '../lab/observer-handle.ts';
import { runningProcesses } from '../lab/running-processes.ts';
import { floatingIp, holdfast, install, TestPackages, until } from './machine-cluster.ts';

const pidOf = (name: string): string => `$(cat /run/${name}.pid 2>/dev/null)`;
const daemon = (name: string): string =>
  `setsid sh -c 'sleep 7001 & exec sleep 7000' >/dev/null 2>&1 </dev/null & echo $! >/run/${name}.pid`;
const end = (name: string): string =>
  `[ -n "${pidOf(name)}" ] && kill -- -${pidOf(name)}; rm -f /run/${name}.pid`;

const initScript = `#!/bin/bash
PIDFILE=/run/old.pid
case $1 in
  start) kill -0 "${pidOf('old')}" 2>/dev/null || { ${daemon('old')}; } ;;
  stop) ${end('old')} ;;
  status) kill -0 "${pidOf('old')}" 2>/dev/null || exit 3 ;;
esac
exit 0
`;

const ocfAgent = `#!/bin/bash
case $1 in
  meta-data) cat <<'XML'
<?xml version="1.0"?>
<resource-agent name="queue" version="1.1"><version>1.1</version><longdesc lang="en">q</longdesc><shortdesc lang="en">q</shortdesc>
<parameters><parameter name="pidfile"><shortdesc lang="en">p</shortdesc><content type="string" default="/run/queue.pid"/></parameter></parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/></actions>
</resource-agent>
XML
  ;;
  start) kill -0 "${pidOf('queue')}" 2>/dev/null || { ${daemon('queue')}; } ;;
  stop) ${end('queue')} ;;
  monitor) kill -0 "${pidOf('queue')}" 2>/dev/null || exit 7 ;;
esac
exit 0
`;

const site = `  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
  queue: { agent: "ocf:lab:queue" }
  old: { agent: "lsb:old" }
`;
const members = ['ip', 'web', 'queue', 'old'];
const queue = '/usr/lib/ocf/resource.d/lab/queue';
const startSite = `systemctl start nginx; ${queue} start; /etc/init.d/old start; ip address add ${floatingIp}/24 dev net0`;
const stopSite = `ip address del ${floatingIp}/24 dev net0; systemctl stop nginx; ${queue} stop; /etc/init.d/old stop`;
const data = '/var/lib/postgresql/shop';

const shell = (host: Host, script: string): Promise<string> =>
  host.execOrThrow(['bash', '-c', script], { timeoutMs: 120_000 });

/** The main processes of all services. */
const processes = (host: Host): Promise<string> =>
  shell(host, `pgrep -a -f '^(sleep 700|nginx: m|/usr/lib/postgresql/.*/postgres )'; true`);

/** All that the cluster could change on a host. */
const footprint = (host: Host): Promise<string> =>
  shell(
    host,
    `for pid in $(pgrep -f '^(sleep 700|nginx: |/usr/lib/postgresql/.*/postgres )'); do echo $pid $(grep ^0: /proc/$pid/cgroup); done
    ip -4 -o address; ip route; nft list ruleset; systemctl show -p DropInPaths nginx; journalctl -q _PID=1 UNIT=nginx.service | wc -l
    cat ${data}/postgresql.conf ${data}-cluster/* 2>/dev/null | md5sum`,
  );

function placesOf({ facts }: StatusReport, instance: string): readonly string[] {
  const running = facts.instances.filter((it) => it.instance === instance && it.role !== 'stopped');
  return running.map(({ node }) => node);
}

describe('services that something else has started', () => {
  const packages = new TestPackages();
  let lab: Lab;
  let cluster: TestCluster;
  let alpha: Host;
  let beta: Host;
  let gamma: Host;
  let config: string;
  let untouched: readonly string[];

  const onAll = <T>(work: (host: Host) => Promise<T>): Promise<T[]> =>
    Promise.all(lab.hosts.map(work));

  async function apply(text: string): Promise<void> {
    await alpha.writeFile('/srv/cluster.yaml', text);
    await holdfast(alpha, 'apply', '-f', '/srv/cluster.yaml', '--yes', '--wait');
  }

  async function withoutNotice(what: string, work: () => Promise<unknown>): Promise<void> {
    const before = await onAll(processes);
    const observer = await lab.observe({ address: floatingIp, ...patientClient });
    await observer.waitForAnswer({});
    await work();
    await observer.waitForAnswer({});
    const { gaps, failures, overlaps } = await observer.stop();
    console.log(`${what}: longest gap ${Math.max(0, ...gaps.map((it) => it.durationMs))} ms`);
    expect(failures).toEqual({});
    expect(overlaps).toEqual([]);
    expect(await onAll(processes)).toEqual(before);
  }

  /** Cuts each host off from the others, until all have noticed it and a self-stop would be over. */
  async function cutAll(): Promise<void> {
    await lab.partition(lab.hosts.map(({ name }) => [name]));
    await onAll((host) => cluster.until('no lease', ({ lease }) => !lease.standing, { host }));
    await shell(alpha, 'sleep 5');
    await lab.heal();
  }

  async function expectEndByLease(owner: Host): Promise<void> {
    const others = lab.hosts.filter((host) => host !== owner);
    await lab.partition([[owner.name], others.map(({ name }) => name)]);
    await until('the site runs elsewhere', async () =>
      (await Promise.all(others.map(processes))).join().includes('sleep 7000'),
    );
    expect(runningProcesses(owner, /^(sleep 700|nginx: )/)).toEqual([]);
    expect(await shell(owner, 'ip -4 -o address')).not.toMatch(/10\.77\.0\.10[01]/);
    await lab.heal();
    await cluster.untilCalm();
    expect(await processes(owner)).not.toMatch(/sleep 7000|nginx/);
  }

  beforeAll(async () => {
    const { deb } = await packages.current();
    const system = { hosts: 3, machines: true, packages: ['postgresql'] };
    lab = await Lab.up({ name: 'watch-arming', owned: true, say: console.error, ...system });
    cluster = TestCluster.on(lab);
    [alpha, beta, gamma] = [lab.host('alpha'), lab.host('beta'), lab.host('gamma')];
    await onAll(async (host) => {
      await install(host, deb);
      await installScripts(host);
      await host.writeFile(queue, ocfAgent);
      await host.writeFile('/etc/init.d/old', initScript);
      await host.writeFile('/etc/systemd/system/late.service', '[Service]\nExecStart=sleep 7002\n');
      await host.writeFile(
        '/etc/nginx/sites-enabled/default',
        `server { listen 80 default_server; add_header X-Host ${host.name}; location / { return 200 "${host.name}\\n"; } }\n`,
      );
      await shell(host, `chmod 755 ${queue} /etc/init.d/old; systemctl disable --now nginx`);
    });
    await makeDatabases(lab);
    await shell(alpha, 'ip address add 10.77.0.150/24 dev net0');
    await onAll(async (host) => {
      const replica = `echo "primary_conninfo = 'host=10.77.0.150 user=replicator application_name=${host.name}'" >>${data}/postgresql.conf; install -o postgres /dev/null ${data}/standby.signal;`;
      const start = `/usr/lib/postgresql/15/bin/pg_ctl -D ${data} -w -l /var/log/postgresql/shop.log start`;
      await shell(host, `${host === alpha ? '' : replica} su postgres -c 'cd / && ${start}'`);
    });
    await shell(beta, startSite);
    untouched = await onAll(footprint);
    config = exampleFile('postgresql-ocf', 'cluster.yaml')
      .replace(exampleHosts.join(' '), lab.hosts.map(({ name }) => name).join(' '))
      .replace('resources:\n', `options: { loss-limit: 0 }\nresources:\n${site}`)
      .replace('clones:', `groups: { site: { members: [${members}] } }\nclones:`);
  });
  afterAll(async () => {
    await lab?.down();
    packages.remove();
  });

  test('a cluster that watches changes nothing, from its first start and in a partition', async () => {
    await holdfast(
      alpha,
      'cluster',
      'init',
      'database',
      '--watching=pacemaker',
      ...linkFlags(alpha),
    );
    await shell(alpha, 'systemctl start holdfast');
    for (const host of [beta, gamma]) {
      const { token } = JSON.parse(await holdfast(alpha, 'cluster', 'token', '--json')) as {
        readonly token: string;
      };
      await holdfast(host, 'cluster', 'join', token, ...linkFlags(host));
      await shell(host, 'systemctl start holdfast');
    }
    await apply(config);
    await cluster.until('three nodes vote', ({ raft }) => raft.voters.length === 3);
    await cluster.until('all is seen', (it) =>
      members.every((id) => placesOf(it, id)[0] === 'beta'),
    );
    await cutAll();
    await cluster.untilCalm();
    const { stdout } = await alpha.exec(['holdfast', 'status']);
    expect(await holdfast(alpha, 'events')).not.toContain('it stops');
    expect(stdout).toContain('holdfast only watches, and protects nothing');
    expect(await onAll(footprint)).toEqual(untouched);
  });

  test('its status follows the other manager', async () => {
    await shell(beta, stopSite);
    await shell(gamma, `${startSite}; arping -c 1 -U -I net0 ${floatingIp}; true`);
    await cluster.until('the move is seen', (it) =>
      members.every((id) => placesOf(it, id).join() === 'gamma'),
    );
    const answer = await cluster.get('/v1/adoption');
    const { found, actions } = answer?.kind === 'adoption' ? answer.adoption : expect.fail();
    expect(found).toHaveLength(8);
    expect(found.filter(({ obstacle }) => obstacle !== undefined)).toEqual([]);
    expect(actions).toEqual([]);
  });

  test('it takes all over as it runs, the primary as promoted', async () => {
    await withoutNotice('takeover', async () => {
      expect(await cluster.post('/v1/arm', { manager: 'pacemaker' })).toMatchObject({
        kind: 'done',
      });
      await cluster.until('it is armed', ({ facts }) => facts.disarmed === undefined);
      await cluster.untilCalm();
      await until('a replica is synchronous', async () =>
        (await sql(alpha, 'select sync_state from pg_stat_replication'))
          .split('\n')
          .includes('sync'),
      );
    });
    const { facts } = await cluster.untilCalm();
    expect(facts.instances.filter(({ role }) => role === 'promoted')).toMatchObject([
      { node: 'alpha' },
    ]);
    expect(facts.instances.filter(({ outside, failed }) => outside ?? failed)).toEqual([]);
    expect(await footprint(gamma)).toMatch(/10\.77\.0\.100.*valid_lft \d+sec/);
  });

  test('apply takes over a unit and an address', async () => {
    await shell(gamma, 'systemctl start late; ip address add 10.77.0.101/24 dev net0');
    const more = `  late: { agent: "systemd:late" }\n  second: { agent: address, with: { ip: 10.77.0.101/24 } }\n`;
    await withoutNotice('apply', () => apply(config.replace(site, `${site}${more}`)));
    expect(await footprint(gamma)).toMatch(/10\.77\.0\.101.*valid_lft \d+sec/);
  });

  test('the end of the lease stops what was taken over', () => expectEndByLease(gamma));

  test('a disarmed cluster keeps all running without a network, and without holdfast', async () => {
    const owner = lab.host(placesOf(await cluster.untilCalm(), 'web')[0] ?? '');
    await withoutNotice('disarmed', async () => {
      console.log(await holdfast(alpha, 'maintenance', 'on', '--disarm', '--for', '1h'));
      const released = await onAll(footprint);
      expect(released.join()).not.toMatch(/valid_lft \d|holdfast\.service|DropInPaths=\S/);
      await cutAll();
      await onAll((host) => shell(host, 'systemctl stop holdfast'));
      expect(await onAll(footprint)).toEqual(released);
      await onAll((host) => shell(host, 'systemctl start holdfast'));
      await cluster.untilCalm();
      console.log(await holdfast(alpha, 'maintenance', 'off', '--dry-run'));
      await holdfast(alpha, 'maintenance', 'off', '--wait');
    });
    await expectEndByLease(owner);
  });

  test('the end of the lease also pauses the primary', async () => {
    const { facts } = await cluster.untilCalm();
    const primary = lab.host(facts.instances.find(({ role }) => role === 'promoted')?.node ?? '');
    const running = () => runningProcesses(primary, /^(\S+\/postgres |postgres: )/);
    expect(running()).not.toEqual([]);
    await lab.partition(lab.hosts.map(({ name }) => [name]));
    await until('none of its processes runs', async () => running().length === 0);
  });
});
