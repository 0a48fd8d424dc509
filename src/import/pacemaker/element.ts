/** One element of a Pacemaker configuration: read from XML, or made from the text of crmsh or pcs. */
export interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly Element[];
  /** The line of the file in which it begins, from 1. */
  readonly line: number;
  /** Comments that stand before it, or at its end. */
  readonly comments?: readonly string[];
  /** Parts of the original that this form of it does not show. */
  readonly lacks?: string;
  /** Of the root: what the reader of a text has to say about single lines. */
  readonly remarks?: readonly Remark[] | undefined;
}

export interface Remark {
  readonly kind: 'adapted' | 'left-out';
  readonly text: string;
  readonly line: number;
  readonly needsDecision?: true;
}

/** Name of what stands between elements, where only elements belong. Its text is the attribute `text`. */
export const STRAY_TEXT = '#text';

export function childrenNamed(element: Element | undefined, name: string): readonly Element[] {
  return element?.children.filter((child) => child.name === name) ?? [];
}

export function childNamed(element: Element | undefined, name: string): Element | undefined {
  return element?.children.find((child) => child.name === name);
}

/** Every element with an id below this one, by id; of two with the same id the first. */
export function indexById(root: Element): ReadonlyMap<string, Element> {
  const index = new Map<string, Element>();
  const visit = (element: Element): void => {
    const id = element.attributes.id;
    if (id !== undefined && !index.has(id)) index.set(id, element);
    for (const child of element.children) visit(child);
  };
  visit(root);
  return index;
}

/** The element that an `id-ref` means, or else the element itself. */
export function dereference(element: Element, index: ReadonlyMap<string, Element>): Element {
  const reference = element.attributes['id-ref'];
  return (reference === undefined ? undefined : index.get(reference)) ?? element;
}
