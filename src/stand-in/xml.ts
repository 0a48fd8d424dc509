/** An element without text, as all are in the XML of Pacemaker. */
export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly XmlElement[];
}

/** Attributes without a value are left out. */
export function element(
  name: string,
  attributes: Readonly<Record<string, string | number | boolean | undefined>> = {},
  children: readonly XmlElement[] = [],
): XmlElement {
  const given = Object.entries(attributes).filter(([, value]) => value !== undefined);
  const texts = given.map(([key, value]): [string, string] => [key, String(value)]);
  return { name, attributes: Object.fromEntries(texts), children };
}

/** One tag on each line, because scripts read the output with grep and sed. */
export function elementLines({ name, attributes, children }: XmlElement): readonly string[] {
  const pairs = Object.entries(attributes).map(([key, value]) => ` ${key}="${xmlText(value)}"`);
  const start = `<${name}${pairs.join('')}`;
  if (children.length === 0) return [`${start}/>`];
  return [`${start}>`, ...children.flatMap(elementLines).map((line) => `  ${line}`), `</${name}>`];
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\t': '&#9;',
  '\n': '&#10;',
  '\r': '&#13;',
};

/** The value of an attribute. XML cannot contain other control characters, so they are replaced. */
export function xmlText(value: string): string {
  return value.replace(/[&<>"\p{Cc}]/gu, (found) => entities[found] ?? '\uFFFD');
}
