import type { Command } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type NodeId, primitiveOf } from '../../model/ids.ts';
import { NOT_RUNNING } from '../../model/status.ts';
import { ClusterState } from './cluster-state.ts';

/** A copy of the state without maintenance, in which all is adopted that can be. Nodes that are away count as off. */
export function armedCopy(state: ClusterState, atMs: number): ClusterState {
  const copy = ClusterState.fromImage(state.image());
  const apply = (command: Command): unknown => copy.apply(command, copy.index + 1);
  const by = '';
  const { config, configVersion: ifVersion } = copy;
  if (config?.options.maintenance === true) {
    const acting: ClusterConfig = { ...config, options: { ...config.options, maintenance: false } };
    apply({ kind: 'configure', config: acting, ifVersion, source: undefined, by, what: '', atMs });
  }
  apply({ kind: 'arm', by, atMs });
  for (const { node, incarnation, presence } of copy.members()) {
    const index = copy.disarmed?.index;
    if (index === undefined) break;
    if (presence === 'joined')
      apply({ kind: 'armed', node, incarnation, index, sightings: [], atMs });
    else apply({ kind: 'down', node, incarnation, proof: 'confirmed', atMs });
  }
  assumeAdoption(copy, atMs);
  return copy;
}

/** For a copy of the state: the probes after a maintenance find what the log shows, and each adoption succeeds. */
export function assumeAdoption(copy: ClusterState, atMs: number): void {
  const apply = (command: Command): unknown => copy.apply(command, copy.index + 1);
  const placeOf = (node: NodeId) => ({ node, incarnation: copy.member(node)?.incarnation ?? 0 });
  const asked = copy.facts().instances.filter((it) => it.lookAgain && it.assignment === undefined);
  for (const { instance, node, role, failed, outside } of asked) {
    const order = copy.nextOrder;
    const place = placeOf(node);
    const reason = { rule: 'probe-again', resource: primitiveOf(instance), node } as const;
    const probe = { ...place, action: 'probe', instance, takeover: false, reason } as const;
    apply({ kind: 'order', decision: 0, orders: [probe], atMs });
    const exitCode = failed?.exitCode ?? exitCodes[role];
    const found = {
      exitCode,
      reason: failed?.reason ?? '',
      ...(outside && !failed && { outside }),
    };
    apply({ kind: 'result', order, ...place, status: 'done', ...found, durationMs: 0, atMs });
  }
  const { dueVerdicts } = copy;
  if (dueVerdicts !== undefined) apply({ ...dueVerdicts, atMs });
  for (const { instance, node, assignment, outside } of copy.facts().instances) {
    if (assignment !== undefined && outside !== undefined)
      apply({ kind: 'adopted', ...placeOf(node), instance, assignment, atMs });
  }
}

const exitCodes = { stopped: NOT_RUNNING, started: 0, promoted: 8 } as const;
