import { SiteClient } from './host/site-client.ts';
import { JOIN_TOPIC, reasonOf, SiteRefusal } from './host/site-wire.ts';
import type { SiteToken, TrustedSite } from './model/trust.ts';
import { addressesOf, type SiteConfig } from './model.ts';

const JOIN_MS = 30_000;

export interface JoinFailure {
  /** The other site has answered, and has refused the token. */
  readonly isRefused: boolean;
  readonly reason: string;
}

/** Shows a token to the site that made it, which then accepts the certificate of this one. Undefined: it has worked. */
export async function showToken(
  other: SiteConfig,
  { fingerprint, secret }: SiteToken,
  own: TrustedSite,
): Promise<JoinFailure | undefined> {
  const client = new SiteClient({
    addresses: addressesOf(other),
    fingerprint,
    identity: undefined,
  });
  try {
    await client.ask(JOIN_TOPIC, { ...own, secret }, JOIN_MS);
    return undefined;
  } catch (error) {
    return { isRefused: error instanceof SiteRefusal, reason: reasonOf(error) };
  } finally {
    client.close();
  }
}
