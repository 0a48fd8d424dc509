import { unreachable } from '../../base/assert.ts';
import * as registry from '../../features/stores.ts';
import type { FeatureCommand } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Objection, Outcome } from '../../model/outcome.ts';
import type { RunRecord } from '../../model/runs/run-record.ts';
import type { ClusterStatus } from '../../model/status.ts';
import type { State } from './state.ts';

/**
 * A command of the log that a feature applies to the state of the core, because it depends on members, instances or orders.
 * All other state of a feature is a section. The feature exports it from its `store.ts`, and adds it to `LogCommands`.
 */
export interface FeatureStore<Own extends FeatureCommand = FeatureCommand> {
  readonly kind: Own['kind'];
  apply(state: State, command: Own): Outcome;
  /** Its entries mostly report how open orders proceed, so several of them share a plan. */
  readonly reportsProgress?: true;
  /** Runs after each entry of the core. It must change nothing in a cluster that does not use the feature. */
  follow?(state: State): void;
  /** Why this configuration cannot follow the present one now. */
  objection?(state: Running, next: ClusterConfig): Objection | undefined;
  /** A node has been removed. A later member of its name is another machine. */
  removed?(state: State, node: NodeId): void;
  /** Why the cluster cannot return to this level, which is below the present one. */
  againstLowering?(facts: ClusterStatus, level: number): Objection | undefined;
  /** Its fields of the facts, for the scheduler and the screens. */
  facts?(state: State): Partial<ClusterStatus>;
}

export interface Running {
  readonly config: ClusterConfig | undefined;
  readonly runs: readonly RunRecord[];
  facts(): ClusterStatus;
}

const stores: readonly FeatureStore[] = Object.values(registry);

/** A command that no feature knows was written by a newer version, and must not be passed over. */
export function applyOfFeature(state: State, command: FeatureCommand): Outcome {
  const store = stores.find(({ kind }) => kind === command.kind);
  return store === undefined ? unreachable(command as never) : store.apply(state, command);
}

export function followFeatures(state: State): void {
  for (const store of stores) store.follow?.(state);
}

export function factsOfFeatures(state: State): Partial<ClusterStatus> {
  return Object.assign({}, ...stores.map((store) => store.facts?.(state)));
}

export function noteRemovalInFeatures(state: State, node: NodeId): void {
  for (const store of stores) store.removed?.(state, node);
}

export function featuresAgainstLowering(
  facts: ClusterStatus,
  level: number,
): Objection | undefined {
  return stores.flatMap((store) => store.againstLowering?.(facts, level) ?? [])[0];
}

export function reportsProgress(kind: string): boolean {
  return stores.some((store) => store.kind === kind && store.reportsProgress);
}

export function objectionOfFeatures(state: Running, next: ClusterConfig): Objection | undefined {
  return stores.flatMap((store) => store.objection?.(state, next) ?? [])[0];
}
