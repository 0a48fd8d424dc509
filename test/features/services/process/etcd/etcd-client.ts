import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { type RequestOptions, request as tlsRequest } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { EtcdFile } from '../../../../../src/features/services/model/etcd.ts';
import { EtcdService } from '../../../../../src/features/services/process/etcd/etcd-service.ts';
import { freePorts } from '../../../../free-ports.ts';

export interface Kv {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

/** The fields of all answers that tests look at. */
export interface Body {
  readonly header?: { readonly revision: string };
  readonly kvs?: readonly Kv[];
  readonly events?: readonly { readonly type?: string; readonly kv: Kv }[];
  readonly result?: Body;
  readonly succeeded?: boolean;
  readonly ID?: string;
  readonly TTL?: string;
  readonly token?: string;
  readonly error?: string;
}

export function base64(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString('base64');
}

/** A client of a server on this host. */
export class EtcdClient {
  readonly #options: RequestOptions;

  /** With `ca` it uses TLS. */
  constructor(port: number, options: RequestOptions = {}) {
    this.#options = { host: '127.0.0.1', port, method: 'POST', agent: false, ...options };
  }

  async ask(call: string, body: object | string = {}): Promise<Body & { readonly status: number }> {
    const response = await this.#send(call, body);
    return { status: response.statusCode ?? 0, ...(JSON.parse(await text(response)) as Body) };
  }

  async value(key: string): Promise<string | undefined> {
    const { kvs, error } = await this.ask('kv/range', { key: base64(key) });
    if (error !== undefined) throw new Error(error);
    return kvs?.[0] && Buffer.from(kvs[0].value ?? '', 'base64').toString('latin1');
  }

  /** Resolves when the watch was created. Its messages are added until it ends. */
  async watch(create: object): Promise<Watch> {
    const response = await this.#send('watch', { create_request: create });
    const results: Body[] = [];
    const lines = createInterface(response).on('error', () => {});
    lines.on('line', (line) => results.push((JSON.parse(line) as Body).result ?? {}));
    const ended = new Promise<void>((resolve) => response.once('close', resolve));
    return { results, events: () => results.flatMap(({ events = [] }) => events), ended };
  }

  #send(call: string, body: object | string): Promise<IncomingMessage> {
    const options = { ...this.#options, path: call.startsWith('/') ? call : `/v3/${call}` };
    return new Promise((resolve, reject) => {
      const sent: ClientRequest = ('ca' in options ? tlsRequest : request)(options, resolve);
      sent.on('error', reject).end(typeof body === 'string' ? body : JSON.stringify(body));
    });
  }
}

export interface Watch {
  readonly results: readonly Body[];
  readonly events: () => NonNullable<Body['events']>;
  readonly ended: Promise<void>;
}

export interface EtcdNode {
  readonly service: EtcdService;
  readonly settings: EtcdFile;
  readonly client: EtcdClient;
  readonly journal: readonly string[];
}

/** The interface of one node, for the coordination server at a port. */
export async function startNode(
  treePort: number | undefined,
  changes: Partial<EtcdFile> = {},
): Promise<EtcdNode> {
  const [port = 0] = await freePorts(1);
  const settings = { port, listen: [], advertise: [], remoteWrites: false, ...changes };
  const journal: string[] = [];
  const service = new EtcdService(
    {
      clusterId: 'test',
      self: 'alpha',
      nodes: () => [],
      servers: () => (treePort === undefined ? undefined : [{ host: '127.0.0.1', port: treePort }]),
      journal: { warn: (_, line) => void journal.push(line) },
    },
    settings,
  );
  // A server listens from the next turn of the event loop on.
  await new Promise((resolve) => setImmediate(resolve));
  return { service, settings, client: new EtcdClient(port), journal };
}
