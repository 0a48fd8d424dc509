import { setTimeout as pause } from 'node:timers/promises';
import { script } from '../../kernels/script.ts';
import type { Host } from '../../lab/host.ts';
import { freezeLoopDisk, mountLoopDisk } from '../../lab/loop-disk.ts';
import { until } from '../../machines/machine-cluster.ts';
import { serverPid, type TwinCluster } from './twin-cluster.ts';

export interface Scene {
  readonly cluster: TwinCluster;
  readonly owner: Host;
  readonly others: readonly Host[];
  readonly seconds: number;
  /** Resolves when each service of the cluster has answered a new request. */
  readonly answers: () => Promise<void>;
}

type Act = (scene: Scene) => Promise<unknown>;

/** An event that hits the services of the cluster and their twins alike. */
export interface Hiccup {
  /**
   * The part that is away, for the events with a target of their own: the network between all nodes, the owner alone, its
   * servers, or for good its power or its servers.
   */
  readonly hits?: 'network' | 'owner' | 'server' | 'power' | 'server for good';
  /** Resolves at the end of the event. */
  readonly act: Act;
  /** Both run outside the observation. */
  readonly before?: Act;
  readonly after?: Act;
}

const dataDirectory = '/srv/data';
const largeMiB = 2048;

const wait: Act = ({ seconds }) => pause(seconds * 1000);
const nameOf = ({ name }: Host): string => name;
const everyHost = ({ cluster }: Scene): readonly Host[] => cluster.lab.hosts;
const theOwner = ({ owner }: Scene): readonly Host[] => [owner];
const eachAlone = (scene: Scene): string[][] => everyHost(scene).map(({ name }) => [name]);

function partition(groups: (scene: Scene) => string[][], meanwhile: Act = wait): Act {
  return async (scene) => {
    await scene.cluster.lab.partition(groups(scene));
    await meanwhile(scene);
    await scene.cluster.lab.heal();
  };
}

const cutAll = (meanwhile?: Act): Act =>
  partition((scene) => [...eachAlone(scene), ['client']], meanwhile);
const cutOwner = partition(({ owner, others }) => [
  [owner.name],
  [...others.map(nameOf), 'client'],
]);

async function restartHoldfast(scene: Scene): Promise<void> {
  await wait(scene);
  await scene.owner.execOrThrow(['systemctl', 'restart', 'holdfast']);
}

function unplug(hosts: (scene: Scene) => readonly Host[], link: number): Act {
  return async (scene) => {
    for (const { name } of hosts(scene)) await scene.cluster.lab.cut(name, link);
    await wait(scene);
    await scene.cluster.lab.heal();
  };
}

function freeze(hosts: (scene: Scene) => readonly Host[]): Act {
  return async (scene) => {
    await Promise.all(hosts(scene).map((host) => host.freeze()));
    await wait(scene);
    await Promise.all(hosts(scene).map((host) => host.thaw()));
  };
}

/** Lines of sh(1), with the variables `seconds` and `units`: those of the services and of their twins. */
function shell(hosts: (scene: Scene) => readonly Host[], lines: string): Act {
  return (scene) => {
    const units = scene.cluster.setUp.services.map(({ name, unit = '' }) => `${unit} twin-${name}`);
    const variables = `seconds=${scene.seconds} units='${units.join(' ')}'`;
    return Promise.all(hosts(scene).map((host) => script(host, `${variables}\n${lines}`)));
  };
}

const withFile = (path: string): Act =>
  shell(everyHost, `touch ${path}; sleep $seconds; rm ${path}`);

/** The directory must be a file system in memory. */
const fill = (directory: string): Act =>
  shell(
    theOwner,
    `findmnt -t tmpfs -M ${directory}; mount -o remount,size=100m ${directory}
    if head -c 101M /dev/zero >${directory}/filler; then exit 1; fi
    sleep $seconds; rm ${directory}/filler`,
  );

function portsOf({ cluster }: Scene): readonly number[] {
  return cluster.setUp.services.flatMap(({ port }) => [port, port + 1]);
}

function stopServers(meanwhile: Act): Act {
  return async (scene) => {
    const { owner } = scene;
    const pids = await Promise.all(portsOf(scene).map((port) => serverPid(owner, port)));
    // A child may end in between, and the cluster may kill a server.
    const children = `$(pgrep -P ${pids.join()})`;
    await script(owner, `kill -STOP ${pids.join(' ')}; kill -STOP ${children} || true`);
    await meanwhile(scene);
    await script(owner, `kill -CONT ${children} ${pids.join(' ')} || true`);
  };
}

/** Occupies the four workers of each application. */
const occupy: Act = (scene) => {
  const urls = portsOf(scene).map((port) => `127.0.0.1:${port}/busy/${scene.seconds}`);
  const all = urls.flatMap((url) => [url, url, url, url]);
  return scene.owner.exec(['curl', '--parallel', '--parallel-immediate', ...all]);
};

/** Makes the first application large, unless it is already. */
const grow: Act = async (scene) => {
  const [port = 0] = portsOf(scene);
  const kib = await script(scene.owner, `ps -o rss= ${await serverPid(scene.owner, port)}`);
  if (Number(kib) < largeMiB * 1024)
    await script(scene.owner, `curl -f 127.0.0.1:${port}/grow/${largeMiB}`);
};

