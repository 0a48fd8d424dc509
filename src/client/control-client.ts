import { type Declaration, placeOf } from '../api/declared/declaration.ts';
import {
  type AnswerKind,
  type ArgumentsOf,
  declared,
  type RequestName,
} from '../api/declared/declared.ts';
import type { HostCheckUp } from '../api/host-check-up.ts';
import type {
  ClockDifference,
  HostAnswer,
  JournalPage,
  JournalQuery,
  ReportPart,
} from '../api/host-questions.ts';
import type { ApiResponse, StatusReport } from '../api/requests.ts';
import type { Values } from '../model/arguments/argument.ts';
import { nodeId } from '../model/ids.ts';
import type { SavedState } from '../model/saved-state.ts';
import { ClusterError } from './cluster-error.ts';
import { isDryRun, refuseInDryRun } from './dry-run.ts';
import { type Exchange, exchange } from './exchange.ts';
import { checkSocket } from './socket-file.ts';

export type Answer<K> = Extract<ApiResponse, { readonly kind: K }>;

export type ConfigAnswer = Answer<'config'>;

export type WhyAnswer = Answer<'why'>;

export type EventsAnswer = Answer<'events'>;

export type DoneAnswer = Answer<'done'>;

export type DebugAnswer = Answer<'debug'>;

export type SectionAnswer = Answer<'section'>;

/** What a node said of its host, and how far its clock is ahead of this one's. */
export interface FromHost<T> {
  readonly value: T;
  readonly clock: ClockDifference | undefined;
}

export interface ControlClientOptions {
  readonly socket: string;
  /** The user, for events and the audit. */
  readonly by: string;
  /** The command line, for the audit. */
  readonly command?: string | undefined;
  /** An answer that takes longer is given up. */
  readonly timeoutMs: number;
}

type Callable = Pick<Declaration, 'route' | 'args' | 'answer' | 'takesMs' | 'text'>;

/**
 * Asks the agent of this node; every method rejects with a `ClusterError`. `ask` has every request of `src/api/declared`;
 * the other methods only take out of an answer what nearly all callers want.
 */

export class ControlClient {
  readonly #options: ControlClientOptions;

  constructor(options: ControlClientOptions) {
    this.#options = options;
  }

  ask<Name extends RequestName>(
    name: Name,
    args: ArgumentsOf<Name>,
  ): Promise<Answer<AnswerKind<Name>>> {
    return this.send<AnswerKind<Name>>(declared[name], args);
  }

  async status(): Promise<StatusReport> {
    return (await this.ask('status', {})).status;
  }

  config(): Promise<ConfigAnswer> {
    return this.ask('config', {});
  }

  /** Replaces the configuration text if its version still is `ifVersion`. */
  configure(call: ArgumentsOf<'configure-text'>): Promise<DoneAnswer> {
    return this.ask('configure-text', call);
  }

  /** The revisions of the configuration, oldest first. */
  async revisions(): Promise<Answer<'revisions'>['revisions']> {
    return (await this.ask('revisions', {})).revisions;
  }

  revision(version: number): Promise<Answer<'revision'>> {
    return this.ask('revision', { version });
  }

  /** What the node knows, for a simulation. */
  async state(): Promise<SavedState> {
    return (await this.ask('state', {})).state;
  }

  /** Events after a number, oldest first; waits up to `waitMs` until there is one. */
  events(after: number, limit: number, waitMs: number): Promise<EventsAnswer> {
    return this.ask('events', { after, limit, wait: waitMs });
  }

  journal(node: string, query: Partial<JournalQuery>): Promise<FromHost<JournalPage>> {
    const { sinceMs: since, waitMs: wait = 0, ...others } = query;
    return this.#host('journal', this.ask('journal', { node, since, ...others, wait }));
  }

  async checkUp(node: string): Promise<FromHost<HostCheckUp>> {
    const answer = await this.#host('check-up', this.ask('check-up', { node }));
    return { ...answer, value: answer.value.checkUp };
  }

  reportPiece(
    node: string,
    part: ReportPart,
    since: number,
    after: string | undefined,
  ): Promise<FromHost<{ readonly text: string; readonly next: string | undefined }>> {
    return this.#host('report', this.ask('report', { node, part, since, after }));
  }

