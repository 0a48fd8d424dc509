import { existsSync, readFileSync, statfsSync } from 'node:fs';
import { connect, isIPv6 } from 'node:net';
import { availableParallelism, hostname, loadavg, release } from 'node:os';
import { dirname } from 'node:path';
import type { HostCheckUp, HostWay } from '../../api/host-check-up.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { floatingAddresses } from '../../model/config-file/checks/check-addresses.ts';
import { healthChecks } from '../../model/health/health-checks.ts';
import type { LinkId, NodeId } from '../../model/ids.ts';
import { unitOf } from '../../model/kinds/kinds.ts';
import { networkOf } from '../../model/network/networks.ts';
import { architectureOf, localManager } from '../../model/package-manager/managers.ts';
import { isLargeCluster } from '../../model/quorum/cluster-size.ts';
import type { MemberAddress, MemberStatus } from '../../model/status.ts';
import { LevelFile } from '../../runtime/disk/level-file.ts';
import type { Device } from '../../runtime/gate/devices.ts';
import { hasGuard } from '../../runtime/gate/guard-record.ts';
import { isRealTime } from '../../runtime/gate/proc.ts';
import { hasSystemd } from '../../runtime/has-systemd.ts';
import { logDirectory } from '../../runtime/identity/node-file.ts';
import { lookAtDevices } from '../../runtime/resources/host-devices.ts';
import { runProgram } from '../../runtime/run-program.ts';
import type { HostView } from '../host-view.ts';
import { eagerMountOf } from './eager-mount.ts';
import { loggedChecks } from './logged-checks.ts';
import { measureDisk, measureLateness } from './measure.ts';
import { ownServices } from './own-services.ts';
import { replacedCode } from './replaced-code.ts';

/** Packages whose programs the cluster runs. */
const packageNames = [
  'holdfast',
  'resource-agents',
  'resource-agents-base',
  'resource-agents-extra',
  'fence-agents',
  'fence-agents-base',
  'fence-agents-common',
];

const managers = ['pacemaker', 'corosync', 'keepalived', 'sbd', 'heartbeat'];

const CONNECT_MS = 2000;
const LOOK_UP_MS = 4000;
const echoes = 'ping -n -q -M do -c 3 -i 0.2 -W 1'.split(' ');

/** Heartbeats are checked by the heart only. */
type TriedWay = Omit<HostWay, 'hears'>;

type OwnLink = HostCheckUp['links'][number];

/** Looks at this host and measures it; takes about two seconds, most of them waiting. */
export async function checkUp(view: HostView): Promise<HostCheckUp> {
  const { directories, links } = view;
  const members = await nodesToTry(view);
  const present = await lookAtDevices().catch(() => []);
  const devices = links.map(({ link, host }) => ({ link, host, ...deviceOf(host, present) }));
  const config = view.config();
  // One after the other: a busy disk or network must not be taken for a busy processor.
  const lateMaxMs = await measureLateness();
  const fsync = await measureDisk(directories.state);
  const [tried, names, clock, units, packages, services, eagerMount] = await Promise.all([
    tryWays(devices, members),
    lookUpNames([view.self, ...members.map(({ node }) => node)]),
    clockState(),
    unitState(view),
    packageVersions(),
    serviceState(view),
    eagerMountOf(directories.state),
  ]);
  const heard = await heardLinks(view);
  const ways = tried.map((way) => ({ ...way, hears: heard(way.peer, way.link) }));
  return {
    hostName: hostname(),
    machineId: readText('/etc/machine-id'),
    system: /^PRETTY_NAME="?([^"\n]*)/m.exec(readText('/etc/os-release') ?? '')?.[1],
    kernel: release(),
    vendor: readText('/sys/class/dmi/id/sys_vendor'),
    program: view.version,
    storedLevel: new LevelFile(logDirectory(directories)).level,
    packages,
    packageManager: localManager(readFileSync).name,
    architecture: architectureOf(process.arch),
    clock,
    disk: { directory: directories.state, ...fsync, ...space(directories.state), eagerMount },
    processor: {
      count: availableParallelism(),
      load: loadavg()[0] ?? 0,
      lateMaxMs,
      waitingPercent: waitingPercent(),
      isHeartRealTime: view.heartPid === undefined ? undefined : isRealTime(view.heartPid),
    },
    memory: memory(),
    ...neighbours(view),
    names,
    links: devices,
    ways,
    floatingSources: config === undefined ? [] : floatingSources(present, config),
    ...units,
    ...services,
    hasGuard: hasGuard(directories.run),
  };
}

/** In a large cluster each path ends at a voter, and the node at its other end tries it. */
async function nodesToTry(view: HostView): Promise<readonly MemberStatus[]> {
  const { members, level = 1 } = view.facts();
  const others = members.filter(({ node }) => node !== view.self);
  if (!isLargeCluster(level, members.length)) return others;
  const answer = await view.ask({ kind: 'status' });
  const voters = answer.kind === 'status' ? answer.status.raft.voters : [];
  return others.filter(({ node }) => voters.includes(node));
}

