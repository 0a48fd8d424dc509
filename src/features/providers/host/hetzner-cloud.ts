import type { Destination } from '../model.ts';
import { findServer } from './find-server.ts';
import { type Json, JsonApi } from './json-api.ts';
import {
  isIn,
  type Provider,
  type ProviderAround,
  ProviderError,
  unknownAddress,
} from './provider.ts';

const PAGES_MAX = 20;

/** Floating IPs of Hetzner Cloud. The requests are those of its clients hcloud-go and hcloud-python. */
export class HetznerCloud implements Provider {
  readonly #around: ProviderAround;
  readonly #api: JsonApi;
  #ids: { readonly path: string; readonly server: string } | undefined;

  constructor(around: ProviderAround) {
    const { endpoint = 'https://api.hetzner.cloud/v1', token } = around.parameters;
    this.#around = around;
    this.#api = new JsonApi({
      endpoint,
      headers: () => ({ authorization: `Bearer ${token}` }),
      errorOf: (answer) => [answer.at('error').at('code'), answer.at('error').at('message')],
    });
  }

  async read(signal: AbortSignal): Promise<Destination> {
    const { path, server } = await this.#find(signal);
    const address = (await this.#api.get(path, signal)).at('floating_ip').having('ip');
    if (address.at('blocked').value === true) {
      const fix = 'ask the support of Hetzner why it is blocked';
      throw new ProviderError('the address is blocked', { isLasting: true, fix });
    }
    const at = address.at('server');
    if (at.value === undefined) return { kind: 'elsewhere', server: undefined };
    return at.text === server
      ? { kind: 'here' }
      : { kind: 'elsewhere', server: `server ${at.text}` };
  }

  async assign(signal: AbortSignal): Promise<string | undefined> {
    const { path, server } = await this.#find(signal);
    this.#around.beforeAssign();
    const content = { server: Number(server) };
    const answer = await this.#api.send('POST', `${path}/actions/assign`, content, signal);
    return hasEnded(answer) ? undefined : answer.at('action').at('id').text;
  }

  async isDone(action: string, signal: AbortSignal): Promise<boolean> {
    return hasEnded(await this.#api.get(`/actions/${encodeURIComponent(action)}`, signal));
  }

  /** An update without fields changes nothing, and a token that may only read is refused. */
  async test(signal: AbortSignal): Promise<void> {
    await this.read(signal);
    await this.#api.send('PUT', (await this.#find(signal)).path, {}, signal);
  }

  async #find(signal: AbortSignal): Promise<{ readonly path: string; readonly server: string }> {
    if (this.#ids !== undefined) return this.#ids;
    const [id, server] = await Promise.all([
      this.#findAddress(signal),
      findServer(this.#api, 'server', this.#around.server, signal),
    ]);
    this.#ids = { path: `/floating_ips/${encodeURIComponent(id)}`, server };
    return this.#ids;
  }

  /** The list has no filter for the address. For IPv6 it has networks. */
  async #findAddress(signal: AbortSignal): Promise<string> {
    const { address } = this.#around;
    for (let page = 1; page <= PAGES_MAX; page += 1) {
      const list = await this.#api.get(`/floating_ips?page=${page}&per_page=50`, signal);
      const found = list.at('floating_ips').items.find((it) => isIn(address, it.at('ip').text));
      if (found !== undefined) return found.at('id').text;
      if (list.at('meta').at('pagination').at('next_page').value === undefined) break;
    }
    throw unknownAddress(address);
  }
}

function hasEnded(answer: Json): boolean {
  const action = answer.at('action');
  const status = action.at('status').text;
  if (status !== 'error') return status !== 'running';
  throw new ProviderError(`the assignment has failed: ${action.at('error').at('message').text}`);
}