  async #host<K extends HostAnswer['kind']>(
    kind: K,
    asked: Promise<Answer<'host'>>,
  ): Promise<FromHost<Extract<HostAnswer, { readonly kind: K }>>> {
    const { answer, clock, node } = await asked;
    if (answer.kind !== kind) throw new ClusterError('internal', `unexpected answer from ${node}`);
    return { value: answer as Extract<HostAnswer, { readonly kind: K }>, clock };
  }

  /** `isGone`: a person has confirmed that it is off for good. */
  removeNode(node: string, isGone = false): Promise<DoneAnswer> {
    return isGone
      ? this.ask('recover', { lost: [nodeId(node)] })
      : this.ask('remove-node', { node });
  }

  ticket(ticket: string, state: 'granted' | 'standby' | 'revoked'): Promise<DoneAnswer> {
    return this.#change('tickets/{ticket}', { ticket, state });
  }

  createToken(
    tokenId: string,
    secretHash: string,
    lifetimeMs: number,
    uses = 1,
  ): Promise<DoneAnswer> {
    // Older agents refuse the key `uses`.
    return this.#change('tokens', { tokenId, secretHash, lifetimeMs, ...(uses > 1 && { uses }) });
  }

  /** Asks a section of the replicated state. With `after` it waits until there is a newer version than that. */
  readSection(
    section: string,
    request: string,
    body: Values = {},
    { after, waitMs = 0 }: { readonly after?: number; readonly waitMs?: number } = {},
  ): Promise<SectionAnswer> {
    const route = `GET /v1/sections/${section}/${request}` as const;
    const wait = after === undefined ? undefined : waitMs;
    return this.send<'section'>({ route, answer: 'section' }, { ...body, after, wait });
  }

  changeSection(section: string, request: string, body: Values = {}): Promise<DoneAnswer> {
    return this.#change(`sections/${section}/${request}`, body);
  }

  #change(path: string, body: Values): Promise<DoneAnswer> {
    return this.send({ route: `POST /v1/${path}`, text: () => `change ${path}` }, body);
  }

  /** Sends a request by its declaration; `K` is the kind of answer that it declares. */
  async send<K = 'done'>(declaration: Callable, args: Values): Promise<Answer<K>> {
    const { socket, by, command, timeoutMs } = this.#options;
    if (isDryRun() && writes(declaration, args)) refuseInDryRun(`send ${declaration.route}`);
    checkSocket(socket);
    const call = httpCall(declaration, args);
    const headers = {
      ...call.headers,
      'holdfast-by': encodeURIComponent(by),
      ...(command === undefined ? {} : { 'holdfast-command': encodeURIComponent(command) }),
    };
    const waitMs = Number(args.wait ?? 0) + (declaration.takesMs ?? 0);
    const text = await exchange({ ...call, timeoutMs: timeoutMs + waitMs, socket, headers });
    const answer = parseAnswer(text);
    if (answer.kind === 'error') {
      const problems = answer.problems ?? [];
      throw new ClusterError(answer.code, answer.message, answer.hint ?? undefined, { problems });
    }
    if (answer.kind !== (declaration.answer ?? 'done')) {
      const message = `the agent answered '${answer.kind}' to ${call.method} ${call.path}`;
      throw new ClusterError('internal', message);
    }
    return answer as Answer<K>;
  }
}

function writes({ route, text }: Callable, args: Values): boolean {
  return route.startsWith('DELETE ') || text?.(args) !== undefined;
}

function parseAnswer(text: string): ApiResponse {
  try {
    const answer: unknown = JSON.parse(text);
    if (typeof answer === 'object' && answer !== null && 'kind' in answer) {
      return answer as ApiResponse;
    }
  } catch (cause) {
    throw new ClusterError('internal', 'the answer of the agent is not JSON', undefined, { cause });
  }
  throw new ClusterError('internal', 'the answer of the agent has no kind');
}

/** The HTTP request for a request of the control API with these arguments; undefined ones are left out. */
export function httpCall(
  declaration: Callable,
  given: Values,
): Pick<Exchange, 'method' | 'path' | 'headers' | 'body'> {
  const { route, args = {} } = declaration;
  const valuesIn = (place: string): readonly (readonly [key: string, value: unknown])[] =>
    Object.entries(given).flatMap(([name, value]) =>
      value === undefined || placeOf(declaration, name) !== place
        ? []
        : [[args[name]?.key ?? name, value]],
    );
  const [method = '', plain = ''] = route.split(' ');
  const path = plain.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(String(given[name])),
  );
  const query = valuesIn('query').flatMap(([key, value]) => {
    if (typeof value === 'boolean') return value ? [key] : [];
    return [`${key}=${encodeURIComponent(String(value))}`];
  });
  const call = { method, path: query.length === 0 ? path : `${path}?${query.join('&')}` };
  if (method === 'GET' || method === 'DELETE') return call;
  const [text] = valuesIn('text');
  const version = valuesIn('if-match').map(([key, value]) => [key.toLowerCase(), `"${value}"`]);
  const type = text === undefined ? 'application/json' : 'application/yaml';
  return {
    ...call,
    headers: { ...Object.fromEntries(version), 'content-type': type },
    body:
      text === undefined ? JSON.stringify(Object.fromEntries(valuesIn('body'))) : String(text[1]),
  };
}
