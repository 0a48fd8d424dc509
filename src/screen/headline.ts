import { missingPartner, silentVoter } from '../api/partner-problems.ts';
import { isAtRisk, presentSurvival } from '../api/present-survival.ts';
import { quorumState } from '../api/quorum.ts';
import type { StatusReport } from '../api/requests.ts';
import { nodesInReach } from '../api/view/seen-status.ts';
import { primitiveOf } from '../model/ids.ts';
import { counted, listText } from '../model/reason-text.ts';
import type { OrderAction } from '../model/status.ts';
import type { Mood } from './paint.ts';

const verbs: Partial<Record<OrderAction, string>> = { start: 'starting', stop: 'stopping' };

/** The state of a cluster in a few words, for the first line of `status`, `top` and the status page. */
export interface Headline {
  readonly state: string;
  readonly mood: Mood;
  readonly rest: string;
}

/** `urgent`: number of problems that are more than notes. */
export function headlineOf(status: StatusReport, urgent: number): Headline {
  const here = nodesInReach(status).length;
  const all = status.facts.members.length;
  const survival = presentSurvival(status);
  const points = survival !== undefined && isAtRisk(survival) ? survival.pointsOfFailure : [];
  const missing = here < all ? `${counted(all - here, 'node is', 'nodes are')} missing` : undefined;
  const caution = missing ?? operationsText(status) ?? riskText(points);
  const leader = status.raft.leader === undefined ? 'no leader' : `leader ${status.raft.leader}`;
  const parts = [`${here} of ${all} nodes`, ...(status.pair === undefined ? [leader] : [])];
  return {
    state: troubleText(status, urgent) ?? caution ?? 'no problems',
    mood: urgent > 0 ? 'bad' : caution === undefined ? 'good' : 'warn',
    rest: `${parts.join(', ')}, configuration ${status.configVersion}`,
  };
}

function troubleText(status: StatusReport, urgent: number): string | undefined {
  const alone = `${status.self} continues alone`;
  if (missingPartner(status) !== undefined) return alone;
  const isExplained = status.pair !== undefined && silentVoter(status) !== undefined;
  if (quorumState(status) === 'lost' && !isExplained)
    return status.interim === undefined ? 'no quorum' : `no quorum, ${alone}`;
  if (urgent === 0) return undefined;
  // That holdfast watches is a warning itself.
  if (urgent === 1 && isWatching(status)) return 'holdfast only watches';
  return counted(urgent, 'problem', 'problems');
}

export function isWatching({ facts: { disarmed } }: StatusReport): boolean {
  return disarmed?.manager !== undefined && disarmed.phase !== 'ending';
}

/** A server that starts or stops may serve no client, for as long as its timeout allows. */
function operationsText({ facts }: StatusReport): string | undefined {
  const orders = facts.orders.filter(({ action }) => action !== 'probe' && action !== 'reload');
  const [first] = orders;
  if (first === undefined) return undefined;
  const count = new Set(orders.map(({ instance }) => primitiveOf(instance))).size;
  if (count > 1) return `${count} resources are changing`;
  const verb = verbs[first.action] ?? 'changing';
  return `${primitiveOf(first.instance)} is ${verb} on ${first.node}`;
}

function riskText(points: readonly string[]): string | undefined {
  if (points.length === 0) return undefined;
  const are = points.length === 1 ? 'is a single point' : 'are single points';
  return `${listText(points)} ${are} of failure`;
}
