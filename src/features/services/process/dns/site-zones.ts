import type { Catalog } from '../../model/catalog.ts';
import type { OtherSite, OtherSites } from '../sites/other-sites.ts';
import { type OtherZones, type Zone, type ZoneOptions, zoneOf } from './zone.ts';

export type SiteViews = Pick<OtherSites, 'named' | 'elsewhere'>;

/** Makes the zone of another site when a client asks for it, once for each version of its catalog. */
export class SiteZones implements OtherZones {
  readonly #sites: SiteViews;
  readonly #settings: Pick<ZoneOptions, 'domain' | 'self'>;
  readonly #made = new WeakMap<Catalog, Zone>();

  constructor(sites: SiteViews, settings: Pick<ZoneOptions, 'domain' | 'self'>) {
    this.#sites = sites;
    this.#settings = settings;
  }

  named(name: string): Zone | 'unheard' | undefined {
    const site = this.#sites.named(name);
    return site && (this.#zoneOf(site) ?? 'unheard');
  }

  elsewhere(service: string): readonly Zone[] {
    return this.#sites.elsewhere(service).flatMap((site) => this.#zoneOf(site) ?? []);
  }

  #zoneOf({ name, copy: { catalog, index } }: OtherSite): Zone | undefined {
    if (catalog === undefined) return undefined;
    const options = { ...this.#settings, datacenter: name, distance: () => 0, serial: index };
    const zone = this.#made.get(catalog) ?? zoneOf(catalog, options);
    this.#made.set(catalog, zone);
    return zone;
  }
}
