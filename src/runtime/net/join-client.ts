import type { X509Certificate } from 'node:crypto';
import { connect, type TLSSocket } from 'node:tls';
import type { JoinAddress } from '../pki/join-token.ts';
import { identityOf } from '../pki/node-credentials.ts';
import { encodeFrame, FrameReader, parseBody } from './frames.ts';
import { fingerprintOf } from './peer-certificate.ts';
import { frameType, joinMs, joinProtocol, joinReplyBytesMax } from './stream-contract.ts';

export type JoinProblem =
  | 'unreachable'
  /** It closed the connection before the handshake, as a member does that has no free place. The request was not sent. */
  | 'busy'
  /** The host that answers is not a member of the cluster that the token is for. */
  | 'wrong-authority'
  /** The node closed the connection or sent something else before its reply. */
  | 'no-reply';

/** A member could not be asked. */
export class JoinError extends Error {
  override readonly name = 'JoinError';
  readonly kind: JoinProblem;

  constructor(kind: JoinProblem, message: string) {
    super(message);
    this.kind = kind;
  }
}

/**
 * Asks one member to let this machine join, and resolves with its reply. The member must show a certificate that was
 * signed by the authority with this fingerprint (of the token) before anything is said. Rejects with a `JoinError`.
 */
export function requestJoin(
  address: JoinAddress,
  authority: string,
  request: unknown,
): Promise<unknown> {
  const place = `${address.host} port ${address.port}`;
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: address.host,
      port: address.port,
      minVersion: 'TLSv1.3',
      ALPNProtocols: [joinProtocol],
      rejectUnauthorized: false, // The authority is known by its fingerprint only; see below.
      checkServerIdentity: () => undefined,
    });
    let connected = false;
    const fail = (kind: JoinProblem, why: string): void => {
      clearTimeout(timer);
      reject(new JoinError(kind, `${place}: ${why}`));
      // The handshake is completed, so that the other end sees that there was a client.
      if (connected) socket.destroySoon();
      else socket.destroy();
    };
    const reader = new FrameReader(joinReplyBytesMax, (type, body) => {
      const reply = type === frameType.joinReply ? parseBody(body) : undefined;
      if (reply === undefined) fail('no-reply', 'malformed answer');
      else resolve(reply);
      clearTimeout(timer);
      socket.destroy();
    });
    const timer = setTimeout(() => fail('no-reply', `no answer within ${joinMs / 1000} s`), joinMs);
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      const isClosed = code === 'ECONNRESET' || code === 'EPIPE';
      fail(connected ? 'no-reply' : isClosed ? 'busy' : 'unreachable', message);
    });
    socket.on('close', () => fail('no-reply', 'it closed the connection without an answer'));
    socket.on('data', (chunk: Buffer) => {
      if (!reader.push(chunk)) fail('no-reply', 'the answer is too long');
    });
    socket.on('secureConnect', () => {
      connected = true;
      if (signedBy(socket, authority)) {
        socket.write(encodeFrame(frameType.joinRequest, JSON.stringify(request)));
      } else {
        fail(
          'wrong-authority',
          'it is not a member of the cluster of this token, or the cluster has a new CA',
        );
      }
    });
  });
}

/** Whether the certificate is that of the authority which the token names, or that of a member which it has signed. */
function signedBy(socket: TLSSocket, authority: string): boolean {
  const certificate = socket.getPeerX509Certificate();
  if (certificate !== undefined && fingerprintOf(certificate) === authority) return true;
  const issuer: X509Certificate | undefined = certificate?.issuerCertificate;
  if (certificate === undefined || issuer === undefined) return false;
  const shown = fingerprintOf(issuer);
  const isNode = identityOf(certificate) !== undefined;
  return isNode && shown === authority && certificate.verify(issuer.publicKey);
}
