import type { PortAnswer } from '../../model/port-protocol.ts';
import type { NodeContext } from './context.ts';
import type { PartAround } from './feature-node.ts';
import type { NodePart } from './node-part.ts';

/** Undefined: the answer is that of another port. Without a value the attribute is removed. */
type Reader = (input: PortAnswer) => { readonly value: string | undefined } | undefined;

/** Keeps the last finding of a port in an attribute of this node, also after each join, so that every node can show it. */
export class ReportedAttribute implements NodePart {
  readonly #attributes: PartAround['attributes'];
  readonly #name: string;
  readonly #read: Reader;
  #last: ReturnType<Reader>;

  constructor(attributes: PartAround['attributes'], name: string, read: Reader) {
    this.#attributes = attributes;
    this.#name = name;
    this.#read = read;
  }

  answered(input: PortAnswer): void {
    this.#last = this.#read(input) ?? this.#last;
  }

  advance(context: NodeContext): void {
    if (this.#last === undefined) return;
    const member = context.state.member(context.self);
    if (member?.presence !== 'joined' || member.incarnation !== context.incarnation) return;
    this.#attributes.setOwn(this.#name, this.#last.value, context);
  }
}
