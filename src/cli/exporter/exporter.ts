import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { StatusReport } from '../../api/requests.ts';
import { resourceViews } from '../../api/view/resource-view.ts';
import { unansweringCopies } from '../../model/health/health-status.ts';
import { isName, primitiveOf } from '../../model/ids.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { httpRefusal, type OwnNames } from '../../model/security/http-guard.ts';
import { acceptedKinds, type LegacyUse } from '../../model/security/legacy-http.ts';
import { limitMonitoringPort } from '../../runtime/service/monitoring-port.ts';
import { RareJournal } from '../../runtime/service/rare-journal.ts';
import { RecentUses } from '../../runtime/service/recent-uses.ts';
import { WorkQueue } from '../../runtime/work-queue.ts';
import { metricsText } from '../../screen/metrics-text.ts';
import { hasCurrentView } from '../has-current-view.ts';
import { UserError } from '../user-error.ts';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

type ConfiguredNames = Pick<OwnNames, 'configured' | 'domain'>;

export interface NameSource {
  /** The host names in the configuration. */
  readonly ask: () => Promise<ConfiguredNames>;
  /** Reports a host name that only `legacy-http` allows. */
  readonly report: (use: LegacyUse) => Promise<unknown>;
}

/** An answer to a load balancer. */
interface HealthAnswer {
  readonly code: 200 | 404 | 503;
  readonly text: string;
}

/** `127.0.0.1:9617`, `[::1]:9617` or `:9617` for all addresses. */
export function parseListen(text: string): ListenAddress {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  if (match === null || port > 65_535) {
    const message = `--listen: '${text}' is not ADDRESS:PORT`;
    throw new UserError('bad-request', message, '--listen=127.0.0.1:9617');
  }
  return { host: match[1] ?? (match[2] || '::'), port };
}

/** Answers `/metrics` and `/health…` over HTTP. Asks the agent for every request, so that no answer is out of date. */
export function startExporter(
  { host, port }: ListenAddress,
  ask: () => Promise<StatusReport>,
  names: NameSource,
): Promise<Server> {
  const refusalOf = guard(names);
  const present = new WorkQueue().shared(() => ask().catch(() => undefined));
  const server = createServer(async (request, response) => {
    const status = await present();
    const refusal = await refusalOf(request, status);
    if (refusal === undefined) answer(request, response, status);
    else response.writeHead(403, { 'content-type': 'text/plain' }).end(`${refusal}\n`);
  });
  server.requestTimeout = 10_000;
  limitMonitoringPort(server, 'metrics', new RareJournal());
  return new Promise((resolve, reject) => {
    server.once('error', (cause: NodeJS.ErrnoException) => {
      const message = `cannot listen on ${host}:${port}: ${cause.code ?? cause.message}`;
      reject(new UserError('unavailable', message, '--listen=127.0.0.1:9617', cause));
    });
    server.listen(port, host, () => resolve(server));
  });
}

/** Says why a request is refused. It remembers the names, because metrics matter most while the agent does not answer. */
function guard(
  source: NameSource,
): (request: IncomingMessage, status: StatusReport | undefined) => Promise<string | undefined> {
  const read = (path: string): string => readFileSync(path, 'utf8');
  const recent = new RecentUses();
  let nodes: readonly string[] = [];
  let names: ConfiguredNames = { configured: undefined };
  let isLegacy = false;
  let askedAtVersion: number | undefined;
  const mayPass = (name: string): boolean => {
    const use = { kind: 'host', name } as const;
    // A report that fails is made again for a later request.
    if (isLegacy && recent.add(use)) source.report(use).catch(() => {});
    return isLegacy;
  };
  return async ({ url = '/', headers }, status) => {
    // Load balancers send the name of their site, and learn only what every client of that site sees.
    if (url.startsWith('/health')) return undefined;
    if (status !== undefined) {
      nodes = status.facts.members.map(({ node }) => node);
      // An agent of 0.1.0 has no such field.
      isLegacy = (status.legacyHttp?.kinds ?? acceptedKinds(status.facts.level ?? 1)).includes(
        'host',
      );
    }
    // Only where it matters: reading the configuration waits for the leader.
    const matters = (): boolean =>
      httpRefusal(headers, { nodes, configured: undefined, read }) !== undefined;
    if (status !== undefined && status.configVersion !== askedAtVersion && matters()) {
      const asked = source.ask().then(
        (answer) => {
          [names, askedAtVersion] = [answer, status.configVersion];
        },
        // The names that are known remain, and the next request asks again.
        () => {},
      );
      // While every name passes, metrics do not wait for a leader.
      if (!isLegacy || status.raft.quorate) await asked;
    }
    return httpRefusal(headers, { ...names, nodes, read }, mayPass);
  };
}

function answer(
  { method, url }: IncomingMessage,
  response: ServerResponse,
  status: StatusReport | undefined,
): void {
  const path = (url ?? '/').split('?')[0] ?? '/';
  if (method !== 'GET' && method !== 'HEAD') {
    response.writeHead(405, { allow: 'GET, HEAD' }).end();
    return;
  }
  if (path === '/metrics') {
    const type = 'text/plain; version=0.0.4; charset=utf-8';
    response.writeHead(200, { 'content-type': type }).end(metricsText(status));
    return;
  }
  const { code, text } = healthAnswer(path, status) ?? {
    code: 404,
    text: 'not found; available: /metrics, /health, /health/RESOURCE and /health/RESOURCE/promoted',
  };
  response.writeHead(code, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`);
}

/**
 * Whether a load balancer may send requests to this node: `/health` for the node itself, `/health/RESOURCE` for a
 * resource on it, `/health/RESOURCE/promoted` if it must be promoted here. Undefined: another path.
 */
export function healthAnswer(
  path: string,
  status: StatusReport | undefined,
): HealthAnswer | undefined {
  const [empty, health, name, role, ...more] = path.split('/');
  if (empty !== '' || health !== 'health' || more.length > 0) return undefined;
  if (role !== undefined && role !== 'promoted') return undefined;
  if (status === undefined) return { code: 503, text: 'the agent of this node does not answer' };
  const { self } = status;
  if (name === undefined) {
    const isFit = status.lease.standing && status.raft.quorate;
    return isFit
      ? { code: 200, text: `${self} is a member` }
      : { code: 503, text: `${self} has no lease or no quorum` };
  }
  const view = isName(name)
    ? resourceViews(status).find((resource) => resource.name === name)
    : undefined;
  if (view === undefined) return { code: 404, text: 'there is no such resource' };
  if (!hasCurrentView(status, view.name, role === 'promoted')) {
    return { code: 503, text: `${self} has no lease: ${name} may be running on another node` };
  }
  const nodes = role === 'promoted' ? view.promoted : view.nodes;
  const what = `${name} is ${role ?? 'running'}`;
  if (!nodes.includes(self) || view.state === 'starting' || view.state === 'stopping') {
    return { code: 503, text: `false on ${self}: ${what}` };
  }
  const isSilent = unansweringCopies(status.facts).some(
    ({ instance, node }) =>
      node === self &&
      chainTo(status.resources, primitiveOf(instance)).some(({ id }) => id === name),
  );
  if (isSilent) return { code: 503, text: `${name} does not answer its check on ${self}` };
  return { code: 200, text: `${what} on ${self}` };
}
