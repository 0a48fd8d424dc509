/** Like `Map.groupBy`, for items that have several keys. */
export function indexBy<Key, Item>(
  items: Iterable<Item>,
  keysOf: (item: Item) => readonly Key[],
): ReadonlyMap<Key, ReadonlySet<Item>> {
  const index = new Map<Key, Set<Item>>();
  for (const item of items)
    for (const key of keysOf(item)) index.set(key, (index.get(key) ?? new Set<Item>()).add(item));
  return index;
}
