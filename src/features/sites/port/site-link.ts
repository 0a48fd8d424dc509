import type { PortAround } from '../../../daemon/port.ts';

/** Answers a question of another site. The question is whatever that site has sent: check it. To refuse, throw. */
export type SiteAnswerer = (from: string, question: unknown) => Promise<unknown> | unknown;

type Ask = (site: string, topic: string, question: unknown, timeoutMs: number) => Promise<unknown>;

/** Questions between this agent and other sites, for every port of the agent. */
export class SiteLink {
  readonly #answerers = new Map<string, SiteAnswerer>();
  #ask: Ask | undefined;

  /** Each node that a site reaches answers by itself, also without a quorum. `topic` is a name: `catalog`. */
  answer(topic: string, answerer: SiteAnswerer): void {
    this.#answerers.set(topic, answerer);
  }

  /**
   * Asks any node of a joined site; the question may arrive twice. Both directions are JSON: up to 256 KiB there and 16 MiB
   * back. Rejects with the reason if there is no answer in time.
   */
  ask(site: string, topic: string, question: unknown, timeoutMs: number): Promise<unknown> {
    const failure = (): Promise<never> => Promise.reject(new Error('this cluster has no sites'));
    return this.#ask?.(site, topic, question, timeoutMs) ?? failure();
  }

  /** For the port of sites. */
  connect(ask: Ask | undefined): void {
    this.#ask = ask;
  }

  /** For the port of sites. */
  answererOf(topic: string): SiteAnswerer | undefined {
    return this.#answerers.get(topic);
  }
}

const links = new WeakMap<PortAround, SiteLink>();

/** All ports of one agent get the same one. */
export function siteLinkOf(around: PortAround): SiteLink {
  const link = links.get(around) ?? new SiteLink();
  links.set(around, link);
  return link;
}
