import { writeFileSync } from 'node:fs';
import type { ProgramEnd } from '../../../base/program-end.ts';
import { keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { networkOf } from '../../../model/network/networks.ts';
import type { Device } from '../../../runtime/gate/devices.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { syncDirectory } from '../model.ts';
import { purgeFileText } from './sync-file.ts';

const base = `${syncDirectory}/purge`;
const PURGE_MS = 60_000;

/**
 * A second conntrackd flushes the table, because the filter of the first one is fixed at its start and spares only the links of
 * the cluster. A takeover must end it immediately.
 */
const script = `trap 'kill -KILL 0' TERM
rm -f "$0.lock" "$0.control"
conntrackd -C "$0.conf" & server=$!
until conntrackd -C "$0.conf" -s >/dev/null 2>&1; do kill -0 "$server" || exit; sleep 0.1; done
conntrackd -C "$0.conf" -F & wait $!; code=$?
kill "$server"; wait "$server"
exit "$code"`;

/** An address whose connections are kept, with its parameter `device`. */
export interface GatewayAddress {
  readonly address: string;
  readonly device: string | undefined;
}

/**
 * The hosts whose connections may still pass this node: the node itself, the networks that have no gateway (containers, a VPN),
 * and those in which it has another floating address.
 */
export function sparedBy(
  devices: readonly Pick<Device, 'name' | 'addresses'>[],
  gateways: readonly GatewayAddress[],
  floating: readonly string[],
): readonly string[] {
  const keys = new Set(floating.map((address) => keyOf(address)));
  const spared = devices.flatMap(({ name, addresses }) => {
    const isNear = (other: string): boolean =>
      addresses.some(
        ({ address, prefix, scope }) =>
          scope !== 'link' &&
          address.includes(':') === other.includes(':') &&
          networkOf(address, prefix) === networkOf(other, prefix),
      );
    const isLeft =
      gateways.some(({ address, device }) => device === name || isNear(address)) &&
      !addresses.some(({ address }) => keys.has(keyOf(address)));
    return addresses.map(({ address, prefix }) => (isLeft ? address : networkOf(address, prefix)));
  });
  return [...new Set(spared)];
}

/** Removes the connections from the kernel that have no end in these addresses and networks. */
export function purge(spared: readonly string[], signal: AbortSignal): Promise<ProgramEnd> {
  writeFileSync(`${base}.conf`, purgeFileText(base, spared));
  return runProgram(['/bin/sh', '-c', script, base], { timeoutMs: PURGE_MS, signal });
}
