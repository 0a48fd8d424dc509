import type { Texts } from '../../../model/kinds/parameters.ts';
import type { Wanted } from '../../../model/readiness/needs.ts';
import { isNamedNetwork, readContainer } from './container.ts';
import { onAddresses } from './name-port.ts';

declare module '../../../model/readiness/needs.ts' {
  interface NeedKinds {
    /** The name of the image of a container. */
    readonly image: true;
    /** The package with the DNS server by which containers find each other. */
    readonly 'container-dns': true;
    /** A controller of control groups, for a limit. */
    readonly controller: true;
  }
}

export const containerNeedKinds: readonly Wanted['kind'][] = [
  'image',
  'container-dns',
  'controller',
];

export function containerNeeds(parameters: Texts): readonly Wanted[] {
  const { image, pull, aliases, volumes, ports, limits, network } = readContainer(parameters).spec;
  // Every host has this one among the addresses that get port 53.
  const published = isNamedNetwork(network) ? onAddresses(ports, ['127.0.0.1']) : ports;
  const need = (kind: Wanted['kind'], what: string): Wanted => ({ kind, what });
  return [
    need('program', 'podman'),
    { ...need('image', image), mayPull: pull !== 'never' },
    ...(aliases.length === 0 ? [] : [need('container-dns', 'aardvark-dns')]),
    ...(ports.some(({ protocol }) => protocol === 'udp') ? [need('program', 'conntrack')] : []),
    ...limits.map(({ controller }) => need('controller', controller)),
    ...volumes
      .flatMap((volume) => /^\/[^:]*(?=:)/.exec(volume) ?? [])
      .map((path) => need('file', path)),
    ...published
      .filter(({ protocol, hostPort }) => protocol === 'tcp' && !hostPort.includes('-'))
      .map(({ address = '0.0.0.0', hostPort }) => need('port', `${address}:${hostPort}`)),
  ];
}
