import { loadCredentials, type NodeCredentials } from '../../../runtime/pki/node-credentials.ts';
import type { CoordinationClients, CoordinationFile } from '../model.ts';

export interface TlsMaterial {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}

/** The certificate of this server, for other servers. Throws a `CredentialError` or an error of `node:fs`. */
export function ownCredentials(file: CoordinationFile): NodeCredentials {
  return file.credentials ?? loadCredentials(file.credentialsDirectory);
}

/** What clients with TLS see: the configured certificate, or that of this server. */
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
