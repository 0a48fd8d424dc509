import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { apiError } from '../api/api-error.ts';
import type { Topic } from '../api/declared/declaration.ts';
import { httpStatuses } from '../api/exit-codes.ts';
import { answerFor } from '../api/masked-answer.ts';
import { API_VERSION, type ApiRequest, type ApiResponse } from '../api/requests.ts';
import type { HttpRequest, Route } from '../api/route.ts';
import { BODY_MAX_BYTES, bodyMaxBytes, roleNeeded, routeOf } from '../api/router.ts';
import { cleanText } from '../base/clean-text.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { ConfigProblem } from '../model/config-file/config-problem.ts';
import type { PresentCluster } from '../model/config-file/read-for-cluster.ts';
import { isOperatingChange } from '../model/operating-change.ts';
import { namesOtherFiles } from '../model/readiness/file-readiness.ts';
import { primitiveById } from '../model/resources/resources.ts';
import { type AccessRole, groupOf, includesRole } from '../model/security/access.ts';
import { namesSecret } from '../model/security/secret-names.ts';
import { colourPaint, plainPaint } from '../screen/paint.ts';
import { UNLIMITED_WIDTH } from '../screen/safe-text.ts';
import { statusScreen } from '../screen/status-screen.ts';
import type { Completed } from './asked-nodes.ts';
import { type Caller, callerOf } from './caller.ts';
import { readConfigText } from './read-config-text.ts';
import { RoleSocket, type RoleSocketOptions } from './role-socket.ts';

export interface ControlServerOptions {
  /** Path of the administrators' socket; its directory is made if it is not there. */
  readonly socket: string;
  /** Group that may use it; left out where there is no such group. */
  readonly group: string;
  /** Sockets for people who may do less. */
  readonly sockets?: readonly RoleSocketOptions[];
  /** This node, which is the only one that the role `register` may speak for. */
  readonly self?: string;
  /** Carries out a request and calls `respond` once, immediately or later. Must not throw. */
  readonly handle: (request: ApiRequest, respond: (response: ApiResponse) => void) => void;
  /**
   * Completes a valid configuration with the knowledge of this node, and returns the errors that only a node can find.
   */
  readonly complete?: (config: ClusterConfig) => Promise<Completed>;
  /** The configuration as this node knows it: who may only operate may turn no more than switches in it. */
  readonly present?: () => PresentCluster & { readonly version: number };
  /** Called with the result of each attempted change, and with each refusal. */
  readonly audit?: (attempt: Attempt) => void;
  /** An answer that takes longer is given up, in ms. */
  readonly answerTimeoutMs?: number;
}

/** A request with its answer, for the audit. */
export interface Attempt {
  /** Still open: whose it is can be asked. */
  readonly connection: Socket;
  /** Undefined until it was asked for. */
  readonly caller: Caller | undefined;
  readonly role: AccessRole;
  /** The user and the command line, as the client says. */
  readonly by: string;
  readonly command: string | undefined;
  readonly what: string;
  readonly answer: ApiResponse;
}

/** One request on its way through the server. */
interface Visit {
  readonly socket: RoleSocket;
  readonly connection: Socket;
  readonly response: ServerResponse;
  readonly http: HttpRequest;
  readonly command: string | undefined;
  readonly caller?: Caller | undefined;
  /** The answer as the role of the socket may see it. */
  readonly shown: (answer: ApiResponse) => ApiResponse;
}

type WatchRoute = Extract<Route, { readonly kind: 'watch' }>;
type ScreenRoute = Extract<Route, { readonly kind: 'screen' }>;
type ConfigureRoute = Extract<Route, { readonly kind: 'configure-text' }>;

/** Waiting clients look again after this time, even if `changed` was not called. */
const RECHECK_MS = 1000;
const COMMAND_MAX = 500;

/** Serves the control API over unix sockets, one for each role. */
export class ControlServer {
  readonly #options: ControlServerOptions;
  readonly #sockets: readonly RoleSocket[];
  /** Clients that wait for news, by how to look again. */
  readonly #waiting = new Map<() => void, Topic>();

