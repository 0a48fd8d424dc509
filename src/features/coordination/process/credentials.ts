import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadCredentials, type NodeCredentials } from '../../../runtime/pki/node-credentials.ts';
import type { CoordinationClients, CoordinationFile } from '../model.ts';

export interface TlsMaterial {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}

/** The certificate of this node, for other servers. Throws a `CredentialError` or an error of `node:fs`. */
export function ownCredentials({ credentialsDirectory }: CoordinationFile): NodeCredentials {
  const bySystemd = process.env.CREDENTIALS_DIRECTORY;
  if (bySystemd === undefined) return loadCredentials(credentialsDirectory);
  // Only this process can read them, but their access list looks like a mode that is too open.
  const read = (name: string): string => readFileSync(join(bySystemd, name), 'utf8');
  return {
    authorityPem: read('authority.pem'),
    certificatePem: read('node.pem'),
    keyPem: read('node.key'),
  };
}

/** What clients with TLS see: the configured certificate, or that of the node. */
export function clientTls(
  { certificate, key, authority }: NonNullable<CoordinationClients['tls']>,
  file: CoordinationFile,
): TlsMaterial {
  if (certificate !== undefined && key !== undefined && authority !== undefined) {
    return { certificate, key, authority };
  }
  const own = ownCredentials(file);
  return {
    certificate: certificate ?? own.certificatePem,
    key: key ?? own.keyPem,
    authority: authority ?? own.authorityPem,
  };
}
