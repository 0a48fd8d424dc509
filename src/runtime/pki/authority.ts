import {
  createPrivateKey,
  type KeyObject,
  randomBytes,
  webcrypto,
  X509Certificate,
} from 'node:crypto';
import type * as x509 from '@peculiar/x509';
import type { NodeId } from '../../model/ids.ts';
import { identityUri } from './identity-uri.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const signingAlgorithm = { name: 'ECDSA', hash: 'SHA-256' } as const;

export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/**
 * Valid by every clock, also for older nodes and other programs, which check dates (ADR 65). The end is the date that RFC
 * 5280 reserves for "no expiration".
 */
const always: Validity = { notBefore: new Date(0), notAfter: new Date('9999-12-31T23:59:59Z') };

export interface CertificateAndKey {
  readonly certificatePem: string;
  /** PKCS#8. */
  readonly keyPem: string;
}

export interface RequestAndKey {
  readonly requestPem: string;
  /** PKCS#8. It never leaves the node. */
  readonly keyPem: string;
}

/** A request that is no proper one: its sender is refused. */
export class RequestError extends Error {
  override readonly name = 'RequestError';
}

/** The library costs 170 ms to load and is needed only to make certificates. */
async function library(): Promise<typeof x509> {
  await import('reflect-metadata');
  const loaded = await import('@peculiar/x509');
  loaded.cryptoProvider.set(webcrypto);
  return loaded;
}

/** The first CA of a cluster. */
export function createAuthority(
  clusterUuid: string,
  validity: Validity = always,
): Promise<CertificateAndKey> {
  return makeAuthority(clusterUuid, 0, validity);
}

/** A CA that replaces another one. Its name has its generation, so that a node knows that without the log. */
export function createLaterAuthority(
  clusterUuid: string,
  generation: number,
): Promise<CertificateAndKey> {
  return makeAuthority(clusterUuid, generation, always);
}

/** The cluster and generation in the name of a CA, as `X509Certificate` prints it. */
export function parseAuthorityName(
  name: string | undefined,
): { readonly clusterUuid: string; readonly generation: number } | undefined {
  const [, clusterUuid, generation = 0] =
    /^CN=holdfast cluster (\S+)(?:\nOU=generation (\d+))?$/.exec(name ?? '') ?? [];
  return clusterUuid === undefined ? undefined : { clusterUuid, generation: Number(generation) };
}

/** 0 for the first CA of a cluster. */
export function generationOf(authorityPem: string): number {
  return parseAuthorityName(new X509Certificate(authorityPem).subject)?.generation ?? 0;
}

async function makeAuthority(
  clusterUuid: string,
  generation: number,
  validity: Validity,
): Promise<CertificateAndKey> {
  const lib = await library();
  const isLater = generation > 0;
  const { keyCertSign, digitalSignature } = lib.KeyUsageFlags;
  const keys = await generateKeys();
  const certificate = await lib.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: [
      { CN: [`holdfast cluster ${clusterUuid}`] },
      ...(isLater ? [{ OU: [`generation ${generation}`] }] : []),
    ],
    ...validity,
    signingAlgorithm,
    keys,
    extensions: [
      new lib.BasicConstraintsExtension(true, 0, true),
      // A later CA also signs the handshake with a new node.
      new lib.KeyUsagesExtension(keyCertSign | (isLater ? digitalSignature : 0), true),
      await lib.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certificatePem: certificate.toString('pem'), keyPem: await privatePem(keys) };
}

/** A key for both ends of TLS that no authority has signed: its peers must know the certificate itself. */
export async function createSelfSigned(name: string): Promise<CertificateAndKey> {
  const lib = await library();
  const keys = await generateKeys();
  const certificate = await lib.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: [{ CN: [name] }],
    ...always,
    signingAlgorithm,
    keys,
    extensions: [new lib.BasicConstraintsExtension(false, undefined, true)],
  });
  return { certificatePem: certificate.toString('pem'), keyPem: await privatePem(keys) };
}

export async function createRequest(node: NodeId): Promise<RequestAndKey> {
  const lib = await library();
  const keys = await generateKeys();
  const request = await lib.Pkcs10CertificateRequestGenerator.create({
    name: [{ CN: [node] }],
    keys,
    signingAlgorithm,
  });
  return { requestPem: request.toString('pem'), keyPem: await privatePem(keys) };
}

