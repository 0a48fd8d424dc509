import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { config, floatingIp, holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';
import type { ServiceSigns } from './service-watch.ts';
import { expectStopsFirst, restartByHand } from './stops-first.ts';

const redis: ServiceSigns = { process: /^\S*redis-server /, port: 6379 };
const mariadb: ServiceSigns = {
  process: /^(?:\/bin\/sh )?\S*(?:mysqld_safe|mariadbd|mysqld)\b/,
  port: 3306,
};
const postgresql: ServiceSigns = { process: /^(?:\S*\/)?postgres\b/, port: 5432 };
const job: ServiceSigns = { process: /^(?:\S*\/)?sleep 71717$/ };

/** An agent whose start is a command of the test. */
const jobAgent = `#!/bin/sh
runs() { pgrep -x -f '(/usr/bin/|/bin/)?sleep 71717' >/dev/null; }
case $1 in
  meta-data) cat <<'XML'
<?xml version="1.0"?>
<resource-agent name="job" version="1.1">
<version>1.1</version><longdesc lang="en">job</longdesc><shortdesc lang="en">job</shortdesc>
<parameters><parameter name="command" required="1"><longdesc lang="en">starts it</longdesc>
<shortdesc lang="en">starts it</shortdesc><content type="string"/></parameter></parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
XML
  ;;
  start) runs && exit 0; eval "$OCF_RESKEY_command" || exit 1; until runs; do sleep 0.1; done ;;
  stop) pkill -x -f '(/usr/bin/|/bin/)?sleep 71717'; while runs; do sleep 0.1; done ;;
  monitor) runs || exit 7 ;;
esac
exit 0
`;

const pgsqlParameters = [
  'pgctl: /usr/lib/postgresql/15/bin/pg_ctl',
  'pgdata: /var/lib/postgresql/15/main',
  'config: /etc/postgresql/15/main/postgresql.conf',
  'socketdir: /var/run/postgresql',
].join(', ');

/** Debian's servers by their agents of resource-agents, and unusual ways to start a process. The catalogue has their units. */
const services: readonly (readonly [name: string, resource: string, signs: ServiceSigns])[] = [
  ['the agent of Redis', 'agent: "ocf:heartbeat:redis"', redis],
  // Its default is a directory that Debian 12 does not make.
  [
    'the agent of MariaDB',
    'agent: "ocf:heartbeat:mysql", with: { log: /var/lib/mysql/error.log }',
    mariadb,
  ],
  [
    'the agent of PostgreSQL',
    `agent: "ocf:heartbeat:pgsql", with: { ${pgsqlParameters} }`,
    postgresql,
  ],
  ['a unit that an agent makes', jobBy('systemd-run --unit=job sleep 71717'), job],
  ['a scope that an agent makes', jobBy('systemd-run --scope sleep 71717 >/dev/null 2>&1 &'), job],
  ['a login session that an agent opens', jobBy("su - daemon -s /bin/sh -c 'sleep 71717 &'"), job],
  // The service is in a session of logind then, not in the control group of its unit.
  ['a unit that opens a login session', 'agent: "systemd:session"', job],
  ['an init script that opens a login session', 'agent: "systemd:legacy"', job],
  ['a unit that an agent starts, with its parts', jobBy('systemctl start whole'), job],
];

const legacyScript = `#!/bin/sh
### BEGIN INIT INFO
# Provides: legacy
# Required-Start: $remote_fs
# Required-Stop: $remote_fs
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
# Short-Description: legacy
### END INIT INFO
case $1 in
  start) su - daemon -s /bin/sh -c 'sleep 71717 >/dev/null 2>&1 &' ;;
  stop) pkill -x -f 'sleep 71717' || true ;;
esac
`;

/** It succeeds also if Redis rejects its file. */
const carelessScript = legacyScript
  .replaceAll('legacy', 'careless')
  .replace(/start\).*/, 'start) redis-server /etc/careless.conf --daemonize yes || true ;;')
  .replace(/stop\).*/, 'stop) [ -e /run/deaf ] || pkill -x redis-server || true ;;');

/** Units of the hosts, by name. */
const units: Readonly<Record<string, string>> = {
  session: "[Service]\nExecStart=/bin/su - daemon -s /bin/sh -c 'sleep 71717'\n",
  // As postgresql.service of Debian: the service runs in a part of a unit that has no process itself.
  whole:
    '[Unit]\nWants=part.service\n[Service]\nType=oneshot\nExecStart=/bin/true\nRemainAfterExit=yes\n',
  part: '[Unit]\nPartOf=whole.service\n[Service]\nExecStart=/bin/sleep 71717\n',
};

function jobBy(command: string): string {
  return `agent: "ocf:lab:job", with: { command: ${JSON.stringify(command)} }`;
}

/** With the socket by which the agent of Redis asks it, and as the user of the agent. */
const restartRedis = `redis-cli shutdown
while pidof redis-server >/dev/null; do sleep 0.1; done
runuser -u redis -- redis-server /etc/redis/redis.conf --unixsocket /run/redis/redis.sock`;

