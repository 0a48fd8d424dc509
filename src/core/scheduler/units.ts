import type {
  BundleConfig,
  CloneConfig,
  ClusterConfig,
  GroupConfig,
  MetaConfig,
  PrimitiveConfig,
  ResourceConfig,
  Settings,
} from '../../model/config.ts';
import { type InstanceId, instanceId, type ResourceId } from '../../model/ids.ts';
import type { Reason } from '../../model/reason.ts';
import { chainSettings, partsOf } from '../../model/resources/resource-settings.ts';
import { type KnownCopies, knownCopies, numberCopies } from './copies.ts';
import { type Facts, isNotable, type Local, localAt, unknownEverywhere } from './facts.ts';
import type { LastingFailures } from './lasting-failures.ts';
import type { NodeView } from './nodes.ts';

/** A unit of placement: a primitive, a group, or a clone of either. */
export interface Unit {
  readonly index: number;
  readonly id: ResourceId;
  /** The group, outside or inside the clone. */
  readonly group: ResourceId | undefined;
  /** Undefined: it is exclusive, and runs only once in the cluster. */
  readonly clone: CloneConfig | undefined;
  readonly priority: number;
  /** The parts, in the order in which they start. */
  readonly parts: readonly Part[];
  /** The copies of a clone; for other units a single undefined entry. */
  readonly copies: readonly (UnitCopy | undefined)[];
}

/** A copy of a clone. Copies of a unique clone have no home: they keep their identity on every node. */
export interface UnitCopy {
  readonly number: number;
  readonly home: number | undefined;
}

export interface Part {
  readonly index: number;
  readonly unit: number;
  readonly position: number;
  readonly primitive: PrimitiveConfig;
  readonly settings: Settings;
  readonly stickiness: number;
  /** Why it should not run at all. */
  readonly intended: Reason | undefined;
  /** Why the cluster must not touch it on any node. */
  readonly frozen: Reason | undefined;
  /** One for each copy of the unit, in their order. */
  readonly instances: readonly Instance[];
}

export interface Instance {
  readonly index: number;
  readonly id: InstanceId;
  readonly part: number;
  readonly copy: number;
  /** The node that a clone's copy belongs to; undefined: it may run on any, on one at a time. */
  readonly home: number | undefined;
  readonly locals: readonly Local[];
  /** The nodes on which more is known of it than that it is stopped or not probed. */
  readonly notable: readonly number[];
}

/** The meaning of a resource's name: parts `from` to `to` of a unit. */
export interface Span {
  readonly unit: Unit;
  readonly from: number;
  readonly to: number;
}

export interface Units {
  readonly units: readonly Unit[];
  readonly parts: readonly Part[];
  readonly instances: readonly Instance[];
  readonly spans: ReadonlyMap<ResourceId, Span>;
}

/** Completes the facts of an instance for the nodes on which it is not probed. */
export type AssumeStopped = (
  part: Pick<Part, 'primitive' | 'settings'>,
  instance: InstanceId,
  locals: readonly Local[],
) => readonly Local[];

export function readUnits(
  config: ClusterConfig,
  nodes: readonly NodeView[],
  facts: Facts,
  { stopped }: Pick<LastingFailures, 'stopped'>,
  nowMs: number,
  assumeStopped: AssumeStopped,
): Units {
  const reader: Reader = {
    config,
    nodes,
    facts,
    stopped,
    known: knownCopies(facts),
    nowhere: unknownEverywhere(nodes),
    nowMs,
    assumeStopped,
    configured: changesWithTime(config) ? (_, make) => make() : configuredOnce(config),
  };
  const units: Unit[] = [];
  const parts: Part[] = [];
  const instances: Instance[] = [];
  for (const resource of config.resources) {
    if (resource.kind === 'bundle') continue;
    const unit = readUnit(reader, resource, units.length, parts.length, instances.length);
    units.push(unit);
    for (const part of unit.parts) {
      parts.push(part);
      instances.push(...part.instances);
    }
  }
  return { units, parts, instances, spans: new Map(units.flatMap(namesOf)) };
}

interface Reader {
  readonly config: ClusterConfig;
  readonly nodes: readonly NodeView[];
  readonly facts: Facts;
  readonly stopped: LastingFailures['stopped'];
  readonly known: KnownCopies;
  readonly nowhere: readonly Local[];
  readonly nowMs: number;
  readonly assumeStopped: AssumeStopped;
  /** The configured properties of a part, by its index; computed if they are not cached yet. */
  readonly configured: (part: number, make: () => Configured) => Configured;
}

type Configured = Pick<Part, 'stickiness' | 'intended' | 'frozen' | 'settings'>;

/** Whether settings may depend on the time: any setting with a condition may. */
function changesWithTime({ defaults, resources }: ClusterConfig): boolean {
  const hasVariants = (resource: ResourceConfig): boolean =>
    (resource.variants ?? []).length > 0 || partsOf(resource).some(hasVariants);
  const isConditional = (defaults?.resources ?? []).some(({ when }) => when !== undefined);
  return isConditional || resources.some(hasVariants);
}

