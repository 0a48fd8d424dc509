import type { Agent, IncomingHttpHeaders } from 'node:http';
import { isUnknownIssuer, trustedContext } from './trusted-context.ts';

export interface WebRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** JSON, or empty. */
  readonly body: string;
  /** Whether the caller does not wait for the body of an answer with this status. */
  readonly skipsText?: (status: number) => boolean;
}

export interface WebAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** A list of 50 servers has about 200 kB. */
const ANSWER_MAX_BYTES = 4 << 20;
/** Node.js closes the connection to a silent proxy only by a timeout, not by a signal. */
const TUNNEL_MS = 60_000;
/** Loopback and the metadata services of clouds: through a proxy they would be those of another host. */
const ownHosts =
  /^(?:localhost|127\.0\.0\.1|\[::1\]|169\.254\.\d+\.\d+|\[(?:fe80|fd00:ec2|fd20:ce):.*|100\.100\.100\.200|metadata(?:\.google\.internal)?)\.?$/;

/** By protocol. They keep a connection for a moment, because a takeover makes several calls. */
const directAgents: Record<string, Agent> = {};

/** One request of a webhook or to a provider. It is not repeated, and no redirect is followed. No error names the path of the URL. */
export async function webRequest(
  { method, url, headers: own, body, skipsText }: WebRequest,
  signal: AbortSignal,
): Promise<WebAnswer> {
  const target = new URL(url);
  const isTls = target.protocol === 'https:';
  // An `import` would load the fetch implementation with it: memory that the agent never uses.
  const http = process.getBuiltinModule(isTls ? 'node:https' : 'node:http');
  const tls = isTls && { secureContext: await trustedContext('system', true) };
  signal.throwIfAborted();
  const proxy = proxyFor(target, process.env);
  const proxyEnv = { ...process.env, http_proxy: proxy, https_proxy: proxy };
  const proxied = { proxyEnv, signal, timeout: TUNNEL_MS };
  directAgents[target.protocol] ??= new http.Agent({ keepAlive: true, timeout: 5000 });
  const agent = proxy ? new http.Agent(proxied) : directAgents[target.protocol];
  const content = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
  const headers = { 'user-agent': 'holdfast', ...(body && content), ...own };
  const { promise, resolve, reject } = Promise.withResolvers<WebAnswer>();
  const fail = (error: Error): void => reject(explained(error, proxy));
  const request = http.request(target, { method, headers, agent, signal, ...tls }, (response) => {
    const head = { status: response.statusCode ?? 0, headers: response.headers };
    let text = '';
    if (skipsText?.(head.status)) resolve({ ...head, text });
    response.setEncoding('utf8').on('data', (piece: string) => {
      text += piece;
      if (text.length > ANSWER_MAX_BYTES) request.destroy(new Error('the answer is too long'));
    });
    response.on('error', fail).on('end', () => resolve({ ...head, text }));
  });
  request.on('error', fail).end(body);
  const abort = (): void => reject(signal.reason);
  signal.addEventListener('abort', abort);
  return await promise.finally(() => signal.removeEventListener('abort', abort));
}

/** The URL of the proxy that the environment names. Node.js applies `no_proxy` afterwards. */
export function proxyFor(
  { protocol, hostname }: URL,
  environment: NodeJS.ProcessEnv,
): string | undefined {
  const name = protocol.replace(':', '_proxy');
  const written = (environment[name] || environment[name.toUpperCase()])?.trim();
  if (!written || ownHosts.test(hostname)) return undefined;
  const proxy = URL.parse(written.includes('://') ? written : `http://${written}`)?.href ?? '';
  if (/^https?:/.test(proxy)) return proxy;
  // Node.js would ignore it, or repeat it with its password.
  throw new Error(`${name} of holdfast.service must be a URL such as http://proxy.example:3128`);
}

function explained(error: NodeJS.ErrnoException, proxy: string | undefined): Error {
  const { code = '', syscall, message } = error;
  if (isUnknownIssuer(code))
    return new Error('certificate is not signed by a trusted CA; add its CA to those of the host');
  if (proxy === undefined) return error;
  return new Error(`${syscall ? code : message} (the proxy is ${new URL(proxy).host})`);
}
