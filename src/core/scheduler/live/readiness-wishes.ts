import { lacksIn, READINESS_LEVEL } from '../../../model/readiness/lacks.ts';
import type { Reason } from '../../../model/reason.ts';
import { placesOf } from '../places.ts';
import type { BanInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';
import { readTies, tiedUnits } from '../ties.ts';
import type { Unit } from '../units.ts';
import { type UnreadyNode, unreadyNodes } from './file-wishes.ts';

/** Stronger than usual preferences, and weaker than a missing connection. */
const READY_SCORE = 10_000;
/** In addition for nodes with the right files: a node with other files is still better than one on which the start would fail. */
const SAME_FILES_SCORE = 7000;

type NotReady = Extract<Reason, { readonly rule: 'not-ready' }>;
/** For each unit the reasons against nodes, by their index. */
type Lacking = Map<Unit, Map<number, NotReady>>;

/**
 * Preferences for the nodes that lack nothing for a resource. A report may be wrong, so it excludes no node, and moves
 * nothing that runs (docs/dev/adr/0066).
 */
export function readinessWishes(situation: Situation): readonly BanInput[] {
  const unready = unreadyNodes(situation);
  const failing = unready.filter(({ grade }) => grade === 'fails');
  const lacking = withUnready(lackingNodes(situation), failing, situation, READY_SCORE);
  const differing = withUnready(new Map(), unready, situation, SAME_FILES_SCORE);
  return [...wishesAgainst(lacking, situation), ...wishesAgainst(differing, situation)];
}

/** A plain clone runs on every node, so it does not keep the units beside it on any of them. */
function isPlaced({ clone }: Unit): boolean {
  return clone === undefined || clone.max !== undefined || clone.promotable !== undefined;
}

function withUnready(
  found: Lacking,
  unready: readonly UnreadyNode[],
  { nodes }: Situation,
  score: number,
): Lacking {
  for (const { unit, node: index, resource, text } of unready) {
    const node = nodes[index]?.id;
    const reason = node && ({ rule: 'not-ready', node, resource, text, score } as const);
    if (reason) found.set(unit, (found.get(unit) ?? new Map()).set(index, reason));
  }
  return found;
}

function wishesAgainst(lacking: Lacking, situation: Situation): readonly BanInput[] {
  if (lacking.size === 0) return [];
  const ties = readTies(situation);
  const known = new Map<Unit, ReadonlySet<number>>();
  return [...lacking].flatMap(([unit, reasons]) => {
    if (!known.has(unit)) {
      const tied = [...tiedUnits(ties, unit)];
      const instances = tied
        .filter(isPlaced)
        .flatMap(({ parts }) => parts.flatMap((part) => part.instances));
      const places = new Set(instances.flatMap(placesOf));
      for (const item of tied) known.set(item, places);
    }
    const isAvoided = (node: number): boolean => reasons.has(node) && !known.get(unit)?.has(node);
    const [, reason] = [...reasons].find(([node]) => isAvoided(node)) ?? [];
    const resource = unit.parts[0]?.primitive.id;
    if (reason === undefined || resource === undefined) return [];
    return situation.nodes
      .filter(({ index }) => !isAvoided(index))
      .map(({ id: node }) => ({ resource, node, score: reason.score, reason, isHabit: true }));
  });
}

/** For each unit the nodes that could take it but lack something, by their index. Clones place their copies themselves. */
function lackingNodes({ nodes, spans, facts }: Situation): Lacking {
  const found: Lacking = new Map();
  if ((facts.level ?? 1) < READINESS_LEVEL) return found;
  for (const { id: node, index, attributes, refusal } of nodes) {
    for (const { resources, text } of refusal === undefined ? lacksIn(attributes) : []) {
      for (const resource of resources) {
        const unit = spans.get(resource)?.unit;
        if (unit === undefined || unit.clone !== undefined) continue;
        const reason = { rule: 'not-ready', node, resource, text, score: READY_SCORE } as const;
        found.set(unit, (found.get(unit) ?? new Map()).set(index, reason));
      }
    }
  }
  return found;
}
