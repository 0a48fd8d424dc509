import type { ApiRequest, ApiResponse } from '../../../api/requests.ts';
import { isSameData } from '../../../base/same-data.ts';
import { featureModels } from '../../../model/feature-model.ts';
import { instanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { cloneShapeOf } from '../../../model/resources/clone-shape.ts';
import {
  primitivesOf,
  resourceById,
  resourceContains,
} from '../../../model/resources/resources.ts';
import { ClusterState } from '../../store/cluster-state.ts';
import { assume, assumeSwitch, standsStill } from '../alone/interim-state.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import type { OwnSwitches } from '../alone/own-switches.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import { errorResponse } from '../next-command.ts';
import type { NodePart } from '../node-part.ts';
import { plannedCommand } from './planned-command.ts';
import { noLeader, outcomeResponse } from './requests.ts';

type Own = ApiRequest & { readonly kind: 'restart' | 'cleanup' | 'refresh' | 'switch' };
type Interim = Pick<InterimWork, 'deciding' | 'mayOverlap'>;

/** The index in the answer to a change that is not in the log. */
const NO_ENTRY = 0;

/** The commands that a node carries out on its assumed state while it is alone. They are only for resources that may overlap. */
export class InterimRequests implements NodePart {
  readonly #interim: Interim;
  readonly #switches: OwnSwitches;
  readonly #proposals: PendingProposals;

  constructor(interim: Interim, switches: OwnSwitches, proposals: PendingProposals) {
    this.#proposals = proposals;
    this.#interim = interim;
    this.#switches = switches;
  }

  request(
    request: ApiRequest,
    respond: (response: ApiResponse) => void,
    context: NodeContext,
  ): boolean {
    const state = this.#interim.deciding;
    if (state === undefined || !isOwn(request)) return false;
    const refusal = request.resource && this.#refusal(request.resource, state, context);
    context.changed();
    if (refusal) respond(refusal);
    else if (request.kind !== 'switch') respond(carriedOut(request, state, context));
    else this.#switch(request, respond, state, context);
    if (request.kind === 'cleanup' || request.kind === 'refresh') this.#clearInLog(state, context);
    return true;
  }

  #switch(
    { resource, stopped, by, dryRun }: Own & { readonly kind: 'switch' },
    respond: (response: ApiResponse) => void,
    state: ClusterState,
    context: NodeContext,
  ): void {
    const { config } = state;
    // The text of the configuration has no place for a switch of what a feature has made.
    if (featureModels.some((feature) => config && feature.ownerOf?.(config, resource)))
      return respond(noLeader(context));
    const item = { resource, stopped, by };
    const changed = dryRun ? ClusterState.restore(state.snapshot()) : state;
    const answer = outcomeResponse(assumeSwitch(changed, item, context), NO_ENTRY);
    if (dryRun) respond(answer);
    else this.#switches.add(item, () => respond(answer), context);
  }

  /** A failure from before the time alone must not count again when the other node returns. */
  #clearInLog(assumed: ClusterState, { state, self: node, wallMs: atMs, now }: NodeContext): void {
    for (const failure of state.facts().failures.filter((it) => it.node === node)) {
      const isClearedIn = (some: ClusterState): boolean =>
        !some.facts().failures.some((it) => isSameData(it, failure));
      if (!isClearedIn(assumed)) continue;
      const resource = primitiveOf(failure.instance);
      const command = { kind: 'cleanup', resource, node, by: node, atMs } as const;
      this.#proposals.add(`cleanup ${resource}`, command, isClearedIn, now);
    }
  }

  #refusal(id: ResourceId, state: ClusterState, context: NodeContext): ApiResponse | undefined {
    const { config } = state;
    const resource = config && resourceById(config, id);
    if (config === undefined || resource === undefined)
      return errorResponse('not-found', `there is no resource ${id}`);
    const mayOverlap = primitivesOf(resource).every(({ id: part }) => {
      const instance = instanceId(cloneShapeOf(config, part) ? `${part}:0` : part);
      return this.#interim.mayOverlap(instance, state);
    });
    return mayOverlap ? undefined : noLeader(context);
  }
}

function isOwn(request: ApiRequest): request is Own {
  return ['restart', 'cleanup', 'refresh', 'switch'].includes(request.kind);
}

function carriedOut(request: Own, state: ClusterState, context: NodeContext): ApiResponse {
  if (
    request.kind === 'restart' &&
    !request.together &&
    isInUpdate(request.resource, state, context)
  )
    return errorResponse(
      'unsafe',
      `${request.resource} is in an update that continues when the other node is back`,
      `to restart it now, with the new definition and without a test: holdfast resource restart ${request.resource} --together`,
    );
  const next = plannedCommand(request, { ...context, state });
  if (next.kind === 'answer') return next.response;
  return outcomeResponse(assume(state, next.command, context), NO_ENTRY);
}

function isInUpdate(id: ResourceId, assumed: ClusterState, { state }: NodeContext): boolean {
  const { config } = assumed;
  return (assumed.facts().updates ?? []).some(
    ({ resource, primitives }) =>
      standsStill(state.facts(), resource) &&
      primitives.some((part) => config && resourceContains(config, id, part)),
  );
}
