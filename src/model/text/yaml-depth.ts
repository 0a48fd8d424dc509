import { type Document, isCollection, isPair, parseDocument } from 'yaml';

export const YAML_DEPTH_MAX = 50;
export const tooDeepText: string = `lists and maps are nested more than ${YAML_DEPTH_MAX} levels deep`;

/** Reads a text of a user. Returns an offset instead if it is nested too deeply there for the functions that walk it. */
export function parseShallow(
  text: string,
  options: Parameters<typeof parseDocument>[1],
): Document | number {
  try {
    const document = parseDocument(text, options);
    return tooDeepAt(document) ?? document;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    // The stack has overflowed at the end of the deep part, which is the line before the last one that was begun.
    return options?.lineCounter?.lineStarts.at(-2) ?? 0;
  }
}

function tooDeepAt(document: Document): number | undefined {
  let level = [document.contents].filter(isCollection);
  for (let depth = 0; depth < YAML_DEPTH_MAX; depth += 1) {
    const items = level.flatMap((collection): unknown[] => collection.items);
    level = items.flatMap((it) => (isPair(it) ? [it.key, it.value] : [it])).filter(isCollection);
  }
  // The library reports some overflows of the stack as errors of the document.
  const exhausted = document.errors.find(({ code }) => code === 'RESOURCE_EXHAUSTION');
  return level[0]?.range?.[0] ?? exhausted?.pos[0];
}
