import type { TreeNodeData } from '../../../coordination/client/transaction.ts';

/** What a client has said of its session. */
export interface SessionRequest {
  readonly name: string;
  readonly node: string;
  /** The session ends when one of these checks of its node is critical. */
  readonly checks: readonly string[];
  readonly lockDelayMs: number;
  /** What becomes of its keys when it ends. */
  readonly behavior: 'release' | 'delete';
  /** Undefined: it needs no renewal. The text is the one that the client has sent. */
  readonly ttl: { readonly text: string; readonly ms: number } | undefined;
}

export interface SessionInfo extends SessionRequest {
  readonly id: string;
  readonly createdAt: number;
}

const nothing: SessionRequest = {
  name: '',
  node: '',
  checks: [],
  lockDelayMs: 0,
  behavior: 'release',
  ttl: undefined,
};

export function sessionData(session: SessionRequest): Buffer {
  return Buffer.from(JSON.stringify(session));
}

export function readSession(id: string, { data, stat }: TreeNodeData): SessionInfo {
  let found: Partial<SessionRequest> = {};
  try {
    found = JSON.parse(data?.toString() ?? '{}') as Partial<SessionRequest>;
  } catch {
    // Another client of the coordination service has written this: the session has no settings.
  }
  return { ...nothing, ...found, id, createdAt: stat.czxid };
}

/** Only these are names of nodes: a client may send any text. */
export function isSessionId(text: string): boolean {
  return /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(text);
}
