import { createHash } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

export type Dialect = 'hetzner-cloud' | 'digitalocean' | 'ovh';

export const credentials = {
  token: 'token-of-the-test',
  readToken: 'token-that-only-reads',
  applicationKey: 'application-key',
  applicationSecret: 'application-secret-of-the-test',
} as const;

export interface ApiRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

interface Action {
  state: 'running' | 'done' | 'failed';
}

/** The clock of OVH is an hour ahead, so a signature with the time of the host is refused. */
const ovhSeconds = (): number => Math.floor(Date.now() / 1000) + 3600;

const found = (body: unknown, status = 200): ApiResponse => ({ status, body });

/**
 * The API of a provider with one floating address, as its specification or its client describes it: hcloud-go and hcloud-python,
 * DigitalOcean's OpenAPI files, python-ovh and the schema of `/ip`. The number of a server is its place in the list, from 1.
 */
export class ProviderApi {
  readonly server: Server = createServer((request, response) => {
    void this.#answer(request).then(({ status, body, headers }) => {
      response.writeHead(status, { 'content-type': 'application/json', ...headers });
      response.end(typeof body === 'string' ? body : JSON.stringify(body));
    });
  });
  readonly requests: ApiRequest[] = [];
  /** The server that has the address. */
  holder: string | undefined;
  /** The time from an accepted assignment to its effect. */
  actionMs = 0;
  failsActions = false;
  isThrottled = false;
  /** Runs before a request has an effect: it may delay the request, or answer it. */
  intercept: (request: ApiRequest) => Promise<ApiResponse | undefined> = async () => undefined;
  /** Sends the packets to a server. */
  route: (server: string) => Promise<void> = async () => {};
  readonly #dialect: Dialect;
  readonly #block: string;
  readonly #servers: readonly string[];
  readonly #actions: Action[] = [];

  /** `block`: the address as the provider lists it. */
  constructor(dialect: Dialect, block: string, servers: readonly string[]) {
    this.#dialect = dialect;
    this.#block = block;
    this.#servers = servers;
  }

  /** The path of the endpoint. */
  get base(): string {
    return { 'hetzner-cloud': '/v1', digitalocean: '/v2', ovh: '/1.0' }[this.#dialect];
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  async #answer(message: IncomingMessage): Promise<ApiResponse> {
    const { method = '', url: path = '' } = message;
    const sent = await text(message).catch(() => '');
    this.requests.push({ method, path });
    const refusal = (await this.intercept({ method, path })) ?? this.#refusal(message, sent);
    if (refusal !== undefined) return refusal;
    const { pathname, searchParams } = new URL(path, 'http://api');
    const route = `${method} ${pathname.slice(this.base.length)}`;
    const body = sent === '' ? {} : JSON.parse(sent);
    const answer =
      this.#dialect === 'hetzner-cloud'
        ? this.#hetzner(route, searchParams, body)
        : this.#dialect === 'ovh'
          ? this.#ovh(route, body)
          : this.#digitalOcean(route, searchParams, body);
    return answer ?? this.#error(404, 'not_found', 'The resource could not be found');
  }

  #refusal({ method, url, headers }: IncomingMessage, sent: string): ApiResponse | undefined {
    if (this.isThrottled) {
      const isBurst = this.#dialect === 'digitalocean';
      const reset = String(Math.floor(Date.now() / 1000) + 3600);
      const limits = { 'ratelimit-remaining': '0', 'ratelimit-reset': reset };
      return {
        ...this.#error(429, isBurst ? 'too_many_requests' : 'rate_limit_exceeded', 'limit reached'),
        headers: isBurst ? { ...limits, 'retry-after': '29' } : limits,
      };
    }
    if (url === '/1.0/auth/time') return undefined;
    const token = headers['x-ovh-consumer'] ?? headers.authorization?.replace(/^Bearer /, '');
    if (token !== credentials.token && token !== credentials.readToken) {
      return this.#dialect === 'ovh'
        ? this.#error(403, 'INVALID_CREDENTIAL', 'This credential is not valid')
        : this.#error(401, 'unauthorized', 'unable to authenticate');
    }
    if (this.#dialect === 'ovh') {
      const time = headers['x-ovh-timestamp'];
      const signed = [credentials.applicationSecret, token, method, `http://${headers.host}${url}`];
      const hash = createHash('sha1').update([...signed, sent, time].join('+'));
      const isRight =
        headers['x-ovh-application'] === credentials.applicationKey &&
        headers['x-ovh-signature'] === `$1$${hash.digest('hex')}` &&
        Math.abs(Number(time) - ovhSeconds()) < 30;
      if (!isRight) return this.#error(400, 'INVALID_SIGNATURE', 'Invalid signature');
      if (url === '/1.0/auth/currentCredential') {
        const posts = token === credentials.token ? [{ method: 'POST', path: '/ip/*/move' }] : [];
        return found({ status: 'validated', rules: [{ method: 'GET', path: '/*' }, ...posts] });
      }
    }
    if (token === credentials.token || method === 'GET') return undefined;
    const codes = {
      'hetzner-cloud': 'token_readonly',
      digitalocean: 'forbidden',
      ovh: 'NOT_GRANTED_CALL',
    };
    return this.#error(403, codes[this.#dialect], 'not allowed');
  }

  #error(status: number, code: string, message: string): ApiResponse {
    const bodies = {
      'hetzner-cloud': { error: { code, message, details: null } },
      digitalocean: { id: code, message },
      ovh: { errorCode: code, httpCode: String(status), message },
    };
    return { status, body: bodies[this.#dialect] };
  }

  #hetzner(
    route: string,
    query: URLSearchParams,
    body: { server?: unknown },
  ): ApiResponse | undefined {
    const action = (id: number): unknown => {
      const status = { running: 'running', done: 'success', failed: 'error' }[this.#stateOf(id)];
      const error = status === 'error' ? { code: 'action_failed', message: 'Action failed' } : null;
      return { action: { id, command: 'assign_floating_ip', status, error } };
    };
    const type = this.#block.includes(':') ? 'ipv6' : 'ipv4';
    const own = {
      id: 4711,
      ip: this.#block,
      type,
      server: this.#holderOf()?.id ?? null,
      blocked: false,
    };
    if (route === 'GET /floating_ips') {
      const page = Number(query.get('page') ?? 1);
      const other = { ...own, id: 4712, ip: '198.51.100.1', type: 'ipv4' };
      const pagination = { page, per_page: 1, next_page: page === 1 ? 2 : null };
      return found({ floating_ips: [page === 1 ? other : own], meta: { pagination } });
    }
    if (/^(GET|PUT) \/floating_ips\/4711$/.test(route)) return found({ floating_ip: own });
    if (route === 'POST /floating_ips/4711/actions/assign') {
      if (this.#isLocked) return this.#error(423, 'locked', 'another action is running');
      const id = this.#begin(body.server);
      return id === undefined ? undefined : found(action(id), 201);
    }
    const [, id] = /^GET \/actions\/(\d+)$/.exec(route) ?? [];
    return id === undefined ? this.#findServer('server', route, query) : found(action(Number(id)));
  }

  #digitalOcean(
    route: string,
    query: URLSearchParams,
    body: { type?: unknown; droplet_id?: unknown },
  ): ApiResponse | undefined {
    const action = (id: number): unknown => {
      const status = { running: 'in-progress', done: 'completed', failed: 'errored' }[
        this.#stateOf(id)
      ];
      return { action: { id, type: 'assign_ip', status } };
    };
    const isSix = this.#block.includes(':');
    const path = `/${isSix ? 'reserved_ipv6' : 'reserved_ips'}/${this.#block}`;
    const own = { ip: this.#block, droplet: this.#holderOf() ?? null, locked: this.#isLocked };
    if (route === `GET ${path}`) return found({ [isSix ? 'reserved_ipv6' : 'reserved_ip']: own });
    if (route === `POST ${path}/actions` && body.type === 'assign') {
      if (this.#isLocked) return this.#error(422, 'unprocessable_entity', 'an action is pending');
      const id = this.#begin(body.droplet_id);
      return id === undefined ? undefined : found(action(id), 201);
    }
    const id = Number(route.replace(`GET ${isSix ? '' : path}/actions/`, ''));
    return id > 0 ? found(action(id)) : this.#findServer('droplet', route, query);
  }

  #ovh(route: string, body: { to?: unknown }): ApiResponse | undefined {
    const task = (taskId: number): unknown => {
      const status = { running: 'doing', done: 'done', failed: 'ovhError' }[this.#stateOf(taskId)];
      return { taskId, status, function: 'genericMoveFloatingIp', comment: null };
    };
    const path = `/ip/${encodeURIComponent(this.#block)}`;
    if (route === 'GET /auth/time') return found(ovhSeconds());
    if (route === 'GET /ip') return found([this.#block]);
    if (route === `GET ${path}`) {
      return found({ ip: this.#block, routedTo: { serviceName: this.holder ?? null } });
    }
    if (route === `GET ${path}/move`) {
      const others = this.#servers.filter((name) => name !== this.holder);
      return found({
        dedicatedServer: others.map((service) => ({ service, nexthop: null })),
        vps: null,
      });
    }
    if (route === `POST ${path}/move`) {
      if (this.#isLocked) return this.#error(409, 'CONFLICT', 'a task is pending');
      const id = this.#begin(this.#servers.indexOf(String(body.to)) + 1);
      return id === undefined ? undefined : found(task(id));
    }
    const id = Number(route.replace(`GET ${path}/task/`, ''));
    return id > 0 ? found(task(id)) : undefined;
  }

  #findServer(noun: string, route: string, query: URLSearchParams): ApiResponse | undefined {
    const all = this.#servers.map((name, at) => ({ id: at + 1, name }));
    if (route === `GET /${noun}s`) {
      return found({ [`${noun}s`]: all.filter(({ name }) => name === query.get('name')) });
    }
    const one = all.find(({ id }) => route === `GET /${noun}s/${id}`);
    return one && found({ [noun]: one });
  }

  #holderOf(): { readonly id: number; readonly name: string } | undefined {
    const name = this.holder;
    return name === undefined ? undefined : { id: this.#servers.indexOf(name) + 1, name };
  }

  get #isLocked(): boolean {
    return this.#actions.some(({ state }) => state === 'running');
  }

  #stateOf(id: number): Action['state'] {
    return this.#actions[id - 1]?.state ?? 'failed';
  }

  /** The number of the action; undefined: there is no such server. */
  #begin(server: unknown): number | undefined {
    const name = typeof server === 'number' ? this.#servers[server - 1] : undefined;
    if (name === undefined) return undefined;
    const action: Action = { state: 'running' };
    void pause(this.actionMs).then(async () => {
      if (!this.failsActions) await this.route(name);
      if (!this.failsActions) this.holder = name;
      action.state = this.failsActions ? 'failed' : 'done';
    });
    return this.#actions.push(action);
  }
}
