import { setTimeout as pause } from 'node:timers/promises';
import { kernelAddresses } from '../../chaos/kernel-addresses.ts';
import { TestCluster } from '../../e2e/cluster.ts';
import { script } from '../../kernels/script.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { formCluster, holdfast, install, until } from '../../machines/machine-cluster.ts';
import { podmanOf } from '../../machines/machine-podman.ts';
import { startSilenceMs, untilSteady } from '../bench-cluster.ts';
import type { Service } from './services.ts';
import type { SetUp } from './set-ups.ts';

/** One system for all set-ups, because each further one takes minutes to make. */
const packages = ['postgresql', 'redis-server', ...podmanOf.bookworm];

/** The machines share one kernel, and health checks would grow patient whenever anything runs beside the lab. */
const hideLoad = `mountpoint -q /proc/loadavg && exit
echo '0.00 0.00 0.00 1/100 1' >/run/no-load; mount --bind /run/no-load /proc/loadavg`;
const smallDisk = 'mount --mkdir -t tmpfs -o mode=700 tmpfs /var/lib/holdfast';

/** Booted machines with the package, the services of a set-up, and their twins. */
export class TwinCluster {
  readonly lab: Lab;
  readonly setUp: SetUp;
  readonly api: TestCluster;

  constructor(lab: Lab, setUp: SetUp) {
    this.lab = lab;
    this.setUp = setUp;
    this.api = TestCluster.on(lab);
  }

  static async up(setUp: SetUp, deb: string): Promise<TwinCluster> {
    const name = `twins-${process.pid % 100_000}`;
    const system = { machines: true, network: 'networkd', packages } as const;
    const lab = await Lab.up({
      name,
      hosts: setUp.hosts,
      owned: true,
      say: console.error,
      ...system,
    });
    try {
      const cluster = new TwinCluster(lab, setUp);
      await cluster.#start(deb);
      return cluster;
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  async #start(deb: string): Promise<void> {
    const { lab } = this;
    const { services, config, hasSmallDisk } = this.setUp;
    if (hasSmallDisk) await this.onAll(smallDisk);
    await Promise.all(lab.hosts.map((host) => install(host, deb)));
    for (const service of services) {
      await Promise.all(lab.hosts.map(service.install));
      await service.makeData?.(lab);
      await this.onAll(`systemctl enable --now twin-${service.name}`);
    }
    const first = await formCluster(lab);
    const apply = async (text: string): Promise<void> => {
      await first.writeFile('/srv/site.yaml', text.replace(/^cluster: .*/m, 'cluster: machines'));
      await holdfast(first, 'apply', '-f', '/srv/site.yaml', '--yes', '--wait=5min');
    };
    if (services.length > 1) {
      // They start on one node. A move there would show the cluster a restart, which a new cluster has not seen.
      const rules = services.map(
        ({ name }) => `  - prefer: { resource: ${name}-site, node: ${first.name} }\n`,
      );
      await apply(`${config}rules:\n${rules.join('')}`);
    }
    await apply(config);
    await pause(startSilenceMs);
  }

  onAll(lines: string): Promise<readonly string[]> {
    return Promise.all(this.lab.hosts.map((host) => script(host, lines)));
  }

  /** The host whose kernel has the address of a service. */
  ownerOf({ address }: Service): Host | undefined {
    return this.lab.hosts.find(({ pid }) => pid !== undefined && kernelAddresses(pid).has(address));
  }

  /** Repairs all, lets the cluster forget former events, and returns the host on which all services and their twins listen. */
  async steady(): Promise<Host> {
    const { services, isWhole } = this.setUp;
    await this.api.post('/v1/cleanup', {});
    await untilSteady(this.api);
    await this.onAll(hideLoad);
    await until('each address has an owner', async () => services.every((it) => this.ownerOf(it)));
    const [owner] = services.map((service) => this.ownerOf(service));
    if (owner === undefined) throw new Error('the address has left its owner');
    for (const { name } of services.filter((service) => this.ownerOf(service) !== owner)) {
      await holdfast(owner, 'resource', 'move', `${name}-site`, owner.name, '--wait');
    }
    for (const port of services.flatMap((it) => [it.port, it.port + 1])) {
      await until(`port ${port} is open`, async () => (await serverPid(owner, port)) !== undefined);
    }
    if (isWhole !== undefined) await until('all copies work', () => isWhole(owner));
    return owner;
  }
}

/** The first of the processes that listen on a port. */
export async function serverPid(host: Host, port: number): Promise<number | undefined> {
  const text = await host.execOrThrow(['ss', '-Hltnp', `sport = :${port}`]);
  const pids = text.match(/(?<=pid=)\d+/g)?.map(Number);
  return pids === undefined ? undefined : Math.min(...pids);
}