  constructor(options: ControlServerOptions) {
    this.#options = options;
    const { socket, group, sockets = [] } = options;
    this.#sockets = [{ role: 'admin' as const, socket, group }, ...sockets].map((socket) => {
      const own: RoleSocket = new RoleSocket(socket, (request, response) =>
        this.#receive(own, request, response),
      );
      return own;
    });
  }

  /** Starts to listen. Rejects where another agent listens already, or a path cannot be used. */
  async listen(): Promise<void> {
    for (const socket of this.#sockets) await socket.open();
  }

  /** Wakes clients that wait for this topic. To be called when there is news. */
  changed(topic: Topic): void {
    for (const [look, awaited] of [...this.#waiting]) if (awaited === topic) look();
  }

  /** Stops listening and ends every connection. */
  async close(): Promise<void> {
    const closed = this.#sockets.map((socket) => socket.close());
    for (const look of [...this.#waiting.keys()]) look();
    await Promise.all(closed);
  }

  #receive(socket: RoleSocket, request: IncomingMessage, response: ServerResponse): void {
    const { method = '', url = '', headers } = request;
    const needed = roleNeeded(method, url);
    const isAllowed = needed === undefined || includesRole(socket.role, needed);
    const limit = isAllowed ? bodyMaxBytes(method, url) : BODY_MAX_BYTES;
    const chunks: Buffer[] = [];
    let size = 0;
    request.on('error', () => response.destroy());
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= limit) chunks.push(chunk);
    });
    request.on('end', () => {
      const http = {
        method,
        url,
        ifMatch: headers['if-match']?.replace(/^"|"$/g, ''),
        by: headerText(headers['holdfast-by']),
        body: Buffer.concat(chunks).toString('utf8'),
      };
      const said = headerText(headers['holdfast-command']);
      const command = said === undefined ? undefined : cleanText(said, COMMAND_MAX);
      // The role `register` gets more than `view` only on its own routes.
      const reader = socket.role === 'register' && needed === 'view' ? needed : socket.role;
      const shown = (answer: ApiResponse): ApiResponse =>
        answerFor(reader, answer, () => this.#options.present?.().config);
      const visit: Visit = { socket, connection: request.socket, response, http, command, shown };
      socket.enter(() => {
        if (!isAllowed) this.#refuse(visit, needed);
        else if (size > limit) {
          send(visit, apiError('bad-request', `the body has more than ${limit} bytes`));
        } else this.#admit(visit);
      });
    });
  }

  #refuse(visit: Visit, needed: AccessRole): void {
    const { socket, http } = visit;
    const route = routeOf(http);
    const change = 'change' in route ? route.change : undefined;
    const what = change ?? `use ${http.method} ${cleanText(http.url.split('?')[0] ?? '', 100)}`;
    this.#answer(visit, what, needsRole(needed, socket.role));
  }

  /** Changes by users who are not administrators are recorded with the name from the kernel, not with a name that they send. */
  #admit(visit: Visit): void {
    const { socket, http, connection } = visit;
    if (socket.role === 'admin' || http.method === 'GET') {
      this.#dispatch(routeOf(http), visit);
      return;
    }
    void callerOf(connection).then((caller) => {
      // The client is gone, and its user can no longer be determined.
      if (caller === undefined && connection.destroyed) return;
      const by = caller?.user ?? `unknown (${socket.role})`;
      this.#dispatch(routeOf({ ...http, by }), { ...visit, caller });
    });
  }

  #dispatch(route: Route, visit: Visit): void {
    switch (route.kind) {
      case 'error':
        send(visit, route.error);
        return;
      case 'request': {
        const respond = (answer: ApiResponse): void => this.#answer(visit, route.change, answer);
        if (this.#isForOtherNode(route.request, visit)) respond(needsRole('operate', 'register'));
        else if (this.#tracesSecrets(route.request, visit)) respond(noTrace(visit.socket.role));
        else this.#ask(route.request, respond);
        return;
      }
      case 'screen':
        this.#ask({ kind: 'status' }, (answer) => sendScreen(visit, route, answer));
        return;
      case 'watch':
        this.#watch(route, visit);
        return;
      case 'configure-text':
        void this.#configure(route, visit);
        return;
    }
  }

  /** Programs on this node must not make another node send their checks, or read the checks of other nodes. */
  #isForOtherNode(request: ApiRequest, { socket, http }: Visit): boolean {
    if (socket.role !== 'register' || roleNeeded(http.method, http.url) !== 'register')
      return false;
    if (request.kind !== 'change-section' && request.kind !== 'read-section') return false;
    const { node } = request.body;
    return node !== undefined && node !== this.#options.self;
  }

  /** An agent may print a secret in any encoding, so a mask does not protect it in a trace. */
  #tracesSecrets(request: ApiRequest, { socket }: Visit): boolean {
    if (request.kind !== 'debug' || !request.trace || socket.role === 'admin') return false;
    const primitive = primitiveById(this.#options.present?.().config, request.resource);
    const all = primitive === undefined ? [] : [primitive, ...(primitive.variants ?? [])];
    return all.some(({ parameters }) => Object.values(parameters).some(namesSecret));
  }

  /** Answers, and has it written down where it is a change or a refusal. */
  #answer(visit: Visit, what: string | undefined, answer: ApiResponse): void {
    const { connection, caller, socket, http, command } = visit;
    const { by = 'local' } = http;
    // The connection must be open for the question whose it is.
    if (what !== undefined) {
      const attempt = { connection, caller, role: socket.role, command, what, answer };
      this.#options.audit?.({ ...attempt, by: cleanText(by, 64) });
    }
    send(visit, answer);
  }

  /** Hands a request to the node; answers once, with `timeout` if the node does not. */
  #ask(request: ApiRequest, respond: (response: ApiResponse) => void): void {
    let open = true;
    const answer = (response: ApiResponse): void => {
      if (!open) return;
      open = false;
      clearTimeout(timer);
      respond(response);
    };
    const timeoutMs = this.#options.answerTimeoutMs ?? 30_000;
    const timer = setTimeout(() => answer(timedOut(request, timeoutMs)), timeoutMs);
    this.#options.handle(request, answer);
  }

  async #configure(route: ConfigureRoute, visit: Visit): Promise<void> {
    const { text, ifVersion, by, what, dryRun, change } = route;
    try {
      const begin = performance.now();
      const read = await readConfigText(text, this.#options.present?.() ?? {});
      visit.socket.charge(performance.now() - begin);
      if (read.kind === 'invalid') {
        send(visit, invalidConfig(read.problems));
        return;
      }
      const refusal = this.#beyondRole(visit.socket.role, read.config, ifVersion);
      if (refusal !== undefined) {
        this.#answer(visit, change ?? 'try a change of the configuration', refusal);
        return;
      }
      const completed = await this.#options.complete?.(read.config);
      const { config, problems: late } = completed ?? { config: read.config, problems: [] };
      if (late.length > 0) {
        const { problemsAt } = await import('../model/config-file/problem-at.ts');
        send(visit, invalidConfig(problemsAt(text, late)));
        return;
      }
      const { source } = read;
      const kept = route.kept?.split(',').filter((id) => id !== '');
      const request = { kind: 'configure', config, source, ifVersion, by, what, dryRun, kept };
      const timed = route.isTimed ? { isTimed: true } : {};
      this.#ask({ ...request, ...timed } as ApiRequest, (answer) =>
        this.#answer(visit, change, answer),
      );
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      send(visit, apiError('internal', `the configuration cannot be read: ${words}`));
    }
  }

  /** With the role operate only switches may be changed: a resource of one's own choice could do anything as root. */
  #beyondRole(role: AccessRole, config: ClusterConfig, ifVersion: number): ApiResponse | undefined {
    const present = this.#options.present?.();
    // The nodes would read and replace those files.
    if (role !== 'admin' && namesOtherFiles(present?.config, config)) {
      return needsRole('admin', role, 'a change of `paths` or `exclude` in `files`');
    }
    if (includesRole(role, 'configure')) return undefined;
    if (present?.config === undefined || present.version !== ifVersion) {
      const message = 'this node has another version of the configuration';
      return apiError('conflict', message, 'read it again and repeat the change');
    }
    return isOperatingChange(present.config, config) ? undefined : needsRole('configure', role);
  }

  #watch({ topic, request, waitMs }: WatchRoute, visit: Visit): void {
    const { socket, response } = visit;
    const endsAt = performance.now() + waitMs;
    let timer: NodeJS.Timeout | undefined;
    const look = (): void => {
      clearTimeout(timer);
      this.#waiting.delete(look);
      this.#ask(request, (answer) => {
        const leftMs = endsAt - performance.now();
        if (isNews(answer) || leftMs <= 0 || response.destroyed || !socket.isOpen) {
          send(visit, answer);
          return;
        }
        timer = setTimeout(look, Math.min(leftMs, RECHECK_MS));
        this.#waiting.set(look, topic);
      });
    };
    response.on('close', () => {
      clearTimeout(timer);
      this.#waiting.delete(look);
    });
    look();
  }
}

