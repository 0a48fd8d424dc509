import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiError } from '../../../src/api/api-error.ts';
import type { ApiRequest, ApiResponse, StatusReport } from '../../../src/api/requests.ts';
import { ControlServer } from '../../../src/daemon/control-server.ts';
import { explain } from '../../../src/explain/explain.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import type { ConfigRevision } from '../../../src/model/config-revision.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import type { ResourceId } from '../../../src/model/ids.ts';
import { runningState, savedFrom } from '../../forecast/sample.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { calm, configOf, linksOfAll, siteText } from './status-fixture.ts';

type Configure = Extract<ApiRequest, { readonly kind: 'configure' }>;

const fakeAgents: readonly string[] = [
  ...['address', 'process', 'ocf:heartbeat:IPaddr2', 'ocf:heartbeat:nginx', 'systemd:nginx'],
];

/** An agent behind a real socket that answers from a status report and keeps a configuration. */
export class FakeAgent {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'holdfast-cli-'));
  readonly socket: string = join(this.directory, 'agent.sock');
  /** Everything that was asked, in order. */
  readonly asked: ApiRequest[] = [];
  status: StatusReport = calm();
  text: string | undefined = siteText;
  config: ClusterConfig = configOf(siteText);
  version = 12;
  /** The feature level of the cluster; undefined: that of the first release. */
  level: number | undefined;
  events: ClusterEvent[] = [];
  /** An empty text is one that is not kept any more. */
  revisions: readonly (ConfigRevision & { readonly text: string })[] = [];
  /** Writes that other people make just before ours. */
  otherWrites = 0;
  /** What to answer instead, where it is set. */
  refuse: ((request: ApiRequest) => ApiResponse | undefined) | undefined;
  /** Answers some requests later; undefined: not this one. */
  later: ((request: ApiRequest) => Promise<ApiResponse> | undefined) | undefined;
  readonly server: ControlServer;

  constructor() {
    this.server = new ControlServer({
      socket: this.socket,
      group: 'no-such-group',
      present: () => ({ version: this.version, level: this.level }),
      handle: (request, respond) => {
        this.asked.push(request);
        const later = this.later?.(request);
        if (later !== undefined) void later.then(respond);
        else respond(this.refuse?.(request) ?? this.#answer(request));
      },
    });
  }

  static async start(): Promise<FakeAgent> {
    const agent = new FakeAgent();
    await agent.server.listen();
    return agent;
  }

  async stop(): Promise<void> {
    await this.server.close();
    removeScratch(this.directory);
  }

  #answer(request: ApiRequest): ApiResponse {
    switch (request.kind) {
      case 'status':
        return { kind: 'status', status: this.status };
      case 'links':
        return { kind: 'links', nodes: linksOfAll(this.status) };
      case 'config':
        return {
          kind: 'config',
          isCurrent: true,
          version: this.version,
          config: this.config,
          source: this.text,
        };
      case 'revisions':
        return {
          kind: 'revisions',
          revisions: this.revisions.map(({ text, ...item }) => ({ ...item, hasText: text !== '' })),
        };
      case 'revision': {
        const found = this.revisions.find(({ version }) => version === request.version);
        if (found === undefined || found.text === '') return apiError('not-found', 'not kept');
        const { text, ...revision } = found;
        return { kind: 'revision', revision, text };
      }
      case 'events': {
        const events = this.events.filter(({ number }) => number > request.after);
        const last = this.events.at(-1)?.number ?? 0;
        return { kind: 'events', events: events.slice(0, request.limit), last };
      }
      case 'state': {
        const names = this.status.facts.members.map(({ node }) => node);
        return { kind: 'state', state: savedFrom(runningState(this.text ?? siteText, names)) };
      }
      case 'agents':
        return { kind: 'agents', agents: fakeAgents };
      case 'why':
        return this.#why(request.resource);
      case 'configure':
        return this.#configure(request);
      default:
        return { kind: 'done', changed: true, index: 41, plan: undefined };
    }
  }

  #why(resource: ResourceId): ApiResponse {
    const { status } = this;
    const explanation = explain({ ...status, quorate: status.raft.quorate }, resource);
    const placements = status.assignments.flatMap(({ instance, resource: part, node }) =>
      part === resource ? [{ instance, resource: part, node, candidates: [] }] : [],
    );
    return { kind: 'why', resource, explanation, placements };
  }

  #configure({ config, source, ifVersion, dryRun }: Configure): ApiResponse {
    if (this.otherWrites > 0) {
      this.otherWrites -= 1;
      this.version += 1;
    }
    if (ifVersion !== this.version) return apiError('conflict', 'somebody else was faster');
    if (dryRun) return { kind: 'done', changed: false, index: 0, plan: [] };
    this.config = config;
    this.text = source;
    this.version += 1;
    return { kind: 'done', changed: true, index: 40, plan: undefined };
  }
}
