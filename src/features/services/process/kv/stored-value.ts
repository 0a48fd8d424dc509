import type { TreeNodeData } from '../../../coordination/client/transaction.ts';
import { isSessionId } from './session-info.ts';

/** What belongs to a value in addition to its bytes. */
export interface ValueHead {
  /** A number below 2^64 in decimal digits. */
  readonly flags: string;
  /** How often the key was locked. */
  readonly locks: number;
  /** The session that holds the lock, if it has not ended meanwhile. */
  readonly session?: string | undefined;
}

export interface StoredValue extends ValueHead {
  readonly key: string;
  readonly value: Buffer;
  readonly createdAt: number;
  readonly changedAt: number;
  /** The version of the node: counts its changes. */
  readonly version: number;
}

export const newHead: ValueHead = { flags: '0', locks: 0 };

/** The head as JSON in the first line, the value behind it. */
export function valueData({ flags, locks, session }: ValueHead, value: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${JSON.stringify({ flags, locks, session })}\n`), value]);
}

export function storedValue(key: string, { data, stat }: TreeNodeData): StoredValue {
  const bytes = data ?? Buffer.alloc(0);
  const headEnd = bytes.indexOf('\n');
  return {
    ...readHead(bytes.toString('utf8', 0, Math.max(0, headEnd))),
    key,
    value: bytes.subarray(headEnd + 1),
    createdAt: stat.czxid,
    changedAt: stat.mzxid,
    version: stat.version,
  };
}

/** Other clients of the coordination service can write anything here. */
function readHead(text: string): ValueHead {
  let head: Partial<ValueHead> | null;
  try {
    head = JSON.parse(text) as Partial<ValueHead> | null;
  } catch {
    return newHead;
  }
  const { flags, locks, session } = head ?? {};
  return {
    flags:
      typeof flags === 'string' && /^\d{1,20}$/.test(flags) ? String(BigInt(flags)) : newHead.flags,
    locks: Number.isSafeInteger(locks) ? Number(locks) : newHead.locks,
    session: typeof session === 'string' && isSessionId(session) ? session : undefined,
  };
}