/** Each node may become a voter, which talks to all addresses of all nodes. */
function neighbours(view: HostView): Pick<HostCheckUp, 'neighbours'> {
  const hosts = view.facts().members.flatMap(({ addresses }) => addresses.map(({ host }) => host));
  const family = hosts.filter(isIPv6).length > hosts.length / 2 ? 'ipv6' : 'ipv4';
  const limit = readText(`/proc/sys/net/${family}/neigh/default/gc_thresh3`);
  if (limit === undefined) return {};
  return { neighbours: { family, limit: Number(limit), needed: hosts.length } };
}

/** From the heart. If a peer is silent on all paths, this shows nothing about a single one. */
async function heardLinks({
  ask,
}: HostView): Promise<(peer: NodeId, link: LinkId) => boolean | undefined> {
  const answer = await ask({ kind: 'status' });
  if (answer.kind !== 'status') return () => undefined;
  const { peers, links } = answer.status;
  const silent = peers.filter(({ heard }) => !heard).map(({ node }) => node);
  return (peer, link) =>
    silent.includes(peer)
      ? undefined
      : links.find((item) => item.peer === peer && item.link === link)?.up;
}

function deviceOf(
  host: string,
  devices: readonly Device[],
): { device: string | undefined; mtu: number | undefined } {
  const found = devices.find(({ addresses }) => addresses.some(({ address }) => address === host));
  const device = found?.name;
  const mtu = device === undefined ? undefined : readText(`/sys/class/net/${device}/mtu`);
  return { device, mtu: mtu === undefined ? undefined : Number(mtu) };
}

function space(
  directory: string,
): Pick<HostCheckUp['disk'], 'freeMb' | 'freePercent' | 'freeFilesPercent'> {
  // Before a host is a node its directories are not there.
  if (!existsSync(directory)) return space(dirname(directory));
  const { bsize, blocks, bavail, files, ffree } = statfsSync(directory);
  return {
    freeMb: Math.floor((bavail * bsize) / (1 << 20)),
    freePercent: Math.floor((100 * bavail) / Math.max(1, blocks)),
    // Some file systems make room for files as they need it.
    freeFilesPercent: files === 0 ? undefined : Math.floor((100 * ffree) / files),
  };
}

function memory(): HostCheckUp['memory'] {
  const text = readText('/proc/meminfo') ?? '';
  const mb = (key: string): number =>
    Math.floor(Number(new RegExp(`^${key}: +(\\d+)`, 'm').exec(text)?.[1] ?? 0) / 1024);
  return { totalMb: mb('MemTotal'), availableMb: mb('MemAvailable') };
}

function waitingPercent(): number | undefined {
  const share = /^some .*avg60=([\d.]+)/m.exec(readText('/proc/pressure/cpu') ?? '')?.[1];
  return share === undefined ? undefined : Number(share);
}

async function clockState(): Promise<HostCheckUp['clock']> {
  const source = readText('/sys/devices/system/clocksource/clocksource0/current_clocksource');
  if (!hasSystemd()) return { isKept: undefined, source };
  const words = ['timedatectl', 'show', '--property=NTPSynchronized', '--value'];
  const { stdout, exitCode } = await runProgram(words);
  return { isKept: exitCode === 0 ? stdout.trim() === 'yes' : undefined, source };
}

async function unitState({
  config,
}: HostView): Promise<Pick<HostCheckUp, 'startsAtBoot' | 'enabledUnits' | 'otherManagers'>> {
  if (!hasSystemd()) return { startsAtBoot: undefined, enabledUnits: [], otherManagers: [] };
  const { allPrimitives } = await import('../../model/resources/resources.ts');
  const present = config();
  const primitives = present === undefined ? [] : allPrimitives(present);
  const units = primitives.flatMap(({ agent }) => unitOf(agent) ?? []);
  const isEnabled = async (unit: string): Promise<boolean> =>
    (await runProgram(['systemctl', 'is-enabled', '--', unit])).stdout.trim() === 'enabled';
  const isActive = async (unit: string): Promise<boolean> =>
    (await runProgram(['systemctl', 'is-active', '--quiet', '--', unit])).exitCode === 0;
  return {
    startsAtBoot: await isEnabled('holdfast.service'),
    enabledUnits: await those([...new Set(units)], isEnabled),
    otherManagers: await those(managers, isActive),
  };
}

async function serviceState(
  view: HostView,
): Promise<Pick<HostCheckUp, 'replacedCode' | 'loggedChecks'>> {
  const config = view.config();
  const services = ownServices(view);
  const checked = new Set(config && healthChecks(config).map(({ server }) => server));
  const [replaced, logged] = await Promise.all([
    replacedCode(services),
    loggedChecks(services.filter(({ resource }) => checked.has(resource))),
  ]);
  return { replacedCode: replaced, loggedChecks: logged };
}

