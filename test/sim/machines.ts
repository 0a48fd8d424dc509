import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import type { Instant } from '../../src/base/instant.ts';
import type { Machine } from '../../src/base/machine.ts';
import type {
  HeartEffect,
  HeartInput,
  HeartStart,
} from '../../src/core/membership/heart-machine.ts';
import type { NodeEffect, NodeInput, NodeStart } from '../../src/core/node/node-io.ts';
import type { ClusterState } from '../../src/core/store/cluster-state.ts';
import type { Seeking } from '../../src/model/lease/outside.ts';
import type { Operation } from '../../src/model/operation.ts';

export interface AgentMachine extends Machine<NodeInput, NodeEffect> {
  /** The applied state, as the ports of features see it. */
  readonly state?: ClusterState | undefined;
  readonly seekingOf?: (operation: Operation) => Seeking | undefined;
  /** Answers a request that only reads, without a step. */
  peek?(request: ApiRequest, now: Instant): ApiResponse | undefined;
}

/** Creates the machines of every simulated host. Deliberate bugs wrap them. */
export interface Machines {
  heart(start: HeartStart): Machine<HeartInput, HeartEffect>;
  node(start: NodeStart): AgentMachine;
}
