/** Parameters of a resource, as `with` has them. */
export type Parameters = Readonly<Record<string, string>>;

/** Something of one node; undefined: the node has no name. */
export interface OfNode<T> {
  readonly node: string | undefined;
  readonly value: T;
}

export interface WithVariants {
  readonly with: Parameters;
  readonly variants?: readonly { readonly when: string; readonly with: Parameters }[];
}

/** Parameters that may differ between nodes: those of the first node, and variants for the others. */
export function withVariants(all: readonly OfNode<Parameters>[]): WithVariants {
  const [first, ...others] = all;
  const usual = first?.value ?? {};
  const variants = others.flatMap(({ node, value }) => {
    const different = Object.entries(value).filter(([key, text]) => usual[key] !== text);
    if (different.length === 0) return [];
    return [{ when: `node = ${node}`, with: Object.fromEntries(different) }];
  });
  return { with: usual, ...(variants.length === 0 ? {} : { variants }) };
}

/** The values that mean the same as a missing parameter, where that is not the empty text. */
const defaults: Parameters = { user: 'root', shell: 'no', rise: '1' };

/** A variant cannot remove a parameter of the first node, so it gets the value that means none. */
export function withSameKeys(all: readonly OfNode<Parameters>[]): readonly OfNode<Parameters>[] {
  const keys = Object.keys(all[0]?.value ?? {});
  const none = Object.fromEntries(keys.map((key) => [key, defaults[key] ?? '']));
  return all.map(({ node, value }) => ({ node, value: { ...none, ...value } }));
}

/** Nodes with the same value together. */
export function byValue<T>(all: readonly OfNode<T>[]): readonly (readonly OfNode<T>[])[] {
  return [...Map.groupBy(all, ({ value }) => JSON.stringify(value)).values()];
}