async function those(
  items: readonly string[],
  isOne: (item: string) => Promise<boolean>,
): Promise<readonly string[]> {
  const answers = await Promise.all(items.map(isOne));
  return items.filter((_, i) => answers[i]);
}

async function packageVersions(): Promise<Readonly<Record<string, string>>> {
  const script = localManager(readFileSync).installed(packageNames);
  const { stdout } = await runProgram(['/bin/sh', '-c', script]);
  const found = [...stdout.matchAll(/^(\S+) (\S+)$/gm)];
  const versions = Object.fromEntries(found.map(([, name = '', version = '']) => [name, version]));
  return { holdfast: 'none', ...versions };
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return undefined; // This kernel or system has no such thing.
  }
}

/** Tries each way to each of the others: a firewall on the second path shows only when the first one is gone. */
async function tryWays(
  links: readonly OwnLink[],
  others: readonly Pick<MemberStatus, 'node' | 'addresses'>[],
): Promise<readonly TriedWay[]> {
  const ways = others.flatMap(({ node: peer, addresses }) =>
    addresses.flatMap((address) => {
      const own = links.find(({ link }) => link === address.link);
      return own === undefined ? [] : [tryWay(peer, own, address)];
    }),
  );
  return await Promise.all(ways);
}

async function tryWay(
  peer: HostWay['peer'],
  own: OwnLink,
  { link, host, port }: MemberAddress,
): Promise<TriedWay> {
  const [stream, takesLarge] = await Promise.all([
    tryStream(own.host, host, port),
    own.mtu === undefined ? undefined : tryLarge(own.host, host, own.mtu),
  ]);
  return { peer, link, host, port, stream, takesLarge };
}

function tryStream(own: string, host: string, port: number): Promise<HostWay['stream']> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, localAddress: own });
    const end = (result: HostWay['stream']): void => {
      socket.destroy();
      resolve(result);
    };
    // If this process was held up, it first reads what has arrived meanwhile.
    socket.setTimeout(CONNECT_MS, () => setImmediate(end, 'silent'));
    socket.once('connect', () => end('open'));
    socket.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') end('refused');
      else end(error.code === 'EADDRNOTAVAIL' ? 'no-address' : 'silent');
    });
  });
}

/** Sends an echo request as large as the device allows, which must not be fragmented. */
async function tryLarge(own: string, host: string, mtu: number): Promise<boolean | undefined> {
  const headers = host.includes(':') ? 48 : 28;
  const ping = (size: number): Promise<{ readonly exitCode: number | undefined }> =>
    runProgram([...echoes, '-I', own, '-s', String(size), host]);
  if ((await ping(mtu - headers)).exitCode === 0) return true;
  // A host that answers no ping at all, or has no ping(8), shows nothing about packet sizes.
  return (await ping(56)).exitCode === 0 ? false : undefined;
}

/** The addresses to which this host resolves the names of nodes. */
async function lookUpNames(names: readonly string[]): Promise<HostCheckUp['names']> {
  let slowestMs = 0;
  const found = await Promise.all(
    names.map(async (name): Promise<readonly [string, readonly string[]]> => {
      const before = performance.now();
      // In a process of its own: a resolver that hangs would keep threads that this one needs.
      const { stdout } = await runProgram(['getent', 'ahosts', name], {
        timeoutMs: LOOK_UP_MS,
        isPatient: true,
      });
      slowestMs = Math.max(slowestMs, performance.now() - before);
      const addresses = [...stdout.matchAll(/^(\S+)/gm)].map(([, address = '']) => address);
      return [name, [...new Set(addresses)]];
    }),
  );
  return { addresses: Object.fromEntries(found), slowestMs: Math.round(slowestMs) };
}

/**
 * Floating addresses that are older on a device than the host's own one in the same network: the host speaks as the
 * floating one, and may lose its own together with it.
 */
export function floatingSources(
  devices: readonly Device[],
  config: ClusterConfig,
): NonNullable<HostCheckUp['floatingSources']> {
  const resources = new Map(floatingAddresses(config).map(({ address, id }) => [address, id]));
  return devices.flatMap(({ name: device, addresses }) =>
    addresses.flatMap(({ address, prefix, isSecondary }) => {
      const resource = resources.get(address);
      if (resource === undefined || isSecondary) return [];
      const own = addresses.find(
        (other) =>
          other.isSecondary &&
          !resources.has(other.address) &&
          other.prefix === prefix &&
          networkOf(other.address, prefix) === networkOf(address, prefix),
      );
      return own === undefined ? [] : [{ device, address, resource, own: own.address }];
    }),
  );
}
