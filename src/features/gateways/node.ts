import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { type SyncNews, syncProtocol, troubleAttribute } from './model.ts';

export const featureNode: FeatureNode = { part: ({ attributes }) => new SyncTrouble(attributes) };

/** Reports as an attribute why this node does not get the connections of the others, so that every node can show it. */
class SyncTrouble implements NodePart {
  readonly #attributes: PartAround['attributes'];
  #news: SyncNews | undefined;

  constructor(attributes: PartAround['attributes']) {
    this.#attributes = attributes;
  }

  answered(input: PortAnswer): void {
    this.#news = syncProtocol.answerIn(input) ?? this.#news;
  }

  advance(context: NodeContext): void {
    if (this.#news === undefined) return;
    const member = context.state.member(context.self);
    if (member?.presence !== 'joined' || member.incarnation !== context.incarnation) return;
    this.#attributes.setOwn(troubleAttribute, this.#news.trouble, context);
  }
}
