import type { KeyState } from './key-state.ts';
import { newHead, type ValueHead } from './stored-value.ts';

/** On what a change depends; `index`: the one with which the client has read the key, 0 if there was none. */
export type Condition =
  | { readonly kind: 'none' }
  | { readonly kind: 'cas'; readonly index: number }
  | { readonly kind: 'acquire' | 'release'; readonly session: string };

export type PutDecision =
  | { readonly kind: 'write'; readonly head: ValueHead; readonly lock?: 'begins' | 'ends' }
  | { readonly kind: 'refuse' }
  | { readonly kind: 'no-session' }
  /** Another session has the lock, if it has not ended. */
  | { readonly kind: 'locked'; readonly by: string };

/** What a PUT does, from the state of its key. `flags`: as a number in decimal digits. */
export function decidePut(state: KeyState, flags: string, condition: Condition): PutDecision {
  const { value, session, isDelayed } = state;
  const head: ValueHead = { ...newHead, ...lockOf(value), flags };
  switch (condition.kind) {
    case 'none':
      return { kind: 'write', head };
    case 'cas':
      return (value?.changedAt ?? 0) === condition.index
        ? { kind: 'write', head }
        : { kind: 'refuse' };
    case 'release': {
      const isHolder = value?.session === condition.session && session?.isAlive === true;
      if (!isHolder) return { kind: 'refuse' };
      return { kind: 'write', head: { ...head, session: undefined }, lock: 'ends' };
    }
    case 'acquire':
      if (session?.isAlive !== true) return { kind: 'no-session' };
      if (value?.session === condition.session) return { kind: 'write', head };
      if (value?.session !== undefined) return { kind: 'locked', by: value.session };
      if (isDelayed) return { kind: 'refuse' };
      return {
        kind: 'write',
        head: { ...head, locks: head.locks + 1, session: condition.session },
        lock: 'begins',
      };
  }
}

function lockOf(value: ValueHead | undefined): Partial<ValueHead> {
  return value === undefined ? {} : { locks: value.locks, session: value.session };
}
