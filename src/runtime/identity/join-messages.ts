import { createHash } from 'node:crypto';
import type { MemberAddress } from '../../model/status.ts';
import type { NodeFile } from './node-file.ts';

/** The request of a new node to a member, sent once, over the join protocol. */
export interface JoinRequest {
  readonly secret: string;
  readonly node: string;
  readonly links: readonly MemberAddress[];
  readonly requestPem: string;
  /** It must not get the log in plain text. */
  readonly isSharedWitness?: true;
}

export type JoinReply =
  | {
      readonly kind: 'admitted';
      readonly by: string;
      readonly cluster: string;
      readonly certificatePem: string;
      readonly authorityPem: string;
      readonly clusterId: string;
      readonly number: number;
      /** Index of the log entry by which the cluster knows the newcomer; absent: an old member answered. */
      readonly admittedAt?: number;
      readonly seeds: NodeFile['seeds'];
      readonly secrets: NodeFile['secrets'];
      /** The wall clock of the member when it answered; absent: an old member answered. */
      readonly wallMs?: number;
    }
  | {
      readonly kind: 'refused';
      readonly code: string;
      readonly message: string;
      readonly hint: string | undefined;
    };

/**
 * The hash by which the cluster knows a token. The secret itself stays with the user. `generation`: that of the CA. A token
 * ends with its CA, because a thief of that key could pose as a member and get the secret from a new node.
 */
export function tokenMarks(
  secret: string,
  generation = 0,
): {
  readonly tokenId: string;
  readonly secretHash: string;
} {
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  const first = hash(`holdfast join ${secret}`);
  const secretHash = generation === 0 ? first : hash(`generation ${generation} ${first}`);
  return { tokenId: first.slice(0, 12), secretHash };
}
