import { mkdtempSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiError } from '../../../../../src/api/api-error.ts';
import type { ApiRequest, ApiResponse } from '../../../../../src/api/requests.ts';
import { ControlServer } from '../../../../../src/daemon/control-server.ts';
import type { Catalog } from '../../../../../src/features/services/model/catalog.ts';
import type { DiscoveryFile } from '../../../../../src/features/services/model/discovery.ts';
import { relevantIndex } from '../../../../../src/features/services/node.ts';
import { DiscoveryServer } from '../../../../../src/features/services/process/discovery-server.ts';
import { services } from '../../../../../src/features/services/state.ts';
import { alpha } from '../../../../core/store/store-world.ts';
import { freePorts } from '../../../../free-ports.ts';
import { removeScratch } from '../../../../remove-scratch.ts';
import { ServicesWorld } from '../../state/services-world.ts';

export interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly text: string;
}

export interface Question {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object | string;
}

/** The discovery service of alpha, beside an agent whose state is a real one, and which can be stopped. */
export class ServedNode {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'discovery-'));
  readonly world: ServicesWorld;
  readonly file: DiscoveryFile;
  discovery: DiscoveryServer;
  /** Changes that the cluster was asked for. */
  readonly writes: string[] = [];
  /** What it has reported of clients that need `legacy-http`. */
  readonly legacyUses: string[] = [];
  /** The answer to every request, such as that there is no quorum. */
  refusal: ApiResponse | undefined;
  #agent: ControlServer | undefined;

  private constructor(text: string | undefined, httpPort: number, more: Partial<DiscoveryFile>) {
    this.world = new ServicesWorld(text);
    this.file = {
      format: 1,
      clusterId: this.world.state.clusterId,
      node: alpha,
      listen: [],
      httpPort,
      dnsPort: httpPort,
      domain: 'consul',
      tokens: [],
      page: false,
      legacyHttp: [],
      runDirectory: join(this.directory, 'run'),
      ownDirectory: join(this.directory, 'run-discovery'),
      ...more,
    };
    this.discovery = new DiscoveryServer(this.file);
  }

  static async start(text?: string, more: Partial<DiscoveryFile> = {}): Promise<ServedNode> {
    const [port = 0] = await freePorts(1);
    const node = new ServedNode(text, port, more);
    await node.startAgent();
    await node.discovery.start();
    await node.until(async () => (await node.ask('/v1/status/leader')).status === 200);
    return node;
  }

  /** Without an agent. */
  static async alone(): Promise<ServedNode> {
    const [port = 0] = await freePorts(1);
    const node = new ServedNode(undefined, port, {});
    await node.discovery.start();
    await node.until(async () => (await node.ask('/')).status === 404);
    return node;
  }

  async stop(): Promise<void> {
    this.discovery.end();
    await this.stopAgent();
    removeScratch(this.directory);
  }

  async startAgent(): Promise<void> {
    this.#agent = new ControlServer({
      socket: join(this.file.runDirectory, 'agent.sock'),
      group: 'no-such-group',
      handle: (asked, respond) => respond(this.refusal ?? this.#answer(asked)),
    });
    await this.#agent.listen();
  }

  async stopAgent(): Promise<void> {
    await this.#agent?.close();
    this.#agent = undefined;
  }

  /** The process of the discovery service ends, and the next one begins. */
  async restart(): Promise<void> {
    this.discovery.end();
    this.discovery = new DiscoveryServer(this.file);
    await this.discovery.start();
    await this.until(async () => {
      // As each second in the process: the port may be free a moment later.
      this.discovery.follow(this.file);
      return (await this.ask('/v1/status/peers')).status > 0;
    });
  }

  /** To be called after a change of the world. */
  changed(): void {
    this.#agent?.changed('catalog');
  }

  ask(path: string, { method = 'GET', headers = {}, body }: Question = {}): Promise<Answer> {
    const { httpPort: port } = this.file;
    return new Promise((resolve, reject) => {
      const sent = request({ host: '127.0.0.1', port, path, method, headers, agent: false });
      sent.on('error', reject);
      sent.on('response', (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (piece: string) => {
          text += piece;
        });
        response.on('error', reject);
        response.on('end', () =>
          resolve({ status: response.statusCode ?? 0, headers: response.headers, text }),
        );
      });
      sent.end(typeof body === 'object' ? JSON.stringify(body) : body);
    });
  }

  async json<T>(path: string): Promise<T> {
    const { status, text } = await this.ask(path);
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return JSON.parse(text) as T;
  }

  /** Changes something as a program of the node; the status and the text of the answer. */
  async put(path: string, body?: object): Promise<string> {
    const asked = { method: 'PUT', ...(body === undefined ? {} : { body }) };
    const { status, text } = await this.ask(path, asked);
    return text === '' ? String(status) : `${status} ${text}`;
  }

  /** Ids of the instances that clients get. */
  async passing(service: string): Promise<readonly string[]> {
    type Row = { readonly Service: { readonly ID: string } };
    const rows = await this.json<readonly Row[]>(`/v1/health/service/${service}?passing=1`);
    return rows.map(({ Service }) => Service.ID);
  }

  async until(holds: () => Promise<boolean>): Promise<void> {
    for (;;) {
      if (await holds().catch(() => false)) return;
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }

  #answer(asked: ApiRequest): ApiResponse {
    const { state } = this.world;
    switch (asked.kind) {
      case 'catalog': {
        const catalog: Catalog = { ...this.world.catalog, version: relevantIndex(state) };
        return {
          kind: 'catalog',
          ageMs: 0,
          ...(catalog.version === asked.after ? {} : { catalog }),
        };
      }
      case 'read-section': {
        const spec = services.requests[asked.request];
        const value =
          spec?.kind === 'read' ? spec.read(state.sections.of(services), asked.body) : undefined;
        return { kind: 'section', version: state.index, value };
      }
      case 'change-section': {
        if (asked.section === 'legacy') {
          this.legacyUses.push(`${asked.body.kind} ${asked.body.name}`);
          return { kind: 'done', changed: true, index: state.index, plan: undefined };
        }
        this.writes.push(`${asked.request} ${String(asked.body.status ?? asked.body.id)}`);
        const result = this.world.ask(asked.request, asked.body);
        if (typeof result === 'string') return apiError('conflict', result);
        if (result) setImmediate(() => this.changed());
        return { kind: 'done', changed: result, index: state.index, plan: undefined };
      }
      default:
        return apiError('internal', `${asked.kind} is not expected here`);
    }
  }
}
