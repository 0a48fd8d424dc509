import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { type InstanceId, primitiveOf } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { costOf, LARGE_BYTES } from '../../model/patience/restart-cost.ts';
import { works } from '../../model/status.ts';
import { readText } from '../../runtime/gate/proc.ts';
import { costProtocol } from './model.ts';

export const featurePort: FeaturePort = { open: memoryWatch };

/** Least time between two rounds through the instances of this node. */
const ROUND_MS = 5000;
const INSTANCES_PER_LOOK = 3;
/** Of an instance with more processes only these count, so that the agent does not stall. */
const PROCESSES_MAX = 200;

/** Finds the resources on this node that hold much memory. */
function memoryWatch({ self, state, resources, feed }: PortAround): Port {
  let waiting: InstanceId[] = [];
  let roundAtMs = 0;
  return {
    look(): void {
      if (waiting.length === 0 && performance.now() >= roundAtMs) {
        roundAtMs = performance.now() + ROUND_MS;
        waiting = state()
          .instancesOn(self)
          .filter(works)
          .map(({ instance }) => instance)
          .filter((instance) => {
            const agent = state().definition(instance, self)?.agent;
            return agent === undefined || !kindOf(agent).isInstant;
          });
      }
      for (const instance of waiting.splice(0, INSTANCES_PER_LOOK)) {
        const resource = primitiveOf(instance);
        if (costOf(state().costs, resource).isLarge) continue;
        if (heldBytes(resources.processesOf(instance)) >= LARGE_BYTES)
          feed(costProtocol.answer({ kind: 'large', resource }));
      }
    },
  };
}

/** Pages of files outlast a restart, so they do not count. Shared memory counts once. */
function heldBytes(pids: readonly number[]): number {
  const texts = pids.slice(0, PROCESSES_MAX).map((pid) => readText(`/proc/${pid}/status`) ?? '');
  const sizes = (field: RegExp): readonly number[] =>
    texts.map((text) => 1024 * Number(field.exec(text)?.[1] ?? 0));
  const sharedBytes = Math.max(0, ...sizes(/^RssShmem:\s+(\d+)/m));
  return sizes(/^RssAnon:\s+(\d+)/m).reduce((sum, bytes) => sum + bytes, sharedBytes);
}
