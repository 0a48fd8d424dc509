import { string } from '@oclif/core/args';
import { integer } from '@oclif/core/flags';
import type { StatusReport } from '../../../api/requests.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { waitFlag } from '../../../cli/flags.ts';
import { printable } from '../../../cli/screen/run-lines.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { DoneAnswer } from '../../../client/control-client.ts';
import type { TaskEnd, TaskStatus } from '../model.ts';
import { failedPartLines, unlistedPartsText } from './part-lines.ts';
import { type FailedPart, RunOutputs } from './run-outputs.ts';
import { historyLines, localLines, type TaskView, taskLines } from './task-lines.ts';
import { localRunsAfter, taskView, taskViews } from './task-views.ts';
import { waitForTask } from './task-wait.ts';

const taskArgument = { task: string({ description: 'name of the task', required: true }) };

/** `task list` and `task history`. */
abstract class TaskRead extends ClusterCommand {
  /** Without a quorum only the runs of this node are known. They are shown before the error. */
  protected async showLocal(error: unknown, status: StatusReport, task?: string): Promise<never> {
    const all = await localRunsAfter(error, this.client);
    const runs = all.filter((run) => (task ?? run.task) === run.task);
    if (runs.length > 0) this.log(localLines(runs, status, this.screen).join('\n'));
    throw error;
  }
}

class TaskList extends TaskRead {
  static override summary =
    'List the tasks: what runs, when the others are due, and how they ended.';
  static override examples = ['task list'];

  async run(): Promise<{ readonly tasks: readonly TaskView[] }> {
    await this.parse(TaskList);
    const status = await this.client.status();
    const tasks = await taskViews(this.client, status.wallMs, status.facts.level ?? 1).catch(
      (error: unknown) => this.showLocal(error, status),
    );
    this.log(taskLines(tasks, status, this.screen).join('\n'));
    return { tasks };
  }
}

/** `task run`, `task skip` and `task stop`. */
abstract class TaskChange extends ClusterCommand {
  static override args = taskArgument;

  protected async change(request: string, task: string): Promise<DoneAnswer> {
    await taskView(this.client, task, 0); // Refuses an unknown name with the nearest one.
    return await this.client.changeSection('tasks', request, { task });
  }
}

interface RunReport {
  readonly task: string;
  /** With --wait: the result of the last attempt. */
  readonly end?: TaskEnd;
}

/** `task run` and `task resume`. */
abstract class TaskStart extends TaskChange {
  static override flags = { wait: waitFlag() };

  protected async start(
    request: 'run' | 'resume',
    task: string,
    waitMs: number | undefined,
  ): Promise<RunReport> {
    await this.change(request, task);
    if (waitMs === undefined) {
      this.log(`${task} starts: holdfast task history ${task}`);
      return { task };
    }
    const end = await waitForTask(this.client, task, waitMs, this.jsonEnabled());
    const { node, reason, outcome, run, parts } = end;
    const where = node === undefined ? '' : ` on ${node}`;
    const last = reason === '' ? '' : `: ${reason}`;
    if (outcome !== 'done') {
      const history = `holdfast task history ${task}${run === undefined ? '' : ` --run=${run}`}`;
      const hint =
        parts === undefined ? history : `${history}, then: holdfast task resume ${task} --wait`;
      throw new UserError('unsatisfied', `${task}${where}: ${outcome}${last}`, hint);
    }
    this.log(`${task} is done${where}${last}`);
    return { task, end };
  }
}

class TaskRun extends TaskStart {
  static override summary = 'Run a task now, on the node that its rules choose.';
  static override description =
    'Refused while it runs. With --wait, exit code 113 if it failed, and 124 if it takes longer. Ctrl-C ends the waiting, not the task.';
  static override examples = ['task run backup', 'task run backup --wait=2h'];

  async run(): Promise<RunReport> {
    const { args, flags } = await this.parse(TaskRun);
    return await this.start('run', args.task, flags.wait);
  }
}

