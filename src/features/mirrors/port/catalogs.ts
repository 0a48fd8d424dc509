import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Topic } from '../../../api/declared/declaration.ts';
import type { Port, PortAround } from '../../../daemon/port.ts';
import { journal } from '../../../runtime/journal.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import type { Catalog } from '../../services/model/catalog.ts';
import {
  type SiteContact,
  sharedCatalog,
  siteFiles,
  sitesWithNames,
} from '../../services/model/site-catalog.ts';
import { reasonOf, SiteRefusal } from '../../sites/host/site-wire.ts';
import { siteLinkOf } from '../../sites/port/site-link.ts';
import { News, pause } from './news.ts';

const CATALOG_TOPIC = 'catalog';
const ECHO_TOPIC = 'echo';
/** A question waits this long for a change. */
const WAIT_MS = 3000;
const ANSWER_MS = 3000;
/** After a failure there is more time, because a large catalog on a slow line may be the reason. */
const PATIENT_MS = 30_000;
const RETRY_MS = 1000;
/** Changes that follow each other quickly cross the line together. */
const BETWEEN_MS = 100;
/** A node that has had no leader for this long leaves the answer to another one. */
const OLD_MS = 3000;
/** The shortest of this number of round trips counts: the others have waited for a processor or a handshake. */
const SAMPLES = 5;

/** Gives the catalog of this cluster to other sites, and keeps theirs in files for the discovery service of this node. */
export class CatalogExchange implements Port {
  readonly #around: PortAround;
  readonly #news = new News();
  readonly #followed = new Map<string, AbortController>();

  constructor(around: PortAround) {
    this.#around = around;
    siteLinkOf(around).answer(ECHO_TOPIC, () => ({}));
    siteLinkOf(around).answer(CATALOG_TOPIC, (_from, question) => this.#answer(question));
  }

  look(): void {
    const wanted = sitesWithNames(this.#around.state().config) ?? [];
    for (const [site, following] of this.#followed) {
      if (wanted.includes(site)) continue;
      following.abort();
      this.#followed.delete(site);
      const files = siteFiles(this.#around.directories.run, site);
      for (const path of [files.contact, files.catalog]) rmSync(path, { force: true });
    }
    for (const site of wanted.filter((it) => !this.#followed.has(it))) {
      const following = new AbortController();
      this.#followed.set(site, following);
      void this.#follow(site, following.signal);
    }
  }

  changed(topic: Topic): void {
    if (topic === 'catalog') this.#news.wake();
  }

  close(): void {
    for (const following of this.#followed.values()) following.abort();
  }

  /** `after`: the version that the other site has. Without a change the answer has no catalog. */
  async #answer(question: unknown): Promise<{ readonly catalog: Catalog | undefined }> {
    const { after } = Object(question);
    const endsAt = performance.now() + WAIT_MS;
    for (;;) {
      const { config } = this.#around.state();
      if (config?.discovery === undefined) throw new SiteRefusal('it has no discovery:');
      const changed = this.#news.within(endsAt - performance.now());
      const answer = await this.#around.ask({ kind: 'catalog', after });
      if (answer.kind !== 'catalog' || answer.ageMs > OLD_MS) throw new Error('it has no quorum');
      if (answer.catalog !== undefined || performance.now() >= endsAt) {
        return { catalog: answer.catalog && sharedCatalog(answer.catalog, config.name) };
      }
      await changed;
    }
  }

  async #follow(site: string, signal: AbortSignal): Promise<void> {
    const link = siteLinkOf(this.#around);
    const files = siteFiles(this.#around.directories.run, site);
    let roundTrips: readonly number[] = [];
    let copy: { readonly version: number; readonly atMs: number } | undefined;
    let hasFailed = false;
    while (!signal.aborted) {
      try {
        const sentAt = performance.now();
        await link.ask(site, ECHO_TOPIC, {}, ANSWER_MS);
        roundTrips = [...roundTrips, performance.now() - sentAt].slice(-SAMPLES);
        const after = existsSync(files.catalog) ? copy?.version : undefined;
        const timeoutMs = hasFailed ? PATIENT_MS : WAIT_MS + ANSWER_MS;
        const sent = Object(await link.ask(site, CATALOG_TOPIC, { after }, timeoutMs)).catalog;
        if (signal.aborted) return;
        const atMs = Number(process.hrtime.bigint() / 1_000_000n);
        if (sent !== undefined || copy === undefined) {
          const catalog = sharedCatalog(sent, site);
          if (catalog === undefined) throw new Error('its answer is no catalog');
          publish(files.catalog, catalog);
          copy = { version: catalog.version, atMs };
        }
        const roundTripMs = Math.min(...roundTrips);
        const contact: SiteContact = { changedAtMs: copy.atMs, confirmedAtMs: atMs, roundTripMs };
        publish(files.contact, contact);
        if (hasFailed) journal('info', `agent: the services of ${site} are current`);
        hasFailed = false;
      } catch (error) {
        if (!hasFailed) journal('warning', `agent: no services from ${site}: ${reasonOf(error)}`);
        hasFailed = true;
      }
      await pause(hasFailed ? RETRY_MS : BETWEEN_MS);
    }
  }
}

/** Every user of the host may read it, as every user may ask the discovery service. */
function publish(path: string, content: object): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  replaceFile(path, JSON.stringify(content), { mode: 0o644 });
}
