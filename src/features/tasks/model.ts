import type { FeatureModel } from '../../model/feature-model.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import type { Complete } from '../../model/settings/setting.ts';
import type { taskSettings } from './config/settings.ts';
import type { PartSet } from './model/part-set.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Commands that the cluster runs at given times. */
    readonly tasks?: readonly TaskConfig[];
  }
}

/** As `directory`: the home directory of the task's user. */
export const HOME_DIRECTORY = '~';

const unitPattern = /^systemd:([\w:.@\\-]+)$/;

/** The systemd unit that a task runs; undefined: it runs a command. */
export function unitOfTask({ run }: Pick<TaskConfig, 'run'>): string | undefined {
  const name = unitPattern.exec(run)?.[1];
  return name === undefined || name.endsWith('.service') ? name : `${name}.service`;
}

/** A command that the cluster runs at given times, on one of its nodes. */
export interface TaskConfig extends Complete<typeof taskSettings> {
  readonly id: ResourceId;
}

/** A due time that was not carried out yet, or a request of a user. */
export interface TaskDue {
  /** Wall clock, ms since 1970. */
  readonly dueMs: number;
  /** Who requested it; undefined: its schedule. */
  readonly by?: string;
  /** The attempt of the next or present run for this due time, from 1. */
  readonly attempt: number;
  readonly failures: number;
  /** Number of attempts whose node was lost or shut down. */
  readonly interruptions: number;
  /** The due time waits until then: after a failure, and before the first attempt for a due time that was missed. */
  readonly notBeforeMs?: number;
  /** For a task with `instances`: only these parts, of that number; undefined: all. */
  readonly parts?: { readonly count: number; readonly only: PartSet };
}

/** No pause takes more than an hour, and a clock that is up to an hour behind is waited for. */
const PAUSE_LEFT_MAX_MS = 2 * 3_600_000;

/** How long a due time still waits. An end in the far future was set by a leader with a wrong clock, and is ignored. */
export function pauseLeftMs({ notBeforeMs = 0 }: TaskDue, wallMs: number): number {
  const leftMs = notBeforeMs - wallMs;
  return leftMs > 0 && leftMs <= PAUSE_LEFT_MAX_MS ? leftMs : 0;
}

interface Run extends TaskDue {
  readonly task: ResourceId;
  /** Grows with each run of the cluster: targets can refuse an older one (a fencing token). */
  readonly number: number;
  readonly sinceMs: number;
  /** Why it must end. */
  readonly stop?: { readonly cause: 'requested' | 'replaced' | 'deleted'; readonly by?: string };
}

/** A run that has begun on a node, and is not proven to be over. */
export interface TaskRun extends Run {
  readonly node: NodeId;
  /** The incarnation of the node: the run ends with it. */
  readonly incarnation: number;
  readonly spread?: undefined;
  /** Its node began it without a quorum, outside the gate. The number is that of the `LocalRun`. */
  readonly isLocal?: true | undefined;
}

/** A run of a task with `instances`: its parts run on several nodes. */
export interface ArrayRun extends Run {
  readonly spread: Spread;
  readonly parts: NonNullable<TaskDue['parts']>;
  readonly node?: undefined;
}

/** Where the parts of a run are. Those that are in none of the sets are done. */
export interface Spread {
  readonly waiting: PartSet;
  readonly failed: PartSet;
  /** The nodes that may take parts, and those that still have some. */
  readonly nodes: readonly SpreadNode[];
  /** Parts whose nodes were lost or shut down: once or more, twice or more, and so on. */
  readonly interrupted: readonly PartSet[];
  /** The reason of the first failure: the part and its last line. */
  readonly reason?: string;
}

export interface SpreadNode {
  readonly node: NodeId;
  readonly incarnation: number;
  /** The node may take further parts. */
  readonly isOpen: boolean;
  /** Number of its reports in the log. */
  readonly reports: number;
  readonly taken: readonly TakenParts[];
  /** How many of them may run at the same time, as the node last reported; the others wait there. */
  readonly slots?: number;
}

/** Parts that a node has taken by one entry of the log, and that are not over. */
export interface TakenParts {
  /** Index of the entry. A part that was given back and is taken again has another one. */
  readonly number: number;
  readonly parts: PartSet;
}

/** Names one part on its node. */
export interface PartId {
  readonly part: number;
  /** As in `TakenParts`. */
  readonly taken: number;
}

/** How a node saw a run end. */
export interface TaskRunEnd {
  readonly outcome: 'done' | 'failed' | 'timed-out' | 'stopped' | 'interrupted';
  /** The exit code of a command that ended by itself. */
  readonly exitCode?: number;
  /** The last line that it printed, or what happened. */
  readonly reason: string;
  readonly durationMs: number;
}

/** How a part of a run ended on its node. */
export interface PartEnd extends TaskRunEnd {
  readonly part: number;
}

