import { sortedEntries } from '../../base/order.ts';
import { integerIn, textLike } from '../../model/arguments/readers.ts';
import { applied } from '../../model/outcome.ts';
import { TOKEN_USES_MAX, tokenUsesRefusal } from '../../model/security/token-uses.ts';
import type { Section } from '../section.ts';
import { writeRequest } from '../section-request.ts';

/** A join token, kept for a while after its end, so that a node that uses it learns what is wrong. */
export interface JoinToken {
  readonly secretHash: string;
  readonly untilMs: number;
  /** Number of nodes that it admits; absent: one. */
  readonly uses?: number;
  /** Number of nodes that have joined with it, while it admits more. */
  readonly used?: number;
  /** The node that has used it up. */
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
  readonly uses?: number;
  readonly by: string;
}

/** Time after its end in which an expired token is not taken for one that never existed. */
const KEPT_MS = 86_400_000;
const LIFETIME_MAX_MS = 7 * 86_400_000;

/** Join tokens. The client keeps the secret of each; the cluster has its hash. */
export const tokens: Section<Tokens, MakeToken, readonly [string, JoinToken]> = {
  name: 'tokens',
  level: 1,
  timeKeys: ['untilMs'],
  requests: {
    'create-token': writeRequest({
      route: 'POST /v1/tokens',
      role: 'admin',
      args: {
        tokenId: { nameOf: 'token' },
        secretHash: { read: textLike('a hash in hex or base64', /^[A-Za-z0-9+/=_-]{16,128}$/) },
        lifetimeMs: { read: integerIn(1000, LIFETIME_MAX_MS, 'between a second and a week') },
        uses: {
          whole: [1, TOKEN_USES_MAX],
          optional: true,
          means: 'number of nodes that it admits; without it, one',
        },
      },
      means: '`done`; the token admits a new node',
      text: ({ tokenId, uses = 1 }) =>
        `make join token ${tokenId}${uses === 1 ? '' : ` for ${uses} nodes`}`,
      write(_state, { tokenId: id, secretHash, lifetimeMs, uses = 1 }, { wallMs, by, level }) {
        const refusal = tokenUsesRefusal(uses, level);
        if (refusal !== undefined) return { kind: 'refuse', code: 'conflict', ...refusal };
        const token = { id, secretHash, untilMs: wallMs + lifetimeMs, ...(uses > 1 && { uses }) };
        return { kind: 'append', command: { kind: 'token', ...token, by } };
      },
    }),
  },
  released: { kinds: ['token'], key: 'tokens', isForScheduler: false },

  empty: () => new Map(),
  apply(state, { id, secretHash, untilMs, uses }, { atMs }) {
    for (const [other, known] of state) {
      if (known.untilMs + KEPT_MS <= atMs) state.delete(other);
    }
    state.set(id, { secretHash, untilMs, ...(uses !== undefined && { uses }) });
    return applied;
  },
  save: (state) => sortedEntries(state),
  load(state, items): void {
    for (const [id, token] of items) state.set(id, token);
  },
};

/** The token after a node has joined with it. */
export function afterJoin({ used = 0, ...token }: JoinToken, node: string): JoinToken {
  return used + 1 < (token.uses ?? 1) ? { ...token, used: used + 1 } : { ...token, usedBy: node };
}

/** Why no node joins with this token; undefined: it is good. */
export function tokenTrouble(token: JoinToken | undefined, atMs: number): string | undefined {
  if (token === undefined) return 'this cluster has made no such join token';
  if (token.usedBy !== undefined) {
    return token.uses === undefined
      ? `the join token was used by ${token.usedBy}: it works once`
      : `the join token was used by ${token.uses} nodes, last by ${token.usedBy}: it admits no more`;
  }
  return token.untilMs <= atMs ? 'the join token has expired' : undefined;
}
