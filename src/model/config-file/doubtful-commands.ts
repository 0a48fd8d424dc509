import type { TaskConfig } from '../../features/tasks/model.ts';
import type { ClusterConfig } from '../config.ts';
import { allPrimitives } from '../resources.ts';
import { runsJobsOfHost, ShellLine, shellOf } from '../shell-line.ts';
import type { LateProblem } from './problem-at.ts';

/** Reports tasks with habits of crontabs that do something else in a task. */
export function doubtfulCommands({
  tasks = [],
}: Pick<ClusterConfig, 'tasks'>): readonly LateProblem[] {
  return tasks.flatMap((task) =>
    doubtsOf(task).map(([message, hint]) => ({ path: ['tasks', task.id, 'run'], message, hint })),
  );
}

/** Reports the script that earlier versions of `import keepalived` wrote for routes: it adds them once, and then sleeps. */
export function unwatchedRoutes(config: ClusterConfig): readonly LateProblem[] {
  const once = /^ip (?:-6 )?route add .*\|\| exit\n(?:.*\n)*while :; do sleep 3600 /m;
  return allPrimitives(config)
    .filter(({ parameters }) => once.test(parameters.command ?? ''))
    .map(({ id }) => ({
      path: ['resources', id],
      message: 'its routes are lost when their device goes down for a moment',
      hint: 'import the keepalived.conf again, and take this resource from the new text',
    }));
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
