import { ClusterError } from '../../../client/cluster-error.ts';
import { LateAnswer, type Reply, replyTo } from '../../../client/exchange.ts';
import { nodeDirectories } from '../../../model/nodes/node-directories.ts';
import { discoveryPlace, localSocket } from '../model/discovery.ts';

/** An instance of a service as a program needs it. */
export interface FoundInstance {
  readonly id: string;
  readonly node: string;
  readonly address: string;
  /** 0: it has none. */
  readonly port: number;
  readonly status: 'passing' | 'warning';
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
}

/** The list of a service, and the index with which to wait for the next one. */
export interface FoundInstances {
  readonly index: number;
  readonly instances: readonly FoundInstance[];
}

const ANSWER_MS = 20_000;
/** Longest wait for news; the service adds up to a sixteenth. */
const WAIT_S = 60;

/** The parts of the API of Consul's clients that the command reads. */
interface HealthRow {
  readonly Node: { readonly Node: string };
  readonly Service: {
    readonly ID: string;
    readonly Address: string;
    readonly Port: number;
    readonly Tags: readonly string[];
    readonly Meta: Readonly<Record<string, string>>;
  };
  readonly Checks: readonly { readonly Status: string }[];
}

/** The discovery service of this host, whatever ports it has. Every method rejects with a `ClusterError`. */
export class LocalDiscovery {
  readonly #socket: string;

  constructor(environment: NodeJS.ProcessEnv) {
    this.#socket = localSocket(discoveryPlace(nodeDirectories(environment)).ownDirectory);
  }

  /** Registers a service with a body as Consul's clients send it. */
  async register(service: object): Promise<void> {
    await this.#ask('PUT', '/v1/agent/service/register', JSON.stringify(service));
  }

  async deregister(id: string): Promise<void> {
    await this.#ask('PUT', `/v1/agent/service/deregister/${encodeURIComponent(id)}`);
  }

  /** Reports the state of an instance that was registered with a TTL. */
  async beat(id: string, status: 'pass' | 'warn' | 'fail', note: string): Promise<void> {
    const check = encodeURIComponent(`service:${id}`);
    await this.#ask('PUT', `/v1/agent/check/${status}/${check}?note=${encodeURIComponent(note)}`);
  }

  /** The instances that clients get; with an index only when there is a newer list, or after a minute. */
  async instances(service: string, after = 0): Promise<FoundInstances> {
    const query = after === 0 ? '' : `?index=${after}&wait=${WAIT_S}s`;
    const path = `/v1/health/service/${encodeURIComponent(service)}${query}`;
    const timeoutMs = ANSWER_MS + (after === 0 ? 0 : WAIT_S * 1100);
    const { text, headers } = await this.#ask('GET', path, undefined, timeoutMs);
    const rows = JSON.parse(text) as readonly HealthRow[];
    return { index: Number(headers['x-consul-index']), instances: rows.flatMap(found) };
  }

  async #ask(method: string, path: string, body?: string, timeoutMs = ANSWER_MS): Promise<Reply> {
    const call = { socket: this.#socket, method, path, timeoutMs };
    let reply: Reply;
    try {
      reply = await replyTo(body === undefined ? call : { ...call, body });
    } catch (cause) {
      throw failureOf(cause);
    }
    const { status, text } = reply;
    if (status === 200) return reply;
    const code = codes[status] ?? 'unavailable';
    throw new ClusterError(code, text.trim());
  }
}

const codes: Readonly<Record<number, ClusterError['code']>> = {
  400: 'bad-request',
  403: 'denied',
  404: 'not-found',
};

/** Critical instances are in the answer of the service, and not for clients. */
function found({ Node, Service, Checks }: HealthRow): readonly FoundInstance[] {
  const has = (status: string): boolean => Checks.some((check) => check.Status === status);
  if (has('critical')) return [];
  const { ID: id, Address: address, Port: port, Tags: tags, Meta: meta } = Service;
  const status = has('warning') ? 'warning' : 'passing';
  return [{ id, node: Node.Node, address, port, status, tags, meta }];
}

function failureOf(cause: unknown): ClusterError {
  const isLate = cause instanceof LateAnswer;
  const message = isLate
    ? 'the discovery service does not answer'
    : 'the discovery service does not run on this host';
  const hint = isLate
    ? 'journalctl -u holdfast-discovery -e'
    : 'add `discovery: {}` to the configuration of the cluster; if it is there: journalctl -u holdfast-discovery -e';
  return new ClusterError(isLate ? 'timeout' : 'unavailable', message, hint, { cause });
}
