import { TASK_SERVICE_LEVEL } from '../../../model/levels.ts';

/** Settings of a task: a command that the cluster runs at given times. */
export const taskSettings = {
  run: {
    type: 'text',
    required: true,
    minLength: 1,
    maxLength: 10_000,
    means:
      'line for `/bin/sh`, run as root; or `systemd:backup.service`, a unit of the nodes ([more](../applications/tasks.md#systemd-units))',
  },
  schedule: {
    type: 'text',
    otherwise: 'only by hand',
    means: 'crontab syntax (`30 2 * * *`), `@daily` and others, or an interval such as `15min`',
  },
  timeZone: {
    key: 'time-zone',
    type: 'text',
    default: 'UTC',
    means: 'of the schedule, such as `Europe/Berlin`',
  },
  service: {
    type: 'text',
    otherwise: 'any node',
    since: TASK_SERVICE_LEVEL as number,
    means:
      'a resource or group: the task runs on its node, and waits while it does not run ([more](../applications/tasks.md#tasks-of-a-service))',
  },
  missed: {
    choice: ['once', 'skip', 'all'],
    default: 'once',
    means:
      'due times at which the cluster could run nothing: `once` runs the latest of them, `all` each of them (at most 100)',
  },
  overlap: {
    choice: ['skip', 'wait', 'replace'],
    default: 'skip',
    means:
      'a due time during a run: `skip` leaves it out, `wait` runs it afterwards, `replace` ends the old run first',
  },
  interrupted: {
    choice: ['again', 'leave'],
    default: 'again',
    means: 'a run whose node was lost or shut down: `again` starts it on another node',
  },
  withoutQuorum: {
    key: 'without-quorum',
    choice: ['wait', 'run'],
    default: 'wait',
    omitted: true,
    since: 16,
    means:
      '`run`: it is harmless to repeat, and also runs on a node without a quorum ([more](../applications/tasks.md#without-a-quorum))',
  },
  retries: {
    integer: [0, 100],
    default: 0,
    means: 'further attempts after a failure: 10 s, 20 s, 40 s … later',
  },
  timeoutMs: {
    key: 'timeout',
    duration: ['1s', '30d'],
    otherwise: 'none',
    means: 'a longer run is ended, and counts as failed',
  },
  instances: {
    integer: [1, 10_000],
    otherwise: 'one run on one node',
    since: 9,
    means:
      'the command runs that many times, as the parts 1, 2, 3 … of one run, on all nodes ([more](../applications/tasks.md#many-parts))',
  },
  perNode: {
    key: 'per-node',
    integer: [1, 200],
    otherwise: 'the processors of the node',
    since: 9,
    means: 'with `instances`: parts that a node runs at the same time',
  },
  uses: {
    type: 'amounts',
    since: 9,
    means:
      'its share of the [capacity](#capacity) of the node, with `instances` that of each part: `{ cpu: 1, memory: 2000 }`',
  },
  user: { type: 'text', otherwise: 'root', means: 'user whose rights the command has' },
  directory: {
    type: 'text',
    default: '/',
    means: 'working directory; `"~"`: the home directory of the user',
  },
  environment: {
    type: 'texts',
    default: {},
    means: 'variables of the command; with `SHELL: /bin/bash`, bash runs the line',
  },
} as const;
