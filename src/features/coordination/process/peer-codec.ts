import { decodeRaftMessage, encodeRaftMessage } from '../../../runtime/net/raft-codec.ts';
import type { PeerMessage } from '../core/contract.ts';

/** Beside the numbers of `raft-codec.ts`. */
const BATCH = 128;
const MEMBERS_VERSION = 129;
const VERSION_BYTES = 9;

export function encodePeerMessage(message: PeerMessage): Buffer {
  if (message.kind === 'members-version') {
    const bytes = Buffer.alloc(VERSION_BYTES, MEMBERS_VERSION);
    bytes.writeDoubleBE(message.version, 1);
    return bytes;
  }
  if (message.kind !== 'batch') return encodeRaftMessage(message);
  const bytes = Buffer.allocUnsafe(1 + message.group.length);
  bytes[0] = BATCH;
  bytes.set(message.group, 1);
  return bytes;
}

/** Undefined if these bytes are no message. Its binary parts are views of them. */
export function decodePeerMessage(bytes: Uint8Array): PeerMessage | undefined {
  if (bytes[0] === BATCH) return { kind: 'batch', group: bytes.subarray(1) };
  if (bytes[0] === MEMBERS_VERSION && bytes.length === VERSION_BYTES) {
    return { kind: 'members-version', version: Buffer.from(bytes).readDoubleBE(1) };
  }
  return decodeRaftMessage(bytes);
}
