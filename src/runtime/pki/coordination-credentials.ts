import { createPrivateKey, type KeyObject, sign, verify, X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import type { CertificateAndKey } from './authority.ts';
import { authorityMark, loadCredentials, type NodeCredentials, uriOf } from './node-credentials.ts';
import { fileMark, readSecurely, writeSecurely } from './secure-files.ts';

/** Certificate and key in one file, so that they are replaced together. */
const file = 'coordination.pem';
const uriPattern = /^holdfast-coordination:([\w-]+)\/([\w-]+)$/;

/**
 * The one subject alternative name of a coordination process: the certificate of its node, and the node's signature of the
 * key of the process. So it counts for as long as the certificate of the node does, and the CA key alone cannot make
 * one. No agent of any version takes it for the name of a node.
 */
export function coordinationUri(ofNode: CertificateAndKey, publicKey: KeyObject): string {
  const certificate = new X509Certificate(ofNode.certificatePem).raw;
  const signature = sign('sha256', signedPart(publicKey), ofNode.keyPem);
  return `holdfast-coordination:${certificate.toString('base64url')}/${signature.toString('base64url')}`;
}

/** The certificate of the node that has made this name for this key; undefined if none has. */
export function nodeBehindUri(uri: string, publicKey: KeyObject): X509Certificate | undefined {
  const [, certificate, signature] = uriPattern.exec(uri) ?? [];
  if (certificate === undefined || signature === undefined) return undefined;
  try {
    const ofNode = new X509Certificate(Buffer.from(certificate, 'base64url'));
    const bytes = Buffer.from(signature, 'base64url');
    return verify('sha256', signedPart(publicKey), ofNode.publicKey, bytes) ? ofNode : undefined;
  } catch {
    return undefined;
  }
}

/** The same for the name and key in the certificate of a coordination process. */
export function nodeBehind(certificate: X509Certificate): X509Certificate | undefined {
  const uri = uriOf(certificate);
  return uri === undefined ? undefined : nodeBehindUri(uri, certificate.publicKey);
}

function signedPart(publicKey: KeyObject): Buffer {
  const key = publicKey.export({ format: 'der', type: 'spki' });
  return Buffer.concat([Buffer.from('holdfast coordination key '), key]);
}

export function storeCoordinationCredentials(directory: string, own: CertificateAndKey): void {
  const text = `${own.certificatePem.trimEnd()}\n${own.keyPem}`;
  writeSecurely(join(directory, file), text, 0o600);
}

/** Undefined if there are none, or none that belong to the present certificate of this node: then it gets new ones. */
export function coordinationCredentials(directory: string): NodeCredentials | undefined {
  try {
    const text = readSecurely(join(directory, file), 'secret');
    const certificate = new X509Certificate(text);
    const key = createPrivateKey(text);
    const { authorityPem, certificatePem } = loadCredentials(directory);
    const isOwn =
      nodeBehind(certificate)?.raw.equals(new X509Certificate(certificatePem).raw) === true &&
      certificate.checkPrivateKey(key);
    const keyPem = key.export({ format: 'pem', type: 'pkcs8' }).toString();
    return isOwn ? { authorityPem, certificatePem: certificate.toString(), keyPem } : undefined;
  } catch {
    return undefined;
  }
}

/** Other servers also accept the certificate of a former CA, but clients do not. */
export function isOfPresentAuthority({ authorityPem, certificatePem }: NodeCredentials): boolean {
  return new X509Certificate(certificatePem).verify(new X509Certificate(authorityPem).publicKey);
}

/** Changes when `coordinationCredentials` may. */
export function coordinationMark(directory: string): string {
  return `${authorityMark(directory)},${fileMark(join(directory, file))}`;
}
