import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { blockAttribute, blockProtocol } from '../model/block.ts';

/** Keeps the attribute of this node as its port has found the block. */
export class BlockReport implements NodePart {
  readonly #attributes: PartAround['attributes'];
  #isBlocked: boolean | undefined;

  constructor(attributes: PartAround['attributes']) {
    this.#attributes = attributes;
  }

  answered(input: PortAnswer): void {
    this.#isBlocked = blockProtocol.answerIn(input)?.isBlocked ?? this.#isBlocked;
  }

  advance(context: NodeContext): void {
    if (this.#isBlocked === undefined) return;
    const member = context.state.member(context.self);
    if (member?.presence !== 'joined' || member.incarnation !== context.incarnation) return;
    this.#attributes.setOwn(blockAttribute, this.#isBlocked ? 'yes' : undefined, context);
  }
}
