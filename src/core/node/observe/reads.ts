import type { ApiRequest, ApiResponse, StatusReport } from '../../../api/requests.ts';
import { isRunAlone } from '../../../api/view/run-alone.ts';
import { seenExplanation } from '../../../api/view/seen-explanation.ts';
import { explain } from '../../../explain/explain.ts';
import { completed } from '../../../model/feature-model.ts';
import { canBeFenced } from '../../../model/fencing/fencing.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { resourceById } from '../../../model/resources/resources.ts';
import { placementsOf } from '../../scheduler/explain-placement.ts';
import { schedule } from '../../scheduler/schedule.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { EVENTS_KEPT } from '../../store/event-log.ts';
import type { NodeContext } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import { snapshotNow } from '../leader/planning.ts';
import { savedState } from '../log/saved-state.ts';
import { leaseClasses } from './lease-classes.ts';
import { resourceWaits } from './resource-waits.ts';
import { linkReports, type OwnKnowledge, statusReport } from './status-report.ts';

/**
 * The answer to a request that only reads, from this node's own applied
 * state; undefined for one that changes something.
 */
export function readAnswer(
  request: ApiRequest,
  incarnation: number,
  trouble: readonly string[],
  modes: () => OwnKnowledge,
  context: NodeContext,
): ApiResponse | undefined {
  const { state } = context;
  switch (request.kind) {
    case 'status':
      return { kind: 'status', status: statusReport(context, incarnation, trouble, modes()) };
    case 'links': // Only of this node, because it knows no others.
      return { kind: 'links', nodes: [{ node: context.self, links: linkReports(context) }] };
    case 'revisions':
      return revisionsAnswer(state);
    case 'revision':
      return revisionAnswer(state, request.version);
    case 'why': {
      const known = modes();
      const status = statusReport(context, incarnation, trouble, known);
      return whyAnswer(request.resource, status, known.assumed, context);
    }
    case 'state':
      return context.state.config === undefined
        ? noConfiguration
        : { kind: 'state', state: savedState(context, modes().assumed) };
    case 'events': {
      const events = state.eventsAfter(request.after, request.limit);
      const room = request.after === 0 ? request.limit - events.length : 0;
      const earlier = room > 0 ? state.earlierEvents.slice(-room) : [];
      return {
        kind: 'events',
        events,
        last: state.lastEvent,
        ...(earlier.length > 0 && { earlier }),
      };
    }
    default:
      return undefined;
  }
}

/** Why a resource runs where it runs, with everything that was considered. */
function whyAnswer(
  resource: ResourceId,
  status: StatusReport,
  assumed: ClusterState | undefined,
  context: NodeContext,
): ApiResponse {
  const snapshot = snapshotNow(context);
  if (snapshot === undefined) return noConfiguration;
  const { config } = snapshot;
  for (const feature of featureNodes) {
    const answer = feature.why?.(resource, snapshot, context.state);
    if (answer !== undefined) return answer;
  }
  const alone = isRunAlone(status, resource) ? assumed?.schedulerInput(context.wallMs) : undefined;
  const { assignments, actions } = alone === undefined ? status : schedule(alone);
  const placements = placementsOf(alone ?? snapshot);
  const input = {
    ...(alone ?? snapshot).config,
    assignments,
    actions,
    facts: (alone ?? snapshot).status,
    quorate: alone !== undefined || status.raft.quorate,
    placementsOf: placements,
    history: { events: context.state.eventsAfter(0, EVENTS_KEPT), nowMs: status.wallMs },
    canBeFenced: (node: NodeId) => canBeFenced(config.fencing, node),
  };
  const planned = explain(input, resource);
  const explanation = planned && seenExplanation(status, resource, planned);
  if (explanation === undefined && resourceById(config, resource) === undefined) {
    return {
      kind: 'error',
      code: 'not-found',
      message: `there is no resource ${resource}`,
      hint: undefined,
    };
  }
  const patience = resourceWaits(context.state, resource);
  return {
    kind: 'why',
    resource,
    explanation,
    placements: placements(resource),
    ...(patience && { patience }),
    leaseClasses: leaseClasses(context.state, resource),
  };
}

function revisionsAnswer(state: ClusterState): ApiResponse {
  const revisions = state.revisions.map(({ text, ...revision }) => ({
    ...revision,
    hasText: text !== undefined,
  }));
  return { kind: 'revisions', revisions };
}

function revisionAnswer(state: ClusterState, version: number): ApiResponse {
  const kept = state.revisions.find((revision) => revision.version === version);
  if (kept?.text === undefined) {
    const message =
      kept === undefined
        ? `no revision ${version} of the configuration is kept`
        : `the text of revision ${version} is not kept`;
    return { kind: 'error', code: 'not-found', message, hint: 'holdfast config history' };
  }
  const { text, ...revision } = kept;
  return { kind: 'revision', revision, text };
}

/** `isCurrent`: whether this is the result of a linearizable read. */
export function configAnswer({ state }: NodeContext, isCurrent: boolean): ApiResponse {
  const { config, configVersion: version, configSource: source } = state;
  if (config === undefined) return noConfiguration;
  return { kind: 'config', isCurrent, version, config: completed(config, {}), source };
}

const noConfiguration: ApiResponse = {
  kind: 'error',
  code: 'unavailable',
  message: 'this node has no configuration yet',
  hint: 'wait until it has joined the cluster',
};
