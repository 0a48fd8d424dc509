import type { IncomingMessage } from 'node:http';
import { type Guest, WAITING_BYTES } from '../../../../runtime/service/admission.ts';

export const BODY_MAX_BYTES: number = 1 << 20;
/** A larger body is not even read. */
const READ_MAX_BYTES = 1 << 24;

/**
 * Reads the body of a request within the memory budget of its client. `take` gets the body, or its size if that is above the
 * limit. A body that is not needed is read and dropped.
 */
export function readBody(
  request: IncomingMessage,
  guest: Guest,
  isNeeded: boolean,
  take: (body: Buffer | number) => void,
): void {
  const chunks: Buffer[] = [];
  let size = 0;
  request.on('data', (chunk: Buffer) => {
    size += chunk.length;
    // Clients read the answer only after they have sent everything.
    if (size > READ_MAX_BYTES) request.destroy();
    if (size > BODY_MAX_BYTES) return;
    if (isNeeded) chunks.push(chunk);
    // What is dropped counts too: it takes memory until the next garbage collection.
    guest.hold(WAITING_BYTES + size);
  });
  request.on('end', () => take(size > BODY_MAX_BYTES ? size : Buffer.concat(chunks.splice(0))));
}
