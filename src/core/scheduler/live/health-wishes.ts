/**
 * Preferences of a service for the nodes on which its check has not failed. They are no bans: a service that answers nowhere stays
 * where it is, and after the loss of a node any other one is better than none (docs/dev/adr/0110).
 */

import {
  type HealthStatus,
  incidentOf,
  ofMembers,
  unansweringCopies,
} from '../../../model/health/health-status.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { placesOf } from '../places.ts';
import type { BanInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';

/** Stronger than usual preferences, and weaker than a warm standby whose server does not run. */
const ANSWERING_SCORE = 40_000;
/** A node that the service left before the last one. */
const FORMER_SCORE = 20_000;

export interface HealthWishes {
  readonly bans: readonly BanInput[];
  /** When a node is no longer avoided; wall clock, ms. */
  readonly recheckAtMs: number | undefined;
}

export function healthWishes(situation: Situation): HealthWishes {
  const all = (situation.facts.health ?? []).map((status) => wishesOf(situation, status));
  const times = all.flatMap(({ recheckAtMs }) => recheckAtMs ?? []);
  return {
    bans: all.flatMap(({ bans }) => bans),
    recheckAtMs: times.length === 0 ? undefined : Math.min(...times),
  };
}

function wishesOf({ facts, spans, nodes, wallMs }: Situation, status: HealthStatus): HealthWishes {
  const unit = spans.get(status.address ?? status.server)?.unit;
  const first = unit?.clone === undefined ? unit?.parts[0] : undefined;
  if (first === undefined) return { bans: [], recheckAtMs: undefined };
  const incident = incidentOf(status);
  // Only a verdict moves a service from its node, also from one to which it had to return.
  const holders = first.instances.flatMap(placesOf).map((index) => nodes[index]?.id);
  const leaving = incident?.isDown && incident.isMoveTried ? incident.node : undefined;
  // A failback during the incident would be a second move.
  const forMs = incident ? Number.POSITIVE_INFINITY : first.settings.failureWindowMs;
  const avoided = ofMembers(status.avoided, ({ node }) => node, facts).filter(
    ({ node, sinceMs }) =>
      sinceMs + forMs > wallMs && (node === leaving || !holders.includes(node)),
  );
  const silent = unansweringCopies(facts).filter(
    ({ instance, node }) => primitiveOf(instance) === status.server && !holders.includes(node),
  );
  const worst = avoided.at(-1) ?? silent[0];
  if (worst === undefined) return { bans: [], recheckAtMs: undefined };
  const bans = nodes.flatMap(({ id: node }): readonly BanInput[] => {
    if (node === worst.node || silent.some((copy) => copy.node === node)) return [];
    const score = avoided.some((item) => item.node === node) ? FORMER_SCORE : ANSWERING_SCORE;
    const { resource } = status;
    const reason: Reason = {
      rule: 'unanswered',
      resource,
      node: worst.node,
      text: worst.text,
      score,
    };
    return [{ resource: first.primitive.id, node, score, reason, isHabit: true }];
  });
  const endMs = Math.min(...avoided.map(({ sinceMs }) => sinceMs + forMs));
  return { bans, recheckAtMs: Number.isFinite(endMs) ? endMs : undefined };
}

/** Whether a server is restarted for its check on the node to which its address has moved. The address waits for that. */
export function isRestartedAfterMove(
  { facts }: Situation,
  server: ResourceId,
  node: NodeId,
): boolean {
  return (facts.health ?? []).some((status) => {
    const incident = status.server === server ? incidentOf(status) : undefined;
    if (incident?.node !== node || incident.firstNode === node) return false;
    const hasFailed = facts.failures.some(
      (it) =>
        it.node === node && primitiveOf(it.instance) === server && it.atMs >= incident.sinceMs,
    );
    return incident.isDown && incident.step === 'restart' && !hasFailed;
  });
}

/** The reason of an address that is kept from a copy which does not answer; undefined: it answers. */
export function unansweredOn(
  { facts }: Situation,
  server: ResourceId,
  node: NodeId,
): Reason | undefined {
  const copy = unansweringCopies(facts).find(
    (it) => primitiveOf(it.instance) === server && it.node === node,
  );
  const resource = facts.health?.find((status) => status.server === server)?.resource;
  return copy && resource && { rule: 'unanswered', resource, node, text: copy.text, score: 0 };
}
