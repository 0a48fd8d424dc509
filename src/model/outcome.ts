/** The result of an applied command. A refused command changes only the index. */
export type Outcome =
  | { readonly kind: 'applied'; readonly changed: boolean }
  | { readonly kind: 'refused'; readonly code: RefusalCode; readonly message: string };

export type RefusalCode = 'not-found' | 'exists' | 'conflict' | 'unsafe' | 'bad-token' | 'stale';

/** Why a change must not be made now, and what makes it possible. */
export interface Objection {
  readonly text: string;
  readonly hint?: string | undefined;
}

export const applied: Outcome = { kind: 'applied', changed: true };
export const unchanged: Outcome = { kind: 'applied', changed: false };

export function refused(code: RefusalCode, message: string): Outcome {
  return { kind: 'refused', code, message };
}
