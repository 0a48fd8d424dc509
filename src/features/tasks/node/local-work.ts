import type { ApiRequest, ApiResponse } from '../../../api/requests.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import { later, type NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import { votersReached } from '../../../core/node/log/voters-reached.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { forgetRemoved } from '../model/forget-removed.ts';
import { type LocalRun, localTasksOf } from '../model/local-run.ts';
import { taskProtocol } from '../model/protocol.ts';
import {
  pauseLeftMs,
  type TaskConfig,
  type TaskDue,
  type TaskOrder,
  type TaskRunEnd,
  type TaskStatus,
  tasksById,
} from '../model.ts';
import { CLOCK_BACK_MS } from '../state/apply-task.ts';
import { isRecorded } from '../state/local-reports.ts';
import { ENDS_KEPT } from '../state/run-ends.ts';
import { LATE_MS } from '../state/task-leader.ts';
import { tasks } from '../state.ts';
import { LocalCalendar } from './local-calendar.ts';
import { type LoggedRuns, localDue } from './local-due.ts';
import { companionsOf, localNodeOf } from './local-place.ts';

/** A shorter time without a quorum starts nothing: the cluster then runs what was due. */
const SETTLE_MS = 3000;
/** The same for a due time that was missed long ago, as after a power cut: the other nodes may be booting. */
const MISSED_MS = 30_000;

const afterBoot: TaskRunEnd = {
  outcome: 'interrupted',
  reason: 'its host restarted',
  durationMs: 0,
};

/**
 * Runs the tasks with `without-quorum: run` while this node has no quorum, and reports these runs afterwards
 * (docs/dev/adr/0124). They are outside the gate, and the host keeps their list across a restart of the agent and a boot.
 *
 * Invariant: a task has at most one run on this host, whether this part or the log began it.
 */
export class LocalWork implements NodePart {
  readonly #around: Pick<PartAround, 'proposals' | 'assumed'>;
  readonly #logged: LoggedRuns;
  readonly #calendar = new LocalCalendar();
  #runs: readonly LocalRun[] | undefined;
  #isLoading = false;
  #withoutQuorumSince: Instant | undefined;
  #wakeAt: Instant | undefined;
  readonly #stopping = new Set<number>();
  /** By task: the last due time that was left out because of `overlap: skip`. */
  readonly #leftOutMs = new Map<ResourceId, number>();
  /** By task: the last choice of a node, and what it depends on. */
  readonly #choices = new Map<ResourceId, { key: string; node: NodeId | undefined }>();

  constructor(around: Pick<PartAround, 'proposals' | 'assumed'>, logged: LoggedRuns) {
    this.#around = around;
    this.#logged = logged;
  }

  /** Oldest first, and a new list after each change. Undefined: the host has not said which it has. */
  get runs(): readonly LocalRun[] | undefined {
    return this.#runs;
  }

