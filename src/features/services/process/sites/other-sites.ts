import { readFileSync } from 'node:fs';
import type { Instant } from '../../../../base/instant.ts';
import { compareText } from '../../../../base/order.ts';
import { type Catalog, isSameName } from '../../model/catalog.ts';
import { type SiteContact, siteFiles } from '../../model/site-catalog.ts';
import { CatalogCopy } from '../agent/catalog-copy.ts';
import { stepOf } from '../nearness.ts';

/** A site that has not confirmed its catalog for this time is silent: it gets no clients that did not name it. */
const SILENT_MS = 10_000;
const LOOK_EVERY_MS = 200;

export interface OtherSite {
  readonly name: string;
  /** It has no catalog until the site has answered once since this host booted. */
  readonly copy: CatalogCopy;
}

interface FollowedSite extends OtherSite {
  changedAtMs?: number;
  /** Undefined: it is silent. */
  distance?: number | undefined;
}

/** The catalogs of the other sites, from the files of the agent. They need neither the agent, nor a quorum, nor the line. */
export class OtherSites {
  readonly #own: CatalogCopy;
  readonly #runDirectory: string;
  readonly #now: () => Instant;
  #sites: readonly FollowedSite[] = [];
  #timer: NodeJS.Timeout | undefined;
  /** For each service with `elsewhere`: what its answers depend on. */
  readonly #bases = new Map<string, string>();

  constructor(own: CatalogCopy, runDirectory: string, now: () => Instant) {
    this.#own = own;
    this.#runDirectory = runDirectory;
    this.#now = now;
  }

  /** The nearest first, silent ones last. */
  get all(): readonly OtherSite[] {
    return this.#sites;
  }

  named(name: string): OtherSite | undefined {
    return this.#sites.find((site) => isSameName(site.name, name));
  }

  /** The sites that may get the clients of a service that has no instance here, the nearest first. */
  elsewhere(service: string): readonly OtherSite[] {
    const isWanted = this.#own.catalog?.configured?.some(
      ({ name, elsewhere }) => elsewhere !== undefined && isSameName(name, service),
    );
    return isWanted ? this.#sites.filter(({ distance }) => distance !== undefined) : [];
  }

  follow(names: readonly string[]): void {
    this.#sites = names.map(
      (name) =>
        this.#sites.find((site) => site.name === name) ?? {
          name,
          copy: new CatalogCopy(this.#now),
        },
    );
    this.#look();
    if (names.length === 0) this.close();
    else this.#timer ??= setInterval(() => this.#look(), LOOK_EVERY_MS);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #look(): void {
    for (const site of this.#sites) this.#read(site);
    const far = Number.MAX_SAFE_INTEGER;
    this.#sites = this.#sites.toSorted(
      (a, b) => (a.distance ?? far) - (b.distance ?? far) || compareText(a.name, b.name),
    );
    for (const { name } of this.#own.catalog?.configured ?? []) {
      const basis = this.elsewhere(name)
        .map((site) => `${site.name} ${site.copy.indexOf(name)}`)
        .join();
      if (basis === (this.#bases.get(name) ?? '')) continue;
      this.#bases.set(name, basis);
      this.#own.touch(name);
    }
  }

  #read(site: FollowedSite): void {
    const files = siteFiles(this.#runDirectory, site.name);
    const contact = readJson<SiteContact>(files.contact);
    site.distance = undefined;
    if (contact === undefined) return site.copy.lost();
    const isNew = contact.changedAtMs !== site.changedAtMs;
    const catalog = isNew ? readJson<Catalog>(files.catalog) : undefined;
    if (catalog !== undefined) site.changedAtMs = contact.changedAtMs;
    const ageMs = Number(process.hrtime.bigint() / 1_000_000n) - contact.confirmedAtMs;
    if (ageMs < SILENT_MS) site.distance = stepOf(contact.roundTripMs);
    site.copy.confirm(ageMs < SILENT_MS ? 0 : ageMs, catalog);
  }
}

function readJson<T>(path: string): T | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as T;
  } catch {
    return undefined; // The site has not answered yet.
  }
}