class TaskResume extends TaskStart {
  static override summary = 'Run the parts of the last run again that are not done.';
  static override description =
    'For tasks with `instances`: the parts that failed or did not finish. Exit codes as those of `task run`.';
  static override examples = ['task resume render --wait=2h'];

  async run(): Promise<RunReport> {
    const { args, flags } = await this.parse(TaskResume);
    return await this.start('resume', args.task, flags.wait);
  }
}

class TaskSkip extends TaskChange {
  static override summary = 'Leave out the next run of a task.';
  static override description =
    'If a run waits for a node or a further attempt, that one is left out.';
  static override examples = ['task skip backup'];

  async run(): Promise<{ readonly task: string }> {
    const { args } = await this.parse(TaskSkip);
    await this.change('skip', args.task);
    this.log(`the next run of ${args.task} is left out`);
    return { task: args.task };
  }
}

class TaskStop extends TaskChange {
  static override summary = 'End the present run of a task.';
  static override examples = ['task stop backup'];

  async run(): Promise<{ readonly task: string }> {
    const { args } = await this.parse(TaskStop);
    await this.change('stop', args.task);
    this.log(`${args.task} is ending`);
    return { task: args.task };
  }
}

interface HistoryReport {
  readonly status: TaskStatus | undefined;
  /** With --run: of a run without parts, or of one part. */
  readonly output?: string;
  /** With --run, of a run with parts. */
  readonly failed?: readonly FailedPart[];
}

class TaskHistory extends TaskRead {
  static override summary = 'Show the last runs of a task, or the output of one.';
  static override description =
    'A node keeps the output of its last ten runs of each task. Of a run with parts, --run lists those that failed, and --part shows the output of one.';
  static override examples = [
    'task history backup',
    'task history backup --run=4711',
    'task history render --run=4711 --part=17',
  ];
  static override args = taskArgument;
  static override flags = {
    run: integer({ description: 'show the output of the run with this number', min: 1 }),
    part: integer({ description: 'show the output of this part of the run', min: 1 }),
  };

  async run(): Promise<HistoryReport> {
    const { args, flags } = await this.parse(TaskHistory);
    const report = await this.client.status();
    const { wallMs, facts, self: node } = report;
    const view = await taskView(this.client, args.task, wallMs).catch(async (error: unknown) => {
      const local = await localRunsAfter(error, this.client);
      if (local.some(({ number }) => number === flags.run)) return undefined;
      return await this.showLocal(error, report, args.task);
    });
    if (view === undefined) {
      const wish = { node, task: args.task, run: flags.run ?? 0 };
      const { answer } = await this.client.ask('task-output', wish);
      return this.#print(undefined, (answer.kind === 'task-output' && answer.text) || '');
    }
    const { status } = view;
    if (flags.run === undefined) {
      if (flags.part !== undefined) {
        const hint = `holdfast task history ${args.task} --run=NUMBER --part=${flags.part}`;
        throw new UserError('bad-request', '--part needs --run', hint);
      }
      this.log(historyLines(args.task, status, wallMs, this.screen).join('\n'));
      return { status };
    }
    const joined = facts.members.filter(({ presence }) => presence === 'joined');
    const nodes = joined.map(({ node }) => node);
    const outputs = new RunOutputs(this.client, { task: args.task, run: flags.run, nodes }, status);
    if (outputs.hasParts && flags.part === undefined) {
      const failed = await outputs.failures();
      const lines = failed.length === 0 ? [] : failedPartLines(failed, this.screen);
      const unlisted = unlistedPartsText(outputs.endedParts, failed);
      const text = failed.length > 0 || unlisted !== undefined ? lines : ['no part has failed'];
      this.log([...text, unlisted, outputs.missingText].filter(Boolean).join('\n'));
      return { status, failed };
    }
    return this.#print(status, await outputs.output(flags.part));
  }

  #print(status: TaskStatus | undefined, output: string): HistoryReport {
    this.log(process.stdout.isTTY === true ? printable(output) : output.trimEnd());
    return { status, output };
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: TaskList,
  run: TaskRun,
  resume: TaskResume,
  skip: TaskSkip,
  stop: TaskStop,
  history: TaskHistory,
};
