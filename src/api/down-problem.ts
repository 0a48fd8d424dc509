import { exceptText } from '../model/event-text.ts';
import { awaitingProof } from '../model/fencing/awaiting-proof.ts';
import { mayOverlap } from '../model/fencing/takeover-needs.ts';
import type { ResourceId } from '../model/ids.ts';
import { kindOf } from '../model/kinds/kinds.ts';
import { mustRunOnce } from '../model/lease/outlasting.ts';
import { listText } from '../model/reason-text.ts';
import { settingsOf } from '../model/resources/resource-settings.ts';
import { primitivesOf } from '../model/resources/resources.ts';
import { unreportedRuns } from '../model/runs/run-record.ts';
import type { MemberStatus } from '../model/status.ts';
import { spanText } from '../model/text/duration.ts';
import { awayAdvice, partnerRemedies, switchOn } from './away-advice.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { isOutdated } from './view/seen-status.ts';

/**
 * Another node is down. Its silence does not show why, so the text says only as much about its resources as the proof
 * allows, and nothing about those that may run twice.
 */
export function downProblem(status: StatusReport, member: MemberStatus): StatusProblem {
  const { node, proof, watchdogMs, outlasting = [] } = member;
  const down = `${node} has been down for ${spanText(status.wallMs - member.sinceMs)}`;
  const look = awayAdvice(status, node);
  const isOfTwo = status.facts.members.length === 2 && switchOn(status, node) !== '';
  const said = (text: string, next: string): StatusProblem => {
    const lost = problem('critical', 'node-lost', node, `${down}${text}`, next);
    return isOfTwo && next === look ? { ...lost, remedies: partnerRemedies(status, node) } : lost;
  };
  // Of two nodes, the other one cannot join without this one.
  if (isOutdated(status) && status.facts.members.length > 2 && outlasting.length === 0) {
    const text = `${node} was down when ${status.self} last had a quorum; it may have joined the others since`;
    return problem('critical', 'node-lost', node, text, look);
  }
  const isReleased =
    status.options.maintenance && unreportedRuns(status.facts).some((it) => it.node === node);
  if (proof === 'lease' && (isReleased || status.facts.disarmed?.unarmed.includes(node))) {
    return said('. If it is only cut off, its resources keep running', look);
  }
  if (proof === 'fencing' || proof === 'confirmed') {
    return said('; its resources have stopped there', look);
  }
  const isAtRisk = (id: ResourceId): boolean =>
    mustRunOnce(status, id) && !mayOverlap(settingsOf(status, id), status.facts.level);
  const canBeFenced = status.fencing?.unfenceable.includes(node) === false;
  const waiting = canBeFenced ? [] : awaitingProof(member, status.facts, status, false);
  if (waiting.length > 0) {
    const text = `, and may still run ${listText(waiting)}, which no other node starts before you confirm that ${node} is off`;
    return said(text, `once it is off: holdfast fence confirm ${node}`);
  }
  const left = outlasting.filter(isAtRisk);
  if (left.length > 0) {
    const text = `; its resources count as stopped${exceptText(left)}: switch ${node} off`;
    return said(text, `once it is off: holdfast fence confirm ${node}`);
  }
  const programs = status.resources
    .flatMap(primitivesOf)
    .filter(({ id, agent }) => !kindOf(agent).expiresInKernel && isAtRisk(id));
  if (programs.length === 0 || watchdogMs !== undefined) {
    return said(': it is off or cut off, or holdfast does not run there', look);
  }
  const text =
    '. If it is off or cut off, the resources that must run only once have stopped there. ' +
    'If all processes of holdfast were killed instead, those resources keep running until holdfast starts again';
  return said(text, look);
}