  /** Whether a run of the task may be going on here. */
  isBusy(task: ResourceId, { state }: NodeContext): boolean {
    if (this.#runs === undefined) return tasksById(state.config).get(task)?.withoutQuorum === 'run';
    return this.#runs.some((run) => run.task === task && run.end === undefined);
  }

  /** Asks the host for its runs. Only clusters that have such tasks do that. */
  load(context: NodeContext): void {
    if (!this.#isLoading) context.emit(taskProtocol.call({ kind: 'load-local' }));
    this.#isLoading = true;
  }

  deadline(): Instant | undefined {
    return this.#wakeAt;
  }

  request(
    request: ApiRequest,
    respond: (response: ApiResponse) => void,
    { state }: NodeContext,
  ): boolean {
    if (request.kind !== 'read-section') return false;
    if (request.section !== tasks.name || request.request !== 'local') return false;
    respond({ kind: 'section', version: state.index, value: this.#runs ?? [] });
    return true;
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const answer = taskProtocol.answerIn(input);
    if (answer?.kind === 'dues') this.#calendar.found(answer.dues);
    else if (answer?.kind === 'local-ended') {
      const { run: number, end } = answer;
      this.#stopping.delete(number);
      const runs = (this.#runs ?? []).map((run) => (run.number === number ? { ...run, end } : run));
      this.#keep(runs, context);
    } else if (answer?.kind === 'local-runs' && this.#runs === undefined) {
      this.#runs = answer.runs.map((run) =>
        run.end !== undefined || answer.begun.includes(run.number)
          ? run
          : { ...run, end: afterBoot },
      );
      for (const run of this.#runs) if (run.end === undefined) follow(run, context);
    }
  }

  advance(context: NodeContext): void {
    this.#wakeAt = undefined;
    forgetRemoved(context.state.config, [this.#leftOutMs, this.#choices]);
    this.#calendar.follow(context);
    const configs = localTasksOf(context.state.config);
    if (configs.length === 0 && !this.#runs?.length) return;
    if (this.#runs === undefined) return this.load(context);
    this.#followLog(this.#runs, context);
    const { actingConfig: config, halt, sections } = context.state;
    const isCutOff = !votersReached(context).isMajority || this.#around.assumed() !== undefined;
    const since = isCutOff ? (this.#withoutQuorumSince ?? context.now) : undefined;
    this.#withoutQuorumSince = since;
    if (since === undefined || halt !== undefined || config?.options.maintenance) return;
    for (const task of configs) {
      const status = sections.of(tasks).get(task.id);
      if (status !== undefined) this.#consider(task, status, since, context);
    }
  }

  #consider(config: TaskConfig, status: TaskStatus, since: Instant, context: NodeContext): void {
    const { wallMs, now, self } = context;
    if (!this.#hasCome(addMs(since, SETTLE_MS), now)) return;
    const { id: task, overlap } = config;
    const last = this.#runs?.findLast((run) => run.task === task);
    const known = [status.handledMs, status.skip?.untilMs, last?.dueMs, this.#leftOutMs.get(task)];
    // Times in the far future are those of another clock. Then only due times from now on count.
    const past = known.filter(
      (ms): ms is number => ms !== undefined && ms < wallMs + CLOCK_BACK_MS,
    );
    if (past.length === 0) this.#leftOutMs.set(task, wallMs);
    const skipMs = past.includes(status.handledMs) ? (status.skip?.untilMs ?? 0) : 0;
    const afterMs = past.length === 0 ? wallMs : Math.max(skipMs, ...past);
    const calendar = this.#calendar.of(config, afterMs, context);
    if (calendar === undefined) return;
    if (calendar.nextMs !== undefined) this.#hasCome(later(context, calendar.nextMs - wallMs), now);
    const dueMs = calendar.past.at(-1);
    if (this.isBusy(task, context) || this.#logged.isRunning(task)) {
      if (dueMs === undefined || !this.isBusy(task, context)) return;
      if (overlap === 'replace' && last !== undefined) this.#stop(last, 'stopped', context);
      if (overlap !== 'skip') return;
      this.#leftOutMs.set(task, dueMs);
      return this.#consider(config, status, since, context);
    }
    const due = localDue({ config, status, last, dueMs, wallMs }, this.#logged);
    if (due === undefined) return;
    const isMissed = due.attempt === 1 && wallMs - due.dueMs > LATE_MS;
    if (isMissed && !this.#hasCome(addMs(since, MISSED_MS), now)) return;
    if (!this.#hasCome(later(context, pauseLeftMs(due, wallMs)), now)) return;
    if (this.#nodeFor(config, due, context) === self) this.#begin(config, due, status, context);
  }

  /** If the moment has not come, this part is woken then. */
  #hasCome(at: Instant, now: Instant): boolean {
    if (at > now) this.#wakeAt = earliest(this.#wakeAt, at);
    return at <= now;
  }

  #nodeFor(config: TaskConfig, { dueMs }: TaskDue, context: NodeContext): NodeId | undefined {
    const companions = companionsOf(context);
    const key = [dueMs, context.state.index, ...companions].join(' ');
    const known = this.#choices.get(config.id);
    const node = known?.key === key ? known.node : localNodeOf(config, companions, context);
    this.#choices.set(config.id, { key, node });
    return node;
  }

  #begin(config: TaskConfig, due: TaskDue, status: TaskStatus, context: NodeContext): void {
    const { wallMs, self } = context;
    const runs = this.#runs ?? [];
    const { notBeforeMs: _, parts: __, ...open } = due;
    const newest = Math.max(status.recorded?.[self] ?? 0, runs.at(-1)?.number ?? 0);
    const run = { ...open, task: config.id, number: Math.max(wallMs, newest + 1), sinceMs: wallMs };
    const surplus = runs.filter(({ task }) => task === config.id).slice(0, 1 - ENDS_KEPT);
    this.#keep([...runs.filter((item) => !surplus.includes(item)), run], context);
    follow(run, context);
    // The calendar is asked for the next due time.
    this.#wakeAt = context.now;
  }

  #stop({ number: run }: LocalRun, outcome: 'stopped' | 'interrupted', context: NodeContext): void {
    if (!this.#stopping.has(run)) order({ kind: 'stop', run, outcome }, context);
    this.#stopping.add(run);
  }

  #keep(runs: readonly LocalRun[], context: NodeContext): void {
    this.#runs = runs;
    context.emit(taskProtocol.call({ kind: 'save-local', runs }));
  }

  /** Ends the runs that the cluster does not want, reports the others, and forgets those that the log has. */
  #followLog(runs: readonly LocalRun[], context: NodeContext): void {
    const { state, self } = context;
    const left = runs.filter((run) => run.end === undefined || isNews(run, state, self, 0));
    if (left.length < runs.length) this.#keep(left, context);
    for (const run of left) {
      if (run.end !== undefined) continue;
      const present = state.sections.of(tasks).get(run.task)?.run;
      const isAdopted = present?.number === run.number;
      if (!tasksById(state.config).has(run.task) || (isAdopted && present.stop !== undefined)) {
        this.#stop(run, 'stopped', context);
      } else if (isAdopted && state.leaving.includes(self)) this.#stop(run, 'interrupted', context);
    }
    if (context.raft.leader === undefined) return;
    for (const task of new Set(left.map((run) => run.task))) this.#report(task, left, context);
  }

  #report(task: ResourceId, all: readonly LocalRun[], context: NodeContext): void {
    const { state, self: node, incarnation, wallMs: atMs, now } = context;
    const runs = all.filter((run) => run.task === task && isNews(run, state, node, incarnation));
    if (runs.length === 0) return;
    const command = { kind: 'local', task, node, incarnation, runs } as const;
    this.#around.proposals.add(
      `local runs of ${task}`,
      { kind: 'section', section: tasks.name, command, by: node, atMs },
      (present) => !runs.some((run) => isNews(run, present, node, incarnation)),
      now,
    );
  }
}

/** Whether a report of the run would change the state. */
function isNews(run: LocalRun, state: ClusterState, node: NodeId, incarnation: number): boolean {
  const status = state.sections.of(tasks).get(run.task);
  if (status === undefined || isRecorded(status, node, run)) return false;
  if (run.end !== undefined) return true;
  const member = state.member(node);
  const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
  return isMember && status.run === undefined;
}

/** Starts a run, or follows one that an earlier agent process has started. */
function follow({ end: _, ...run }: LocalRun, context: NodeContext): void {
  const config = tasksById(context.state.config).get(run.task);
  const place = { node: context.self, incarnation: 0, isLocal: true } as const;
  order({ kind: 'start', config, run: { ...run, ...place } }, context);
}

function order(item: TaskOrder, context: NodeContext): void {
  context.emit(taskProtocol.call({ kind: 'local', order: item }));
}
