import { type CatalogCopy, namesTopic, nodesTopic } from '../agent/catalog-copy.ts';
import type { CurrentCatalog } from '../agent/current-catalog.ts';
import type { HttpAnswer, HttpCall } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import { waitedHeader } from '../http/waiting-room.ts';
import { otherDatacenter } from './datacenters.ts';
import { parseGoDuration } from './go-duration.ts';
import { isConsistent } from './query-flags.ts';

interface Waiting {
  readonly after: number;
  readonly index: () => number;
  readonly untilMs: number;
  readonly resume: () => void;
}

interface Written {
  readonly index: number;
  readonly text: Buffer;
}

/** Answers that are kept for other clients with the same question. */
const WRITTEN_MAX = 1000;
const USUAL_WAIT_MS = 300_000;
const WAIT_MAX_MS = 600_000;
const LOOK_EVERY_MS = 1000;
/** An empty list would make clients remove everything. */
const notYet =
  'this node does not know the services yet: its agent has not answered since the boot';

/**
 * `?index=N&wait=D` answers when the index of the result is above N, or after D. Thousands wait, so they share one timer and
 * one look at each change.
 */
export class BlockingReads {
  readonly #copy: CatalogCopy;
  readonly #current: Pick<CurrentCatalog, 'confirm'>;
  readonly #waiting = new Set<Waiting>();
  /** The answers by question. */
  readonly #written = new Map<string, Written>();
  #timer: NodeJS.Timeout | undefined;

  constructor(copy: CatalogCopy, current: Pick<CurrentCatalog, 'confirm'>) {
    this.#copy = copy;
    this.#current = current;
    copy.onChange(() => {
      this.#written.clear();
      this.#look(performance.now());
    });
  }

  /** Waits for news about a request; returns how to end that. Undefined: there is an answer, or the request is wrong. */
  begin(path: string, query: URLSearchParams, resume: () => void): (() => void) | undefined {
    const wait = waitOf(query);
    const index = watchedIndex(this.#copy, path, query);
    if (wait === undefined || index === undefined || this.#copy.catalog === undefined) {
      return undefined;
    }
    if (otherDatacenter(path, query, this.#copy) !== undefined) return undefined;
    const { after, waitMs } = wait;
    if (index() > after) return undefined;
    // Clients that began together do not come back together.
    const untilMs = performance.now() + waitMs + (Math.random() * waitMs) / 16;
    const waiting: Waiting = { after, index, untilMs, resume };
    this.#waiting.add(waiting);
    this.#timer ??= setInterval(() => this.#look(performance.now()), LOOK_EVERY_MS);
    return () => this.#waiting.delete(waiting);
  }

  async answer(call: HttpCall, body: () => object | null): Promise<HttpAnswer> {
    if (this.#copy.catalog === undefined) throw new Refusal(500, notYet);
    const { path, query, headers } = call;
    // Refuses wrong values.
    indexIn(query);
    waitIn(query);
    const needsQuorum = isConsistent(query);
    if (headers[waitedHeader] === undefined) await this.#wait(call);
    if (needsQuorum) await this.#current.confirm().catch(refuseOld);
    const index = watchedIndex(this.#copy, path, query)?.() ?? this.#copy.index;
    const ageMs = needsQuorum ? 0 : Math.round(this.#copy.ageMs);
    return {
      status: 200,
      headers: {
        'content-type': 'application/json',
        // The next query may wait, and costs least on a connection of its own (`WaitingRoom`).
        connection: 'close',
        'x-consul-index': String(index),
        'x-consul-knownleader': String(ageMs === 0),
        'x-consul-lastcontact': String(ageMs),
      },
      body: this.#textOf(call, index, body),
    };
  }

  /** Waits for queries that did not begin their connection. */
  #wait({ path, query, signal }: HttpCall): Promise<void> {
    return new Promise((resolve) => {
      const end = this.begin(path, query, resume);
      if (end === undefined || signal.aborted) resume();
      else signal.addEventListener('abort', resume);
      function resume(): void {
        end?.();
        signal.removeEventListener('abort', resume);
        resolve();
      }
    });
  }

  /** A change wakes thousands of clients with the same question: its answer is written once. */
  #textOf({ path, query }: HttpCall, index: number, body: () => object | null): Buffer {
    const question = new URLSearchParams(query);
    for (const key of ['index', 'wait', 'token']) question.delete(key);
    const key = `${path}?${question}`;
    const known = this.#written.get(key);
    if (known?.index === index) return known.text;
    const text = Buffer.from(JSON.stringify(body()));
    if (this.#written.size >= WRITTEN_MAX) this.#written.clear();
    this.#written.set(key, { index, text });
    return text;
  }

  #look(nowMs: number): void {
    for (const waiting of this.#waiting) {
      const { after, index, untilMs, resume } = waiting;
      if (nowMs < untilMs && index() <= after) continue;
      this.#waiting.delete(waiting);
      resume();
    }
    if (this.#waiting.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}

function refuseOld({ message }: Error): never {
  throw new Refusal(
    500,
    `No cluster leader: ${message}. Without ?consistent this node answers with its last list`,
  );
}

/** `index=N`: the client waits for a newer result than this. 0: it wants the present one. */
export function indexIn(query: URLSearchParams): number {
  const text = query.get('index') || '0';
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new Refusal(400, 'Invalid index: it must be a whole number');
}

/** `wait=D`: how long at most. */
export function waitIn(query: URLSearchParams): number {
  const text = query.get('wait') ?? '';
  if (text === '') return USUAL_WAIT_MS;
  const waitMs = parseGoDuration(text);
  if (waitMs === undefined) throw new Refusal(400, 'Invalid wait time: it must be like 30s or 5m');
  return waitMs === 0 ? USUAL_WAIT_MS : Math.min(waitMs, WAIT_MAX_MS);
}

/** Undefined: the client wants the present result, or its request is wrong, which the answer says. */
function waitOf(query: URLSearchParams): { after: number; waitMs: number } | undefined {
  try {
    const after = indexIn(query);
    return after === 0 ? undefined : { after, waitMs: waitIn(query) };
  } catch {
    return undefined;
  }
}

/** The index of the answer to a path, which grows when that answer changes; undefined: clients cannot wait for it. */
function watchedIndex(
  copy: CatalogCopy,
  path: string,
  query: URLSearchParams,
): (() => number) | undefined {
  if (path === '/v1/catalog/services') {
    // Any change of an instance or a node can change what a filter leaves.
    const isFiltered = Boolean(query.get('filter')) || query.has('node-meta');
    return () => (isFiltered ? copy.index : copy.indexOfTopic(namesTopic));
  }
  if (path === '/v1/catalog/nodes') return () => copy.indexOfTopic(nodesTopic);
  const [, kind, name = ''] = /^\/v1\/((?:catalog|health)\/[a-z-]+)\/(.+)$/s.exec(path) ?? [];
  switch (kind) {
    case 'catalog/service':
    case 'health/service':
    case 'health/checks':
      return () => copy.indexOf(name);
    case 'catalog/node':
    case 'catalog/node-services':
    case 'health/node':
      return () => copy.indexOfTopic(`node:${name}`);
    case 'health/state':
      return () => copy.index;
    default:
      return undefined;
  }
}
