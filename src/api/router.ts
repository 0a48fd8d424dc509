import { cleanText } from '../base/clean-text.ts';
import { nearestWord } from '../base/nearest-word.ts';
import type { AccessRole } from '../model/security/access.ts';
import { registry } from '../sections/registry.ts';
import { apiError } from './api-error.ts';
import type { Declaration } from './declared/declaration.ts';
import { declared } from './declared/declared.ts';
import { declaredRoute } from './declared/declared-route.ts';
import { declaredBySection } from './declared/of-section.ts';
import { type HttpRequest, type Refusal, type Route, type RouteSpec, refuse } from './route.ts';

/** Default size limit of a request body, in bytes. */
export const BODY_MAX_BYTES = 65_536;

const all: readonly (readonly [name: string, Declaration])[] = [
  ...Object.entries(declared),
  ...registry.flatMap(declaredBySection),
];

/** The request of an HTTP request, or the error for it. */
export function routeOf(http: HttpRequest): Route {
  const [path = '', queryText = ''] = http.url.split('?', 2);
  const parts = path.split('/');
  const here = routes.filter(({ path: pattern }) => matches(pattern.split('/'), parts));
  const spec = here.find(({ method }) => method === http.method);
  if (spec === undefined) return notThere(http.method, path, here);
  const params = parts.filter((_, i) => spec.path.split('/')[i] === '*').map(decode);
  const query = parseQuery(queryText, spec.query);
  if (query.kind === 'error') return query;
  const body = parseBody(http.body, spec.body);
  if (body.kind === 'error') return body;
  return spec.route({ params, query: query.value, body: body.value, by: cleanBy(http.by), http });
}

export function bodyMaxBytes(method: string, url: string): number {
  return specOf(method, url)?.bodyMaxBytes ?? BODY_MAX_BYTES;
}

/** The role that a request needs; undefined: there is no such route, which is no secret. */
export function roleNeeded(method: string, url: string): AccessRole | undefined {
  return specOf(method, url)?.role;
}

function specOf(method: string, url: string): RouteSpec | undefined {
  const parts = (url.split('?')[0] ?? '').split('/');
  return routes.find((spec) => spec.method === method && matches(spec.path.split('/'), parts));
}

function matches(pattern: readonly string[], parts: readonly string[]): boolean {
  return (
    pattern.length === parts.length && pattern.every((part, i) => part === '*' || part === parts[i])
  );
}

function notThere(method: string, path: string, here: readonly RouteSpec[]): Route {
  if (here.length > 0) {
    return refuse(`${path} is asked with ${here.map((spec) => spec.method).join(' or ')}`);
  }
  const near = nearestWord(
    path,
    routes.map((spec) => spec.path),
  );
  const hint = near === undefined ? undefined : `did you mean ${near}?`;
  const message = `the control API has no ${cleanText(method, 10)} ${cleanText(path, 100)}`;
  return { kind: 'error', error: apiError('not-found', message, hint) };
}

/** A path part as it was meant; a broken escape stays as it is and then is no name. */
function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

type Parsed<T> = { readonly kind: 'value'; readonly value: T } | Refusal;

function parseQuery(text: string, known: readonly string[]): Parsed<ReadonlyMap<string, string>> {
  const query = new Map<string, string>();
  for (const pair of text.split('&')) {
    if (pair === '') continue;
    const equals = pair.indexOf('=');
    const key = decode(equals < 0 ? pair : pair.slice(0, equals));
    if (!known.includes(key)) return refuse(`unknown query key '${cleanText(key, 40)}'`);
    if (query.has(key)) return refuse(`query key '${key}' is there twice`);
    query.set(key, equals < 0 ? '' : decode(pair.slice(equals + 1).replaceAll('+', ' ')));
  }
  return { kind: 'value', value: query };
}

function parseBody(
  text: string,
  keys: readonly string[] | 'text',
): Parsed<Readonly<Record<string, unknown>>> {
  if (keys === 'text' || text.trim() === '') return { kind: 'value', value: {} };
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return refuse('the body is not JSON');
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return refuse('the body must be a JSON object');
  }
  for (const key of Object.keys(value)) {
    if (!keys.includes(key)) return refuse(`unknown key '${cleanText(key, 40)}' in the body`);
  }
  return { kind: 'value', value: value as Readonly<Record<string, unknown>> };
}

function cleanBy(by: string | undefined): string {
  const text = cleanText(by ?? '', 64).trim();
  return text === '' ? 'local' : text;
}

/** Every route of the control API. */
export const routes: readonly RouteSpec[] = all.map(([name, item]) => declaredRoute(name, item));
