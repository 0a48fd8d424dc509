import { createHash } from 'node:crypto';
import type { Destination } from '../model.ts';
import { type Json, JsonApi, type JsonApiOptions, type JsonRequest } from './json-api.ts';
import {
  isIn,
  type Provider,
  type ProviderAround,
  ProviderError,
  unknownAddress,
  unknownServer,
} from './provider.ts';

/** Addresses of these kinds of services move without a next hop. */
const serviceKinds: readonly string[] = ['dedicatedServer', 'vps'];

/** Additional IPs of OVH, by the schema of its API. Requests are signed as its client python-ovh does it. */
export class Ovh implements Provider {
  readonly #around: ProviderAround;
  readonly #unsigned: JsonApi;
  readonly #api: JsonApi;
  /** The time of the API minus the monotonic clock, so that the wall clock of the node does not matter. */
  #offsetMs = 0;
  #path: string | undefined;

  constructor(around: ProviderAround) {
    const { endpoint = 'https://eu.api.ovh.com/1.0' } = around.parameters;
    const errorOf: JsonApiOptions['errorOf'] = (it) => [it.at('errorCode'), it.at('message')];
    this.#around = around;
    this.#unsigned = new JsonApi({ endpoint, errorOf, headers: () => ({}) });
    this.#api = new JsonApi({ endpoint, errorOf, headers: (request) => this.#signed(request) });
  }

  async read(signal: AbortSignal): Promise<Destination> {
    const block = await this.#api.get(await this.#find(signal), signal);
    const service = block.having('ip').at('routedTo').at('serviceName');
    const server = service.value === undefined ? undefined : service.text;
    return server === this.#around.server ? { kind: 'here' } : { kind: 'elsewhere', server };
  }

  async assign(signal: AbortSignal): Promise<string | undefined> {
    const path = await this.#find(signal);
    this.#around.beforeAssign();
    const task = await this.#api.send('POST', `${path}/move`, { to: this.#around.server }, signal);
    return hasEnded(task) ? undefined : task.at('taskId').text;
  }

  async isDone(action: string, signal: AbortSignal): Promise<boolean> {
    const path = `${await this.#find(signal)}/task/${encodeURIComponent(action)}`;
    return hasEnded(await this.#api.get(path, signal));
  }

  async test(signal: AbortSignal): Promise<void> {
    const { server } = this.#around;
    const { kind } = await this.read(signal);
    const path = `${await this.#find(signal)}/move`;
    if (kind !== 'here') {
      const all = await this.#api.get(path, signal);
      const lists = serviceKinds.map((it) => all.at(it)).filter(({ value }) => value !== undefined);
      const services = lists.flatMap(({ items }) => items.map((it) => it.at('service').text));
      if (!services.includes(server)) throw unknownServer(server);
    }
    const rules = (await this.#api.get('/auth/currentCredential', signal)).at('rules').items;
    const posts = rules.filter((rule) => rule.at('method').text === 'POST');
    if (posts.some((rule) => allows(rule.at('path').text, path))) return;
    throw new ProviderError('the consumer key lacks the right POST /ip/*/move', { fix: 'token' });
  }

  #signed({ method, url, body }: JsonRequest): Readonly<Record<string, string>> {
    const {
      token = '',
      'application-key': key = '',
      'application-secret': secret,
    } = this.#around.parameters;
    const time = String(Math.floor((performance.now() + this.#offsetMs) / 1000));
    const hash = createHash('sha1').update([secret, token, method, url, body, time].join('+'));
    return {
      'x-ovh-application': key,
      'x-ovh-consumer': token,
      'x-ovh-timestamp': time,
      'x-ovh-signature': `$1$${hash.digest('hex')}`,
    };
  }

  /** The path of the block with the address. */
  async #find(signal: AbortSignal): Promise<string> {
    if (this.#path !== undefined) return this.#path;
    const { address } = this.#around;
    const seconds = Number((await this.#unsigned.get('/auth/time', signal)).text);
    this.#offsetMs = 1000 * seconds - performance.now();
    const blocks = await this.#api.get(`/ip?ip=${encodeURIComponent(address)}`, signal);
    const block = blocks.items.find(({ text }) => isIn(address, text));
    if (block === undefined) throw unknownAddress(address);
    this.#path = `/ip/${encodeURIComponent(block.text)}`;
    return this.#path;
  }
}

function hasEnded(task: Json): boolean {
  const status = task.at('status').text;
  if (['init', 'todo', 'doing', 'done'].includes(status)) return status === 'done';
  const { value: comment } = task.at('comment');
  throw new ProviderError(`the assignment has failed: ${status}${comment ? `, ${comment}` : ''}`);
}

/** `*` in a rule stands for any text. */
function allows(rule: string, path: string): boolean {
  const pattern = new RegExp(`^${rule.split('*').map(RegExp.escape).join('.*')}$`);
  return pattern.test(path) || pattern.test(decodeURIComponent(path));
}
