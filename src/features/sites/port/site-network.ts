import type { PortAround } from '../../../daemon/port.ts';
import { journal } from '../../../runtime/journal.ts';
import { SiteClient } from '../host/site-client.ts';
import { SiteServer } from '../host/site-server.ts';
import { reasonOf, SiteRefusal } from '../host/site-wire.ts';
import { BAD_TOKEN, hashOf, isInvited, type JoinRequest } from '../model/trust.ts';
import { addressesOf, type SiteConfig } from '../model.ts';
import { sites } from '../state.ts';
import { siteLinkOf } from './site-link.ts';

/** The port of this node for other sites, and its connections to them. */
export class SiteNetwork {
  readonly #around: PortAround;
  readonly #clients = new Map<string, { readonly key: string; readonly client: SiteClient }>();
  /** A site that is taken out of `sites:` is still asked for its vote. */
  readonly #entries = new Map<string, SiteConfig>();
  #serving: { readonly port: number; readonly server: SiteServer } | undefined;
  #trouble: string | undefined;

  constructor(around: PortAround) {
    this.#around = around;
    siteLinkOf(around).connect(async (site, ...rest) => await this.#clientOf(site).ask(...rest));
    this.look();
  }

  get trouble(): string | undefined {
    return this.#trouble;
  }

  look(): void {
    const state = this.#around.state();
    const { identity } = state.sections.of(sites);
    const all = state.config?.sites ?? [];
    for (const entry of all) this.#entries.set(entry.id, entry);
    const own = all.find(({ id }) => id === state.config?.name);
    const port = own && addressesOf(own)[0]?.port;
    if (port === undefined) this.#trouble = undefined;
    if (port === this.#serving?.port) return;
    this.#serving?.server.close();
    this.#serving = undefined;
    if (port === undefined || identity === undefined) return;
    const server = new SiteServer({
      identity,
      siteOf: (fingerprint) => this.#siteOf(fingerprint),
      isKnownAddress: (address) =>
        [...this.#entries.values()].flatMap(addressesOf).some((it) => it.address === address),
      answer: (from, topic, question) => this.#answer(from, topic, question),
      join: (request) => this.#admit(request),
    });
    this.#serving = { port, server };
    server.listen(port).then(
      () => {
        this.#trouble = undefined;
      },
      (error: unknown) => {
        const trouble = `cannot listen on port ${port} for other sites: ${reasonOf(error)}`;
        if (trouble !== this.#trouble) journal('error', `agent: ${trouble}`);
        this.#trouble = trouble;
        if (this.#serving?.server === server) this.#serving = undefined;
      },
    );
  }

  close(): void {
    siteLinkOf(this.#around).connect(undefined);
    this.#serving?.server.close();
    for (const { client } of this.#clients.values()) client.close();
  }

  #siteOf(fingerprint: string): string | undefined {
    const { trusted } = this.#around.state().sections.of(sites);
    return [...trusted.values()].find((item) => item.fingerprint === fingerprint)?.site;
  }

  async #answer(from: string, topic: string, question: unknown): Promise<unknown> {
    const entry = this.#around.state().config?.sites?.find(({ id }) => id === from);
    if (entry === undefined) throw new SiteRefusal(`${from} is not in its sites:`);
    // An arbiter only answers. Its machine may be less trusted than those of the clusters.
    if (entry.arbiter) throw new SiteRefusal('an arbiter may ask nothing');
    const answerer = siteLinkOf(this.#around).answererOf(topic);
    if (answerer === undefined) throw new SiteRefusal(`its version does not know '${topic}'`);
    return await answerer(from, question);
  }

  async #admit({ site, fingerprint, secret }: JoinRequest): Promise<void> {
    const secretHash = hashOf(secret);
    // Checked here first, so that a stranger cannot write to the log. The log decides whether it has expired.
    const { invitations } = this.#around.state().sections.of(sites);
    if (!isInvited(invitations.get(site), secretHash, 0)) throw new SiteRefusal(BAD_TOKEN);
    const answer = await this.#around.ask({
      kind: 'change-section',
      section: sites.name,
      request: 'admit',
      body: { site, fingerprint, secretHash },
      what: `admit site ${site}`,
      by: `site ${site}`,
    });
    if (answer.kind !== 'error') return journal('notice', `agent: site ${site} has joined`);
    throw answer.code === 'bad-token' ? new SiteRefusal(BAD_TOKEN) : new Error(answer.message);
  }

  #clientOf(site: string): SiteClient {
    const state = this.#around.state();
    const { identity, trusted } = state.sections.of(sites);
    const entry = state.config?.sites?.find(({ id }) => id === site) ?? this.#entries.get(site);
    const fingerprint = trusted.get(site)?.fingerprint;
    if (entry === undefined) throw new Error(`${site} is not in sites:`);
    if (fingerprint === undefined || identity === undefined) throw new Error('it has not joined');
    const key = [fingerprint, ...entry.at].join();
    const known = this.#clients.get(site);
    if (known?.key === key) return known.client;
    known?.client.close();
    const client = new SiteClient({ addresses: addressesOf(entry), fingerprint, identity });
    this.#clients.set(site, { key, client });
    return client;
  }
}
