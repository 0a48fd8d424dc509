import type { Socket } from 'node:net';
import type { SecureContext, TLSSocket } from 'node:tls';
import type { TlsDemands } from '../../model/health/question.ts';
import { utcText } from '../../model/utc-time.ts';
import { UserPaths } from '../user-paths/user-paths.ts';
import { type Attempt, failed, findingOf } from './attempt.ts';

type Trust = TlsDemands['trusts'];

/** Where Debian, Red Hat and SUSE keep the CAs of the host. */
const systemFiles: readonly string[] = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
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

/** Begins TLS on a connection, and continues if the certificate is as demanded. No session is resumed: that would hide it. */
export function secure(
  socket: Socket,
  host: string,
  demands: TlsDemands,
  run: Attempt,
  secured: (stream: TLSSocket) => void,
): void {
  const { name, trusts } = demands;
  const shake = (secureContext: SecureContext): void => {
    if (socket.destroyed) return;
    const stream = process.getBuiltinModule('node:tls').connect({
      socket,
      host,
      secureContext,
      servername: name ?? '',
      rejectUnauthorized: false,
      ...(name === undefined && trusts !== 'built-in'
        ? { checkServerIdentity: () => undefined }
        : {}),
    });
    // Otherwise it would close its side in order, and the server would keep the connection in TIME_WAIT.
    stream.allowHalfOpen = true;
    stream.on('error', (error) => run.end(findingOf(error)));
    stream.once('secureConnect', () => {
      const problem = certificateProblem(stream, name ?? host, trusts);
      if (problem === undefined) secured(stream);
      else run.end(failed('certificate', problem));
    });
  };
  contextOf(trusts)
    .then(shake)
    .catch((error: Error) => run.end({ kind: 'unasked', cause: 'unusable', text: error.message }));
}

function certificateProblem(stream: TLSSocket, name: string, trusts: Trust): string | undefined {
  if (trusts === 'anything' || stream.authorized) return undefined;
  const certificate = stream.getPeerX509Certificate();
  if (certificate === undefined) return 'the server has no certificate';
  const [fromMs, toMs] = [certificate.validFromDate.getTime(), certificate.validToDate.getTime()];
  if (toMs < Date.now()) return `certificate expired on ${utcText(toMs)}`;
  if (fromMs > Date.now()) return `certificate is not valid before ${utcText(fromMs)}`;
  if (trusts === 'dates') return undefined;
  const code = String(stream.authorizationError);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return `certificate is not for ${name}`;
  if (code === 'CERT_HAS_EXPIRED') return 'certificate of its CA has expired';
  if (/SELF_SIGNED|^UNABLE_TO/.test(code)) return 'certificate is not signed by a trusted CA';
  return `certificate is not trusted (${code})`;
}

async function contextOf(trusts: Trust): Promise<SecureContext> {
  const key = typeof trusts === 'string' ? trusts : trusts.file;
  const known = contexts.get(key);
  if (known !== undefined && (reads.has(key) || performance.now() < known.readAt + FRESH_MS))
    return known.context;
  const read = reads.get(key) ?? readContext(key, trusts).finally(() => reads.delete(key));
  reads.set(key, read);
  if (known === undefined) return await read;
  read.catch(() => contexts.delete(key));
  return known.context;
}

async function readContext(key: string, trusts: Trust): Promise<SecureContext> {
  const ca = await authoritiesOf(trusts);
  const mark = ca === undefined ? '' : process.getBuiltinModule('node:crypto').hash('sha256', ca);
  const known = contexts.get(key);
  const options = ca === undefined ? {} : { ca, allowPartialTrustChain: true };
  const context =
    known?.mark === mark
      ? known.context
      : process.getBuiltinModule('node:tls').createSecureContext(options);
  contexts.set(key, { readAt: performance.now(), mark, context });
  return context;
}

/** Undefined: those of Node.js. */
async function authoritiesOf(trusts: Trust): Promise<Buffer | undefined> {
  if (trusts === 'built-in') return undefined;
  const paths = new UserPaths();
  if (trusts === 'system')
    return await Promise.any(systemFiles.map((file) => paths.read(file))).catch(() => undefined);
  if (typeof trusts === 'string') return Buffer.alloc(0);
  const text = await paths.read(trusts.file).catch(({ code, message }: NodeJS.ErrnoException) => {
    throw new Error(`the CA file ${trusts.file} cannot be read (${code ?? message})`);
  });
  if (!text.includes('CERTIFICATE-----'))
    throw new Error(`the CA file ${trusts.file} has no certificate in PEM format`);
  return text;
}
