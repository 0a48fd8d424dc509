import { isIPv4 } from 'node:net';
import { instanceId } from '../../model/ids.ts';
import { overlappingOwn } from '../gate/address-forms.ts';
import type { Device } from '../gate/devices.ts';
import { readAddressParameters } from './address-parameters.ts';

/** Warnings about floating addresses that have another prefix length than the host has in their network. */
export function prefixDoubts(
  parameters: Readonly<Record<string, string>>,
  node: string,
  devices: readonly Device[],
): readonly string[] {
  const read = readAddressParameters(instanceId('.check'), parameters, devices);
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
