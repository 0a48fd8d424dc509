import { Listeners } from '../../../../runtime/service/listeners.ts';
import type { CatalogView } from '../catalog-view.ts';
import type { RoundTrip } from '../nearness.ts';
import { Answerer, type ZoneSettings } from './answerer.ts';
import { Datagrams } from './datagrams.ts';
import type { SiteViews } from './site-zones.ts';
import { Streams } from './streams.ts';

export interface DnsSettings extends ZoneSettings {
  /** IP addresses, networks and devices; the loopback addresses always belong to them. */
  readonly listen: readonly string[];
  readonly port: number;
}

export interface DnsService {
  /** Call it from time to time with the present settings: addresses of this host come and go. */
  follow(settings: DnsSettings): void;
  /** The distances between nodes have changed. */
  refresh(): void;
  close(): void;
}

/** Answers questions about services by UDP and TCP, from the copy of the catalog. */
export function startDns(
  view: CatalogView,
  settings: DnsSettings,
  roundTrip: RoundTrip,
  sites?: SiteViews,
): DnsService {
  const answerer = new Answerer(view, settings, roundTrip, sites);
  const datagrams = new Datagrams(answerer);
  const streams = new Streams(answerer);
  const listeners = new Listeners();
  let zone = '';
  const follow = ({ listen, port, domain, self }: DnsSettings): void => {
    if (zone !== `${self} ${domain}`) answerer.settings = { domain, self };
    zone = `${self} ${domain}`;
    datagrams.follow(listen, port);
    listeners.follow(listen, [{ name: 'DNS', port, make: () => streams.server() }]);
  };
  follow(settings);
  return {
    follow,
    refresh: () => answerer.refresh(),
    close: () => {
      datagrams.close();
      listeners.close();
      streams.close();
      answerer.close();
    },
  };
}