export interface Signing {
  readonly authority: CertificateAndKey;
  readonly clusterUuid: string;
  /** The owner of the certificate, as the cluster decided. The name in the request is ignored. */
  readonly node: NodeId;
  readonly requestPem: string;
  /** Default: always. */
  readonly validity?: Validity;
}

/** Signs a newcomer's key. Throws a `RequestError` where the request is not one, or not of a P-256 key. */
export async function signRequest(signing: Signing): Promise<string> {
  const lib = await library();
  const publicKey = await requestedKey(lib, signing.requestPem);
  return await sign(signing, identityUri(signing), publicKey);
}

/** Signs the key of the coordination process on a node. `uri`: its name, which the caller has checked. */
export async function signCoordinationKey(
  signing: Pick<Signing, 'authority' | 'node'>,
  uri: string,
  key: KeyObject,
): Promise<string> {
  const der = key.export({ format: 'der', type: 'spki' });
  const publicKey = await webcrypto.subtle.importKey('spki', der, algorithm, true, ['verify']);
  return await sign(signing, uri, publicKey);
}

async function sign(
  signing: Pick<Signing, 'authority' | 'node' | 'validity'>,
  uri: string,
  publicKey: webcrypto.CryptoKey,
): Promise<string> {
  const lib = await library();
  const issuer = new lib.X509Certificate(signing.authority.certificatePem);
  const certificate = await lib.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: [{ CN: [signing.node] }],
    issuer: issuer.subjectName,
    ...(signing.validity ?? always),
    signingAlgorithm,
    publicKey,
    signingKey: await signingKey(signing.authority.keyPem),
    extensions: [
      new lib.BasicConstraintsExtension(false, undefined, true),
      new lib.KeyUsagesExtension(lib.KeyUsageFlags.digitalSignature, true),
      new lib.ExtendedKeyUsageExtension([
        lib.ExtendedKeyUsage.serverAuth,
        lib.ExtendedKeyUsage.clientAuth,
      ]),
      new lib.SubjectAlternativeNameExtension([{ type: 'url', value: uri }]),
      await lib.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return certificate.toString('pem');
}

/** SHA-256 of a certificate (DER), as 64 hexadecimal digits. */
export function fingerprint(certificatePem: string): string {
  return new X509Certificate(certificatePem).fingerprint256.replaceAll(':', '').toLowerCase();
}

/** A request for a P-256 key has less than 500 characters. */
const requestPattern =
  /^-----BEGIN CERTIFICATE REQUEST-----([A-Za-z\d+/=\s]{1,2000})-----END CERTIFICATE REQUEST-----\s*$/;
const SEQUENCE_TAG = 0x30;

/**
 * A request needs no valid token to get here, and the library can take exponential time to read PEM. So it gets only DER with the
 * right first byte: it would read other bytes as PEM.
 */
function requestBytes(requestPem: string): Uint8Array<ArrayBuffer> {
  const bytes = Buffer.from(requestPattern.exec(requestPem)?.[1] ?? '', 'base64');
  if (bytes[0] !== SEQUENCE_TAG) throw new RangeError('no request in PEM');
  return new Uint8Array(bytes);
}

async function requestedKey(lib: typeof x509, requestPem: string): Promise<webcrypto.CryptoKey> {
  try {
    const request = new lib.Pkcs10CertificateRequest(requestBytes(requestPem));
    const key = await request.publicKey.export(algorithm, ['verify']);
    if (await request.verify()) return key;
  } catch {
    // Not a request, or another kind of key: the same answer.
  }
  throw new RequestError('this is not a valid certificate request for a P-256 key');
}

function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(algorithm, true, [
    'sign',
    'verify',
  ]) as Promise<webcrypto.CryptoKeyPair>;
}

async function privatePem(keys: webcrypto.CryptoKeyPair): Promise<string> {
  const der = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey);
  return createPrivateKey({ key: Buffer.from(der), format: 'der', type: 'pkcs8' })
    .export({ format: 'pem', type: 'pkcs8' })
    .toString();
}

function signingKey(keyPem: string): Promise<webcrypto.CryptoKey> {
  const der = createPrivateKey(keyPem).export({ format: 'der', type: 'pkcs8' });
  return webcrypto.subtle.importKey('pkcs8', der, algorithm, false, [
    'sign',
  ]) as Promise<webcrypto.CryptoKey>;
}

/** 16 random bytes, positive. */
function serialNumber(): string {
  const bytes = randomBytes(16);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString('hex');
}
