/** JSON with the keys of every object in order and without spaces: equal values give equal texts. */
export function canonicalJson(value: unknown): string {
  // A replacer function is several times slower than a copy.
  return JSON.stringify(ordered(value));
}

function ordered(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(ordered);
  const source = value as Record<string, unknown>;
  if (typeof source.toJSON === 'function') return ordered(source.toJSON());
  const copy: Record<string, unknown> = {};
  // The default order is that of UTF-16 code units, in every locale.
  for (const key of Object.keys(source).sort()) copy[key] = ordered(source[key]);
  return copy;
}
