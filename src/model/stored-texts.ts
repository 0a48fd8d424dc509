import { withSafeAdvice } from './agents/known-agents.ts';

/**
 * Texts that commands of the log write into the replicated state. Nodes with different versions must write the same, so
 * they keep the wording of the first release. Users see the text next to each of them.
 */
export const storedTexts = {
  joinedAgain: 'it has put everything down and joined anew',
  hasLeft: 'it has put everything down and left',
  isConfirmed: 'an operator vouches that it is off',
  isCleanedUp: 'was cleaned up, and is to be stopped anew',
  isFound: 'found running outside the cluster',
} as const;

const shown: Readonly<Record<keyof typeof storedTexts, string>> = {
  joinedAgain: 'it has stopped everything and joined again',
  hasLeft: 'it has stopped everything and left',
  isConfirmed: 'an operator confirmed that it is off',
  isCleanedUp: 'was cleaned up, so its stop is tried again',
  isFound: 'found running: started by hand, or left from before its node joined',
};

/** A text of the replicated state, as people see it. */
export function shownText(stored: string): string {
  const names = Object.keys(shown) as readonly (keyof typeof shown)[];
  return names.reduce((text, name) => text.replace(storedTexts[name], shown[name]), stored);
}

/** The reason of a failure, as people see it. */
export function shownFailure(stored: string): string {
  return withSafeAdvice(shownText(stored));
}
