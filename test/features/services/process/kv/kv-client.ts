import type {
  HttpAnswer,
  HttpCall,
  HttpPart,
} from '../../../../../src/features/services/process/http/call.ts';
import { KeyService } from '../../../../../src/features/services/process/kv/key-service.ts';
import { kvPart } from '../../../../../src/features/services/process/kv/kv-part.ts';
import { nodeId } from '../../../../../src/model/ids.ts';
import { catalogOf, node, TestView } from '../support/catalog.ts';

export interface Entry {
  readonly Key: string;
  readonly Value: string | null;
  readonly Flags: number;
  readonly LockIndex: number;
  readonly Session?: string;
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
}

export interface Reply {
  readonly status: number;
  readonly text: string;
  readonly index: number;
}

export interface Sent {
  readonly body?: string | Buffer;
  readonly role?: HttpCall['role'];
  readonly signal?: AbortSignal;
}

/** The calls of one node, without a socket between them and the test. */
export class KvClient {
  readonly view: TestView = new TestView(catalogOf([node('alpha', 1), node('bravo', 2)], []));
  readonly service: KeyService;
  readonly #part: HttpPart;

  constructor(ports: readonly number[] | undefined, self = 'alpha') {
    this.service = new KeyService({
      self: nodeId(self),
      view: this.view,
      servers: () => ports?.map((port) => ({ host: '127.0.0.1', port })),
    });
    this.#part = kvPart(this.service);
  }

  /** `call`: `PUT /v1/kv/KEY?cas=0`. The path is escaped already. */
  async ask(call: string, { body = '', role = 'register', signal }: Sent = {}): Promise<Reply> {
    const [method = '', target = ''] = call.split(' ');
    const [path = '', query] = target.split('?');
    const answer = await this.#part({
      method,
      path: decodeURIComponent(path),
      query: new URLSearchParams(query),
      headers: {},
      body: Buffer.from(body),
      role,
      signal: signal ?? new AbortController().signal,
    });
    if (answer === undefined) throw new Error(`${call} belongs to another part`);
    return replyOf(answer);
  }

  async entries(prefix = '', query = 'recurse'): Promise<readonly Entry[]> {
    const { status, text } = await this.ask(`GET /v1/kv/${encodeURIComponent(prefix)}?${query}`);
    return status === 404 ? [] : (JSON.parse(text) as readonly Entry[]);
  }

  async session(settings: object = {}): Promise<string> {
    const body = JSON.stringify({ LockDelay: 0, ...settings });
    const { status, text } = await this.ask('PUT /v1/session/create', { body });
    if (status !== 200) throw new Error(text);
    return (JSON.parse(text) as { readonly ID: string }).ID;
  }
}

function replyOf({ status, body = '', headers }: HttpAnswer): Reply {
  const isText = typeof body === 'string' || Buffer.isBuffer(body);
  const text = isText ? body.toString() : JSON.stringify(body);
  return { status, text, index: Number(headers?.['x-consul-index'] ?? 0) };
}
