/** Names of types in place of values; the elements of a list are merged into one. */
export type Shape = string | readonly Shape[] | { readonly [key: string]: Shape };

/** The shape of a JSON value. */
export function shapeOf(value: unknown): Shape {
  if (value === null) return 'null';
  if (Array.isArray(value)) {
    const [first, ...others] = value.map(shapeOf);
    return first === undefined ? [] : [others.reduce<Shape>(merged, first)];
  }
  if (typeof value !== 'object') return typeof value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, shapeOf(item)]));
}

/** Every place where a shape lacks something that an older one had; what is new does not count. */
export function missingFrom(older: Shape, now: Shape | undefined, path = '$'): readonly string[] {
  if (now === undefined) return [`${path} is missing`];
  if (older === 'any' || now === 'any') return [];
  if (isList(older)) {
    if (!isList(now)) return [`${path} was a list`];
    const was = older[0];
    const is = now[0];
    // An empty list shows nothing of its elements.
    return was === undefined || is === undefined ? [] : missingFrom(was, is, `${path}[]`);
  }
  if (typeof older === 'string' || typeof now === 'string' || isList(now)) {
    return older === now ? [] : [`${path} was ${kindOf(older)} and is ${kindOf(now)}`];
  }
  return Object.entries(older).flatMap(([key, was]) =>
    missingFrom(was, now[key], `${path}.${key}`),
  );
}

/** The keys of a JSON schema, one a line, each value of an enumeration as a line of its own. */
export function schemaKeys(schema: unknown, path = ''): readonly string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const {
    properties,
    additionalProperties,
    items,
    anyOf,
    enum: values,
    const: only,
  } = schema as JsonSchema;
  return [
    ...new Set([
      ...Object.entries(properties ?? {}).flatMap(([key, inner]) => [
        `${path}.${key}`,
        ...schemaKeys(inner, `${path}.${key}`),
      ]),
      ...schemaKeys(additionalProperties, `${path}.*`),
      ...schemaKeys(items, `${path}[]`),
      ...(anyOf ?? []).flatMap((inner) => schemaKeys(inner, path)),
      ...(values ?? (only === undefined ? [] : [only])).map(
        (value) => `${path} = ${String(value)}`,
      ),
    ]),
  ];
}

interface JsonSchema {
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly additionalProperties?: unknown;
  readonly items?: unknown;
  readonly anyOf?: readonly unknown[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
}

function merged(one: Shape, other: Shape): Shape {
  if (isList(one) && isList(other)) {
    const first = one[0];
    const second = other[0];
    if (first === undefined || second === undefined) return first === undefined ? other : one;
    return [merged(first, second)];
  }
  if (typeof one === 'string' || typeof other === 'string' || isList(one) || isList(other)) {
    return one === other ? one : 'any';
  }
  const both = Object.entries(other).map(([key, shape]): [string, Shape] => {
    const known = one[key];
    return [key, known === undefined ? shape : merged(known, shape)];
  });
  return { ...one, ...Object.fromEntries(both) };
}

function isList(shape: Shape): shape is readonly Shape[] {
  return Array.isArray(shape);
}

function kindOf(shape: Shape): string {
  if (typeof shape === 'string') return shape;
  return isList(shape) ? 'a list' : 'an object';
}
