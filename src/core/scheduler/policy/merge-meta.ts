import type { MetaInput } from './input.ts';

/** Merges settings; the first that has a value wins, also for each name in `more`. */
export function mergeMeta(metas: readonly MetaInput[]): MetaInput {
  let merged: MetaInput = {};
  for (const meta of metas.toReversed()) {
    const given = Object.entries(meta).filter(([, value]) => value !== undefined);
    const more = meta.more && { more: { ...merged.more, ...meta.more } };
    merged = { ...merged, ...Object.fromEntries(given), ...more };
  }
  return merged;
}
