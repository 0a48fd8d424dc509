import type { ClusterConfig } from '../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { Reason } from '../../model/reason.ts';
import { onFailOf } from '../../model/resources/on-fail.ts';
import type { Failure } from '../../model/status.ts';

/** The configured consequences of failures that last until a cleanup. */
export interface LastingFailures {
  /** Primitives that stay stopped. */
  readonly stopped: ReadonlyMap<ResourceId, Stopped>;
  /** Nodes that are treated as if on standby. */
  readonly standby: ReadonlyMap<NodeId, Reason>;
}

interface Stopped {
  /** The newest. */
  readonly reason: Reason;
  /** The nodes on which it failed; for a clone the copies on these nodes. */
  readonly nodes: ReadonlyMap<NodeId, Reason>;
}

export function lastingFailures(
  config: ClusterConfig,
  failures: readonly Failure[],
): LastingFailures {
  const stopped = new Map<ResourceId, Stopped>();
  const standby = new Map<NodeId, Reason>();
  for (const failure of failures) {
    const { instance, node, action, reason: text } = failure;
    const what = { instance, node, action, text };
    const onFail = onFailOf(config, failure);
    if (onFail === 'standby') standby.set(node, { rule: 'failure-standby', ...what });
    if (onFail !== 'stop') continue;
    const reason: Reason = { rule: 'failure-stops', ...what };
    const nodes = new Map(stopped.get(primitiveOf(instance))?.nodes);
    stopped.set(primitiveOf(instance), { reason, nodes: nodes.set(node, reason) });
  }
  return { stopped, standby };
}
