import type { ClusterConfig } from '../../../model/config.ts';
import type { LateProblem } from '../../../model/config-file/problem-at.ts';
import { runsJobsOfHost, ShellLine, shellOf } from '../../../model/text/shell-line.ts';
import type { TaskConfig } from '../model.ts';

/** Reports tasks with habits of crontabs that do something else in a task. */
export function doubtfulCommands({
  tasks = [],
}: Pick<ClusterConfig, 'tasks'>): readonly LateProblem[] {
  return tasks.flatMap((task) =>
    doubtsOf(task).map(([message, hint]) => ({ path: ['tasks', task.id, 'run'], message, hint })),
  );
}

function doubtsOf({ run, environment }: TaskConfig): readonly (readonly [string, string])[] {
  const shell = shellOf(environment);
  const line = new ShellLine(run, shell);
  const doubts: (readonly [message: string, hint: string])[] = [];
  if (line.hasMisreadRedirection) {
    doubts.push([
      `${shell} takes \`&>\` as \`&\` and \`>\`: the command runs in the background, and its output is not redirected`,
      'write `>FILE 2>&1`, or add `environment: { SHELL: /bin/bash }`',
    ]);
  }
  if (line.endsInBackground) {
    doubts.push([
      'the final `&` has no use: the run lasts until the command has ended',
      'remove it; a program that never ends is a resource with the agent `process`',
    ]);
  } else if (line.backgrounds > 0 && !line.managesBackground) {
    doubts.push([
      'commands that `&` starts in the background are killed when the line ends',
      'add `wait` to let them finish',
    ]);
  }
  if (runsJobsOfHost(run)) {
    doubts.push([
      'each host needs these jobs, such as log rotation, and a task runs on one node',
      'remove the task, and keep the line in /etc/crontab of every node',
    ]);
  }
  return doubts;
}
