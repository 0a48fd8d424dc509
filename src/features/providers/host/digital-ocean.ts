import type { Destination } from '../model.ts';
import { findServer } from './find-server.ts';
import { ifNotFound, type Json, JsonApi } from './json-api.ts';
import { type Provider, type ProviderAround, ProviderError, unknownAddress } from './provider.ts';

/** Reserved IPs of DigitalOcean, by its OpenAPI specification. */
export class DigitalOcean implements Provider {
  readonly #around: ProviderAround;
  readonly #api: JsonApi;
  readonly #isSix: boolean;
  readonly #path: string;
  #droplet: string | undefined;

  constructor(around: ProviderAround) {
    const { endpoint = 'https://api.digitalocean.com/v2', token } = around.parameters;
    this.#around = around;
    this.#isSix = around.address.includes(':');
    this.#path = `/${this.#isSix ? 'reserved_ipv6' : 'reserved_ips'}/${around.address}`;
    this.#api = new JsonApi({
      endpoint,
      headers: () => ({ authorization: `Bearer ${token}` }),
      errorOf: (answer) => [answer.at('id'), answer.at('message')],
    });
  }

  async read(signal: AbortSignal): Promise<Destination> {
    const own = await this.#find(signal);
    const missing = ifNotFound(unknownAddress(this.#around.address));
    const answer = await this.#api.get(this.#path, signal).catch(missing);
    const droplet = answer
      .at(this.#isSix ? 'reserved_ipv6' : 'reserved_ip')
      .having('ip')
      .at('droplet');
    if (droplet.value === undefined) return { kind: 'elsewhere', server: undefined };
    if (droplet.at('id').text === own) return { kind: 'here' };
    return { kind: 'elsewhere', server: droplet.at('name').text };
  }

  async assign(signal: AbortSignal): Promise<string | undefined> {
    const content = { type: 'assign', droplet_id: Number(await this.#find(signal)) };
    this.#around.beforeAssign();
    const answer = await this.#api.send('POST', `${this.#path}/actions`, content, signal);
    return hasEnded(answer) ? undefined : answer.at('action').at('id').text;
  }

  /** Actions of IPv6 addresses have no path of their own. */
  async isDone(action: string, signal: AbortSignal): Promise<boolean> {
    const path = `${this.#isSix ? '' : this.#path}/actions/${encodeURIComponent(action)}`;
    return hasEnded(await this.#api.get(path, signal));
  }

  /** No request shows the scopes of a token. */
  async test(signal: AbortSignal): Promise<void> {
    await this.read(signal);
  }

  async #find(signal: AbortSignal): Promise<string> {
    this.#droplet ??= await findServer(this.#api, 'droplet', this.#around.server, signal);
    return this.#droplet;
  }
}

function hasEnded(answer: Json): boolean {
  const status = answer.at('action').at('status').text;
  if (status === 'errored') throw new ProviderError('the assignment has failed');
  return status === 'completed';
}
