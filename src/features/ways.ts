// The ways by which packets reach a floating address where ARP does not (`via`): one `AddressWay` each.

export { addressWay as bgp } from './bgp/way.ts';
export { addressWay as providers } from './providers/way.ts';
