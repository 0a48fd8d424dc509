import type { NodeId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { placeKey } from '../desired-copies.ts';
import { mayRun } from '../facts.ts';
import { leadOf } from '../group-leads.ts';
import { neededParts } from '../links.ts';
import { currentPlaces, placesOf } from '../places.ts';
import type { PolicyPlacement } from '../policy/decision.ts';
import { INFINITE } from '../policy/scores.ts';
import { nodeAt, type Situation } from '../situation.ts';
import type { Instance, Unit } from '../units.ts';
import type { Answer } from './ask-policy.ts';
import { staysReason } from './behind-nodes.ts';

/** Completes the reasons of the policy with facts that only the cluster has: former nodes, and the names of copies. */
export class WhyPlaced {
  readonly #situation: Situation;
  readonly #answer: Answer;
  #avoided: ReadonlyMap<Unit, Answer['avoided']> | undefined;

  constructor(situation: Situation, answer: Answer) {
    this.#situation = situation;
    this.#answer = answer;
  }

  here(unit: Unit, instance: Instance, node: number): Reason {
    const placement = this.#answer.placements[instance.index];
    const { clone, id: resource } = unit;
    if (clone !== undefined || placement === undefined) {
      const place = placeKey(resource, nodeAt(this.#situation, node).id);
      const former = this.#answer.copies.replaced.get(place);
      if (former !== undefined) return { rule: 'copy-replaced', resource, node: former };
      return { rule: 'should-run', resource };
    }
    const stays = staysReason(nodeAt(this.#situation, node));
    if (stays !== undefined && placement.places.length > 0) return stays;
    const nodes = this.#answer.waiting.get(unit.index);
    // A unit that is held may still have to give way to another one.
    if (nodes !== undefined && placesOf(instance).every((place) => place === node))
      return { rule: 'waits-for-probe', resource, nodes };
    const from = formerNode(this.#situation, unit, instance);
    const isKnown = from === undefined || from === node || placement.places.length > 0;
    const reason = isKnown
      ? this.#whyChosen(unit, placement)
      : this.#whyMoved(placement, from, node);
    const before = reason.rule === 'group' ? this.#memberBefore(unit, instance) : undefined;
    return before === undefined ? reason : this.here(unit, before, node);
  }

  /** The policy does not know that the choice among equal scores was narrowed by a fault. */
  #whyChosen(unit: Unit, { reason }: PolicyPlacement): Reason {
    if (reason.rule !== 'balance' && reason.rule !== 'stickiness') return reason;
    this.#avoided ??= Map.groupBy(this.#answer.avoided, (fault) => fault.unit);
    return this.#avoided.get(unit)?.[0]?.reason ?? reason;
  }

  /** The policy does not know that it was somewhere: there nothing runs any more. */
  #whyMoved(placement: PolicyPlacement, former: number, node: number): Reason {
    const cause = this.#barAt(placement, former);
    if (cause !== undefined) return cause;
    const { reason } = placement;
    if (reason.rule === 'moved-by-hand') return reason;
    const isRule = reason.rule === 'location' || reason.rule === 'colocation';
    const from = nodeAt(this.#situation, former).id;
    const to = nodeAt(this.#situation, node).id;
    return { rule: 'better-node', from, to, because: isRule ? reason : undefined };
  }

  /** Why it has no node. */
  nowhere(unit: Unit, instance: Instance): Reason {
    if (unit.clone !== undefined && instance.home !== undefined) {
      return this.#whyNotAt(unit, instance.home, unit.clone.max);
    }
    const placement = this.#answer.placements[instance.index];
    const before = this.#memberBefore(unit, instance);
    const first = before && this.#answer.placements[before.index];
    if (before !== undefined && first !== undefined && unit.group !== undefined) {
      if (first.node === undefined) {
        return this.#situation.parts[before.part]?.settings.independent
          ? this.nowhere(unit, before)
          : groupReason(this.#situation, unit.group, before, instance);
      }
      const bar = this.#barOn(placement, first.node);
      if (bar !== undefined) return bar;
    }
    if (placement === undefined) return { rule: 'no-node', resource: unit.id, refusals: [] };
    return withoutWitnesses(this.#situation, unit, placement.reason);
  }

  /** The ticket without which it runs on no node. */
  missingTicket(instance: Instance): Reason | undefined {
    const reason = this.#answer.placements[instance.index]?.reason;
    return reason?.rule === 'ticket' ? reason : undefined;
  }

  /** Why a node has no copy of a clone: what keeps it from the node, else that there are enough. */
  #whyNotAt(unit: Unit, home: number, most: number | undefined): Reason {
    const { refusal, id } = nodeAt(this.#situation, home);
    if (refusal !== undefined) return refusal;
    const primitives = unit.parts.map(({ primitive }) => primitive.id);
    const limit = this.#situation.limits.find(
      (item) => item.kind === 'ban' && item.node === id && primitives.includes(item.primitive),
    );
    if (limit !== undefined) return limit.reason;
    const left = this.#answer.decision.placements.find(
      (placement) => placement.node === undefined && placement.resource === primitives[0],
    );
    const max = most ?? this.#situation.nodes.filter((node) => node.worker).length;
    const closed = this.#answer.copies.bans.find(
      ({ resource, node, score }) =>
        resource === primitives[0] && node === id && score === undefined,
    );
    const reason = this.#barOn(left, id) ?? closed?.reason;
    return reason ?? { rule: 'clone-limit', resource: unit.id, max };
  }

  /** The member whose node it follows. */
  #memberBefore(unit: Unit, { part, copy }: Instance): Instance | undefined {
    const position = this.#situation.parts[part]?.position ?? 0;
    const lead = leadOf(this.#situation, unit);
    if (lead?.position === position) return undefined;
    return (neededParts(unit)[position] ?? lead)?.instances[copy];
  }

  #barAt(placement: PolicyPlacement, node: number): Reason | undefined {
    const { refusal, id } = nodeAt(this.#situation, node);
    return refusal ?? this.#barOn(placement, id);
  }

  #barOn(placement: PolicyPlacement | undefined, node: string): Reason | undefined {
    if (placement === undefined) return undefined;
    const { reason } = placement;
    if (reason.rule === 'no-node')
      return reason.refusals.find((item) => item.node === node)?.because;
    const candidates = this.#answer.decision.candidates(placement.instance);
    const terms = candidates.find((item) => item.node === node)?.terms ?? [];
    return terms.find(({ score }) => score <= -INFINITE)?.reason;
  }
}

function groupReason(
  { parts }: Situation,
  group: Extract<Reason, { readonly rule: 'group' }>['group'],
  before: Instance,
  instance: Instance,
): Reason {
  const member = parts[instance.part]?.primitive.id ?? group;
  const waitsFor = parts[before.part]?.primitive.id ?? group;
  return { rule: 'group', group, member, waitsFor };
}

/** Omits witnesses from the reasons: they never run resources, and `why` says so when it is asked about such a node. */
function withoutWitnesses({ nodes }: Situation, unit: Unit, reason: Reason): Reason {
  if (reason.rule !== 'no-node') return reason;
  const witnesses = new Set<NodeId>();
  for (const { id, refusal } of nodes) if (refusal?.rule === 'witness') witnesses.add(id);
  const refusals = reason.refusals.filter(({ node }) => !witnesses.has(node));
  const [first, ...others] = refusals;
  const isSame =
    first?.because.rule === 'colocation' &&
    others.every(
      ({ because }) => because.rule === 'node-lost' || isSameRule(first.because, because),
    );
  return isSame ? first.because : { rule: 'no-node', resource: unit.id, refusals };
}

function isSameRule(a: Reason, b: Reason): boolean {
  return a.rule === 'colocation' && b.rule === 'colocation' && a.id === b.id;
}

/** Where it runs, is being started or ran last; otherwise where it ran before that node was lost. */
function formerNode({ nodes }: Situation, unit: Unit, instance: Instance): number | undefined {
  const own = currentPlaces(instance)[0];
  if (own !== undefined) return own;
  const isGone = ({ presence }: Situation['nodes'][number]): boolean =>
    presence === 'lost' || presence === 'down';
  const mayHaveRun = (index: number): boolean =>
    unit.parts.some((part) =>
      part.instances.some(({ locals }) => locals[index] !== undefined && mayRun(locals[index])),
    );
  return nodes.find((node) => isGone(node) && mayHaveRun(node.index))?.index;
}
