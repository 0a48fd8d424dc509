import { sortedEntries } from '../../base/order.ts';
import { integerIn, textLike } from '../../model/arguments/readers.ts';
import { applied } from '../../model/outcome.ts';
import type { Section } from '../section.ts';
import { writeRequest } from '../section-request.ts';

/** A join token, kept for a while after its end, so that a node that uses it learns what is wrong. */
export interface JoinToken {
  readonly secretHash: string;
  readonly untilMs: number;
  /** The node that has joined with it: it works once. */
  readonly usedBy?: string;
  /** The history has a refusal of it already. */
  readonly isRefused?: boolean;
}

type Tokens = Map<string, JoinToken>;

/** The log entry that makes a token known. */
interface MakeToken {
  readonly kind: 'token';
  readonly id: string;
  readonly secretHash: string;
  readonly untilMs: number;
  readonly by: string;
}

/** Time after its end in which an expired token is not taken for one that never existed. */
const KEPT_MS = 86_400_000;
const LIFETIME_MAX_MS = 7 * 86_400_000;

/** Join tokens. The client keeps the secret of each; the cluster has its hash. */
export const tokens: Section<Tokens, MakeToken, readonly [string, JoinToken]> = {
  name: 'tokens',
  level: 1,
  requests: {
    'create-token': writeRequest({
      route: 'POST /v1/tokens',
      role: 'admin',
      args: {
        tokenId: { nameOf: 'token' },
        secretHash: { read: textLike('a hash in hex or base64', /^[A-Za-z0-9+/=_-]{16,128}$/) },
        lifetimeMs: { read: integerIn(1000, LIFETIME_MAX_MS, 'between a second and a week') },
      },
      means: '`done`; the token admits a new node',
      text: ({ tokenId }) => `make join token ${tokenId}`,
      write: (_state, { tokenId: id, secretHash, lifetimeMs }, { wallMs, by }) => ({
        kind: 'append',
        command: { kind: 'token', id, secretHash, untilMs: wallMs + lifetimeMs, by },
      }),
    }),
  },
  released: { kinds: ['token'], key: 'tokens', isForScheduler: false },

  empty: () => new Map(),
  apply(state, { id, secretHash, untilMs }, { atMs }) {
    for (const [other, known] of state) {
      if (known.untilMs + KEPT_MS <= atMs) state.delete(other);
    }
    state.set(id, { secretHash, untilMs });
    return applied;
  },
  save: (state) => sortedEntries(state),
  load(state, items): void {
    for (const [id, token] of items) state.set(id, token);
  },
};

/** Why no node joins with this token; undefined: it is good. */
export function tokenTrouble(token: JoinToken | undefined, atMs: number): string | undefined {
  if (token === undefined) return 'this cluster has made no such join token';
  if (token.usedBy !== undefined) {
    return `the join token was used by ${token.usedBy}: it works once`;
  }
  return token.untilMs <= atMs ? 'the join token has expired' : undefined;
}