function frozenData(meanwhile: Act): Pick<Hiccup, 'before' | 'act'> {
  return {
    before: async ({ owner }) => {
      const { exitCode } = await owner.exec(['mountpoint', dataDirectory]);
      if (exitCode !== 0) await mountLoopDisk(owner, dataDirectory);
    },
    act: async (scene) => {
      const thaw = await freezeLoopDisk(scene.owner, dataDirectory);
      try {
        const pid = await serverPid(scene.owner, portsOf(scene)[0] ?? 0);
        const states = () => script(scene.owner, `ps -L -o state= ${pid}`);
        await until('a write waits', async () => (await states()).includes('D'), 10_000);
        await meanwhile(scene);
      } finally {
        thaw();
      }
    },
  };
}

/** The seconds count from the end of the lease, which is later on a busy machine. */
const beyondLease: Act = async (scene) => {
  const { cluster } = scene;
  const haveLeft = async () => cluster.setUp.services.every((it) => !cluster.ownerOf(it));
  await until('the addresses have left', haveLeft, 30_000);
  await wait(scene);
};

/** A hypervisor stops the machine, and thaws its file systems a moment later. */
const stun: Act = async (scene) => {
  await freeze(theOwner)(scene);
  await pause(1000);
};

/** The heart stands still just after it has begun to act on the end of its lease, which the loss of an address shows. */
const cutAndStall: Act = async (scene) => {
  const lines = `heart=$(systemctl show -P MainPID holdfast)
    exec 3< <(timeout 30 ip -4 monitor address 2>&1); echo
    grep -q ^Deleted <&3; kill -STOP $heart; sleep ${scene.seconds}; kill -CONT $heart; sleep 1`;
  const { child, ended } = scene.owner.spawn(['bash', '-ec', lines]);
  await new Promise((resolve) => child.stdout?.once('readable', resolve));
  await cutAll(() => ended)(scene);
  if ((await ended).exitCode === 1) throw new Error('the lease has not ended');
};

const rebootOthers: Act = ({ others }) =>
  Promise.all(
    others.map(async (host) => {
      const { pid } = host;
      await host.exec(['systemctl', 'reboot']);
      await until(`${host.name} boots`, async () => ![pid, undefined].includes(host.pid));
      await host.whenUsable();
    }),
  );

export const catalogue: Readonly<Record<string, Hiccup>> = {
  'cut-all': { hits: 'network', act: cutAll() },
  'cut-nodes': { hits: 'network', act: partition(eachAlone) },
  'cut-and-stall': { hits: 'network', act: cutAndStall },
  'cut-and-restart': { hits: 'network', act: cutAll(restartHoldfast) },
  'cut-owner': { hits: 'owner', act: cutOwner },
  'large-cut-all': { hits: 'network', before: grow, act: cutAll() },
  'large-cut-owner': { hits: 'owner', before: grow, act: cutOwner },
  'cut-client-path': { act: unplug(theOwner, 0) },
  'cut-second-path': { act: unplug(theOwner, 1) },
  'switch-restart': { act: unplug(everyHost, 0) },
  'freeze-owner': { hits: 'owner', act: freeze(theOwner) },
  'freeze-one-other': { act: freeze(({ others }) => others.slice(0, 1)) },
  'freeze-others': { act: freeze(({ others }) => others) },
  'reboot-others': { act: rebootOthers },
  pause: { hits: 'server', act: stopServers(wait) },
  busy: { hits: 'server', act: occupy },
  'slow-page': { hits: 'server', act: withFile('/run/slow') },
  fsfreeze: { hits: 'server', ...frozenData(wait) },
  'fsfreeze-and-cut': { hits: 'network', ...frozenData(cutAll(beyondLease)) },
  snapshot: { hits: 'owner', ...frozenData(stun) },
  'back-end': { act: withFile('/run/no-back-end') },
  'back-end-bad-file': {
    before: shell(everyHost, "echo 'mistake;' >/etc/nginx/conf.d/unfinished.conf"),
    act: withFile('/run/no-back-end'),
    after: shell(everyHost, 'rm /etc/nginx/conf.d/unfinished.conf'),
  },
  reload: { act: shell(theOwner, 'systemctl reload $units') },
  // The cluster may cancel these jobs. The clients show what that costs.
  restart: { act: shell(theOwner, 'systemctl restart $units || true') },
  'stop-start': {
    act: shell(
      theOwner,
      'set +e; systemctl stop $units; sleep $seconds; systemctl start $units; true',
    ),
  },
  reconfigure: { act: shell(theOwner, 'dpkg-reconfigure -f noninteractive nginx systemd') },
  reexec: { act: shell(everyHost, 'systemctl daemon-reexec') },
  networkd: { act: shell(theOwner, 'systemctl restart systemd-networkd') },
  nftables: { act: shell(everyHost, 'systemctl restart nftables') },
  'full-run': { act: fill('/run') },
  'full-state': { act: fill('/var/lib/holdfast') },
  hang: { hits: 'server for good', act: stopServers(({ answers }) => answers()) },
  'power-off': { hits: 'power', act: ({ owner }) => owner.powerOff() },
};
