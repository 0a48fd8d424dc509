import { architectureOf } from '../../model/package-manager/managers.ts';
import { parseRepository, type Repository } from '../../model/package-manager/package-manager.ts';

export interface HostAddress {
  readonly device: string;
  /** Numeric, without the prefix length. */
  readonly address: string;
  readonly prefix: number;
}

/** The facts that a future node reported about itself. Undefined if it could not determine them. */
export interface HostFacts {
  readonly hostname: string;
  /** The same twice: one host under two names. */
  readonly bootId: string;
  readonly distribution: { readonly id: string; readonly like: string; readonly version: string };
  /** The architecture as Debian calls it: `amd64`. */
  readonly architecture: string;
  /** Version of systemd, if that booted it. */
  readonly systemd: number | undefined;
  readonly addresses: readonly HostAddress[];
  readonly mtus: Readonly<Record<string, number>>;
  /** Devices without a carrier. */
  readonly dark: readonly string[];
  /** The addresses to which it resolves the names of the other nodes. */
  readonly names: Readonly<Record<string, string>>;
  readonly portOwners: readonly string[];
  readonly watchdogs: readonly string[];
  /** Free space in MB by directory. */
  readonly freeMb: Readonly<Record<string, number>>;
  /** NodeDirectories that cannot be written. */
  readonly readOnly: readonly string[];
  /** What it lacks for the protections of the lease, such as `freezer`. */
  readonly unprotected: readonly string[];
  /** Set if it is a node of a cluster already. */
  readonly member:
    | {
        /** The present name if the node runs. */
        readonly cluster: string;
        /** The name of the cluster when the node joined, if it was renamed since. */
        readonly joinedAs?: string | undefined;
        readonly clusterId: string;
        readonly node: string;
      }
    | undefined;
  /** A log or keys without a node, as a node that was half removed leaves it. */
  readonly hasOldLog: boolean;
  /** Units of other cluster managers that run. */
  readonly otherStacks: readonly string[];
  /** Version of the installed package, or of the program that was unpacked from a tarball. */
  readonly installed: string | undefined;
  /** The repository of holdfast that its package manager has. */
  readonly repository?: Repository | undefined;
  readonly isActive: boolean;
  readonly isDpkgBroken: boolean;
  /** Agents and programs that were asked for and are not there. */
  readonly missing: readonly string[];
}

/** Reads the answers of the probe: `key value` on each line, a key as often as there is something to say. */
export function parseHostFacts(text: string): HostFacts {
  const lines = text.split('\n').map((line) => /^(\S+) ?(.*)$/.exec(line));
  const all = (key: string): readonly string[] =>
    lines.flatMap((match) => (match?.[1] === key && match[2] ? [match[2].trim()] : []));
  const one = (key: string): string | undefined => all(key)[0];
  const pairs = (key: string): readonly (readonly [string, string])[] =>
    all(key).map((value) => [value.split(' ')[0] ?? '', value.split(' ')[1] ?? '']);
  const numbers = (key: string): Readonly<Record<string, number>> =>
    Object.fromEntries(pairs(key).map(([name, value]) => [name, Number(value)]));
  const [cluster, clusterId, node] = ['cluster', 'cluster-id', 'node'].map(one);
  const renamed = one('renamed') ?? cluster;
  const former = renamed === cluster ? {} : { joinedAs: cluster };
  const systemd = one('systemd');
  return {
    hostname: one('hostname') ?? '',
    bootId: one('boot-id') ?? '',
    distribution: {
      id: one('os') ?? '',
      like: one('os-like') ?? '',
      version: one('os-version') ?? '',
    },
    architecture: architectureOf(one('architecture') ?? ''),
    systemd: systemd === undefined ? undefined : Number(systemd),
    addresses: all('address').flatMap(parseAddress),
    mtus: numbers('mtu'),
    dark: all('dark'),
    names: Object.fromEntries(pairs('name')),
    portOwners: [...new Set(all('port-owner'))],
    watchdogs: all('watchdog'),
    freeMb: numbers('free'),
    readOnly: all('read-only'),
    unprotected: all('unprotected'),
    member:
      clusterId === undefined || node === undefined
        ? undefined
        : { cluster: renamed ?? clusterId, clusterId, node, ...former },
    hasOldLog: one('old-log') !== undefined,
    otherStacks: all('stack'),
    installed: one('installed'),
    repository: parseRepository(Buffer.from(one('repository') ?? '', 'base64').toString()),
    isActive: one('active') !== undefined,
    isDpkgBroken: one('dpkg-broken') !== undefined,
    missing: all('missing'),
  };
}

/** A line of `ip -o address`: `2: eth0    inet 10.0.0.1/24 brd … scope global dynamic eth0\ …`. */
function parseAddress(line: string): readonly HostAddress[] {
  const match = /^\d+: (\S+)\s+inet6? ([0-9a-f.:]+)\/(\d+) (.*)$/.exec(line);
  const [, device = '', address = '', prefix, rest = ''] = match ?? [];
  // Privacy addresses come and go; floating addresses of a cluster have an end.
  const isFleeting = /\b(?:temporary|deprecated|tentative|dadfailed)\b/.test(rest);
  const isFloating = /valid_lft \d{1,2}sec/.test(rest);
  if (match === null || isFleeting || isFloating) return [];
  return [{ device: device.replace(/@.*/, ''), address, prefix: Number(prefix) }];
}
