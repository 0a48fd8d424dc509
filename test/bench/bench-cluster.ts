import { setTimeout as pause } from 'node:timers/promises';
import type { PackageFiles } from '../../build/package.ts';
import { floatingIp, TestCluster, webConfig } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { PowerController } from '../lab/power-controller.ts';
import { defaultHostNames } from '../lab/topology.ts';
import { MachineCluster, TestPackages } from '../machines/machine-cluster.ts';
import type { Profile, WebAgent } from './options.ts';

/** After its start a heart grants nothing for Dmax and the margin (R8); a run measures what comes after. */
const startSilenceMs = 5300;
const patienceMs = 30_000;

/** A cluster of its own for this process: two benches at the same time do not meet. */
export async function benchCluster(
  profile: Profile = 'default',
  agent: WebAgent = 'process',
): Promise<TestCluster> {
  const name = `bench${process.pid % 1_000_000}`;
  if (agent === 'process') return await TestCluster.up({ name, profile });
  return await machineCluster(name, 3, siteConfig(profile, agent));
}

/** Hosts booted by systemd, each with its own installation of the package. */
export async function machineCluster(
  name: string,
  hosts: number,
  config: string,
): Promise<TestCluster> {
  packages ??= new TestPackages();
  made ??= packages.current();
  const { deb } = await made;
  const { lab } = await MachineCluster.up(name, deb, { hosts }, config);
  return TestCluster.on(lab);
}

/** The package of these sources, made once. */
let packages: TestPackages | undefined;
let made: Promise<PackageFiles> | undefined;

/** A floating address and a web server, as one exclusive group. */
export function siteConfig(profile: Profile, agent: WebAgent): string {
  if (agent === 'process') return webConfig(profile);
  const parameters = agent.startsWith('ocf:')
    ? ', with: { configfile: /etc/nginx/nginx.conf }'
    : '';
  return `cluster: bench
options: { profile: ${profile}, loss-limit: 0 }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "${agent}"${parameters} }
groups: { site: { members: [ip, web] } }
`;
}

/** How a figure is called: the agent is named where it is not the built-in one. */
export function conditions(profile: Profile, agent: WebAgent): string {
  return agent === 'process' ? profile : `${profile}, ${agent}`;
}

/** The same with a fence device for each host, and take-overs that need its proof. */
export async function fencedCluster(
  profile: Profile,
): Promise<{ readonly cluster: TestCluster; readonly power: PowerController }> {
  const hosts = defaultHostNames(3);
  const started: PowerController[] = [];
  const cluster = await TestCluster.up({
    name: `bench${process.pid % 1_000_000}`,
    profile,
    // What is off stays off until the bench switches it on for the next run.
    config: webConfig(profile, { takeover: 'fencing', hosts, action: 'off' }),
    prepare: PowerController.install,
    outside: async (lab) => {
      started.push(await PowerController.start(lab));
    },
  });
  const [power] = started;
  if (power === undefined) throw new Error('no power controller');
  return { cluster, power };
}

/** When each host was powered on last, as far as this process did it. */
const poweredOnAt = new WeakMap<Host, number>();

/** Powers every host on that is off, and undoes the faults of the network. */
export async function repair(cluster: TestCluster): Promise<void> {
  await cluster.lab.heal();
  const off = cluster.lab.hosts.filter((host) => host.state === 'off');
  await Promise.all(off.map((host) => powerOn(host)));
}

export async function powerOn(host: Host): Promise<void> {
  poweredOnAt.set(host, performance.now());
  await host.powerOn();
}

/** Forgets failures: after some on one node a resource would not be restarted there but moved away. */
async function cleanUp(cluster: TestCluster): Promise<void> {
  const status = await cluster.status();
  if (status === undefined || status.facts.failures.length === 0) return;
  await cluster.post('/v1/cleanup', {});
  await cluster.until('failures are forgotten', ({ facts }) => facts.failures.length === 0);
}

/** Everything on, calm, every heart past its start: what a cluster is most of its life. */
export async function untilSteady(cluster: TestCluster): Promise<void> {
  await repair(cluster);
  await cluster.untilCalm(patienceMs);
  await cleanUp(cluster);
  const started = cluster.lab.hosts.map((host) => poweredOnAt.get(host) ?? 0);
  const leftMs = Math.max(...started) + startSilenceMs - performance.now();
  if (leftMs > 0) await pause(leftMs);
  await cluster.untilCalm(patienceMs);
}

/** Has the site run on the leader, or on another host where `onLeader` is false. */
export async function placeSite(cluster: TestCluster, onLeader: boolean): Promise<void> {
  const leader = await cluster.leader();
  if (((await cluster.activeHost()) === leader) === onLeader) return;
  const to = onLeader ? leader : cluster.running.find((other) => other !== leader);
  await moveSite(cluster, to);
}

export async function moveSite(cluster: TestCluster, to: Host | undefined): Promise<void> {
  await cluster.post('/v1/resources/site/move', { to: to?.name });
  await cluster.until('the site is there', ({ facts }) =>
    facts.instances.some(
      ({ instance, node, role }) => instance === 'web' && node === to?.name && role === 'started',
    ),
  );
}

/** The process of the agent on a host, as the host numbers it. */
export async function agentPid(host: Host): Promise<string> {
  const pattern = 'daemon/main[.]ts|/agent[.]js';
  const { stdout } = await host.exec(['pgrep', '-o', '-f', pattern]);
  return stdout.trim();
}
