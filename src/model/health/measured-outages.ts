import type { ClusterEvent } from '../event.ts';
import type { NodeId, ResourceId } from '../ids.ts';
import type { ClusterStatus } from '../status.ts';
import { healthOf, incidentOf } from './health-status.ts';

/** A time in which the checks of a service got no answer. */
export interface MeasuredOutage {
  /** The resource on which `health:` is written. */
  readonly resource: ResourceId;
  /** Where the service was when the outage began. */
  readonly node: NodeId;
  readonly fromMs: number;
  /** Undefined: until now. */
  readonly untilMs: number | undefined;
  readonly why: string;
}

/**
 * Oldest first. An outage without a first answer, because the check was removed or cleaned up meanwhile, ends with the last
 * event about it.
 */
export function measuredOutages(
  events: readonly ClusterEvent[],
  facts: Pick<ClusterStatus, 'health'>,
): readonly MeasuredOutage[] {
  const outages: MeasuredOutage[] = [];
  /** For each check without an answer so far, the position of its outage. */
  const open = new Map<ResourceId, number>();
  for (const { atMs, what } of events) {
    if ((what.kind !== 'unanswered' && what.kind !== 'answered') || what.isCopy) continue;
    const { resource, node } = what;
    const untilMs = what.kind === 'answered' ? atMs - what.agoMs : atMs;
    const fromMs = untilMs - (what.kind === 'answered' ? what.downMs : what.forMs);
    const position = open.get(resource) ?? outages.length;
    const begun = outages[position];
    const isSame = begun !== undefined && fromMs <= (begun.untilMs ?? fromMs);
    const why = what.kind === 'unanswered' ? what.text : 'no answer';
    const at = isSame ? position : outages.length;
    outages[at] = isSame ? { ...begun, untilMs } : { resource, node, fromMs, untilMs, why };
    if (what.kind === 'answered') open.delete(resource);
    else open.set(resource, at);
  }
  const lasts = ({ resource }: MeasuredOutage, at: number): boolean =>
    open.get(resource) === at && incidentOf(healthOf(facts, resource))?.isDown === true;
  return outages.map((outage, at) =>
    lasts(outage, at) ? { ...outage, untilMs: undefined } : outage,
  );
}
