import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { CertificateAndKey } from './authority.ts';
import { type CertificateIdentity, parseIdentityUri } from './identity-uri.ts';
import {
  CredentialError,
  fileMark,
  readSecurely,
  secureDirectory,
  writeSecurely,
} from './secure-files.ts';

/** The certificate and key that prove the identity of a node. */
export interface NodeCredentials {
  readonly authorityPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface LoadedCredentials extends NodeCredentials {
  readonly identity: CertificateIdentity;
}

const authorityFile = 'authority.pem';
const authorityKeyFile = 'authority.key';
/** The key of a CA that this node has made, until the cluster has accepted that CA. */
const nextKeyFile = 'authority.next.key';
/** The CA that has signed the certificate of this node, once the cluster has another one. */
const issuerFile = 'node.issuer.pem';
const certificateFile = 'node.pem';
const keyFile = 'node.key';

/** Stores a node's credentials; the certificate comes last, so that half a set is seen as a missing one. */
export function storeCredentials(directory: string, credentials: NodeCredentials): void {
  secureDirectory(directory);
  rmSync(join(directory, issuerFile), { force: true });
  writeSecurely(join(directory, keyFile), credentials.keyPem, 0o600);
  writeSecurely(join(directory, authorityFile), credentials.authorityPem, 0o644);
  writeSecurely(join(directory, certificateFile), credentials.certificatePem, 0o644);
}

/** Stores the CA key beside its certificate: a node with this key can admit others. */
export function storeAuthority(directory: string, authority: CertificateAndKey): void {
  secureDirectory(directory);
  writeSecurely(join(directory, authorityKeyFile), authority.keyPem, 0o600);
  writeSecurely(join(directory, authorityFile), authority.certificatePem, 0o644);
}

/** The authority's certificate and key. Throws a `CredentialError` as `loadCredentials` does. */
export function loadAuthority(directory: string): CertificateAndKey {
  const certificatePath = join(directory, authorityFile);
  const keyPath = join(directory, authorityKeyFile);
  const keyPem = readSecurely(keyPath, 'secret');
  const certificatePem = readSecurely(certificatePath, 'public');
  const certificate = parseCertificate(certificatePath, certificatePem);
  checkKey(certificate, parseKey(keyPath, keyPem), keyPath);
  return { certificatePem, keyPem };
}

export function hasAuthorityKey(directory: string): boolean {
  return existsSync(join(directory, authorityKeyFile));
}

/** Stores the authority's key beside its certificate. Throws a `CredentialError` where it is not the key of that. */
export function storeAuthorityKey(directory: string, keyPem: string): void {
  const certificatePath = join(directory, authorityFile);
  const keyPath = join(directory, authorityKeyFile);
  const certificate = parseCertificate(certificatePath, readSecurely(certificatePath, 'public'));
  checkKey(certificate, parseKey(keyPath, keyPem), keyPath);
  writeSecurely(keyPath, keyPem, 0o600);
}

/** This node can no longer sign certificates. */
export function removeAuthorityKey(directory: string): void {
  rmSync(join(directory, authorityKeyFile), { force: true });
}

export function storeNextAuthorityKey(directory: string, keyPem: string): void {
  writeSecurely(join(directory, nextKeyFile), keyPem, 0o600);
}

/**
 * Makes this the CA of the node, with its key if this node has made it. The node can start after each step, and a
 * repetition does the rest. Returns whether the node had another CA.
 */
export function adoptAuthority(directory: string, certificatePem: string): boolean {
  const certificate = new X509Certificate(certificatePem);
  const isNew = !certificate.raw.equals(new X509Certificate(authorityCertificate(directory)).raw);
  if (isNew) {
    removeAuthorityKey(directory);
    writeSecurely(join(directory, issuerFile), issuerCertificate(directory), 0o644);
    writeSecurely(join(directory, authorityFile), certificatePem, 0o644);
  }
  const nextPath = join(directory, nextKeyFile);
  const nextPem = existsSync(nextPath) ? readSecurely(nextPath, 'secret') : undefined;
  // Another key stays: its CA may be further on in the log.
  if (nextPem !== undefined && certificate.checkPrivateKey(parseKey(nextPath, nextPem))) {
    storeAuthorityKey(directory, nextPem);
    rmSync(nextPath);
  }
  return isNew;
}

/** The CA that has admitted this node. */
export function issuerCertificate(directory: string): string {
  return readCertificate(issuerPathIn(directory));
}

function issuerPathIn(directory: string): string {
  const path = join(directory, issuerFile);
  return existsSync(path) ? path : join(directory, authorityFile);
}

/** The present CA of the cluster. */
export function authorityCertificate(directory: string): string {
  return readCertificate(join(directory, authorityFile));
}

/** Changes when the certificate or the key of the CA does. */
export function authorityMark(directory: string): string {
  return [authorityFile, authorityKeyFile].map((name) => fileMark(join(directory, name))).join();
}

function readCertificate(path: string): string {
  const pem = readSecurely(path, 'public');
  parseCertificate(path, pem);
  return pem;
}

/**
 * Loads and checks a node's credentials: no other user can read the key, key and certificate belong together, the
 * CA that admitted it has signed it, and it names a node. Its dates do not count (ADR 65). Throws a `CredentialError` otherwise.
 */
export function loadCredentials(directory: string): LoadedCredentials {
  const issuerPath = issuerPathIn(directory);
  const certificatePath = join(directory, certificateFile);
  const keyPath = join(directory, keyFile);
  const keyPem = readSecurely(keyPath, 'secret');
  const authorityPem = authorityCertificate(directory);
  const certificatePem = readSecurely(certificatePath, 'public');
  const issuer = new X509Certificate(readCertificate(issuerPath));
  const certificate = parseCertificate(certificatePath, certificatePem);
  checkKey(certificate, parseKey(keyPath, keyPem), keyPath);
  if (!certificate.verify(issuer.publicKey)) {
    const message = `${certificatePath} was not signed by ${issuerPath}`;
    throw new CredentialError('mismatch', message);
  }
  const identity = identityOf(certificate);
  if (identity === undefined) {
    throw new CredentialError('malformed', `${certificatePath} has no node name`);
  }
  return { authorityPem, certificatePem, keyPem, identity };
}

/** The identity that a certificate names: it must be its only subject alternative name. */
export function identityOf(certificate: X509Certificate): CertificateIdentity | undefined {
  const uri = uriOf(certificate);
  return uri === undefined ? undefined : parseIdentityUri(uri);
}

/** The subject alternative names without their type, if the first is a URI. The certificate may be that of a stranger. */
export function uriOf(certificate: X509Certificate): string | undefined {
  try {
    const names = certificate.subjectAltName;
    return names?.startsWith('URI:') ? names.slice(4) : undefined;
  } catch {
    return undefined; // The getter throws if the extension is malformed, which does not stop a handshake.
  }
}

function parseCertificate(path: string, pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw new CredentialError('malformed', `${path} is not a certificate`);
  }
}

function parseKey(path: string, pem: string): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch {
    throw new CredentialError('malformed', `${path} is not a private key`);
  }
}

function checkKey(certificate: X509Certificate, key: KeyObject, keyPath: string): void {
  if (certificate.checkPrivateKey(key)) return;
  throw new CredentialError(
    'mismatch',
    `${keyPath} does not match the certificate in the same directory`,
  );
}
