import type { ClusterConfig } from '../../model/config.ts';
import { type AddressPort, readAddressPort } from '../../model/network/address-port.ts';
import type { Complete } from '../../model/settings/setting.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** This cluster, the clusters with which it shares tickets, and their arbiters. */
    readonly sites?: readonly SiteConfig[];
    /** The tickets that the sites give to one of them. */
    readonly tickets?: readonly TicketConfig[];
  }
}

/** The TCP port on which sites ask each other. */
export const SITE_PORT = 7390;
export const SITES_MAX = 16;
export const TICKETS_MAX = 100;

export const siteSettings = {
  at: {
    type: 'list',
    required: true,
    minLength: 1,
    maxLength: 16,
    means: 'IP addresses of some of its nodes, each with an optional port (7390)',
  },
  arbiter: {
    type: 'flag',
    default: false,
    means: '`true`: it is no cluster, and only votes (`holdfast arbiter run`)',
  },
} as const;

export const ticketSettings = {
  failover: {
    choice: ['manual', 'automatic'],
    default: 'manual',
    means: '`automatic`: another site takes the ticket when its holder is lost; needs three sites',
  },
  prefer: {
    type: 'text',
    otherwise: 'the first `ticket grant` decides',
    means:
      'the site that gets an automatic ticket first, and is the first choice after a loss. There is no failback',
  },
  profile: {
    choice: ['default', 'fast'],
    default: 'default',
    means: 'the holder keeps the ticket for 15 s without a majority; `fast`: for 6 s',
  },
  stopWithinMs: {
    key: 'stop-within',
    duration: ['1s', '1h'],
    otherwise: 'from the stop timeouts',
    means: 'time for the resources to stop after the loss of the ticket; then they are killed',
  },
  data: {
    type: 'list',
    minLength: 1,
    otherwise: 'the clones that need the ticket only for their promoted role',
    means:
      'resources with the copy of the data: a site gets the ticket automatically only while they run there and are [fit](../concepts/fit.md)',
  },
} as const;

/** One entry of `sites:`. A site that is a cluster has the name of that cluster. */
export interface SiteConfig extends Complete<typeof siteSettings> {
  readonly id: string;
}

/** One entry of `tickets:`. */
export interface TicketConfig extends Complete<typeof ticketSettings> {
  readonly id: string;
}

export function addressesOf({ at }: Pick<SiteConfig, 'at'>): readonly AddressPort[] {
  return at.flatMap((text) => readAddressPort(text, SITE_PORT) ?? []);
}

export function otherSites({ name, sites = [] }: ClusterConfig): readonly SiteConfig[] {
  return sites.filter(({ id }) => id !== name);
}
