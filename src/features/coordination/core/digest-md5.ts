import { createHash } from 'node:crypto';
import { SASL_REALM } from '../model.ts';

/** All servers of ZooKeeper have this name here, whatever their hosts are called. */
const ownUri = `zookeeper/${SASL_REALM}`;
/** Each connection has a nonce of its own, so that it is used once. */
const firstUse = '00000001';
/** A longer response is against RFC 2831. */
const responseMax = 4095;

/** The parts of an exchange that both sides put into their hashes. */
export interface DigestExchange {
  readonly nonce: string;
  /** The nonce of the client. */
  readonly cnonce: string;
  readonly uri: string;
  readonly authzid?: string | undefined;
}

export interface DigestProof {
  readonly user: string;
  /** Proves to the client that the server knows the user as well. */
  readonly answer: string;
}

/** What the server says first in the SASL mechanism DIGEST-MD5 (RFC 2831). */
export function digestChallenge(nonce: string): string {
  return `realm="${SASL_REALM}",nonce="${nonce}",qop="auth",algorithm=md5-sess`;
}

/**
 * Checks the response of a client to the challenge with this nonce. `users` has the secret of each user. Undefined: it proves
 * nothing, or is of another mechanism.
 */
export function checkDigest(
  response: string,
  nonce: string,
  users: ReadonlyMap<string, string>,
): DigestProof | undefined {
  const sent = directivesOf(response);
  const [user = '', cnonce, authzid] = ['username', 'cnonce', 'authzid'].map((key) =>
    sent?.get(key),
  );
  const secret = users.get(user);
  if (sent === undefined || secret === undefined || cnonce === undefined) return undefined;
  const isForThis =
    sent.get('nonce') === nonce &&
    sent.get('nc') === firstUse &&
    sent.get('realm') === SASL_REALM &&
    sent.get('digest-uri') === ownUri &&
    (sent.get('qop') ?? 'auth') === 'auth';
  // No user may act as another one.
  if (!isForThis || (authzid !== undefined && authzid !== user)) return undefined;
  const exchange = { nonce, cnonce, uri: ownUri, authzid };
  if (sent.get('response') !== digestHash('client', secret, exchange)) return undefined;
  return { user, answer: `rspauth=${digestHash('server', secret, exchange)}` };
}

/** What a side proves with. `secret`: MD5 of `user:realm:password`, hexadecimal. */
export function digestHash(
  side: 'client' | 'server',
  secret: string,
  { nonce, cnonce, uri, authzid }: DigestExchange,
): string {
  const start = [Buffer.from(secret, 'hex').toString('latin1'), nonce, cnonce];
  const key = hashOf(authzid === undefined ? start : [...start, authzid]);
  const purpose = hashOf([side === 'client' ? 'AUTHENTICATE' : '', uri]);
  return hashOf([key, nonce, firstUse, cnonce, 'auth', purpose]);
}

function hashOf(parts: readonly string[]): string {
  return createHash('md5').update(parts.join(':'), 'latin1').digest('hex');
}

/** `name=value` or `name="value"`, with commas between them. */
const directive = /[\s,]*([a-z-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s",]+))\s*(?:,|$)/sy;

function directivesOf(text: string): ReadonlyMap<string, string> | undefined {
  if (text.length > responseMax) return undefined;
  const found = new Map<string, string>();
  directive.lastIndex = 0;
  while (directive.lastIndex < text.length) {
    const [, name = '', quoted, plain = ''] = directive.exec(text) ?? [];
    if (name === '' || found.has(name)) return undefined;
    found.set(name, quoted?.replaceAll(/\\(.)/gs, '$1') ?? plain);
  }
  return found;
}
