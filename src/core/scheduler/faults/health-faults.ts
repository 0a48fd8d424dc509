import {
  type AvoidedNode,
  failingCopies,
  type HealthStatus,
  incidentOf,
  ofMembers,
  unansweringCopies,
} from '../../../model/health/health-status.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import type { Situation } from '../situation.ts';
import type { Unit } from '../units.ts';
import { aboveAllScores, type Fault, holdersOf, promotedOn } from './fault.ts';

/** The nodes on which a check fails, or has failed. Only a verdict takes a service from its node (docs/dev/adr/0110). */
export function healthFaults(situation: Situation): readonly Fault[] {
  return (situation.facts.health ?? []).flatMap((status) => {
    const [server, placed] = [status.server, status.address ?? status.server].map(
      (id) => situation.spans.get(id)?.unit,
    );
    const units = [...new Set([server, placed])].flatMap((unit) => unit ?? []);
    return [
      ...units.flatMap((unit) => ofCopies(situation, status, unit)),
      ...(placed === undefined || placed.clone ? [] : ofVerdicts(situation, status, placed)),
    ];
  });
}

function ofCopies(situation: Situation, status: HealthStatus, unit: Unit): readonly Fault[] {
  const { facts } = situation;
  const hasBetter = unansweringCopies(facts).some(
    (it) => primitiveOf(it.instance) === status.server,
  );
  return failingCopies(status, facts).map((copy) => {
    const holders = unit.clone ? promotedOn(situation, unit) : holdersOf(situation, unit);
    const effect = hasBetter && !holders.has(copy.node) ? 'avoids' : 'none';
    return { ...faultOf(status, unit, copy), effect };
  });
}

function ofVerdicts(
  { facts, wallMs }: Situation,
  status: HealthStatus,
  unit: Unit,
): readonly Fault[] {
  const incident = incidentOf(status);
  const leaving = incident?.isDown && incident.isMoveTried ? incident.node : undefined;
  // A failback during the incident would be a second move.
  const forMs = incident
    ? Number.POSITIVE_INFINITY
    : (unit.parts[0]?.settings.failureWindowMs ?? 0);
  const current = ofMembers(status.avoided, ({ node }) => node, facts);
  return status.avoided.flatMap((left): readonly Fault[] => {
    const fault = faultOf(status, unit, left);
    if (left.node === leaving && current.includes(left)) return [fault];
    // Neither time nor a reboot opens a firewall.
    if (left.isClosed) return [{ ...fault, kind: 'closed-port' }];
    const untilMs = left.sinceMs + forMs;
    return current.includes(left) && untilMs > wallMs
      ? [{ ...fault, kind: 'past-no-answer', untilMs }]
      : [];
  });
}

type Unanswered = Pick<AvoidedNode, 'node' | 'text' | 'isClosed'>;

function faultOf({ resource }: HealthStatus, unit: Unit, found: Unanswered): Fault {
  const reason = unansweredReason(resource, found);
  return { kind: 'no-answer', unit, node: found.node, reason, effect: 'avoids' };
}

export function unansweredReason(
  resource: ResourceId,
  { node, text, isClosed }: Unanswered,
): Reason {
  return {
    rule: 'unanswered',
    resource,
    node,
    text,
    ...(isClosed && { isClosed }),
    ...aboveAllScores,
  };
}
