/** The message for a missing unit or agent, with the most similar one that is installed. */
export function missingAgentText(
  what: 'agent' | 'unit',
  name: string,
  near: string | undefined,
): string {
  return `there is no ${what} ${name}${near === undefined ? '' : `; did you mean ${near}?`}`;
}

/** Whether such a sentence names another one, that was probably meant. */
export function isProbablyMistyped(sentence: string): boolean {
  return /^there is no (?:agent|unit) .*; did you mean \S+\?$/.test(sentence);
}
