/* The rule M6 of docs/dev/model/maintenance.md: after a maintenance, the cluster acts only on new probes. */

import type { ClusterConfig } from '../../../model/config.ts';
import { instanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf, unitOf } from '../../../model/kinds/kinds.ts';
import { mayRunTwice } from '../../../model/lease/outlasting.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { isConfigured } from '../../../model/runs/configured-instance.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { fenceLost } from '../fencing.ts';
import { keyOf } from '../instance-key.ts';
import type { State } from '../state.ts';
import { skipsProbes } from '../unconfirmed.ts';

/** These primitives are no longer released. A disarmed cluster gets its probes from A3. */
export function endReleases(state: State, ended: ReadonlySet<ResourceId>): void {
  const { instances, members, disarmed } = state;
  for (const [key, { keepsLease: _, ...status }] of [...instances]) {
    if (!ended.has(primitiveOf(status.instance))) continue;
    const { run: _r, isPending: _p, isWanted: _w, ...outside } = status.outside ?? {};
    instances.set(key, { ...status, ...(status.outside && { outside }) });
  }
  if (disarmed === undefined) probeAgain(state, ended, isUnowned);
  for (const id of ended) suspect(state, id);
  if (state.released !== undefined) return;
  for (const { isUnseen, ...member } of members.list)
    if (isUnseen) members.set(member.node, member);
}

/** Call it when the configuration has changed. */
export function followMaintenance(state: State, before: ClusterConfig | undefined): void {
  const { config, runs, members, instances, disarmed } = state;
  for (const run of runs.list)
    if (run.isSuspected && run.former && !run.successors) runs.delete(keyOf(run));
  if (config === undefined || before === undefined || disarmed !== undefined) return;
  const ended = members.list
    .filter(({ node }) => before.nodes[node]?.maintenance && !config.nodes[node]?.maintenance)
    .flatMap(({ node }) => instances.on(node).map(({ instance }) => primitiveOf(instance)));
  probeAgain(state, new Set(ended), isUnowned);
  if (!before.options.maintenance || config.options.maintenance) return;
  for (const { node, incarnation, presence, proof } of members.list) {
    const isDoubted = presence === 'lost' || (presence === 'down' && proof === 'lease');
    if (isDoubted) fenceLost(state, node, incarnation, state.lastMs);
  }
}

function isUnowned({ assignment, role, outside }: InstanceStatus): boolean {
  return assignment === undefined && (role === 'stopped' || outside !== undefined);
}

/** The statuses stay until the probes have answered, so that screens and discovery show no gap. */
export function probeAgain(
  { instances, members, config }: State,
  ids: ReadonlySet<ResourceId>,
  isMeant: (status: InstanceStatus) => boolean,
): void {
  for (const [key, status] of [...instances]) {
    const { instance, node } = status;
    if (!ids.has(primitiveOf(instance)) || !isConfigured(config, instance)) continue;
    if (members.get(node)?.presence === 'joined' && isMeant(status))
      instances.set(key, { ...status, lookAgain: true });
  }
}

/** Gives a record to each node on which a person may have started the primitive. A unit needs none, because its start asks (M4). */
function suspect(state: State, id: ResourceId): void {
  const { config, level, members, runs, disarmed } = state;
  const instance = instanceId(id);
  const agent = primitiveById(config, id)?.agent;
  if (config === undefined || agent === undefined || !isConfigured(config, instance)) return;
  if (kindOf(agent).seesOnlyOwn || unitOf(agent) !== undefined || mayRunTwice(config, id, level))
    return;
  if (runs.concerning(id).some((run) => !isOutside(run))) return;
  for (const { node, presence, isUnseen, proof = 'lease' } of members.list) {
    const key = keyOf({ instance, node });
    const isProbed = disarmed === undefined && (state.instances.has(key) || !skipsProbes(state));
    const isDoubted = presence === 'joined' ? isProbed : isUnseen && proof === 'lease';
    if (!isDoubted || config.nodes[node]?.role === 'witness' || runs.last(key)) continue;
    const marks = { custody: 'foreign', isUnprobed: true, isSuspected: true } as const;
    runs.set({ instance, node, began: 0, ...marks });
  }
}
