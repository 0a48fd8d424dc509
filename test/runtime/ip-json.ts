import { isIPv4 } from 'node:net';
import type { Device, DeviceAddress } from '../../src/runtime/gate/devices.ts';

/** The form in which `ip -json address show` prints a device; the empty objects are addresses that were not asked for. */
interface Printed {
  readonly ifname?: string;
  readonly address?: string;
  readonly link?: string;
  readonly altnames?: readonly string[];
  readonly flags?: readonly string[];
  readonly addr_info?: readonly Partial<PrintedAddress>[];
}

interface PrintedAddress {
  readonly local: string;
  readonly prefixlen: number;
  readonly secondary: boolean;
  readonly tentative: boolean;
  readonly valid_life_time: number;
  readonly preferred_life_time: number;
  readonly broadcast: string;
  readonly scope: string;
  readonly label: string;
}

const foreverS = 0xffff_ffff;

/** Reads the output of `address show`. */
export function readDevices(shown: readonly unknown[]): readonly Device[] {
  return (shown as readonly Printed[]).flatMap((printed) => {
    const { ifname, altnames = [], flags = [], addr_info: found = [] } = printed;
    if (ifname === undefined) return [];
    return [
      {
        name: ifname,
        otherNames: altnames,
        isLoopback: flags.includes('LOOPBACK'),
        isUp: flags.includes('UP'),
        hasCarrier: flags.includes('LOWER_UP'),
        addresses: found.flatMap(readAddress),
        mac: printed.address,
        parent: printed.link,
      },
    ];
  });
}

function readAddress(printed: Partial<PrintedAddress>): readonly DeviceAddress[] {
  const { local, prefixlen, broadcast, label } = printed;
  if (local === undefined || prefixlen === undefined) return [];
  return [
    {
      address: local,
      prefix: prefixlen,
      isSecondary: printed.secondary === true && isIPv4(local),
      isTentative: printed.tentative === true,
      lifetimeS: seconds(printed.valid_life_time),
      preferredS: seconds(printed.preferred_life_time),
      broadcast,
      scope: printed.scope ?? 'global',
      label,
    },
  ];
}

function seconds(printed: number | undefined): number | undefined {
  return printed === foreverS ? undefined : printed;
}
