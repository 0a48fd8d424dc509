import type { HttpAnswer, HttpCall, HttpPart } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';

/** `rest`: what the `*` at the end of the path stands for. It may contain slashes. */
export type Handler = (call: HttpCall, rest: string) => HttpAnswer | Promise<HttpAnswer>;

export interface Route {
  /** `GET` is also `HEAD`. */
  readonly methods: readonly string[];
  readonly path: string;
  readonly handle: Handler;
}

export const read = (path: string, handle: Handler): Route => ({ methods: ['GET'], path, handle });

/** Old clients send GET where PUT is documented; `needRole` says which ones may. */
export const write = (path: string, handle: Handler): Route => ({
  methods: ['PUT', 'POST', 'GET'],
  path,
  handle,
});

/** Answers by the first route that fits; refusals become plain text. */
export function routed(routes: readonly Route[]): HttpPart {
  return (call) => {
    const fitting = routes.filter(({ path }) => restOf(path, call.path) !== undefined);
    const [first] = fitting;
    if (first === undefined) return undefined;
    const method = call.method === 'HEAD' ? 'GET' : call.method;
    const route = fitting.find(({ methods }) => methods.includes(method));
    if (route !== undefined) return answered(route, call);
    const body = `method ${call.method.slice(0, 20)} is not possible here`;
    return Promise.resolve({ status: 405, headers: { allow: first.methods.join(', ') }, body });
  };
}

async function answered({ path, handle }: Route, call: HttpCall): Promise<HttpAnswer> {
  try {
    return await handle(call, restOf(path, call.path) ?? '');
  } catch (error) {
    if (error instanceof Refusal) return { status: error.status, body: error.message };
    throw error;
  }
}

function restOf(pattern: string, path: string): string | undefined {
  if (!pattern.endsWith('*')) return pattern === path ? '' : undefined;
  const start = pattern.slice(0, -1);
  return path.length > start.length && path.startsWith(start)
    ? path.slice(start.length)
    : undefined;
}
