import type { ApiRequest, ApiResponse } from '../../api/requests.ts';
import { type Instant, msBetween } from '../../base/instant.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { CurrentReads } from '../../core/node/log/current-reads.ts';
import { errorResponse } from '../../core/node/next-command.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import type { Catalog } from './model/catalog.ts';
import { listenReport, servicesReport } from './node/report.ts';
import { catalogOf } from './state/catalog.ts';
import { LeaveFirst } from './state/leave-first.ts';
import { services } from './state.ts';

export const featureNode: FeatureNode = {
  part: ({ currentReads }) => new CatalogKeeper(currentReads),
  report: (context) => ({ ...servicesReport(context), ...listenReport(context) }),
  watched: { topic: 'catalog', versionOf: relevantIndex },
  delays(state, node) {
    if (state.config?.services === undefined) return undefined;
    const leaving = new LeaveFirst(state.config, node, state.facts());
    return (order) => leaving.msFor(order);
  },
};

/**
 * The catalog of services, for clients that wait for changes. It is made from the applied state when a client asks and a
 * relevant entry was applied since the last time.
 *
 * Its version is the index of such an entry, so it is nearly always the same on all nodes, and never goes back: after a
 * restart of the agent the first answer waits until the state is as new as the cluster's (`CurrentReads`). So no client
 * gets an empty or old list then. Later the node answers what it has, also without a quorum.
 */
export class CatalogKeeper implements NodePart {
  readonly #reads: CurrentReads;
  #wasCurrent = false;
  #catalog: Catalog | undefined;
  /** The catalog without its version, as JSON. */
  #text = '';
  #madeFrom: readonly unknown[] = [];
  /** When a client has asked and there was a leader. */
  #ledAt: Instant | undefined;

  constructor(reads: CurrentReads) {
    this.#reads = reads;
  }

  request(
    request: ApiRequest,
    respond: (response: ApiResponse) => void,
    context: NodeContext,
  ): boolean {
    if (request.kind !== 'catalog') return false;
    this.ask(request.after, respond, context);
    return true;
  }

  /** `after`: the version that the client has. */
  ask(
    after: number | undefined,
    respond: (response: ApiResponse) => void,
    context: NodeContext,
  ): void {
    if (this.#wasCurrent) {
      respond(this.#answer(after, context));
      return;
    }
    this.#reads.ask((isCurrent) => {
      this.#wasCurrent ||= isCurrent;
      respond(this.#wasCurrent ? this.#answer(after, context) : notCurrent);
    }, context);
  }

  #answer(after: number | undefined, { state, raft, now }: NodeContext): ApiResponse {
    const { config, clusterId } = state;
    if (config === undefined) return notCurrent;
    const version = relevantIndex(state);
    const basis = [state, version];
    if (this.#catalog === undefined || basis.some((item, i) => item !== this.#madeFrom[i])) {
      this.#madeFrom = basis;
      const held = state.sections.of(services);
      const fresh = catalogOf({ clusterId, config, facts: state.facts(), services: held });
      const text = JSON.stringify(fresh);
      if (this.#catalog === undefined || text !== this.#text) {
        this.#catalog = { ...fresh, version };
        this.#text = text;
      }
    }
    if (raft.leader !== undefined) this.#ledAt = now;
    const ageMs = msBetween(this.#ledAt ?? now, now);
    const catalog = this.#catalog;
    return { kind: 'catalog', ageMs, ...(catalog.version === after ? {} : { catalog }) };
  }
}

/** Index of the last entry on which the catalog may depend. */
export function relevantIndex({ changed, sections }: ClusterState): number {
  return Math.max(changed, sections.find(services.name)?.changed ?? 0);
}

const notCurrent = errorResponse(
  'unavailable',
  'this node does not know the present state of the cluster yet',
  'try again in a moment, or ask another node',
);
