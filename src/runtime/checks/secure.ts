import type { Socket } from 'node:net';
import type { SecureContext, TLSSocket } from 'node:tls';
import type { TlsDemands } from '../../model/health/question.ts';
import { utcText } from '../../model/text/utc-time.ts';
import { isUnknownIssuer, type Trust, trustedContext } from '../net/trusted-context.ts';
import { type Attempt, failed, findingOf } from './attempt.ts';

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
      ...(name === undefined && trusts !== 'system'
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
  trustedContext(trusts)
    .then(shake)
    .catch((error: Error) => run.end({ kind: 'unasked', cause: 'unusable', text: error.message }));
}

function certificateProblem(stream: TLSSocket, name: string, trusts: Trust): string | undefined {
  if (trusts === 'anything' || stream.authorized) return undefined;
  const certificate = stream.getPeerX509Certificate();
  if (certificate === undefined) return 'the server has no certificate';
  const fromMs = certificate.validFromDate.getTime();
  const toMs = certificate.validToDate.getTime();
  if (toMs < Date.now()) return `certificate expired on ${utcText(toMs)}`;
  if (fromMs > Date.now()) return `certificate is not valid before ${utcText(fromMs)}`;
  if (trusts === 'dates') return undefined;
  const code = String(stream.authorizationError);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return `certificate is not for ${name}`;
  if (code === 'CERT_HAS_EXPIRED') return 'certificate of its CA has expired';
  if (isUnknownIssuer(code)) return 'certificate is not signed by a trusted CA';
  return `certificate is not trusted (${code})`;
}