/** Whether an operation of the cluster has started Redis; its agent uses su, so it is in no control group of the cluster. */
async function isRedisOfCluster(host: Host): Promise<boolean> {
  const script = 'ls /run/holdfast/operations/*,$(cat /proc/$(pidof -s redis-server)/sessionid)';
  return (await host.exec(['sh', '-c', script])).exitCode === 0;
}

/** The nodes are cut off again and again, and are to take their part all the same. */
const patientConfig = config.replace('resources:', 'options: { loss-limit: 0 }\nresources:');

describe('a service whose node is cut off from all others', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;

  beforeAll(async () => {
    const { deb } = await packages.current();
    const debian = ['redis-server', 'mariadb-server', 'postgresql'];
    cluster = await MachineCluster.up('services', deb, { packages: debian }, patientConfig);
    for (const host of cluster.lab.hosts) {
      const programs = {
        '/usr/lib/ocf/resource.d/lab/job': jobAgent,
        '/etc/init.d/legacy': legacyScript,
        '/etc/init.d/careless': carelessScript,
      };
      for (const [path, text] of Object.entries(programs)) {
        await host.writeFile(path, text);
        await host.execOrThrow(['chmod', '755', path]);
      }
      for (const [name, text] of Object.entries(units)) {
        await host.writeFile(`/etc/systemd/system/${name}.service`, text);
      }
      await host.execOrThrow(['systemctl', 'daemon-reload']);
    }
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  test.each(services)('%s stops before another node starts it', async (_, resource, signs) => {
    const text = patientConfig.replace(
      'groups:',
      `  service: { ${resource}, data: disposable }\ngroups:`,
    );
    await expectStopsFirst(cluster, text, signs);
  });

  test('a server that its init script fails to start returns to a node where it works', async () => {
    const { lab, running } = cluster;
    const soon = { timeout: 90_000, interval: 500 };
    for (const host of lab.hosts) await host.writeFile('/etc/careless.conf', 'port 7000\n');
    const text = patientConfig.replace('systemd:nginx', 'systemd:careless');
    await running.writeFile('/srv/service.yaml', text);
    await holdfast(running, 'apply', '--yes', '-f', '/srv/service.yaml', '--wait');
    const doctor = async () => (await running.exec(['holdfast', 'doctor'])).stdout;
    await expect.poll(doctor, soon).toContain('health=7000');
    const runsOn = async (host) => (await host.exec(['pidof', 'redis-server'])).exitCode === 0;
    const runs = await Promise.all(lab.hosts.map(runsOn));
    const broken = lab.hosts[runs.indexOf(false)];
    await broken.writeFile('/etc/careless.conf', 'typo\n');
    await running.exec(['holdfast', 'resource', 'move', 'site', broken.name, '--wait']);
    expect(await holdfast(running, 'events')).toContain('its processes have exited');
    const ping = ['redis-cli', '-h', floatingIp, '-p', '7000', 'ping'];
    await expect.poll(async () => (await broken.exec(ping)).stdout, soon).toMatch(/PONG|DENIED/);
    expect(await runsOn(broken)).toBe(false);
  });

  test('status shows what an init script has left after a stop, and repairs it in maintenance', async () => {
    const soon = { timeout: 60_000, interval: 500 };
    const finds = cluster.lab.hosts.map((host) => host.exec(['pidof', 'redis-server']));
    const owner = cluster.lab.hosts[(await Promise.all(finds)).findIndex((it) => !it.exitCode)];
    const sh = (line) => owner.execOrThrow(['sh', '-c', line]);
    const status = async () =>
      (await owner.exec(['holdfast', 'status'])).stdout.replace(/\s+/g, ' ');
    await sh('touch /run/deaf; systemctl stop careless; rm /run/deaf');
    await expect.poll(status, soon).toMatch(/the stop has left processes .*redis-server/);
    await sh('pkill -x redis-server');
    await expect.poll(status, soon).toMatch(/^(?!.*left processes).*stopped by hand/);
    await sh(
      'holdfast maintenance on --wait; echo typo > /etc/careless.conf; systemctl start careless',
    );
    const advice = 'systemctl restart careless.service';
    await expect.poll(status, soon).toContain(`on ${owner.name}: ${advice}`);
    await sh(`echo port 7000 > /etc/careless.conf; ${advice}`);
    await expect.poll(status, soon).not.toContain(advice);
    await sh('pidof redis-server && holdfast maintenance off --wait');
  });

  test('a service stops also after a restart by hand', async () => {
    const resource = 'service: { agent: "ocf:heartbeat:redis" }';
    const text = patientConfig.replace('groups:', `  ${resource}\ngroups:`);
    await expectStopsFirst(cluster, text, redis, async (owner) => {
      const service = { command: 'redis-server', restart: restartRedis };
      await restartByHand(cluster, owner, service, () => isRedisOfCluster(owner));
    });
  });
});
