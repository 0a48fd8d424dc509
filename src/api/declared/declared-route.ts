import type { Values } from '../../model/arguments/argument.ts';
import { readArguments } from '../../model/arguments/read-arguments.ts';
import type { ApiRequest } from '../requests.ts';
import { type Call, type Route, type RouteSpec, refuse } from '../route.ts';
import { type Declaration, placeOf } from './declaration.ts';

export function declaredRoute(name: string, declaration: Declaration): RouteSpec {
  const { role, args = {}, bodyMaxBytes } = declaration;
  const [method = '', path = ''] = declaration.route.split(' ');
  const keysIn = (place: string): readonly string[] =>
    Object.entries(args).flatMap(([arg, { key = arg }]) =>
      placeOf(declaration, arg) === place ? [key] : [],
    );
  return {
    method,
    path: path.replaceAll(/\{\w+\}/g, '*'),
    role,
    query: keysIn('query'),
    body: keysIn('text').length > 0 ? 'text' : keysIn('body'),
    bodyMaxBytes,
    route: (call) => routed(name, declaration, givenBy(call, declaration), call.by),
  };
}

/** The request for a declaration and its arguments. */
export function routed(name: string, declaration: Declaration, given: Values, by: string): Route {
  const args = readArguments(declaration, given);
  if (typeof args === 'string') return refuse(args);
  const { text, request: make, watch: topic } = declaration;
  const change = text?.(args);
  const plain = { kind: name, ...args, ...(text === undefined ? {} : { by }) };
  if (name === 'screen' || name === 'configure-text') return { ...plain, change } as Route;
  const request = (make?.(args as never, by) ?? plain) as ApiRequest;
  if (topic !== undefined) return { kind: 'watch', topic, request, waitMs: Number(args.wait) };
  return { kind: 'request', request, change };
}

/** Arguments by name, from wherever they are in the HTTP request. */
function givenBy({ params, query, body, http }: Call, declaration: Declaration): Values {
  const inPath = [...declaration.route.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);
  const value = (name: string, key: string): unknown => {
    switch (placeOf(declaration, name)) {
      case 'path':
        return params[inPath.indexOf(name)];
      case 'query':
        return query.get(key);
      case 'body':
        return body[key];
      case 'if-match':
        return http.ifMatch;
      case 'text':
        return http.body;
    }
  };
  return Object.fromEntries(
    Object.entries(declaration.args ?? {}).map(([name, { key = name }]) => [
      name,
      value(name, key),
    ]),
  );
}
