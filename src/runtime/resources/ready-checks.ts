import { connect } from 'node:net';
import type { ReadyCheck } from './process-parameters.ts';

/** Why a port, a URL or a socket does not answer, or undefined if it does. */
export function answerProblem(
  check: Exclude<ReadyCheck, { readonly kind: 'command' }>,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  if (check.kind === 'port') return portProblem(check.host, check.port, timeoutMs, signal);
  if (check.kind === 'url') return urlProblem(check.url, timeoutMs, { signal });
  return urlProblem('http://localhost/', timeoutMs, { socketPath: check.path, signal });
}

/** Why nothing accepts connections on a port, or undefined if something does. */
export async function portProblem(
  host: string,
  port: number,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const socket = connect({ host, port, signal });
  const timer = setTimeout(() => resolve('no answer'), timeoutMs);
  socket.once('connect', () => resolve(undefined));
  socket.once('error', (error) => resolve(error.message));
  const problem = await promise;
  clearTimeout(timer);
  socket.destroy();
  return problem;
}

/**
 * Why a URL does not answer with success, or undefined if it does. Redirects are an answer of their
 * own and are not followed, so that a service cannot send the check elsewhere.
 */
export async function urlProblem(
  url: string,
  timeoutMs: number,
  options: { readonly socketPath?: string; readonly signal?: AbortSignal | undefined } = {},
): Promise<string | undefined> {
  const { get } = url.startsWith('https:')
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http');
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const request = get(url, { agent: false, ...options }, (response) => {
    response.destroy();
    const code = response.statusCode ?? 0;
    resolve(code >= 200 && code < 400 ? undefined : `HTTP status ${code}`);
  });
  const timer = setTimeout(() => resolve('no answer'), timeoutMs);
  request.on('error', (error) => resolve(error.message));
  const problem = await promise;
  clearTimeout(timer);
  request.destroy();
  return problem;
}
