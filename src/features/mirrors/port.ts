import type { Topic } from '../../api/declared/declaration.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { SiteRefusal } from '../sites/host/site-wire.ts';
import { siteLinkOf } from '../sites/port/site-link.ts';
import { MIRROR_TOPIC } from './model/pages.ts';

export const featurePort: FeaturePort = { open: (around) => new MirrorsPort(around) };

/** Exchanges catalogs and mirrors with other sites. Each is loaded only where the configuration needs it. */
class MirrorsPort implements Port {
  readonly #around: PortAround;
  readonly #parts: Port[] = [];
  #catalogs: Promise<unknown> | undefined;
  #trees: Promise<unknown> | undefined;
  #isClosed = false;

  constructor(around: PortAround) {
    this.#around = around;
    siteLinkOf(around).answer(MIRROR_TOPIC, () => {
      throw new SiteRefusal('it has no mirrors:');
    });
  }

  look(): void {
    const { sites, mirrors } = this.#around.state().config ?? {};
    if (sites !== undefined) {
      this.#catalogs ??= import('./port/catalogs.ts').then((it) => this.#add(it.CatalogExchange));
    }
    if (mirrors !== undefined) {
      this.#trees ??= import('./port/trees.ts').then((it) => this.#add(it.TreeExchange));
    }
    for (const part of this.#parts) part.look?.();
  }

  changed(topic: Topic): void {
    for (const part of this.#parts) part.changed?.(topic);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#parts.map((part) => part.close?.()));
  }

  #add(Part: new (around: PortAround) => Port): void {
    if (!this.#isClosed) this.#parts.push(new Part(this.#around));
  }
}
