import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';

/*
 * Sites ask each other with `POST /TOPIC` over TLS 1.3. Question and answer are JSON. A status other than 200 comes with
 * the reason as a JSON text.
 */

export const QUESTION_BYTES_MAX: number = 256 << 10;
export const ANSWER_BYTES_MAX: number = 16 << 20;
/** The only topic for which a site needs no certificate. */
export const JOIN_TOPIC = 'join';

/** The other site has answered, and the answer is no: another of its nodes would say the same. */
export class SiteRefusal extends Error {
  override readonly name = 'SiteRefusal';
}

export function peerFingerprint(socket: TLSSocket): string | undefined {
  return socket.getPeerX509Certificate()?.fingerprint256.replaceAll(':', '').toLowerCase();
}

export async function readJson(message: IncomingMessage, maxBytes: number): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of message as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new RangeError(`the message is larger than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString('utf8'));
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
