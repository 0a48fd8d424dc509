const secretName =
  /passw|passphrase|(?<!by|com)pass$|[_-]pwd$|(?:^|[_.-])salt$|secret|token|credential|private|community|(?:^|[_-])(?:api_?)?key$/i;

export function isSecretName(name: string): boolean {
  return secretName.test(name);
}

/** Stands in place of a secret in whatever is shown to those who may not know it. */
export const SECRET_MASK = '***';

/** Names under which records of parameters stand. */
const parameterRecords: ReadonlySet<string> = new Set(['parameters', 'with', 'settings']);

/**
 * A copy of plain data in which the values of secret parameters are masked. `mask` must give equal texts for equal
 * values: then whatever was equal still is, and a plan made from the copy is the same.
 */
export function maskSecrets<T>(data: T, mask: (value: string) => string): T {
  return masked(data, false, mask) as T;
}

function masked(value: unknown, isParameters: boolean, mask: (value: string) => string): unknown {
  if (Array.isArray(value)) return value.map((item) => masked(item, false, mask));
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => {
    const isSecret = isParameters ? isSecretName(key) : key === 'webhook';
    if (isSecret && typeof item === 'string') return [key, mask(item)];
    const check = key === 'health' && !isParameters ? Object(item).check : undefined;
    // A login or a query in the URL of a check.
    if (typeof check === 'string' && /:\/\/.*@|\/.*\?/.test(check))
      return [key, { ...item, check: mask(check) }];
    return [key, masked(item, parameterRecords.has(key), mask)];
  });
  return Object.fromEntries(entries);
}

/** A copy of plain data in which each text is changed. `keys` lead to it; the last one is its own. */
export function withTexts<T>(
  data: T,
  change: (text: string, keys: readonly string[]) => string,
): T {
  const keys: string[] = [];
  const walk = (value: unknown): unknown => {
    if (typeof value === 'string') return change(value, keys);
    if (Array.isArray(value)) return value.map(walk);
    if (typeof value !== 'object' || value === null) return value;
    const copy: Record<string, unknown> = { ...value };
    for (const key of Object.keys(copy)) {
      keys.push(key);
      copy[key] = walk(copy[key]);
      keys.pop();
    }
    return copy;
  };
  return walk(data) as T;
}
