type Leaf = number | string;

/**
 * A copy of plain data whose numbers and texts are changed; the same object where none is. `change` gets the key of each, or that
 * of its list.
 */
export function withLeaves<T>(value: T, change: (leaf: Leaf, key: string) => Leaf, key = ''): T {
  if (typeof value === 'number' || typeof value === 'string') return change(value, key) as T;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = value.map((item: unknown) => withLeaves(item, change, key));
    return (items.some((item, at) => item !== value[at]) ? items : value) as T;
  }
  const before = Object.entries(value);
  const after = before.map(([name, item]) => [name, withLeaves(item, change, name)] as const);
  const isSame = after.every(([, item], at) => item === before[at]?.[1]);
  return isSame ? value : (Object.fromEntries(after) as T);
}
