import { inRankOrder, type Ranked } from '../base/ranked.ts';
import * as registry from '../features/problems.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { NodeId } from '../model/ids.ts';
import type { Remedy } from '../model/quorum/survival.ts';
import type { RaiseEffect } from '../model/raise-effects.ts';
import type { Reason } from '../model/reason.ts';
import type { SectionMetric } from '../model/section-metric.ts';
import type { StatusReport } from './requests.ts';
import type { ProblemCode, StatusProblem } from './status-problem.ts';

/**
 * The part of a feature in `holdfast status`. The feature exports it from its `problems.ts`, adds its fields to
 * `StatusReport` and its codes to `ProblemCodes` with `declare module`, and imports only types from this file. The agent
 * fills the fields (`FeatureNode.report`), so `holdfast status` does not load the code of the replicated state.
 */
export interface FeatureStatus<Code extends ProblemCode = never> extends Ranked {
  /** The feature's problems in a report, which may come from an older agent. */
  problems(status: StatusReport): readonly StatusProblem[];
  /** Whether it has a better report of what this general problem says. */
  replaces?(problem: StatusProblem, status: StatusReport): boolean;
  /** Its table below the resources; undefined: it has none. */
  table?(status: StatusReport): FeatureTable | undefined;
  /** Its part of the status page; undefined: it has none. */
  pageSection?(status: StatusReport): PageSection | undefined;
  /** Its work in progress, as lines for a command with `--wait`. */
  progress?(status: StatusReport): readonly string[];
  /** What else a user should know about these steps of a dry run, which has this configuration. */
  previewed?(
    status: StatusReport,
    config: ClusterConfig,
    steps: readonly Step[],
  ): readonly string[];
  /** Whether it adds to a dry run of this configuration even if nothing stops. */
  isPreviewed?(config: ClusterConfig): boolean;
  /** The resources of that configuration whose start depends on reports that a dry run cannot foresee. */
  unforeseen?(status: StatusReport, config: ClusterConfig): readonly string[];
  /** What could be better, and is no problem. Only `doctor` shows it. */
  advice?(status: StatusReport, config: ClusterConfig): readonly Remedy[];
  /** The meaning of each of its codes, for `holdfast help CODE`. */
  readonly meanings: Readonly<Record<Code, string>>;
  /** The codes of problems that usually end once the resources run; they are listed after their causes. */
  readonly consequences?: readonly ProblemCode[];
  /** Its gauges in `holdfast metrics`, beside those of its section. */
  metrics?(status: StatusReport): readonly SectionMetric[];
  /** The feature's line at the end of the status screen; undefined: it has none. */
  line?(status: StatusReport): string | undefined;
  /** The names that shells complete for an argument of commands. */
  readonly names?: { readonly argument: string } & (
    | { inStatus(status: StatusReport): readonly string[] }
    | { inConfig(config: ClusterConfig): readonly string[] }
  );
  /** As `FeatureModel.raiseEffects`, for what only the report shows. */
  raiseEffects?(status: StatusReport): readonly RaiseEffect[];
}

export interface FeatureTable {
  readonly head: readonly string[];
  readonly rows: readonly (readonly (
    | string
    | { readonly text: string; readonly mood: 'good' | 'warn' | 'bad' }
  )[])[];
}

export interface PageSection {
  readonly id: string;
  readonly title: string;
  /** Names the table for screen readers. */
  readonly label: string;
  readonly table: FeatureTable;
}

export interface Step {
  readonly action: string;
  readonly instance: string | undefined;
  readonly node: NodeId;
  readonly reason: Reason;
}

export const featureStatuses: readonly FeatureStatus[] = inRankOrder<FeatureStatus>(registry);
