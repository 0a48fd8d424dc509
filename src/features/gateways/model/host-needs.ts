import { floatingAddresses } from '../../../model/config-file/checks/check-addresses.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { isLinkLocal } from '../../../model/network/address-identity.ts';
import type {
  AddressPlace,
  DeclaredNeed,
  HostNeed,
  HostUse,
} from '../../../model/readiness/host-needs.ts';
import { macSettings } from '../../../model/readiness/kernel-settings.ts';

/** What a floating address needs for its virtual MAC, and for `keep-connections`. */
export function gatewayNeeds({ primitive, top }: HostUse): readonly DeclaredNeed[] {
  if (!kindOf(primitive.agent).setsAddresses) return [];
  const ofMac = primitive.parameters.mac === undefined ? [] : [macNeeds];
  if (!(primitive.meta.keepConnections ?? top.meta.keepConnections)) return ofMac;
  // Beside IPv4 addresses, a global IPv6 address may be only that of a service on the gateway.
  const all = floatingAddresses({ resources: [top] }).map(({ address }) => address);
  const routesIpv6 = all.some(isLinkLocal) || all.every((address) => address.includes(':'));
  return [...ofMac, (place) => (place.isIpv6 && !routesIpv6 ? [] : forwarding(place))];
}

function macNeeds({ device, parent, isIpv6 }: AddressPlace): readonly HostNeed[] {
  const risk = { grade: 'risk', effect: 'clients may not reach the virtual MAC' } as const;
  const arpFilter = { path: 'net/ipv4/conf/all/arp_filter', value: '0' };
  return [
    ...macSettings(device, parent, isIpv6).map(
      (setting): HostNeed => ({ kind: 'own-setting', setting, device, ...risk }),
    ),
    { kind: 'zone', device, parent, ...risk },
    isIpv6
      ? {
          kind: 'loose-ipv6',
          grade: 'outage',
          effect: 'it drops the IPv6 packets for a virtual MAC',
        }
      : {
          kind: 'setting',
          setting: arpFilter,
          grade: 'outage',
          effect: 'a virtual MAC does not answer ARP',
        },
  ];
}

/** A device may differ from the host: always for IPv4, and for IPv6 by `force_forwarding` of Linux 6.17. */
function forwarding({ parent, isIpv6 }: AddressPlace): readonly HostNeed[] {
  const need = (path: string, other: string, excuse: string): HostNeed => ({
    kind: 'setting',
    setting: { path, value: '1', unless: (read) => read(other) === excuse },
    grade: 'outage',
    effect: 'the gateway does not forward',
  });
  if (isIpv6)
    return [need('net/ipv6/conf/all/forwarding', `net/ipv6/conf/${parent}/force_forwarding`, '1')];
  const ofHost = 'net/ipv4/ip_forward';
  const ofDevice = `net/ipv4/conf/${parent}/forwarding`;
  return [need(ofHost, ofDevice, '1'), need(ofDevice, ofHost, '0')];
}
