import { createHash } from 'node:crypto';

/** The key with which all nodes of a site speak for it. It opens nothing inside any cluster. */
export interface SiteIdentity {
  readonly certificatePem: string;
  readonly keyPem: string;
  /** SHA-256 of the certificate, hexadecimal. */
  readonly fingerprint: string;
}

/** Another site, and the only certificate that counts for it. */
export interface TrustedSite {
  readonly site: string;
  readonly fingerprint: string;
}

/** Lets one site join, once. */
export interface Invitation {
  readonly site: string;
  readonly secretHash: string;
  /** Wall clock. */
  readonly untilMs: number;
}

/** What a person carries from the inviting site to the joining one. */
export interface SiteToken {
  readonly fingerprint: string;
  /** 32 hexadecimal digits. */
  readonly secret: string;
}

/** What the joining site sends. */
export interface JoinRequest extends TrustedSite {
  readonly secret: string;
}

export const INVITATION_MS = 3_600_000;
export const BAD_TOKEN = 'the token is used, has expired, or was made for another site';

export function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

export function isFingerprint(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);
}

export function isInvited(
  invitation: Invitation | undefined,
  secretHash: string,
  wallMs: number,
): boolean {
  return invitation?.secretHash === secretHash && wallMs < invitation.untilMs;
}

const PREFIX = 'hfs1.';

export function siteTokenText({ fingerprint, secret }: SiteToken): string {
  const hex = fingerprint + secret;
  return PREFIX + Buffer.from(hex + hashOf(hex).slice(0, 6), 'hex').toString('base64url');
}

/** A text says what is wrong with it. White space is ignored. */
export function readSiteToken(text: string): SiteToken | string {
  const packed = text.replace(/\s+/g, '');
  if (!packed.startsWith(PREFIX)) return `this is no token of a site, which begins with ${PREFIX}`;
  const hex = Buffer.from(packed.slice(PREFIX.length), 'base64url').toString('hex');
  const token = { fingerprint: hex.slice(0, 64), secret: hex.slice(64, 96) };
  const isWhole = token.secret.length === 32 && siteTokenText(token) === packed;
  return isWhole ? token : 'the token is mistyped or incomplete: copy the whole line again';
}
