// Tests of addresses are written with IPv4. A file in test/e2e/ipv6 runs one of them again with IPv6.

import { plainAddress } from '../../src/model/network/address-identity.ts';

let isSix = false;

/** Call it before the test file is imported. Each file of tests on hosts has a process of its own. */
export function switchToIpv6(): void {
  isSix = true;
}

export function byFamily<T>(ipv4: T, ipv6: T): T {
  return isSix ? ipv6 : ipv4;
}

/** With IPv6, each `10.N.L.H` of a text becomes `fdN:0:0:L::H`, as the hosts have it. `/24` becomes `/64`, and smaller networks keep their size. */
export function inFamily(text: string): string {
  if (!isSix) return text;
  return text.replaceAll(
    /\b10\.(\d\d?)\.(\d+)\.(\d+)(?:\/(\d+))?/g,
    (_, network, path, host, prefix) => {
      const address = plainAddress(
        `fd${network.padStart(2, '0')}:0:0:${path}::${Number(host).toString(16)}`,
      );
      if (prefix === undefined) return address;
      return `${address}/${prefix === '24' ? 64 : 96 + Number(prefix)}`;
    },
  );
}