/** Whether a waiting client gets this answer before its time is up. */
function isNews(answer: ApiResponse): boolean {
  if (answer.kind === 'events') return answer.events.length > 0;
  if (answer.kind === 'catalog') return answer.catalog !== undefined;
  return answer.kind !== 'section' || 'value' in answer;
}

function noTrace(role: AccessRole): ApiResponse {
  return needsRole('admin', role, 'the trace of a resource with secrets');
}

function needsRole(needed: AccessRole, role: AccessRole, subject = 'this'): ApiResponse {
  const message = `${subject} needs the role ${needed}, and you have ${role}`;
  const hint = `an administrator can change that: usermod -aG ${groupOf(needed)} USER; see "holdfast help roles"`;
  return apiError('denied', message, hint);
}

function invalidConfig(problems: readonly ConfigProblem[]): ApiResponse {
  const message = `the configuration has ${problems.length} problem(s)`;
  return { ...apiError('invalid-config', message), problems };
}

function timedOut(request: ApiRequest, timeoutMs: number): ApiResponse {
  const message = `no answer to '${request.kind}' within ${timeoutMs / 1000} s`;
  return apiError('timeout', message, 'it may still happen: check "holdfast events"');
}

/** Draws what the socket's role may see of the status. */
function sendScreen(visit: Visit, { width, colour }: ScreenRoute, answer: ApiResponse): void {
  const seen = visit.shown(answer);
  if (seen.kind !== 'status') {
    send(visit, answer);
    return;
  }
  const screen = { width: width ?? UNLIMITED_WIDTH, paint: colour ? colourPaint : plainPaint };
  let text: string;
  try {
    text = statusScreen(seen.status, screen);
  } catch (error) {
    // An agent does not end because of a picture.
    const words = error instanceof Error ? error.message : String(error);
    send(visit, apiError('internal', `the status cannot be displayed: ${words}`));
    return;
  }
  sendText(visit, 200, 'text/plain; charset=utf-8', `${text}\n`);
}

function send(visit: Visit, answer: ApiResponse): void {
  const status = answer.kind === 'error' ? httpStatuses[answer.code] : 200;
  const body = `${JSON.stringify(visit.shown(answer))}\n`;
  sendText(visit, status, 'application/json', body);
}

function sendText({ response }: Visit, status: number, type: string, body: string): void {
  if (response.destroyed || response.writableEnded) return;
  response.writeHead(status, {
    'content-type': type,
    'content-length': Buffer.byteLength(body),
    'holdfast-api': String(API_VERSION),
  });
  response.end(body);
}

function headerText(value: string | string[] | undefined): string | undefined {
  if (typeof value !== 'string') return undefined;
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
}
