import { randomUUID } from 'node:crypto';
import { nodeId } from '../../../model/ids.ts';
import {
  createAuthority,
  createRequest,
  fingerprint,
  signRequest,
} from '../../../runtime/pki/authority.ts';
import type { SiteIdentity } from '../model/trust.ts';

/** A new key with its certificate. Sites know each other by fingerprints, so the authority that signs it is thrown away. */
export async function createIdentity(): Promise<SiteIdentity> {
  const clusterUuid = randomUUID();
  const node = nodeId('site');
  const { requestPem, keyPem } = await createRequest(node);
  const authority = await createAuthority(clusterUuid);
  const certificatePem = await signRequest({ authority, clusterUuid, node, requestPem });
  return { certificatePem, keyPem, fingerprint: fingerprint(certificatePem) };
}
