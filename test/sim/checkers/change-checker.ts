import { canonicalJson } from '../../../src/base/canonical-json.ts';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { secrets } from '../../../src/features/secrets/state.ts';
import {
  type ClusterConfig,
  type PrimitiveConfig,
  type ResourceConfig,
  UNLIMITED,
} from '../../../src/model/config.ts';
import { type InstanceId, isExclusive, primitiveOf } from '../../../src/model/ids.ts';
import { settingsOf } from '../../../src/model/resources/resource-settings.ts';
import { primitivesOf } from '../../../src/model/resources/resources.ts';
import { familyOf, serviceOf } from '../definitions.ts';
import { isTaskRun } from '../features/tasks.ts';
import type { Host } from '../host.ts';
import type { Marks } from '../kernel.ts';
import type { Simulation } from '../simulation.ts';
import { TICKETED } from '../users/things.ts';
import { exclusiveInstances } from './recovery-checker.ts';

export interface Running {
  readonly host: Host;
  readonly instance: InstanceId;
  readonly marks: Marks;
}

/** A difference between the hosts and the configuration. */
export interface Difference {
  readonly rule: 'stray' | 'old-definition' | 'old-secret' | 'unprotected' | 'not-running';
  readonly text: string;
  readonly running?: Running;
  /** The service runs, but with too few copies. */
  readonly isPartial?: boolean;
}

export function allRunning({ world, hosts }: Simulation): readonly Running[] {
  return hosts.flatMap((host) =>
    world
      .running(host.index)
      .filter((it) => !isTaskRun(it))
      .map((instance) => ({
        host,
        instance,
        marks: world.kernel(host.index).item(instance) ?? {},
      })),
  );
}

/** The hosts must run exactly the configuration. Of the state only that and the present values of the secrets count. */
export function differences(simulation: Simulation, state: ClusterState): readonly Difference[] {
  const left = new Set(allRunning(simulation));
  const found: Difference[] = [];
  for (const top of state.config?.resources ?? []) {
    if (top.meta.targetRole === 'stopped') continue;
    for (const primitive of primitivesOf(top)) {
      const { id } = primitive;
      const wanted = copiesOf(top, id, simulation.members.length);
      const same = [...left].filter(({ marks }) => marks.service === serviceOf(primitive));
      same.sort((a, b) => Number(Boolean(a.marks.byHand)) - Number(Boolean(b.marks.byHand)));
      const own = [...new Map(same.map((it) => [it.host, it])).values()].slice(0, wanted);
      for (const running of own) {
        left.delete(running);
        found.push(...outdated(simulation, state, primitive, running));
      }
      if (own.length < wanted && familyOf(id) !== TICKETED) {
        found.push({
          rule: 'not-running',
          text: `${id} runs ${own.length} times, not ${wanted}`,
          isPartial: own.length > 0,
        });
      }
      const isPromoted = own.some(
        (it) => simulation.world.kernel(it.host.index).things.get(it.instance)?.isPromoted,
      );
      if (top.kind === 'clone' && top.promotable && !isPromoted) {
        found.push({ rule: 'not-running', text: `no copy of ${id} is promoted` });
      }
    }
  }
  const strays = [...left].map((it) => about(it, 'stray', 'beyond what is configured'));
  return [...strays, ...found];
}

function copiesOf(top: ResourceConfig, id: string, nodes: number): number {
  if (top.kind === 'clone') return Math.min(top.max ?? nodes, nodes);
  return exclusiveInstances(top).some((it) => it === id) ? 1 : nodes;
}

function outdated(
  { world }: Simulation,
  state: ClusterState,
  { parameters }: PrimitiveConfig,
  running: Running,
): readonly Difference[] {
  const { host, instance, marks } = running;
  if (world.kernel(host.index).things.get(instance)?.isStoppedByHand)
    return [{ rule: 'not-running', text: `${instance} is still stopped by hand on ${host.id}` }];
  // The probe of its agent decides whether a service that the cluster has not started runs as configured.
  const started = canonicalJson(marks.parameters ?? parameters);
  if (started !== canonicalJson(parameters)) {
    return [about(running, 'old-definition', `with ${started}, not ${canonicalJson(parameters)}`)];
  }
  const { secret } = marks;
  if (secret !== undefined && secret.id !== state.sections.of(secrets).get(secret.name)?.id) {
    return [about(running, 'old-secret', `with a former value of ${secret.name}`)];
  }
  // The cluster does not probe a witness, so it leaves a service there to the person who has started it.
  if (marks.byHand !== undefined && state.config?.nodes[host.id]?.role === 'witness') return [];
  const isOutside = isExclusive(instance) && world.kernel(host.index).isOutside(instance);
  return isOutside ? [about(running, 'unprotected', 'outside the lease')] : [];
}

function about(running: Running, rule: Difference['rule'], how: string): Difference {
  const { instance, host, marks } = running;
  return { rule, running, text: `${instance} (${marks.service}) runs on ${host.id} ${how}` };
}

/** A service may keep the former value of a secret if its `update` has said so at any time since its start. */
export function excuseSecrets(simulation: Simulation, config: ClusterConfig): void {
  for (const { instance, marks } of allRunning(simulation)) {
    if (marks.secret === undefined) continue;
    const { update } = settingsOf(config, primitiveOf(instance));
    const onSecret = update?.onSecret ?? (isExclusive(instance) ? 'ignore' : 'restart');
    if (onSecret === 'ignore' || update?.copiesMax === UNLIMITED) marks.secret = undefined;
  }
}
