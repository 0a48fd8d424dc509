import type { LocalLink } from '../../../provision/local-types.ts';

/** What the command asks the witness process on this machine: one line of JSON, answered by one line. */
export type WitnessRequest =
  | ({ readonly kind: 'join' } & JoinWish)
  | { readonly kind: 'list' }
  | { readonly kind: 'leave'; readonly cluster: string };

/** A cluster to be served, and how it reaches this witness. */
export interface JoinWish {
  readonly token: string;
  /** Name of this witness in that cluster. */
  readonly node: string;
  readonly links: readonly LocalLink[];
}

export interface ClusterReport {
  readonly id: string;
  readonly cluster: string;
  readonly node: string;
  readonly links: readonly LocalLink[];
  /** Whether it is a member and votes at present. */
  readonly isVoting: boolean;
  /** Why it does not work at present. */
  readonly trouble: string | undefined;
}

export type WitnessAnswer =
  | { readonly kind: 'clusters'; readonly clusters: readonly ClusterReport[] }
  | {
      readonly kind: 'error';
      readonly code: string;
      readonly message: string;
      readonly hint: string | undefined;
    };
