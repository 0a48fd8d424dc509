import { type Document, type LineCounter, parseDocument } from 'yaml';

/** Parses a text that `readConfig` checks. The library's own search for duplicate keys grows with the square of the keys. */
export function parseChecked(text: string, lineCounter?: LineCounter): Document {
  const options = { logLevel: 'error', prettyErrors: false, uniqueKeys: false } as const;
  return parseDocument(text, lineCounter ? { ...options, lineCounter } : options);
}
