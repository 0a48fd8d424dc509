import type { SecureContext } from 'node:tls';
import type { TlsDemands } from '../../model/health/question.ts';
import { UserPaths } from '../user-paths/user-paths.ts';

export type Trust = TlsDemands['trusts'];

/** Where Debian, Red Hat and SUSE keep the CAs of the host. */
const systemFiles: readonly string[] = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/ca-bundle.pem',
];

/** A file of CAs is read again after this time. */
const FRESH_MS = 10_000;

interface Known {
  readonly readAt: number;
  /** Parsing the CAs of a host takes long, so it is repeated only if this hash of them has changed. */
  readonly mark: string;
  readonly context: SecureContext;
}

const contexts = new Map<string, Known>();
/** A dead file server may never answer: checks share one read. */
const reads = new Map<string, Promise<SecureContext>>();

export function isUnknownIssuer(errorCode: string): boolean {
  return /SELF_SIGNED|^UNABLE_TO/.test(errorCode);
}

/**
 * The CAs for each TLS connection to a server outside the cluster. While they are read again, a caller gets the former ones,
 * unless it `canWait`.
 */
export async function trustedContext(trusts: Trust, canWait = false): Promise<SecureContext> {
  const key = typeof trusts === 'string' ? trusts : trusts.file;
  const known = contexts.get(key);
  if (known !== undefined && (reads.has(key) || performance.now() < known.readAt + FRESH_MS))
    return known.context;
  const read = reads.get(key) ?? readContext(key, trusts).finally(() => reads.delete(key));
  reads.set(key, read);
  if (known === undefined || canWait) return await read;
  read.catch(() => contexts.delete(key));
  return known.context;
}

async function readContext(key: string, trusts: Trust): Promise<SecureContext> {
  const ca = await authoritiesOf(trusts);
  const mark = process.getBuiltinModule('node:crypto').hash('sha256', ca.join());
  const known = contexts.get(key);
  const context =
    known?.mark === mark
      ? known.context
      : process
          .getBuiltinModule('node:tls')
          .createSecureContext({ ca, allowPartialTrustChain: true });
  contexts.set(key, { readAt: performance.now(), mark, context });
  return context;
}

async function authoritiesOf(trusts: Trust): Promise<string[]> {
  const paths = new UserPaths();
  if (trusts === 'system') {
    // Node.js can read those of the host too, but only once: a new CA would need a restart.
    const first = (files: readonly string[]): Promise<string> =>
      Promise.any(files.map((file) => paths.read(file))).then(String, () => '');
    const { SSL_CERT_FILE: named } = process.env;
    const ofNode = process.getBuiltinModule('node:tls').getCACertificates();
    return [await first(systemFiles), await first(named ? [named] : []), ...ofNode];
  }
  if (typeof trusts === 'string') return [];
  const text = await paths.read(trusts.file).catch(({ code, message }: NodeJS.ErrnoException) => {
    throw new Error(`the CA file ${trusts.file} cannot be read (${code ?? message})`);
  });
  if (!text.includes('CERTIFICATE-----'))
    throw new Error(`the CA file ${trusts.file} has no certificate in PEM format`);
  return [String(text)];
}
