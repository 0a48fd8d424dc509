import type { Place } from '../../../../import/notes.ts';
import { readPort } from '../../model/container.ts';
import { takesNamePort } from '../../model/name-port.ts';
import type { Project } from './project.ts';
import type { Value } from './value.ts';

export interface Network {
  readonly network: string;
  readonly aliases: readonly string[];
  readonly ports: readonly string[];
}

/** All services are in one network of podman, and have their names of Compose in its DNS. */
export function readNetwork(
  service: Value,
  services: readonly Value[],
  project: Project,
  place: Place,
): Network {
  const given = service.take('network_mode');
  const mode = given?.text();
  const isOwn = mode === 'host' || mode === 'none' || mode === 'bridge';
  if (mode !== undefined && !isOwn) {
    place
      .from(given)
      .decide(
        `network_mode: ${mode}: it has its own address and routes in the network ${project.name}`,
        'left-out',
      );
  }
  const all = (service.take('ports')?.items() ?? []).flatMap((item) => {
    const port = portOf(item, services, place.from(item));
    if (port === undefined || (mode !== 'host' && mode !== 'none')) return port ?? [];
    place.from(item).leftOut(`the port ${port}: it has no effect with network_mode: ${mode}`);
    return [];
  });
  const ports = [...new Set(all)];
  if (!isOwn && ports.some((text) => takesNamePort(readPort(text)))) {
    const text = 'port 53 is published on the IPv4 addresses that the node has at the start';
    place
      .from(service.take('ports'))
      .adapted(`${text}, because podman needs it on its own bridges`);
  }
  const networks = service.take('networks');
  const written = (networks?.kind === 'map' ? networks.entries() : []).flatMap((network) => {
    const aliases = network.take('aliases')?.texts() ?? [];
    for (const fixed of ['ipv4_address', 'ipv6_address'].flatMap(
      (key) => network.take(key) ?? [],
    )) {
      const text = `its address is not ${fixed.text()}; other services must use the name ${service.key}`;
      place.from(fixed).decide(`${fixed.key}: ${text}`, 'left-out');
    }
    network.noteRest(place);
    return aliases;
  });
  const linked = services
    .flatMap((other) => other.take('links')?.texts() ?? [])
    .flatMap((link) =>
      link.startsWith(`${service.key}:`) ? link.slice(service.key.length + 1) : [],
    );
  const name = service.take('container_name');
  if (name !== undefined && isOwn)
    place.from(name).leftOut('container_name: the cluster names its containers');
  const hostname = service.take('hostname')?.texts() ?? [];
  const aliases = [service.key, ...(name?.texts() ?? []), ...hostname, ...written, ...linked];
  return isOwn
    ? { network: mode, aliases: [], ports }
    : { network: project.name, aliases: [...new Set(aliases)], ports };
}

/** Undefined: it is left out. */
function portOf(item: Value, services: readonly Value[], place: Place): string | undefined {
  const port = writtenPort(item);
  const { address, outer, inner, protocol } = port;
  if (item.kind === 'map') item.noteRest(place);
  const hostPort = hostPortOf(port);
  if (isRandom(port) && isInUse(item, services)) {
    place.decide(
      `the port ${inner}: it is random, and ${inner} is in use; choose another one`,
      'left-out',
    );
    return undefined;
  }
  if (hostPort !== outer)
    place.adapted(`port ${inner} is published as ${hostPort}, not as a random one`);
  const host = address?.includes(':') && !address.startsWith('[') ? `[${address}]` : address;
  const text = `${host ? `${host}:` : ''}${hostPort}:${inner}${protocol && protocol !== 'tcp' ? `/${protocol}` : ''}`;
  if (readPort(text) === undefined)
    throw item.mistake(`has '${text}', which is not a port`, 'such as "8080:80"');
  return text;
}

interface Port {
  readonly address: string | undefined;
  readonly outer: string | undefined;
  readonly inner: string;
  readonly protocol: string | undefined;
}

function writtenPort(item: Value): Port {
  return item.kind === 'map' ? longPort(item) : shortPort(item);
}

function isRandom({ outer }: Port): boolean {
  return !outer || outer === '0';
}

function hostPortOf(port: Port): string {
  const { outer = '', inner } = port;
  if (isRandom(port)) return inner;
  return inner.includes('-') ? outer : outer.replace(/-.*/, '');
}

/** All services run on one node. There a fixed port keeps its number, and so does the first of the random ones. */
function isInUse(item: Value, services: readonly Value[]): boolean {
  const keyOf = (port: Port): string => `${hostPortOf(port)}/${port.protocol ?? 'tcp'}`;
  const key = keyOf(writtenPort(item));
  const rivals = services
    .flatMap((service) => service.take('ports')?.items() ?? [])
    .filter((other) => keyOf(writtenPort(other)) === key);
  return item !== (rivals.find((other) => !isRandom(writtenPort(other))) ?? rivals[0]);
}

function shortPort(item: Value): Port {
  const [ports = '', protocol] = item.text().trim().split('/');
  const parts = ports.split(':');
  const inner = parts.pop() ?? '';
  const outer = parts.pop();
  return { address: parts.join(':'), outer, inner, protocol: protocol?.toLowerCase() };
}

function longPort(item: Value): Port {
  const [address, outer, inner, protocol] = ['host_ip', 'published', 'target', 'protocol'].map(
    (key) => item.take(key)?.text(),
  );
  if (inner === undefined) throw item.mistake('needs a target');
  // Labels for people, and a setting of Docker Swarm.
  for (const key of ['name', 'app_protocol', 'mode']) item.take(key);
  return { address, outer, inner, protocol };
}
