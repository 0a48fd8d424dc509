import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { type AccessRole, includesRole } from '../../../../model/security/access.ts';
import type { TokenRole } from '../../model/discovery.ts';

/** What programs on this host may do without a token, if their user may write. */
const localRole: AccessRole = 'register';

interface Visitor {
  readonly isLocal: boolean;
  readonly headers: IncomingHttpHeaders;
  readonly query: URLSearchParams;
}

/**
 * What a client may do. Requests of web pages only read, wherever the browser runs: a page of strangers must not be able to
 * register services at the address of its visitor.
 */
export function roleOf(
  { isLocal, headers, query }: Visitor,
  tokens: readonly TokenRole[],
): AccessRole {
  const isPage = headers.origin !== undefined || headers['sec-fetch-mode'] !== undefined;
  const usual = isLocal && !isPage ? localRole : 'view';
  const role = roleByToken({ headers, query }, tokens);
  return role === undefined || includesRole(usual, role) ? usual : role;
}

/** Undefined: the request has no valid token. */
export function roleByToken(
  { headers, query }: Omit<Visitor, 'isLocal'>,
  tokens: readonly TokenRole[],
): AccessRole | undefined {
  const token = tokenOf(headers) ?? query.get('token') ?? '';
  return token === '' ? undefined : roleOfToken(token, tokens);
}

/**
 * The client in Debian's `python3-consul` sends heartbeats and removals with GET. A page cannot send its name to another
 * site: the browser would first ask by OPTIONS.
 */
export function isPythonClient(headers: IncomingHttpHeaders): boolean {
  return /^(?:python|tornado)/i.test(headers['user-agent'] ?? '');
}

/** A page cannot make a browser send another name than its own to another site, for the same reason. */
export function mayBeBrowser(headers: IncomingHttpHeaders): boolean {
  return /mozilla|opera/i.test(headers['user-agent'] ?? '');
}

export function hasToken({ headers, query }: Omit<Visitor, 'isLocal'>): boolean {
  return (tokenOf(headers) ?? query.get('token') ?? '') !== '';
}

/** The token as clients of Consul send it. */
function tokenOf(headers: IncomingHttpHeaders): string | undefined {
  const own = headers['x-consul-token'];
  if (typeof own === 'string') return own;
  return /^Bearer (\S+)$/i.exec(headers.authorization ?? '')?.[1];
}

/** Takes the same time for every token. */
function roleOfToken(token: string, tokens: readonly TokenRole[]): AccessRole | undefined {
  const given = createHash('sha256').update(token).digest();
  let role: AccessRole | undefined;
  for (const item of tokens) {
    if (timingSafeEqual(given, Buffer.from(item.hash, 'hex'))) role = item.role;
  }
  return role;
}
