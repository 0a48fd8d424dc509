import type { NodeId } from '../model/ids.ts';
import { type TwoNodeLack, twoNodeLackText } from '../model/quorum/two-node.ts';

/** What the two-node mode means for the asked node at this moment. */
export interface TwoNodeReport {
  /** The other node; undefined while there are not two. */
  readonly peer: NodeId | undefined;
  /** Whether this node goes on when the other one is lost, or does so already. */
  readonly mayGoAlone: boolean;
  readonly why: TwoNodeWhy;
}

export type TwoNodeWhy =
  /** Something is missing for the mode. */
  | { readonly kind: 'lack'; readonly lack: TwoNodeLack }
  /** This node is the only voter: nothing is left to be decided. */
  | { readonly kind: 'alone' }
  /** The other one is the only voter, or becomes a voter only now. */
  | { readonly kind: 'no-vote' }
  /** This node holds the other's pledge. */
  | { readonly kind: 'pledged' }
  /** This node has not heard the other one's pledge since it started. */
  | { readonly kind: 'no-pledge' }
  /** This node lets the other one fence first. */
  | { readonly kind: 'delays' }
  | { readonly kind: 'fencing'; readonly said: string | undefined }
  /** This node was alone before it started, and waits until it hears that the other one is not. */
  | { readonly kind: 'waits' }
  /** The other one has gone on alone without this node's history. */
  | { readonly kind: 'other-history' };

/** The sentence of it. */
export function twoNodeText({ peer, why }: TwoNodeReport): string {
  const other = peer ?? 'the other node';
  switch (why.kind) {
    case 'lack':
      return twoNodeLackText(why.lack);
    case 'alone':
      return `${other} has no vote now`;
    case 'no-vote':
      return `only ${other} has a vote until this node has caught up`;
    case 'pledged':
      return `after a fence device has confirmed that ${other} is off`;
    case 'no-pledge':
      return `it has had no contact with ${other} since it started, and ${other} may have continued alone`;
    case 'delays':
      return `no contact with ${other}, which may run more important resources, so ${other} gets a head start in fencing`;
    case 'fencing':
      return `${other} is being fenced${why.said === undefined ? '' : `; ${why.said}`}`;
    case 'waits':
      return `it ran alone before its restart, and waits for ${other}, which may have continued alone (holdfast quorum override)`;
    case 'other-history':
      return `split brain: ${other} continued alone and lacks changes of this node; one of them must be removed and join again`;
  }
}