/** A run that is over, or a due time that was left out. */
export interface TaskEnd extends Pick<TaskDue, 'dueMs' | 'by' | 'attempt'> {
  readonly outcome: TaskRunEnd['outcome'] | 'skipped';
  readonly atMs: number;
  readonly reason: string;
  /** The number of the run; undefined if there was none. */
  readonly run?: number;
  readonly node?: NodeId;
  readonly exitCode?: number;
  readonly durationMs?: number;
  /** Another attempt follows. */
  readonly isRepeated?: true;
  /** The parts of a task with `instances`. */
  readonly parts?: EndedParts;
  /** Its node began it without a quorum. */
  readonly isLocal?: true | undefined;
}

export interface EndedParts {
  /** The number of parts of the task. */
  readonly count: number;
  /** Parts of this run, and how many of them succeeded. */
  readonly run: number;
  readonly done: number;
  /** The parts that failed or did not finish; only in the newest end with parts. */
  readonly left?: PartSet;
}

/** What the cluster knows of a task. */
export interface TaskStatus {
  readonly task: ResourceId;
  /** Schedule and time zone with which `handledMs` belongs. */
  readonly schedule: string;
  /** The newest due time that was run or left out: only later ones are due. */
  readonly handledMs: number;
  /**
   * The newest due time that was handled before the clock was set back. Earlier ones come again, and each is handled again
   * unless the clock passes it by a step.
   */
  readonly repeatedMs?: number;
  /** The same for each of the last steps back: the clock may return to any of them. Since feature level 13. */
  readonly setBackFromMs?: readonly number[] | undefined;
  /** Due times up to this one are left out, because a user wants it. */
  readonly skip?: { readonly untilMs: number; readonly by: string };
  readonly waiting?: TaskDue;
  readonly run?: TaskRun | ArrayRun;
  /** The newest ones, oldest first. */
  readonly ends: readonly TaskEnd[];
  /** End of the last successful run. */
  readonly successMs?: number;
  /** The task's last due time was not carried out; since then. */
  readonly failedSinceMs?: number;
  /** By node: the number of its newest run without a quorum whose end is recorded. Since feature level 16. */
  readonly recorded?: Readonly<Record<string, number>> | undefined;
}

const byId = new WeakMap<readonly TaskConfig[], ReadonlyMap<ResourceId, TaskConfig>>();
const noTasks: readonly TaskConfig[] = [];

/** The configured tasks by name. The map is made once for each configuration. */
export function tasksById(
  config: { readonly tasks?: readonly TaskConfig[] } | undefined,
): ReadonlyMap<ResourceId, TaskConfig> {
  const { tasks = noTasks } = config ?? {};
  const known = byId.get(tasks);
  if (known !== undefined) return known;
  const made = new Map(tasks.map((task) => [task.id, task]));
  byId.set(tasks, made);
  return made;
}

/** Schedule and time zone as one text; a task without a schedule runs by hand. */
export function scheduleOf({ schedule, timeZone }: TaskConfig): string {
  return schedule === undefined ? '' : `${schedule} ${timeZone}`;
}

/** The next due times of a schedule, computed by a port: time zones need tables that differ between hosts. */
export interface DueQuestion {
  readonly task: ResourceId;
  readonly schedule: string;
  readonly timeZone: string;
  /** Only due times after this one are asked for. */
  readonly afterMs: number;
  /** The present time. */
  readonly nowMs: number;
  /** Number of due times in the past that are wanted: the latest ones. */
  readonly pastMax: number;
  /** The feature level of the cluster, by which the schedule is read; undefined: that of this program. */
  readonly level?: number;
}

export interface DueAnswer extends Pick<DueQuestion, 'task' | 'schedule' | 'afterMs' | 'nowMs'> {
  /** The due times up to `nowMs`, oldest first. */
  readonly past: readonly number[];
  /** The first one after that; undefined: there is none. */
  readonly nextMs: number | undefined;
}

/** What a node must do about a run. */
export type TaskOrder =
  | {
      readonly kind: 'start';
      /** Undefined: a run that this host knows is followed, and none begins. */
      readonly config: TaskConfig | undefined;
      readonly run: TaskRun;
      /** The part of a task with `instances`. */
      readonly part?: PartId;
    }
  | {
      readonly kind: 'stop';
      readonly run: number;
      readonly part?: PartId;
      readonly outcome: 'stopped' | 'interrupted';
    }
  /** Of all runs up to this number, the log has only these as open. The host may forget the others. */
  | { readonly kind: 'open'; readonly runs: readonly number[]; readonly upTo: number };

export const featureModel: FeatureModel = {
  isCommandLine: (keys, run) =>
    keys.at(-2) === 'tasks' && keys.at(-1) === 'run' && unitOfTask({ run }) === undefined,
};
