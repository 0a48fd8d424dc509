/**
 * The first step of a plan: reads the snapshot once, resolves all names, and numbers nodes, units, parts and instances.
 * The later steps use these numbers. It is a pure function of the snapshot.
 *
 * What is known of an instance on one node is its `Local` (`facts.ts`). Its state comes from the log:
 *
 *   unknown   not probed since the node joined
 *   stopped   a probe or a stop has shown that it does not run, or it is not probed there (`skipped-probes.ts`)
 *   started   it runs
 *   failed    it failed; it must be stopped before it counts as stopped
 *   blocked   it could not be stopped; the cluster does nothing with it before a cleanup or the end of its node
 *
 * `Local.order` is an order in progress. The state changes only with its result.
 *
 * Invariants:
 *  - The `index` of a node, unit, part or instance is its position in the list. `Instance.locals` has the order of the
 *    nodes.
 *  - Rules, shutdown locks and limits by failures that have ended at `wallMs` are left out.
 *  - An instance on a node where the configuration has no place for it (a removed resource, or a copy beyond the limit
 *    of its clone) is in `orphans`, so that it is stopped and not forgotten.
 */

import type { ClusterConfig, ClusterOptions, Rule } from '../../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { Snapshot, Wish } from '../../model/plan.ts';
import type { Reason } from '../../model/reason.ts';
import type { FailureFacts, FailureLimit } from '../../model/resources/failure-limits.ts';
import type { ClusterStatus, Failure, ShutdownLock } from '../../model/status.ts';
import type { InstanceRevision } from '../../model/updates/update-status.ts';
import { type Facts, isActive, isUnprobed, type Local, readFacts } from './facts.ts';
import { limitsOf } from './failures.ts';
import { type Hold, holdBehind, readHolds } from './holds.ts';
import { type LastingFailures, lastingFailures } from './lasting-failures.ts';
import { type NodeView, readNodes } from './nodes.ts';
import { overtakenStarts } from './overtaken-starts.ts';
import { skippedProbes } from './skipped-probes.ts';
import { type Instance, type Part, readUnits, type Units } from './units.ts';

/** The snapshot with all names resolved. */
export interface Situation extends Units {
  readonly wallMs: number;
  readonly config: ClusterConfig;
  readonly options: ClusterOptions;
  readonly nodes: readonly NodeView[];
  readonly nodeIndex: ReadonlyMap<NodeId, number>;
  readonly rules: readonly Rule[];
  readonly failures: readonly Failure[];
  /** Shutdown locks that have not ended. */
  readonly locks: readonly ShutdownLock[];
  readonly facts: FailureFacts &
    Pick<
      ClusterStatus,
      | 'members'
      | 'runs'
      | 'level'
      | 'health'
      | 'data'
      | 'updates'
      | 'halt'
      | 'hazards'
      | 'disruption'
    >;
  readonly lasting: LastingFailures;
  /** Bans and pauses that follow from failures at present. */
  readonly limits: readonly FailureLimit[];
  readonly wishes: readonly Wish[];
  readonly holds: readonly Hold[];
  /** Instances that restart for a new definition, unless that has to wait for a hold. */
  readonly changed: ReadonlySet<InstanceId>;
  /** Instances that restart because something that they need was restarted during their start. */
  readonly overtaken: ReadonlyMap<InstanceId, Reason>;
  readonly reloads: ReadonlySet<InstanceId>;
  readonly revisions: readonly InstanceRevision[];
  /** Added primitives that have neither had a run, nor a probe on each node. */
  readonly newcomers: ReadonlySet<ResourceId>;
  /** Instances on nodes where the configuration has no place for them. */
  readonly orphans: readonly Orphan[];
}

/** An instance on a node where the configuration has no place for it. */
export interface Orphan {
  readonly instance: InstanceId;
  readonly primitive: ResourceId;
  readonly node: NodeView;
  readonly local: Local;
  readonly reason: Reason;
}

