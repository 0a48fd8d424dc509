import { setTimeout as pause } from 'node:timers/promises';
import type { PackageFiles } from '../../build/package.ts';
import { primitiveOf } from '../../src/model/ids.ts';
import { floatingIp, TestCluster, webConfig } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { PowerController } from '../lab/power-controller.ts';
import { defaultHostNames } from '../lab/topology.ts';
import { MachineCluster, TestPackages } from '../machines/machine-cluster.ts';
import type { PairProfile, Profile, WebAgent } from './options.ts';

/** After its start a heart grants nothing for Dmax and the margin (R8); a run measures what comes after. */
export const startSilenceMs = 5300;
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

/** An address of a pair that must never be on two nodes. */
export const exclusiveIp = '10.77.0.101';

/** Two nodes with the first example of README, and an exclusive address. */
export async function pairCluster(
  profile: PairProfile,
  agent: WebAgent,
  health = 'http',
): Promise<TestCluster> {
  const name = `${health === 'off' ? 'bare' : 'pair'}${process.pid % 1_000_000}`;
  const config = siteConfig(profile, agent)
    .replace('[ip, web] }', `[ip, web], overlap: allowed, warm-standby: true, health: ${health} }`)
    .replace('groups:', `  data: { agent: address, with: { ip: ${exclusiveIp}/24 } }\ngroups:`);
  if (agent !== 'process') return await machineCluster(name, 2, config);
  return await TestCluster.up({ name, hosts: 2, config });
}

/** Hosts booted by systemd, each with its own installation of the package. */
export async function machineCluster(
  name: string,
  hosts: number,
  config: string,
  more: readonly string[] = [],
): Promise<TestCluster> {
  packages ??= new TestPackages();
  made ??= packages.current();
  const { deb } = await made;
  const { lab } = await MachineCluster.up(name, deb, { hosts, packages: more }, config);
  for (const host of lab.hosts) poweredOn.add(host);
  return TestCluster.on(lab);
}

/** The package of these sources, made once. */
let packages: TestPackages | undefined;
let made: Promise<PackageFiles> | undefined;

/** A floating address and a web server, as one exclusive group. */
function siteConfig(profile: PairProfile, agent: WebAgent): string {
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
export function conditions(profile: PairProfile, agent: WebAgent): string {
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

/** Hosts that this process has powered on, and whose hearts may not be past their start yet. */
const poweredOn = new WeakSet<Host>();

/** Powers every host on that is off, and undoes the faults of the network. */
export async function repair(cluster: TestCluster): Promise<void> {
  await cluster.lab.heal();
  const off = cluster.lab.hosts.filter((host) => host.state === 'off');
  await Promise.all(off.map((host) => powerOn(host)));
}

export async function powerOn(host: Host): Promise<void> {
  poweredOn.add(host);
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
  // Counted from now: a machine has to boot before its heart starts.
  if (cluster.lab.hosts.filter((host) => poweredOn.delete(host)).length > 0)
    await pause(startSilenceMs);
  await cluster.untilCalm(patienceMs);
}

/** Has the site run on the leader, or on another host where `onLeader` is false. */
export async function placeSite(cluster: TestCluster, onLeader: boolean): Promise<void> {
  const leader = await cluster.leader();
  if (((await cluster.activeHost('ip')) === leader) === onLeader) return;
  const to = onLeader ? leader : cluster.running.find((other) => other !== leader);
  await moveSite(cluster, to);
}

export async function moveSite(cluster: TestCluster, to: Host | undefined): Promise<void> {
  await cluster.post('/v1/resources/site/move', { to: to?.name });
  await cluster.until('the site is there', ({ facts }) => {
    const there = facts.instances.filter(
      ({ node, role }) => node === to?.name && role === 'started',
    );
    return ['ip', 'web'].every((id) => there.some(({ instance }) => primitiveOf(instance) === id));
  });
}

/** The process of the agent on a host, as the host numbers it. */
export async function agentPid(host: Host): Promise<string> {
  const pattern = 'daemon/main[.]ts|/agent[.]js';
  const { stdout } = await host.exec(['pgrep', '-o', '-f', pattern]);
  return stdout.trim();
}
