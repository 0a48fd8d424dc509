import { lookup } from 'node:dns/promises';
import { request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';
import { connect, isIP } from 'node:net';
import type { CheckResult } from '../../core/watched-check.ts';
import { checkMethods, type ProbeKind } from '../../model/registration.ts';

type HttpProbe = Extract<ProbeKind, { readonly kind: 'http' }>;
type TcpProbe = Extract<ProbeKind, { readonly kind: 'tcp' }>;

/**
 * Asks an instance whether it works. The result never contains what it answered, which could be meant for others, and no
 * redirect is followed. `mayReach` decides about the IP address.
 */
export async function probe(
  kind: ProbeKind,
  mayReach: (address: string) => boolean,
): Promise<CheckResult> {
  const name =
    kind.kind === 'tcp' ? `TCP ${kind.host}:${kind.port}` : `HTTP ${kind.method} ${kind.url}`;
  // An earlier release has accepted such registrations.
  if (kind.kind === 'http' && !checkMethods.includes(kind.method)) {
    return { status: 'critical', output: `${name}: not sent, because checks change nothing` };
  }
  try {
    const signal = AbortSignal.timeout(kind.timeoutMs);
    const host =
      kind.kind === 'tcp' ? kind.host : new URL(kind.url).hostname.replace(/^\[|\]$/g, '');
    const address = await addressOf(host, mayReach, signal);
    const ask =
      kind.kind === 'tcp' ? askTcp(kind, address, signal) : askHttp(kind, address, signal);
    const { status, output } = await ask;
    return { status, output: `${name}: ${output}` };
  } catch (error) {
    const { name: reason, message } = error as Error;
    const isLate = reason === 'AbortError' || reason === 'TimeoutError';
    const output = isLate ? `no answer within ${kind.timeoutMs / 1000} s` : message;
    return { status: 'critical', output: `${name}: ${output}` };
  }
}

/** The address is checked and then connected to, so that a name cannot lead elsewhere in between. */
async function addressOf(
  host: string,
  mayReach: (address: string) => boolean,
  signal: AbortSignal,
): Promise<string> {
  const found = isIP(host) === 0 ? await addressesOf(host, signal) : [host];
  const allowed = found.find(mayReach);
  if (allowed !== undefined) return allowed;
  throw new Error(`${found[0] ?? host} is in no network of the cluster, so it is not probed`);
}

/** The resolver of the host has timeouts of its own. */
async function addressesOf(host: string, signal: AbortSignal): Promise<readonly string[]> {
  const isLate = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
  const found = await Promise.race([lookup(host, { all: true }), isLate]);
  return found.map(({ address }) => address);
}

function askTcp({ port }: TcpProbe, host: string, signal: AbortSignal): Promise<CheckResult> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal });
    socket.on('connect', () => {
      socket.destroy();
      resolve({ status: 'passing', output: 'connected' });
    });
    socket.on('error', reject);
  });
}

function askHttp(
  { url, method, headers }: HttpProbe,
  address: string,
  signal: AbortSignal,
): Promise<CheckResult> {
  const { protocol, hostname, host, port, pathname, search } = new URL(url);
  const isTls = protocol === 'https:';
  const options = {
    host: address,
    port: port === '' ? (isTls ? 443 : 80) : Number(port),
    path: `${pathname}${search}`,
    method,
    // One from the program replaces its own.
    headers: { host, 'user-agent': 'holdfast-discovery', ...headers },
    agent: false,
    signal,
  } as const;
  return new Promise((resolve, reject) => {
    const request = isTls
      ? // Instances have certificates of their own making, and nothing secret is sent or read.
        requestTls({
          ...options,
          servername: isIP(hostname) === 0 ? hostname : '',
          rejectUnauthorized: false,
        })
      : requestPlain(options);
    request.on('response', ({ statusCode = 0, statusMessage = '' }) => {
      request.destroy();
      resolve({ status: statusOf(statusCode), output: `${statusCode} ${statusMessage}`.trim() });
    });
    request.on('error', reject);
    request.end();
  });
}

/** The status as Consul judges: 429 is a warning. */
function statusOf(code: number): CheckResult['status'] {
  if (code >= 200 && code < 300) return 'passing';
  return code === 429 ? 'warning' : 'critical';
}
