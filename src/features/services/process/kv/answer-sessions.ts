import { needRole } from '../consul/context.ts';
import { durationOf, parseGoDuration } from '../consul/go-duration.ts';
import type { HttpAnswer, HttpCall } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import { indexHeaders, json } from './answer-keys.ts';
import { checksProblem, nodeCheck } from './failed-checks.ts';
import { type KeyService, sessionsRange } from './key-service.ts';
import type { SessionInfo, SessionRequest } from './session-info.ts';
import { waitFor, wantedBy } from './wait-for.ts';

const ttlMsMin = 10_000;
const ttlMsMax = 24 * 3_600_000;
const lockDelayMsMax = 60_000;
const lockDelayMsUsual = 15_000;
/** Clients send `5` and mean seconds, although a number means nanoseconds. */
const nanosecondsMin = 1000;

/** `/v1/session/…`: old clients send GET where PUT is documented. */
export async function answerSessions(call: HttpCall, service: KeyService): Promise<HttpAnswer> {
  const [verb = '', id = ''] = call.path.slice('/v1/session/'.length).split('/');
  switch (verb) {
    case 'create': {
      needRole(call, 'register');
      return { status: 200, body: { ID: await service.sessions.create(request(call, service)) } };
    }
    case 'renew': {
      needRole(call, 'register');
      requireId(id);
      const session = await service.sessions.renew(id);
      if (session === undefined) throw new Refusal(404, `Session id '${id}' not found`);
      return { status: 200, body: [rowOf(session)] };
    }
    case 'destroy':
      needRole(call, 'register');
      requireId(id);
      await service.sessions.end(id);
      return json(true);
    case 'info':
      requireId(id);
      return await list(call, service, (session) => session.id === id);
    case 'list':
      return await list(call, service, () => true);
    case 'node':
      return await list(call, service, ({ node }) => node === id);
    default:
      throw new Refusal(404, `this service has no ${call.path}`);
  }
}

function requireId(id: string): void {
  if (id === '') throw new Refusal(400, 'Missing session');
}

async function list(
  call: HttpCall,
  service: KeyService,
  isWanted: (session: SessionInfo) => boolean,
): Promise<HttpAnswer> {
  const found = await waitFor(service, sessionsRange, wantedBy(call, 'sessions'), (tree) =>
    service.sessions.readWith(tree),
  );
  if (found === undefined) return { status: 499 };
  const body = found.items.filter(isWanted).map(rowOf);
  return { status: 200, headers: indexHeaders(found), body };
}

function rowOf(session: SessionInfo): object {
  const { id, name, node, checks, lockDelayMs, behavior, ttl, createdAt } = session;
  return {
    ID: id,
    Name: name,
    Node: node,
    LockDelay: Math.round(lockDelayMs * 1e6),
    Behavior: behavior,
    TTL: ttl?.text ?? '',
    Checks: checks,
    NodeChecks: checks.filter((check) => check === nodeCheck),
    ServiceChecks: checks.filter((check) => check !== nodeCheck).map((ID) => ({ ID })),
    CreateIndex: createdAt,
    ModifyIndex: createdAt,
  };
}

/** Reads the body; its keys count without case, because clients differ in that. */
function request({ body }: HttpCall, { catalog, self }: KeyService): SessionRequest {
  const fields = fieldsOf(body);
  const behavior = text(fields, 'behavior') || 'release';
  if (behavior !== 'release' && behavior !== 'delete') {
    throw new Refusal(500, `Invalid Behavior setting '${behavior}'`);
  }
  const session: SessionRequest = {
    name: text(fields, 'name'),
    node: text(fields, 'node') || self,
    checks: checksIn(fields),
    lockDelayMs: lockDelayIn(fields.get('lockdelay')),
    behavior,
    ttl: ttlIn(text(fields, 'ttl')),
  };
  const problem = catalog && checksProblem(session, catalog);
  if (problem !== undefined) throw new Refusal(500, problem);
  return session;
}

type Fields = ReadonlyMap<string, unknown>;

function fieldsOf(body: Buffer): Fields {
  if (body.length === 0) return new Map();
  try {
    const value: unknown = JSON.parse(body.toString());
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      return new Map(Object.entries(value).map(([name, one]) => [name.toLowerCase(), one]));
    }
  } catch {
    // The same answer as for other values.
  }
  throw new Refusal(400, 'Request decode failed: the body must be a JSON object');
}

function text(fields: Fields, name: string): string {
  const value = fields.get(name) ?? '';
  if (typeof value === 'string') return value;
  throw new Refusal(400, `Request decode failed: ${name} must be a text`);
}

/** Without any the session depends on its node; an empty list means that it does not. */
function checksIn(fields: Fields): readonly string[] {
  const lists = ['checks', 'nodechecks', 'servicechecks'].flatMap((name) => {
    const value = fields.get(name);
    return value === undefined ? [] : [value ?? []];
  });
  if (lists.length === 0) return [nodeCheck];
  const found = lists.flat().map((item: unknown) => {
    if (typeof item === 'string') return item;
    const { ID: id } = (item ?? {}) as { readonly ID?: unknown };
    if (typeof id === 'string') return id;
    throw new Refusal(400, 'Request decode failed: checks must be a list of names');
  });
  return [...new Set(found)];
}

function lockDelayIn(value: unknown): number {
  if (value === undefined || value === null) return lockDelayMsUsual;
  const isSeconds = typeof value === 'number' && value < nanosecondsMin;
  const ms = durationOf(isSeconds ? value * 1e9 : value);
  if (ms === undefined) throw new Refusal(400, 'Request decode failed: invalid LockDelay');
  return Math.min(ms, lockDelayMsMax);
}

/** Patroni reads the beginning of the second sentence. */
function ttlIn(value: string): SessionRequest['ttl'] {
  if (value === '') return undefined;
  const ms = parseGoDuration(value);
  if (ms === undefined) throw new Refusal(500, `Session TTL '${value}' invalid`);
  if (ms === 0) return undefined;
  if (ms >= ttlMsMin && ms <= ttlMsMax) return { text: value, ms: Math.ceil(ms) };
  const range = `[${ttlMsMin / 1000}s=${ttlMsMax / 3_600_000}h0m0s]`;
  throw new Refusal(500, `Invalid Session TTL '${ms * 1e6}', must be between ${range}`);
}
