import type { MemberAddress } from '../../../model/status.ts';
import type { NodeContext } from '../context.ts';

/** The addresses at which this node listens: those of its own file, until a later entry of the log sets others. */
export class OwnLinks {
  #addresses: readonly MemberAddress[];
  /** Index of the entry that set them; 0: they come from this node itself. */
  #since: number;

  constructor(addresses: readonly MemberAddress[], since: number) {
    this.#addresses = addresses;
    this.#since = since;
  }

  get addresses(): readonly MemberAddress[] {
    return this.#addresses;
  }

  advance(context: NodeContext): void {
    const member = context.state.member(context.self);
    if (member?.linksAt === undefined || member.linksAt <= this.#since) return;
    this.#since = member.linksAt;
    this.#addresses = member.addresses;
    context.emit({ kind: 'links', links: this.#addresses, since: this.#since });
  }
}
