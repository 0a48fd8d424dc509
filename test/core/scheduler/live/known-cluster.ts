import type { ClusterConfig } from '../../../../src/model/config.ts';
import { instanceId, nodeId } from '../../../../src/model/ids.ts';
import type { Snapshot } from '../../../../src/model/plan.ts';
import type { Failure, InstanceStatus, Order } from '../../../../src/model/status.ts';
import { World } from '../world.ts';

/** What is known of an instance on a node, in short. */
export interface Known {
  readonly failed?: Failure['action'];
  readonly blocked?: true;
  readonly promoted?: true;
  readonly migratedTo?: string;
  readonly arrivingFrom?: string;
  readonly stoppedBy?: number;
  readonly order?: 'start' | 'stop';
}

/** Three joined nodes, of which just this is known: `instance@node`. */
export function knownCluster(
  config: Partial<ClusterConfig>,
  known: Readonly<Record<string, Known>>,
): Snapshot {
  const world = new World(config);
  for (const name of ['alpha', 'bravo', 'charlie']) {
    world.add(nodeId(name));
    world.join(nodeId(name));
  }
  const snapshot = world.snapshot();
  const instances: InstanceStatus[] = [];
  const orders: Order[] = [];
  for (const [place, what] of Object.entries(known)) {
    const [instance = '', node = ''] = place.split('@');
    const at = { instance: instanceId(instance), node: nodeId(node) };
    instances.push({ ...at, ...statusOf(at, what) });
    if (what.order === undefined) continue;
    const incarnation = world.incarnation(at.node);
    const reason = { rule: 'removed', resource: 'x' as never } as const;
    const rest = { incarnation, takeover: false, decision: 1, reason, atMs: 0 };
    orders.push({ id: orders.length + 1, ...at, action: what.order, ...rest });
  }
  return { ...snapshot, status: { ...snapshot.status, instances, orders } };
}

type Place = Pick<InstanceStatus, 'instance' | 'node'>;

function statusOf(at: Place, what: Known): Omit<InstanceStatus, keyof Place> {
  const runs = what.stoppedBy === undefined && what.order !== 'start';
  const failure = (action: Failure['action']): Failure => {
    return { ...at, action, exitCode: 1, reason: 'died', atMs: 0 };
  };
  const reason = { rule: 'should-run', resource: 'x' as never } as const;
  return {
    role: runs ? (what.promoted ? 'promoted' : 'started') : 'stopped',
    assignment: runs ? 1 : undefined,
    failed: what.failed && failure(what.failed),
    blocked: what.blocked && failure('stop'),
    sinceMs: 0,
    ...(what.stoppedBy === undefined ? {} : { lastStop: { order: what.stoppedBy, reason } }),
    ...(what.migratedTo === undefined ? {} : { migratedTo: nodeId(what.migratedTo) }),
    ...(what.arrivingFrom === undefined ? {} : { arrivingFrom: nodeId(what.arrivingFrom) }),
  };
}
