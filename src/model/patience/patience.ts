/** How long the cluster waits for a fault to pass before it stops a resource (docs/dev/adr/0136). */

import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import { type HealthCheck, placedWith } from '../health/health-checks.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../ids.ts';
import { kindOf } from '../kinds/kinds.ts';
import { isOnlyDemoted } from '../lease/lease-lost.ts';
import { mustRunOnce } from '../lease/outlasting.ts';
import { PATIENCE_LEVEL, UNKNOWN_COST_LEVEL } from '../levels.ts';
import { cloneShapeOf, isBound } from '../resources/clone-shape.ts';
import { chainSettings, chainTo } from '../resources/resource-settings.ts';
import { primitivesOf, promotedMaxOf } from '../resources/resources.ts';
import { isWarm } from '../resources/warm-standby.ts';
import { healthSettings } from '../settings/health.ts';
import { type ClusterStatus, type InstanceStatus, works } from '../status.ts';
import { isOptionWritten } from '../written.ts';
import { knownCostly } from './known-costly.ts';
import { costOf, restartMs } from './restart-cost.ts';

/** A quicker restart is cheap, and gets no patience. */
const COSTLY_MS = 2000;
/** Most hiccups of hosts and networks are over after this time. */
const HICCUP_MS = 5000;
/** Bounds of the wait for an answer. A server that runs can be busy for longer than a host is silent. */
const ANSWER = { minMs: 10_000, maxMs: 30_000 } as const;

export interface Patience {
  readonly ms: number;
  /** A primitive, or the group whose members add up to the cost. */
  readonly resource: ResourceId;
  readonly why:
    | 'written'
    | 'promoted'
    | 'database'
    | 'machine'
    | 'memory'
    | 'measured'
    | 'unknown'
    | 'busy';
  /** For `measured`: the time from a stop to the first answer. */
  readonly restartMs?: number;
}

export interface PatienceInput extends Pick<ClusterStatus, 'costs' | 'level'> {
  readonly config: ClusterConfig | undefined;
  facts(): Pick<ClusterStatus, 'instances'>;
}

/** An instance that a node runs or starts. */
export interface Held {
  readonly instance: InstanceId;
  readonly isPromoted: boolean;
}

/** The wait for a silent node that has these instances. */
export function patienceWithNode(
  input: PatienceInput,
  held: readonly Held[],
): Patience | undefined {
  const { config } = input;
  if (config === undefined) return undefined;
  const maxMs = isOptionWritten(config, 'detectMinMs')
    ? 0
    : Math.min(HICCUP_MS, config.options.detectMaxMs);
  const all = held.map((item) => {
    const found = worthOf(input, primitiveOf(item.instance), item.isPromoted);
    return found && dependsOnLease(config, item) ? found : undefined;
  });
  return longest(all, 0, maxMs);
}

/** The wait for an answer to a check, before its server is restarted, or moved with all that is tied to it. */
export function patienceWithServer(
  input: PatienceInput,
  { server, written }: Pick<HealthCheck, 'server' | 'written'>,
  { isPromoted, isMoved }: { readonly isPromoted: boolean; readonly isMoved: boolean },
): Patience | undefined {
  const own = worthOf(input, server, isPromoted);
  const all = isMoved && own?.why !== 'written' ? [own, ...stoppedByMove(input, server)] : [own];
  const hasOwnTimes =
    (written.everyMs ?? written.timeoutMs) !== undefined ||
    written.fall !== healthSettings.fall.default;
  return longest(all, ANSWER.minMs, hasOwnTimes ? 0 : ANSWER.maxMs);
}

/** The wait for an answer to a check, before these members of a group are restarted together. The others do not add to their cost. */
export function patienceWithMembers(
  input: PatienceInput,
  members: readonly ResourceId[],
  isPromoted: boolean,
): Patience | undefined {
  const all = members.map((id) => worthOf(input, id, isPromoted, members));
  return longest(all, ANSWER.minMs, ANSWER.maxMs);
}

/** The wait for a lost connection, before a floating address moves. */
export function patienceWithConnection(
  input: PatienceInput,
  address: ResourceId,
): Patience | undefined {
  return longest(stoppedByMove(input, address), HICCUP_MS, HICCUP_MS);
}

/** The running primitives that get patience only because the cluster has not measured their start. */
export function withUnknownCost(input: PatienceInput): readonly ResourceId[] {
  const ids = input.config === undefined ? [] : [...traitsIn(input.config).keys()];
  return ids.filter((id) => worthOf(input, id, false)?.why === 'unknown');
}

/** The primitives whose patience depends on the costs of this one. */
export function measuredWith(
  config: ClusterConfig | undefined,
  id: ResourceId,
): readonly ResourceId[] {
  return (config && traitsIn(config).get(id)?.measured) ?? [];
}