export function readSituation(snapshot: Snapshot): Situation {
  const lasting = lastingFailures(snapshot.config, snapshot.status.failures);
  const nodes = readNodes(snapshot, lasting.standby);
  const facts = readFacts(snapshot, nodes);
  const assumeStopped = skippedProbes(snapshot, nodes);
  const units = readUnits(snapshot.config, nodes, facts, lasting, snapshot.wallMs, assumeStopped);
  const holds = readHolds(snapshot, units);
  const isFree = (instance: InstanceId): boolean =>
    holds.length === 0 ||
    !facts
      .get(instance)
      ?.some(
        (local, at) => isActive(local) && holdBehind({ ...units, holds }, instance, nodes[at]?.id),
      );
  const situation: Situation = {
    ...units,
    wallMs: snapshot.wallMs,
    config: snapshot.config,
    options: snapshot.config.options,
    nodes,
    nodeIndex: new Map(nodes.map((node) => [node.id, node.index])),
    rules: snapshot.config.rules.filter((rule) => !hasEnded(rule, snapshot.wallMs)),
    failures: snapshot.status.failures,
    locks: (snapshot.status.locks ?? []).filter(
      (lock) => lockEndMs(snapshot.config.options, lock) > snapshot.wallMs,
    ),
    facts: snapshot.status,
    lasting,
    limits: [],
    wishes: snapshot.wishes,
    holds,
    changed: new Set(snapshot.changed?.filter(isFree)),
    overtaken: new Map(),
    reloads: new Set(snapshot.reloads ?? []),
    revisions: snapshot.revisions ?? [],
    newcomers: new Set(snapshot.newcomers),
    orphans: findOrphans(units, nodes, facts),
  };
  const overtaken = [...overtakenStarts(situation, snapshot.status.instances)];
  return {
    ...situation,
    limits: limitsOf(situation),
    overtaken: new Map(overtaken.filter(([instance]) => isFree(instance))),
  };
}

/** When a resource no longer waits for the return of the node that was shut down; wall clock, ms. */
export function lockEndMs({ shutdownLockMs }: ClusterOptions, { sinceMs }: ShutdownLock): number {
  return sinceMs + shutdownLockMs;
}

export function partOf(situation: Situation, instance: Instance): Part {
  const part = situation.parts[instance.part];
  if (part === undefined) throw new RangeError(`no part ${instance.part}`);
  return part;
}

export function nodeAt(situation: Situation, index: number): NodeView {
  const node = situation.nodes[index];
  if (node === undefined) throw new RangeError(`no node ${index}`);
  return node;
}

function hasEnded(rule: Rule, wallMs: number): boolean {
  return rule.kind === 'location' && rule.untilMs !== undefined && rule.untilMs <= wallMs;
}

function findOrphans(units: Units, nodes: readonly NodeView[], facts: Facts): readonly Orphan[] {
  const byId = new Map(units.instances.map((instance) => [instance.id, instance]));
  const orphans: Orphan[] = [];
  for (const [instance, locals] of facts) {
    const known = byId.get(instance);
    if (known !== undefined && known.home === undefined) continue;
    const primitive = primitiveOf(instance);
    for (const node of nodes) {
      const local = locals[node.index];
      if (local === undefined || known?.home === node.index) continue;
      const mayRunHere = isActive(local) || local.arrivingFrom !== undefined;
      const isSought = isUnprobed(local) && (units.spans.has(primitive) || !node.behind);
      const matters =
        mayRunHere || isSought || local.state === 'blocked' || local.order !== undefined;
      if (!matters || node.presence === 'left' || node.presence === 'absent') continue;
      const reason = orphanReason(units, primitive, instance);
      orphans.push({ instance, primitive, node, local, reason });
    }
  }
  return orphans;
}

function orphanReason(units: Units, primitive: ResourceId, instance: InstanceId): Reason {
  const unit = units.spans.get(primitive)?.unit;
  if (unit === undefined) return { rule: 'removed', resource: primitive };
  const { clone } = unit;
  // It has become a copy, or is none any more.
  if (clone === undefined || !instance.includes(':')) {
    return { rule: 'config-changed', resource: primitive };
  }
  return { rule: 'clone-limit', resource: clone.id, max: clone.max ?? clone.maxPerNode };
}
