import { problemsOf } from '../../../src/api/problems.ts';
import { floatingIp, TestCluster } from '../../e2e/cluster.ts';
import { exampleImage, installPodman } from '../../e2e/services/podman.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { until } from '../../machines/machine-cluster.ts';
import { machineCluster, untilSteady } from '../bench-cluster.ts';
import { KeepalivedPair } from '../keepalived-pair.ts';
import type { Service } from './catalogue.ts';
import { certificates, installSite } from './web-site.ts';

/** Two hosts with a service behind the floating address. */
export interface ManagedPair {
  readonly lab: Lab;
  /** Waits until both hosts could serve, and returns the one that does. */
  steady(): Promise<Host>;
}

export interface HoldfastPair extends ManagedPair {
  readonly cluster: TestCluster;
}

const labName = (): string => `partial${process.pid % 1_000_000}`;
const pages = '/var/www/site:/usr/share/nginx/html:ro';

/** The first example of README; for a container the group of `examples/container`. */
function configOf(service: Service, hasHealth: boolean): string {
  const web =
    service === 'container'
      ? `agent: container, with: { image: "${exampleImage}", ports: "${floatingIp}:80:80", volumes: "${pages}" }`
      : 'agent: "systemd:nginx"';
  const health = hasHealth ? `, health: ${service === 'https' ? 'https' : 'http'}` : '';
  const warm = service === 'container' ? '' : ', warm-standby: true';
  return `cluster: shop
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { ${web}${health} }
groups:
  site: { members: [ip, web], overlap: allowed${warm} }
`;
}

/** Machines of the lab cannot give a container a network, so containers run on its plain hosts. */
export async function holdfastPair(service: Service): Promise<HoldfastPair> {
  const name = labName();
  const config = configOf(service, false);
  const cluster =
    service === 'container'
      ? await TestCluster.up({ name, hosts: 2, config, prepare: (it) => installPodman(it, true) })
      : await machineCluster(name, 2, config);
  const steady = async (): Promise<Host> => {
    await until('all is well', async () => {
      await cluster.post('/v1/cleanup', {});
      await untilSteady(cluster);
      return (await Promise.all(cluster.hosts.map((it) => isGreen(cluster, it)))).every(Boolean);
    });
    return await cluster.activeHost('ip');
  };
  return await prepared({ lab: cluster.lab, cluster, steady }, async () => {
    if (service !== 'container') await installSite(cluster.hosts);
    await cluster.configure(configOf(service, true));
  });
}

/** Whether `holdfast check` would say OK on that host. */
export async function isGreen(cluster: TestCluster, host: Host): Promise<boolean> {
  const status = await cluster.status(host);
  return status !== undefined && problemsOf(status).every(({ severity }) => severity === 'note');
}

/** The service runs on both hosts, and each asks its own with curl, as most configurations of keepalived do. */
export async function keepalivedPair(service: Service): Promise<ManagedPair> {
  const kind = service === 'container' ? {} : { machines: true, packages: ['keepalived'] };
  const lab = await Lab.up({ name: labName(), hosts: 2, owned: true, ...kind });
  const pair = new KeepalivedPair(lab);
  const url =
    service === 'https'
      ? `--cacert ${certificates}/ca.pem https://127.0.0.1/`
      : 'http://127.0.0.1/';
  return await prepared({ lab, steady: () => pair.untilSteady() }, async () => {
    if (service !== 'container') await installSite(lab.hosts);
    for (const host of lab.hosts) {
      if (service === 'container') await runContainer(host);
      else await host.execOrThrow(['systemctl', 'start', 'nginx']);
    }
    await pair.start('1', `/usr/bin/curl -fs -m 1 -o /dev/null ${url}`);
  });
}

async function runContainer(host: Host): Promise<void> {
  await installPodman(host, true);
  const run = [
    'podman',
    'run',
    '--rm',
    '--cgroups=split',
    '--pids-limit=-1',
    '-p',
    '80:80',
    '-v',
    pages,
  ];
  await host.startUnit({ name: 'web', argv: [...run, exampleImage] });
}

async function prepared<Pair extends ManagedPair>(
  pair: Pair,
  prepare: () => Promise<void>,
): Promise<Pair> {
  try {
    await prepare();
    return pair;
  } catch (error) {
    await pair.lab.down();
    throw error;
  }
}
