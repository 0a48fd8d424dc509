import { instant } from '../../../../src/base/instant.ts';
import { answerDue } from '../../../../src/features/tasks/calendar/due-times.ts';
import { commonParts, unitedParts } from '../../../../src/features/tasks/model/part-set.ts';
import { taskProtocol } from '../../../../src/features/tasks/model/protocol.ts';
import type { TaskRunEnd, TaskStatus } from '../../../../src/features/tasks/model.ts';
import { applyTask } from '../../../../src/features/tasks/state/apply-task.ts';
import { TaskBook } from '../../../../src/features/tasks/state/task-book.ts';
import type { PartsEnd, TaskCommand } from '../../../../src/features/tasks/state/task-command.ts';
import { TaskLeader } from '../../../../src/features/tasks/state/task-leader.ts';
import type { ClusterConfig } from '../../../../src/model/config.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import type { Happening } from '../../../../src/model/event.ts';
import { instanceId, type NodeId, nodeId, resourceId } from '../../../../src/model/ids.ts';
import type { Outcome } from '../../../../src/model/outcome.ts';
import type { MemberStatus } from '../../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../../src/model/version.ts';
import type { LeaderAround, SectionEntry } from '../../../../src/sections/section.ts';
import { member } from '../../../cli/support/status-fixture.ts';

/** The tasks of a cluster with a log of their own: every command is applied in the moment in which it is sent. */
export class TaskCluster {
  readonly book: TaskBook = new TaskBook();
  readonly events: Happening[] = [];
  wallMs: number;
  members: readonly MemberStatus[] = ['alpha', 'bravo'].map((name) => member(name));
  /** Undefined: no node can run anything. */
  node: NodeId | undefined = nodeId('alpha');
  config: ClusterConfig;
  level: number;
  #leader = new TaskLeader();
  #index = 100;
  #now = 1000;

  /** `tasks`: the section of the configuration file. */
  constructor(tasks: string, wallMs: number, level: number = FEATURE_LEVEL) {
    this.level = level;
    this.wallMs = wallMs;
    this.config = configOf(tasks);
    this.settle();
  }

  configure(tasks: string): void {
    this.config = configOf(tasks);
    this.settle();
  }

  get deadline(): number | undefined {
    return this.#leader.deadline();
  }

  /** Another node leads: it knows only the log. */
  changeLeader(): void {
    this.#leader = new TaskLeader();
    this.settle();
  }

  /** Time goes on to this moment, as the leader's deadlines have it. */
  until(wallMs: number): void {
    while (this.wallMs < wallMs) {
      const deadline = this.#leader.deadline() ?? Number.POSITIVE_INFINITY;
      const stepMs = Math.max(1, Math.min(deadline - this.#now, wallMs - this.wallMs));
      this.#now += stepMs;
      this.wallMs += stepMs;
      this.settle();
    }
  }

  /** The whole cluster is off for this time. */
  off(ms: number): void {
    this.wallMs += ms;
    this.changeLeader();
  }

  apply(command: TaskCommand): Outcome {
    this.#index += 1;
    const entry: SectionEntry = {
      index: this.#index,
      atMs: this.wallMs,
      config: this.config,
      level: this.level,
      lastEvent: 0,
      isMember: (node) => this.members.some((item) => item.node === node),
      members: () => this.members,
      ownersOf: () => [],
      stateOf: (section) => section.empty(),
      record: (what) => this.events.push(what),
    };
    return applyTask(this.book, command, entry);
  }

  settle(): void {
    for (let round = 0; round < 1000; round += 1) {
      const effects = this.#leader.advance(this.book, this.#around());
      if (effects.length === 0) return;
      for (const effect of effects) {
        if (effect.kind === 'append') this.apply(effect.command);
        const call = taskProtocol.callIn(effect);
        if (call?.kind === 'find-dues') this.#leader.found(call.questions.map(answerDue));
      }
    }
    throw new Error('the leader never settles');
  }

  /** A node reports parts of the present run, and takes others until it has `want`. */
  parts(
    node: string,
    ended: Partial<Record<PartsEnd['outcome'], string>>,
    want: number,
    task = 'job',
  ): Outcome {
    const { run } = this.status(task);
    const own = run?.spread?.nodes.find((item) => item.node === node);
    const incarnation = own?.incarnation ?? 0;
    const ends = (own?.taken ?? []).flatMap(({ number: taken, parts }) =>
      Object.entries(ended).map(([outcome, over]) => {
        return { taken, parts: commonParts(parts, over), outcome } as PartsEnd;
      }),
    );
    const report = { node: nodeId(node), incarnation, ended: ends, want, reason: 'disk full' };
    const command = { kind: 'parts', task: resourceId(task), run: run?.number ?? 0 } as const;
    const outcome = this.apply({ ...command, ...report });
    this.settle();
    return outcome;
  }

  /** The parts that a node has at present. */
  held(node: string, task = 'job'): string {
    const nodes = this.status(task).run?.spread?.nodes ?? [];
    const own = nodes.filter((item) => item.node === node);
    return unitedParts(...own.flatMap(({ taken }) => taken.map(({ parts }) => parts)));
  }

  /** The present run of the task ends. */
  end(end: Partial<TaskRunEnd> = {}, task = 'job'): void {
    const run = this.status(task).run?.number ?? 0;
    const common = { outcome: 'done', reason: '', durationMs: 5 } as const;
    this.apply({ kind: 'ended', task: resourceId(task), run, ...common, ...end });
    this.settle();
  }

  status(task = 'job'): TaskStatus {
    const status = this.book.get(resourceId(task));
    if (status === undefined) throw new Error(`no task ${task}`);
    return status;
  }

  #around(): LeaderAround {
    return {
      now: instant(this.#now),
      wallMs: this.wallMs,
      config: this.config,
      lastEvent: 0,
      changed: this.#index,
      level: this.level,
      place: (resources, rules) =>
        resources.map(({ id: resource }) => {
          const only = rules.find((rule) => rule.kind === 'only' && rule.resource === resource);
          const node = only?.kind === 'only' ? only.nodes[0] : this.node;
          return {
            instance: instanceId(resource),
            resource,
            node: this.node === undefined ? undefined : node,
            reason: { rule: 'should-run', resource },
          };
        }),
      members: () => this.members,
      voters: () => [],
      eventsAfter: () => [],
    };
  }
}

function configOf(tasks: string): ClusterConfig {
  const read = readConfig(`cluster: demo\ntasks:\n${tasks}`);
  if (read.kind === 'valid') return read.config;
  throw new Error(JSON.stringify(read.problems));
}
