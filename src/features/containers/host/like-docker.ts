/** Where podman refuses or ignores what works with Docker, these functions get the same effect in another way (ADR 120). */

import { appendFileSync, existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import type { InstanceId } from '../../../model/ids.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { isNamedNetwork } from '../model/container.ts';
import { namePortHint, onAddresses } from '../model/name-port.ts';
import { ownedTmpfs } from '../model/owned-tmpfs.ts';
import { podmanIsAtLeast } from './podman.ts';
import type { RunSpec } from './run-arguments.ts';
import { scratchAnnotation } from './running-volumes.ts';

export interface Adapted {
  readonly spec: RunSpec;
  /** The values of `--dns` that are no longer among its options: `forwardNames` needs them. */
  readonly nameServers: readonly string[];
}

const lowPortsKey = 'net.ipv4.ip_unprivileged_port_start';
const aardvarkDirectory = '/run/containers/networks/aardvark-dns';

export async function likeDocker(spec: RunSpec): Promise<Adapted> {
  const written = withJoinedValues(spec.options).map((option) => ownedTmpfs(option) ?? option);
  const isDns = (option: string): boolean => option.startsWith('--dns=');
  const servers = written.filter(isDns).flatMap((it) => it.replace('--dns=', '').split(','));
  const nameServers = (await hidesNames(spec, servers)) ? servers : [];
  const options = [
    ...lowPorts(spec),
    ...written.filter((option) => nameServers.length === 0 || !isDns(option)),
  ];
  const ports = isNamedNetwork(spec.network)
    ? onAddresses(spec.ports, hostAddresses())
    : spec.ports;
  return { spec: { ...spec, options, ports }, nameServers };
}

/** `--dns VALUE` becomes `--dns=VALUE`, and the same for `--tmpfs`. */
function withJoinedValues(options: readonly string[]): readonly string[] {
  const takesNext = (option = ''): boolean => option === '--dns' || option === '--tmpfs';
  return options.flatMap((option, i) => {
    if (takesNext(options[i - 1])) return [];
    return takesNext(option) && i + 1 < options.length ? `${option}=${options[i + 1]}` : option;
  });
}

/** Any user may listen on any port of the container's own network namespace. */
function lowPorts({ network, options }: RunSpec): readonly string[] {
  const isSet = options.some((option) => option.includes(lowPortsKey));
  return network === 'host' || isSet ? [] : [`--sysctl=${lowPortsKey}=0`];
}

function hostAddresses(): readonly string[] {
  return Object.entries(networkInterfaces())
    .filter(([device]) => !/^(?:cni-)?podman\d+$/.test(device))
    .flatMap(([, all = []]) => all.flatMap((it) => (it.family === 'IPv4' ? it.address : [])));
}

/** Before version 4.4, podman gives the container these servers instead of its own, which knows the other containers. */
async function hidesNames({ network }: RunSpec, servers: readonly string[]): Promise<boolean> {
  if (servers.length === 0 || !servers.every((server) => isIP(server) !== 0)) return false;
  const isOfNetavark = existsSync(`/etc/containers/networks/${network}.json`);
  return isNamedNetwork(network) && isOfNetavark && !(await podmanIsAtLeast(4, 4));
}

/**
 * Makes podman's DNS server pass the other questions of a container to its servers, as podman 4.4 does. The format is in
 * `config.md` of aardvark-dns. A second line for the container needs no lock, and netavark removes it with the first one.
 */
export function forwardNames(
  instance: InstanceId,
  id: string,
  { spec, nameServers }: Adapted,
): void {
  if (nameServers.length === 0) return;
  const path = join(aardvarkDirectory, spec.network ?? '');
  const line = (readText(path) ?? '').split('\n').find((it) => it.startsWith(`${id} `));
  const pid = Number(readText(join(aardvarkDirectory, 'aardvark.pid')) ?? 0);
  try {
    if (line === undefined || !(pid > 0)) throw new Error('aardvark-dns does not know it');
    appendFileSync(path, `${[...line.split(' ').slice(0, 3), id, nameServers].join(' ')}\n`);
    process.kill(pid, 'SIGHUP');
  } catch (error) {
    journal('warning', `${instance}: the container asks the name servers of the node: ${error}`);
  }
}

/** Docker creates a missing working directory. Returns the container with an empty volume there, if podman has missed it. */
export function withWorkdir(spec: RunSpec, error: string): RunSpec | undefined {
  if (spec.workdir === undefined || !/^workdir .* does not exist/.test(error)) return undefined;
  const path = join(spec.workdir, '.');
  const more = [`--volume=${path}`, `--annotation=${scratchAnnotation}=${path}`];
  return { ...spec, options: [...spec.options, ...more] };
}

/** An error of `podman run`, with the cause and the remedy where podman names neither. */
export function explained(error: string, { network }: RunSpec): string {
  if (!/address already in use/i.test(error)) return error;
  if (/aardvark/.test(error)) {
    return `${error}; podman's DNS server needs port 53 of its bridge: let the program that has it listen on single addresses`;
  }
  if (isNamedNetwork(network) || !/ (?:0\.0\.0\.0)?:53: bind/.test(error)) return error;
  return `${error}; podman's DNS server has that port while a container with a named network runs: ${namePortHint}`;
}
