import { isIPv4 } from 'node:net';
import { instanceId } from '../../model/ids.ts';
import { wayOf } from '../../model/kinds/address-way.ts';
import { networkOf } from '../../model/network/networks.ts';
import { overlappingOwn, type Place } from '../gate/address-forms.ts';
import type { Device } from '../gate/devices.ts';
import { readAddressParameters } from './address-parameters.ts';

/** Warnings about floating addresses that do not suit a network of the host: by their prefix length, or because they are routed. */
export function prefixDoubts(
  parameters: Readonly<Record<string, string>>,
  node: string,
  devices: readonly Device[],
): readonly string[] {
  const read = readAddressParameters(instanceId('.check'), parameters, devices);
  if ('held' in read && wayOf(parameters)?.missesNeighbours) {
    return read.held.flatMap((held) => neighbourDoubts(held, node, devices)).slice(0, 1);
  }
  const doubts = ('held' in read ? read.held : []).filter(hasNeighbours).flatMap((held) => {
    const all = overlappingOwn(held, devices).filter(hasNeighbours);
    const [own] = all;
    if (own === undefined || all.some(({ prefix }) => prefix === held.prefix)) return [];
    return [
      `the prefix is /${held.prefix}, but ${node} has ${own.address}/${own.prefix} on ${held.device}: write /${own.prefix}, if that is the network`,
    ];
  });
  return [...new Set(doubts)];
}

function neighbourDoubts(held: Place, node: string, devices: readonly Device[]): readonly string[] {
  return devices
    .filter(({ isLoopback }) => !isLoopback)
    .flatMap(({ name: device }) =>
      overlappingOwn({ ...held, device }, devices)
        .filter(hasNeighbours)
        .map(
          ({ address, prefix }) =>
            `${held.address} is in the network ${networkOf(address, prefix)} of ${node} (${device}), whose hosts do not use its route and lose it at a move: remove \`via\`, or use an address outside that network`,
        ),
    );
}

/** `/32` and `/128` say nothing about the network. */
function hasNeighbours({
  address,
  prefix,
}: {
  readonly address: string;
  readonly prefix: number;
}): boolean {
  return prefix < (isIPv4(address) ? 32 : 128);
}
