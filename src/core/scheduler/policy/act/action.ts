import type { Reason } from '../../../../model/reason.ts';
import type { Colocation } from '../constrain/constraints.ts';
import type { Node, Resource } from '../read/cluster.ts';

/** One action of the graph: a real one, or a pseudo action that only marks a point in the order. */
export interface Action {
  readonly index: number;
  readonly task: string;
  readonly resource: Resource | undefined;
  node: Node | undefined;
  isOptional: boolean;
  isRunnable: boolean;
  /** The action would be required if it were possible. */
  isWanted: boolean;
  isPseudo: boolean;
  isMigration: boolean;
  isDangling: boolean;
  needs: 'nothing' | 'quorum' | 'fencing';
  /** Runnable as soon as this many of those before it are; 0: not of this kind. */
  least: number;
  runnableBefore: number;
  readonly before: Link[];
  readonly after: Link[];
  readonly fence: 'on' | 'off' | 'reboot' | undefined;
  isQueued: boolean;
  /** Why it is required. */
  cause: Cause | undefined;
  /** Why it is impossible. */
  obstacle: Cause | undefined;
}

export interface Link {
  readonly first: Action;
  readonly then: Action;
  /** As it was tied; what it still does is in `effects`. */
  readonly given: number;
  effects: number;
  /** The rule in the configuration. */
  readonly rule: string | undefined;
}

export type Cause =
  | { readonly kind: 'reason'; readonly reason: Reason }
  | { readonly kind: 'link'; readonly link: Link; readonly by: Action }
  | { readonly kind: 'colocation'; readonly colocation: Colocation; readonly by: Action };

/** Orders two actions; false if the same ordering already exists. */
export function orderActions(
  first: Action,
  then: Action,
  what: number,
  rule?: string | undefined,
): boolean {
  if (what === 0 || first === then) return false;
  if (isTied(first, then, what)) return false;
  const link: Link = { first, then, given: what, effects: what, rule };
  first.after.push(link);
  then.before.push(link);
  return true;
}

function isTied(first: Action, then: Action, what: number): boolean {
  if (first.after.length <= then.before.length) {
    for (const link of first.after) {
      if (link.then === then && (link.given & what) !== 0) return true;
    }
    return false;
  }
  for (const link of then.before) {
    if (link.first === first && (link.given & what) !== 0) return true;
  }
  return false;
}
