import { allowsNode, dataTies } from '../../../model/local-data/data-ties.ts';
import { firstTies } from '../../../model/local-data/first-nodes.ts';
import type { Reason } from '../../../model/reason.ts';
import type { BanInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';

/** Bans from the nodes that lack the data of a resource. They hold for its whole group, of which no part is of use elsewhere. */
export function dataBans({ config, facts, spans, nodes }: Situation): readonly BanInput[] {
  return [...dataTies(config, facts), ...firstTies(config, facts)].flatMap((tie) => {
    const { user, owner, places } = tie;
    const copy = owner.slice(user.id.length);
    const parts = spans.get(user.id)?.unit.parts ?? [];
    return nodes
      .filter(({ id }) => !allowsNode(tie, id))
      .flatMap(({ id: node }) => {
        const reason: Reason = { rule: 'data-elsewhere', resource: user.unit, node, owner, places };
        return parts.map(({ primitive }) => ({ resource: primitive.id + copy, node, reason }));
      });
  });
}