/** The bounds do not apply to a written time. */
function longest(
  all: readonly (Patience | undefined)[],
  minMs: number,
  maxMs: number,
): Patience | undefined {
  return all
    .filter((it) => it !== undefined)
    .map((it) =>
      it.why === 'written' ? it : { ...it, ms: Math.min(maxMs, Math.max(minMs, it.ms)) },
    )
    .filter(({ ms }) => ms > 0)
    .toSorted((a, b) => b.ms - a.ms)[0];
}

/** The wait that a primitive is worth, without bounds. Undefined: it is cheap. */
function worthOf(
  input: PatienceInput,
  resource: ResourceId,
  isPromoted: boolean,
  among?: readonly ResourceId[],
): Patience | undefined {
  const { config, costs, level = 1 } = input;
  const traits = config && level >= PATIENCE_LEVEL ? traitsIn(config).get(resource) : undefined;
  if (traits === undefined) return undefined;
  if (traits.writtenMs !== undefined) return { ms: traits.writtenMs, resource, why: 'written' };
  const { top, known } = traits;
  const measured = traits.measured.filter((id) => among?.includes(id) ?? true);
  if (!measured.includes(resource)) return undefined;
  const ms = measured.reduce((sum, id) => sum + restartMs(costOf(costs, id)), 0);
  const why = isPromoted ? 'promoted' : (known ?? (costOf(costs, resource).isLarge && 'memory'));
  if (why !== undefined) return { ms: Math.max(ms, HICCUP_MS), resource, why };
  if (hasUnknownCost(input, traits))
    return { ms: Math.max(ms, HICCUP_MS), resource, why: 'unknown' };
  if (ms < COSTLY_MS) return undefined;
  return { ms, resource: measured.length > 1 ? top : resource, why: 'measured', restartMs: ms };
}

/** Whether an exclusive service runs whose start the cluster has not seen. A service that does not run yet has nothing to lose. */
function hasUnknownCost(input: PatienceInput, { primitive: { id }, mayOverlap }: Traits): boolean {
  const { config, costs, level = 1 } = input;
  if (level < UNKNOWN_COST_LEVEL || mayOverlap || costOf(costs, id).start !== undefined)
    return false;
  return (
    config !== undefined && runningIn(input.facts().instances).has(id) && mustRunOnce(config, id)
  );
}

/** Made once for each list, which never changes. */
const knownRunning = new WeakMap<object, ReadonlySet<ResourceId>>();

function runningIn(instances: readonly InstanceStatus[]): ReadonlySet<ResourceId> {
  const running =
    knownRunning.get(instances) ??
    new Set(instances.filter(works).map(({ instance }) => primitiveOf(instance)));
  knownRunning.set(instances, running);
  return running;
}

/** The worth of each primitive that is stopped or demoted when this one moves. A warm standby stops nothing. */
function stoppedByMove(input: PatienceInput, id: ResourceId): readonly (Patience | undefined)[] {
  const { config } = input;
  const top = chainTo(config?.resources ?? [], id).at(-1);
  if (config === undefined || top === undefined) return [];
  return [top, ...placedWith(config, top)]
    .filter((resource) => !isWarm(resource))
    .flatMap(primitivesOf)
    .filter((it) => mustRunOnce(config, it.id))
    .map((it) => worthOf(input, it.id, promotedMaxOf(config, it.id) > 0));
}

function dependsOnLease(config: ClusterConfig, { instance, isPromoted }: Held): boolean {
  const traits = traitsIn(config).get(primitiveOf(instance));
  if (traits === undefined || traits.mayOverlap) return false;
  const shape = cloneShapeOf(config, traits.primitive.id);
  return (
    isBound(instance, shape) && (isPromoted || !isOnlyDemoted(config, traits.primitive, shape))
  );
}

/** What the configuration says about a primitive. */
interface Traits {
  readonly primitive: PrimitiveConfig;
  readonly writtenMs: number | undefined;
  readonly mayOverlap: boolean;
  readonly known: ReturnType<typeof knownCostly>;
  readonly top: ResourceId;
  /** The primitives of `top` whose times add up: all but addresses and those with a written patience. */
  readonly measured: readonly ResourceId[];
}

/** Made once for each configuration, which never changes. */
const knownTraits = new WeakMap<ClusterConfig, ReadonlyMap<ResourceId, Traits>>();

function traitsIn(config: ClusterConfig): ReadonlyMap<ResourceId, Traits> {
  const before = knownTraits.get(config);
  if (before !== undefined) return before;
  const found = new Map<ResourceId, Traits>();
  for (const top of config.resources) {
    const measured: ResourceId[] = [];
    for (const primitive of primitivesOf(top)) {
      const { id, agent } = primitive;
      const { patienceMs: writtenMs, overlap } = chainSettings(config, chainTo([top], id));
      if (writtenMs === undefined && !kindOf(agent).isInstant) measured.push(id);
      const own = { writtenMs, mayOverlap: overlap === 'allowed', known: knownCostly(primitive) };
      found.set(id, { ...own, primitive, top: top.id, measured });
    }
  }
  knownTraits.set(config, found);
  return found;
}
