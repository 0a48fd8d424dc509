import { createHash } from 'node:crypto';
import { isAddressRange, isInRange } from './address-range.ts';
import type { Identity } from './contract.ts';
import { byteStringOf } from './wire.ts';

/** The identity that each connection has. */
export function addressIdentity(address: string): Identity {
  return { scheme: 'ip', id: address };
}

/** The identity of a client with a certificate. `subject` is its subject name in the form of RFC 2253. */
export function certificateIdentity(subject: string): Identity {
  return { scheme: 'x509', id: byteStringOf(subject) };
}

/**
 * What a client gets that proves `user:password` (a byte string) by the scheme `digest`: the same text with the hash of
 * both in place of the password, and everything if that is the digest of the super user.
 */
export function digestIdentities(
  credential: string,
  superDigest: string | undefined,
): readonly Identity[] {
  const id = digestOf(credential);
  const own = { scheme: 'digest', id };
  return id === superDigest ? [{ scheme: 'super', id: '' }, own] : [own];
}

/** `user:hash` of `user:password`, as ACLs and the setting of the super user have it. */
export function digestOf(credential: string): string {
  const hash = createHash('sha1').update(credential, 'latin1').digest('base64');
  return `${credential.split(':', 1)[0] ?? ''}:${hash}`;
}

interface Scheme {
  isValid(id: string): boolean;
  /** Whether the identity of a client is the one that an ACL names. */
  matches(identity: string, id: string): boolean;
  /** Whether `auth` in an ACL stands for it: it was proved. */
  readonly isProved: boolean;
}

const equals = (identity: string, id: string): boolean => identity === id;

const schemes: ReadonlyMap<string, Scheme> = new Map<string, Scheme>([
  ['ip', { isValid: isAddressRange, matches: isInRange, isProved: false }],
  ['digest', { isValid: isDigest, matches: equals, isProved: true }],
  ['x509', { isValid: (id) => id.includes('='), matches: equals, isProved: true }],
  ['sasl', { isValid: (id) => id !== '', matches: equals, isProved: true }],
]);

/** `user:hash`: one colon, and something behind it. */
function isDigest(id: string): boolean {
  const colon = id.indexOf(':');
  return colon >= 0 && /^:[^:]+:*$/.test(id.slice(colon));
}

export function isValidId(scheme: string, id: string): boolean {
  return schemes.get(scheme)?.isValid(id) ?? false;
}

export function isProved({ scheme }: Identity): boolean {
  return schemes.get(scheme)?.isProved ?? false;
}

export function isNamedBy(identity: Identity, scheme: string, id: string): boolean {
  return identity.scheme === scheme && (schemes.get(scheme)?.matches(identity.id, id) ?? false);
}

/** The name of the user in an identity, as `whoAmI` shows it. */
export function userOf({ scheme, id }: Identity): string {
  return scheme === 'digest' ? (id.split(':', 1)[0] ?? '') : id;
}
