import { type Weakness, weaknessAttribute, weaknessesIn } from '../../../model/nodes/weaknesses.ts';
import {
  attributeOf,
  type Lack,
  type Listening,
  lacksAttribute,
  listensAttribute,
} from '../../../model/readiness/lacks.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import type { Attributes } from './attributes.ts';

/** Reports what this host lacks, its weaknesses, and the ports of its resources, as attributes of the node (model/readiness/lacks.ts). */
export class OwnReadiness implements NodePart {
  readonly #attributes: Attributes;
  /** Empty until the host was examined: the report of an earlier run of the agent counts until then. */
  #wanted: readonly (readonly [name: string, value: string | undefined])[] = [];
  readonly #weaknesses: string | undefined;

  constructor(attributes: Attributes, weaknesses: readonly Weakness[] = []) {
    this.#weaknesses = attributeOf(weaknesses);
    this.#attributes = attributes;
  }

  take(lacks: readonly Lack[], listening: readonly Listening[]): void {
    this.#wanted = [
      [lacksAttribute, attributeOf(lacks)],
      [listensAttribute, attributeOf(listening)],
    ];
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const member = state.member(self);
    if (member?.presence !== 'joined' || member.incarnation !== incarnation) return;
    for (const [name, value] of this.#wanted) this.#attributes.setOwn(name, value, context);
    // A user's attribute of the same name stays on a host without weaknesses.
    if (this.#weaknesses !== undefined || weaknessesIn(member.attributes).length > 0)
      this.#attributes.setOwn(weaknessAttribute, this.#weaknesses, context);
  }
}