/** A cache of configured properties by the index of the part. A configuration object never changes. */
const configuredParts = new WeakMap<ClusterConfig, Configured[]>();

function configuredOnce(config: ClusterConfig): Reader['configured'] {
  const known = configuredParts.get(config) ?? [];
  configuredParts.set(config, known);
  return (part, make) => {
    const found = known[part] ?? make();
    known[part] = found;
    return found;
  };
}

function readUnit(
  reader: Reader,
  resource: Exclude<ResourceConfig, BundleConfig>,
  index: number,
  firstPart: number,
  firstInstance: number,
): Unit {
  const clone = resource.kind === 'clone' ? resource : undefined;
  const inner: PrimitiveConfig | GroupConfig = resource.kind === 'clone' ? resource.of : resource;
  const group = inner.kind === 'group' ? inner : undefined;
  const primitives = inner.kind === 'group' ? inner.members : [inner];
  const ids = primitives.map((primitive) => primitive.id);
  const copies = clone === undefined ? [undefined] : copiesOf(reader, clone, ids);
  const parents = [group, clone].filter((parent) => parent !== undefined);
  const configured = (primitive: PrimitiveConfig, position: number): Configured =>
    reader.configured(firstPart + position, () =>
      inherited(reader.config, primitive, parents, reader.nowMs),
    );
  // Of a clone, the other copies continue to run.
  const failed = (id: ResourceId): Reason | undefined =>
    clone === undefined ? reader.stopped.get(id)?.reason : undefined;
  return {
    index,
    id: resource.id,
    group: group?.id,
    clone,
    priority: resource.meta.priority ?? 0,
    copies,
    parts: primitives.map((primitive, position) => ({
      ...withStop(configured(primitive, position), failed(primitive.id)),
      index: firstPart + position,
      unit: index,
      position,
      primitive,
      instances: copies.map((copy, number): Instance => {
        const id = instanceId(copy === undefined ? primitive.id : `${primitive.id}:${copy.number}`);
        const { settings } = configured(primitive, position);
        const known = reader.facts.get(id) ?? reader.nowhere;
        const locals = reader.assumeStopped({ primitive, settings }, id, known);
        return {
          index: firstInstance + position * copies.length + number,
          id,
          part: firstPart + position,
          copy: number,
          home: copy?.home,
          locals,
          notable: notableNodes(reader.nodes, locals, copy?.home),
        };
      }),
    })),
  };
}

function withStop(configured: Configured, failed: Reason | undefined): Configured {
  if (configured.intended !== undefined || failed === undefined) return configured;
  return { ...configured, intended: failed };
}

function notableNodes(
  nodes: readonly NodeView[],
  locals: readonly Local[],
  home: number | undefined,
): readonly number[] {
  const notable: number[] = [];
  for (let index = 0; index < locals.length; index += 1) {
    if (!isNotable(localAt(locals, index)) || nodes[index]?.presence !== 'joined') continue;
    if (home === undefined || home === index) notable.push(index);
  }
  return notable;
}

function copiesOf(
  { nodes, known }: Reader,
  clone: CloneConfig,
  ids: readonly ResourceId[],
): readonly UnitCopy[] {
  const perNode = Math.max(1, clone.maxPerNode);
  if (clone.unique !== true) return numberCopies(ids, perNode, nodes, known);
  const count = clone.max ?? nodes.length;
  return Array.from({ length: count }, (_, number) => ({ number, home: undefined }));
}

/** The properties of a primitive from itself, its group, its clone and the cluster. */
function inherited(
  config: ClusterConfig,
  primitive: PrimitiveConfig,
  parents: readonly ResourceConfig[],
  nowMs: number,
): Configured {
  const chain = [primitive, ...parents];
  const settings = chainSettings(config, chain, nowMs);
  /** The resource that has the setting. Defaults and variants count as those of the primitive. */
  const by = (says: (meta: MetaConfig) => boolean): ResourceId =>
    (chain.find(({ meta }) => says(meta)) ?? primitive).id;
  const ownFreeze = (): Reason | undefined => {
    if (settings.maintenance) {
      return { rule: 'resource-maintenance', resource: by((meta) => meta.maintenance === true) };
    }
    if (settings.managed) return undefined;
    return { rule: 'unmanaged', resource: by((meta) => meta.managed === false) };
  };
  return {
    settings,
    stickiness:
      chain.find(({ meta }) => meta.stickiness !== undefined)?.meta.stickiness ??
      config.options.stickiness,
    intended:
      settings.targetRole === 'stopped'
        ? { rule: 'intended-stop', resource: by((meta) => meta.targetRole === 'stopped') }
        : undefined,
    frozen: config.options.maintenance ? { rule: 'cluster-maintenance' } : ownFreeze(),
  };
}

function namesOf(unit: Unit): readonly (readonly [ResourceId, Span])[] {
  const whole: Span = { unit, from: 0, to: unit.parts.length - 1 };
  const inner = unit.parts.map((part): readonly [ResourceId, Span] => [
    part.primitive.id,
    { unit, from: part.position, to: part.position },
  ]);
  return unit.group === undefined
    ? [...inner, [unit.id, whole]]
    : [...inner, [unit.group, whole], [unit.id, whole]];
}
