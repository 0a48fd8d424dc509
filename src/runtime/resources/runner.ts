import * as registry from '../../features/runners.ts';
import type { AgentSpec } from '../../model/agents/agent-spec.ts';
import type { PrimitiveConfig } from '../../model/config.ts';
import type { InstanceId } from '../../model/ids.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { Lack } from '../../model/readiness/lacks.ts';
import type { Need } from '../../model/readiness/needs.ts';
import type { Gate } from '../gate/gate.ts';
import type { Launcher } from './launcher.ts';

/** Carries out the operations of one kind of resource on this node. */
export interface Runner {
  /** Any action but `kill`, for which `Resources` ends the processes in the cells of the instance. */
  perform(operation: Operation, signal: AbortSignal): Promise<OperationResult>;
  /** The instance is about to stop: its end is no failure. */
  unwatch?(instance: InstanceId): void;
  close?(): void;
}

export interface RunnerAround {
  /** Processes must start in a cell of the gate, so that they end with the lease. */
  readonly gate: Gate;
  readonly launcher: Launcher;
  readonly node: string;
  /** `/run/holdfast`: in memory, cleared at boot. */
  readonly runDirectory: string;
  /** For the output of commands. */
  readonly outputDirectory: string;
  /** Reports that an instance has ended without an order. */
  readonly onExited: (instance: InstanceId, detail: string) => void;
  /** Reports that an instance has done its work. A monitor follows, and its result has `isFinished`. */
  readonly onFinished: (instance: InstanceId) => void;
}

/**
 * The part on the host of a feature's kind of resource. The feature exports it from its `runner.ts`, and imports only types
 * from this file. Every agent loads that file, so it loads the rest with `import()`.
 */
export interface FeatureRunner {
  readonly kind: AgentSpec['kind'];
  /** Called before the first operation of this kind. */
  load(around: RunnerAround): Promise<Runner>;
  /** It calls `onExited`. Otherwise `Resources` watches the processes that a start leaves in its cell. */
  readonly reportsEnds?: true;
  /** Whether an earlier agent has left something to examine, so that the runner is loaded without an operation. */
  hasLeftovers?(runDirectory: string): boolean;
  /** What this host lacks for a need that is among the `needKinds` of the kind. Changes nothing. */
  lack?(
    need: Need,
    installHint: (name: string) => string,
  ): Promise<Omit<Lack, 'resources'> | undefined>;
  /** Fetches what a start of this definition would download, while the former one runs. Resolves with what is still lacking. */
  download?(definition: PrimitiveConfig, signal: AbortSignal): Promise<Lack | undefined>;
  /** The output of an instance on a host without a journal. */
  keptLines?(runDirectory: string, instance: string): Promise<readonly KeptLine[]>;
}

export interface KeptLine {
  readonly atMs: number;
  readonly isError: boolean;
  readonly text: string;
}

export const featureRunners: readonly FeatureRunner[] = Object.values(registry);
