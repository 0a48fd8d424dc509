import type { FeatureModel } from '../../model/feature-model.ts';
import { resourceId } from '../../model/ids.ts';
import type { HostNeed } from '../../model/readiness/host-needs.ts';
import type { Complete } from '../../model/settings/setting.ts';
import type { peerSettings } from './config/settings.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** The routers that get the addresses with `via: bgp`. The clone of BIRD is among the other resources. */
    readonly bgp?: readonly PeerConfig[];
  }
}

/** One entry of `bgp:`, with its defaults. */
export interface PeerConfig extends Complete<typeof peerSettings> {
  readonly name: string;
}

/** The clone that runs BIRD, and its primitive. */
export const birdClone = 'bgp';
export const birdResource = 'bgp-bird';

/** The same on every node, because the configuration has these paths. They are in memory: the file contains passwords. */
export const birdDirectory = '/run/holdfast/bgp';
export const birdFile: string = `${birdDirectory}/bird.conf`;
export const birdSocket: string = `${birdDirectory}/bird.ctl`;
/** BIRD reads packets from the network as this user of its package. */
export const birdUser = 'bird';

export type Family = 'ipv4' | 'ipv6';
export const families: readonly Family[] = ['ipv4', 'ipv6'];

export function familyOf(address: string): Family {
  return address.includes(':') ? 'ipv6' : 'ipv4';
}

export function familyText(family: Family): string {
  return family === 'ipv4' ? 'IPv4' : 'IPv6';
}

export function peersOf(peers: readonly PeerConfig[], node: string): readonly PeerConfig[] {
  return peers.filter(({ nodes }) => nodes?.includes(node) ?? true);
}

/** The attribute in which a node reports its sessions (`Speaker`). */
export const speakerAttribute = 'bgp';

/** The attribute that is `up` or `unsteady` while a node has a session of this family. A node that has just joined has none. */
export function sessionAttribute(family: Family): string {
  return `bgp-${family}`;
}

const ownAttributes: readonly string[] = [speakerAttribute, ...families.map(sessionAttribute)];

/** Debian's package `bird` has BIRD 1, under the same name. */
const birdVersion: HostNeed = {
  kind: 'version',
  program: 'bird',
  flag: '--version',
  lowest: '2.0',
  grade: 'risk',
  effect: 'it cannot read its file',
};

const portRange = 'net/ipv4/ip_local_port_range';
/** BIRD lets the kernel choose the source port, for both families by this setting. */
const bfdPorts: HostNeed = {
  kind: 'setting',
  setting: {
    path: portRange,
    value: '49152 65535',
    unless: (read) => Number.parseInt(read(portRange) ?? '', 10) >= 49_152,
  },
  grade: 'advice',
  effect: 'BFD may get a source port below 49152, which some routers drop (RFC 5881)',
};

export const featureModel: FeatureModel = {
  ownerOf: ({ bgp }, resource) =>
    bgp !== undefined && [birdClone, birdResource].includes(resource)
      ? { kind: 'key', key: 'bgp' }
      : undefined,
  hostNeeds({ config: { bgp }, node, primitive }) {
    if (bgp === undefined || primitive.id !== birdResource) return [];
    const hasBfd = peersOf(bgp, node).some(({ bfdMs }) => bfdMs > 0);
    return hasBfd ? [birdVersion, bfdPorts] : [birdVersion];
  },
  standbys: ({ parameters }) => (parameters.via === 'bgp' ? [resourceId(birdResource)] : []),
  isRepeatedAttribute: (name) => ownAttributes.includes(name),
};
