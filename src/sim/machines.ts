import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { Instant } from '../base/instant.ts';
import type { Machine } from '../base/machine.ts';
import type { HeartEffect, HeartInput, HeartStart } from '../core/membership/heart-machine.ts';
import type { NodeEffect, NodeInput, NodeStart } from '../core/node/node-io.ts';

export interface AgentMachine extends Machine<NodeInput, NodeEffect> {
  /** Answers a request that only reads, without a step. */
  peek?(request: ApiRequest, now: Instant): ApiResponse | undefined;
}

/** Creates the machines of every simulated host. Deliberate bugs wrap them. */
export interface Machines {
  heart(start: HeartStart): Machine<HeartInput, HeartEffect>;
  node(start: NodeStart): AgentMachine;
}
