import type { NewerValue } from '../../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf } from '../../../model/config-file/fields.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import { UDP_LEVEL } from '../../../model/levels.ts';
import { readAddressPort } from '../../../model/network/address-port.ts';
import { isIpv4, isLoopback } from '../../../model/network/ip-address.ts';
import { checkedPath, type FarmConfig, farmAddresses } from '../model.ts';

export function udpLevels(file: unknown): readonly NewerValue[] {
  return entriesOf(fieldOf(file, 'farms'))
    .filter(([, farm]) => fieldOf(farm, 'mode') === 'udp')
    .map(([name]) => ({ path: ['farms', name, 'mode'], level: UDP_LEVEL }));
}

/** What only `mode: udp` has, and what it cannot have. */
export function checkUdp(farm: FarmConfig, place: Place): void {
  const { mode, alsoTcp, check, clientAddress, tls } = farm;
  if (mode !== 'udp') {
    if (alsoTcp === true) place.in('also-tcp').addKey('needs `mode: udp`');
    if (check.dns !== undefined) place.in('check', 'dns').addKey('needs `mode: udp`');
    if (clientAddress === 'source') place.in('client-address').add('needs `mode: udp`');
    return;
  }
  if (tls !== undefined) place.in('tls').addKey('needs `mode: http` or `mode: tcp`');
  if (clientAddress === 'proxy-protocol') {
    const hint = '`source` works for `mode: udp`';
    place.in('client-address').add('needs `mode: http` or `mode: tcp`', hint);
  }
  if (check.dns !== undefined) checkDns(check.dns, farm, place.in('check', 'dns'));
  checkReach(farm, place);
}

function checkDns(name: string, { check }: FarmConfig, place: Place): void {
  if (name.length > 253 || !/^(?:\.|[\w-]{1,63}(?:\.[\w-]{1,63})*\.?)$/.test(name)) {
    place.add('must be a domain such as example.org');
  } else if (checkedPath({ check }) !== undefined || check.port !== undefined) {
    place.addKey('cannot be combined with `http`, `https` or `port`', 'remove one of them');
  }
}

/** The kernel passes datagrams on within one version of IP, and never to a loopback address. */
function checkReach(farm: FarmConfig, place: Place): void {
  const listeners = farmAddresses(farm).map(({ host }) => host);
  for (const key of ['to', 'fallback'] as const) {
    for (const [i, text] of farm[key].entries()) {
      const address = readAddressPort(text)?.address;
      if (address === undefined) continue;
      if (isLoopback(address)) {
        const hint = 'use the address of its host in the network';
        place.in(key, i).add('is a loopback address, to which `mode: udp` cannot send', hint);
      } else if (!listeners.some((host) => isIpv4(host) === isIpv4(address))) {
        place.in(key, i).add(`is ${versionOf(address)}, and no address of \`listen\` is`);
      }
    }
  }
  const backEnds = farm.to.map((text) => readAddressPort(text)?.address);
  const served = (host: string): boolean =>
    backEnds.some((address) => address === undefined || isIpv4(address) === isIpv4(host));
  const alone = listeners.find((host) => !served(host));
  if (alone !== undefined && listeners.some(served)) {
    place.in('listen').add(`${alone} is ${versionOf(alone)}, and no back end is`);
  }
}

function versionOf(address: string): string {
  return isIpv4(address) ? 'IPv4' : 'IPv6';
}
