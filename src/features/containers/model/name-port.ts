/**
 * podman's DNS server listens on port 53 of the bridge of each named network. So on such a node no container can have that
 * port on all addresses, as it can with Docker.
 */

import type { PublishedPort } from './container.ts';

const NAME_PORT = 53;

/** Whether it is port 53 on all addresses of the node. */
export function takesNamePort(port: PublishedPort | undefined): boolean {
  if (port === undefined || (port.address ?? '0.0.0.0') !== '0.0.0.0') return false;
  const [first = 0, last = first] = port.hostPort.split('-').map(Number);
  return first <= NAME_PORT && NAME_PORT <= last;
}

/** The ports with port 53 on each of these addresses, instead of on all. */
export function onAddresses(
  ports: readonly PublishedPort[],
  addresses: readonly string[],
): readonly PublishedPort[] {
  return ports.flatMap((port) => {
    if (!takesNamePort(port)) return [port];
    const numbers = port.text.replace(/^0\.0\.0\.0:/, '');
    return addresses.map((address) => ({ ...port, address, text: `${address}:${numbers}` }));
  });
}

export const namePortHint =
  'give it `network: NAME`, or publish the port on one address: 192.0.2.10:53:53/udp';
