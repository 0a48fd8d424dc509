import type { FeatureModel } from '../../model/feature-model.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import type { Texts } from '../../model/kinds/parameters.ts';
import type { ConnectionState } from '../../model/network/connections.ts';

/** The values of `via`, each with its name in a sentence. */
export const providerTitles = {
  'hetzner-cloud': 'Hetzner Cloud',
  digitalocean: 'DigitalOcean',
  ovh: 'OVH',
  program: 'the provider',
} as const;

export type ProviderName = keyof typeof providerTitles;

export function isProvider(via: string | undefined): via is ProviderName {
  return via !== undefined && Object.hasOwn(providerTitles, via);
}

/** The attribute of a node with the name or number of its server at the provider. By default that is the name of the node. */
export const SERVER_ATTRIBUTE = 'provider-server';

/** The attribute in which a node lists the addresses for which its calls fail: `203.0.113.5/32=down`, separated by commas. */
export const ACCESS_ATTRIBUTE = 'provider-access';

export function accessItem({ ip = '' }: Texts, state: ConnectionState): string {
  return `${ip.trim()}=${state}`;
}

/** Undefined: nothing is known against the calls of the node with these attributes. */
export function accessIn(parameters: Texts, attributes: Texts = {}): ConnectionState | undefined {
  const items = attributes[ACCESS_ATTRIBUTE]?.split(',');
  return (['down', 'unsteady'] as const).find((it) => items?.includes(accessItem(parameters, it)));
}

export const featureModel: FeatureModel = {
  isRepeatedAttribute: (name) => name === ACCESS_ATTRIBUTE,
};

/** Where the provider sends an address, as seen from one node. */
export type Destination =
  | { readonly kind: 'here' | 'unknown' }
  /** `server`: as the provider names it; undefined: the address is not assigned. */
  | { readonly kind: 'elsewhere'; readonly server: string | undefined };

/** What a node has found out about an address. */
export interface Finding {
  readonly destination: Destination;
  /** Why calls fail, once that has lasted. */
  readonly trouble?: string | undefined;
  /** The address was taken away so often that the node waits before it assigns it again. */
  readonly isContested?: true | undefined;
}

/** A finding in the log. */
export interface NodeFinding extends Finding {
  readonly resource: ResourceId;
  readonly node: NodeId;
  /** The order that gave the address to this node; 0 on a standby, which reports only trouble. */
  readonly assignment: number;
}
