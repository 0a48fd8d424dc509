/**
 * The policy lets the first member of a group choose the node, and stops the others if that one cannot run. An independent
 * member must stop no other, so the policy sees the first member that can run in its place: the lead.
 */

import { placesOf } from './places.ts';
import type { BanInput, ResourceInput } from './policy/input.ts';
import type { Situation } from './situation.ts';
import type { Part, Unit } from './units.ts';

/** The member that chooses the node of a unit. */
export function leadOf(situation: Situation, { parts }: Unit): Part | undefined {
  return parts.find((part) => !isLeftOut(situation, part)) ?? parts[0];
}

/** Whether it is an independent member that runs on no node, whichever its group gets. */
export function isLeftOut({ nodes, limits }: Situation, part: Part): boolean {
  if (!part.settings.independent) return false;
  if (part.frozen !== undefined) return part.instances.flatMap(placesOf).length === 0;
  if (part.intended !== undefined) return true;
  const bans = limits.filter((it) => it.kind === 'ban' && it.primitive === part.primitive.id);
  return nodes.every(
    ({ id, refusal }) => refusal !== undefined || bans.some((it) => it.node === id),
  );
}

interface Led {
  readonly resources: readonly ResourceInput[];
  readonly bans: readonly BanInput[];
}

/** Puts the lead of each group first, and gives it the preferences that the first member has for the whole group. */
export function withLeadsFirst<Input extends Led>(situation: Situation, input: Input): Input {
  const leads = new Map<string, string>();
  for (const unit of situation.units) {
    const first = unit.parts[0];
    const lead = leadOf(situation, unit);
    if (first && lead && first !== lead) leads.set(first.primitive.id, lead.primitive.id);
  }
  if (leads.size === 0) return input;
  const resources = input.resources.map((group) => {
    const lead = leads.get(group.children[0]?.id ?? '');
    if (lead === undefined) return group;
    const rank = ({ id }: ResourceInput): number => Number(id !== lead);
    return { ...group, children: group.children.toSorted((a, b) => rank(a) - rank(b)) };
  });
  const bans = input.bans.map((ban) => {
    const lead = (ban.score ?? 0) > 0 ? leads.get(ban.resource) : undefined;
    return lead === undefined ? ban : { ...ban, resource: lead };
  });
  return { ...input, resources, bans };
}
