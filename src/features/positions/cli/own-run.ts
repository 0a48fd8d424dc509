import type { StatusReport } from '../../../api/requests.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { instanceId, primitiveOf, resourceId } from '../../../model/ids.ts';
import { ownersOf } from '../../../model/resources/owners.ts';
import { resourceById } from '../../../model/resources/resources.ts';
import { type TaskStatus, tasksById } from '../../tasks/model.ts';

/** `HOLDFAST_RUN`, if this process is a part of that task. 0: the run began without a quorum. */
export function runInEnvironment(name: string): number | undefined {
  const { HOLDFAST_TASK: task, HOLDFAST_RUN: run = '' } = process.env;
  return task === name && /^\d+$/.test(run) ? Number(run) : undefined;
}

/** Refuses a name that is neither a task nor a resource with one run at a time. */
export function checkName(name: string, config: ClusterConfig, { facts }: StatusReport): void {
  const task = tasksById(config).get(resourceId(name));
  const resource = resourceById(config, resourceId(name));
  if (task === undefined && resource === undefined) {
    throw new UserError('not-found', `there is no task or resource ${name}`);
  }
  const hasCopies = facts.instances.some(
    (it) => it.instance !== name && primitiveOf(it.instance) === name,
  );
  if (
    task === undefined ? resource?.kind !== 'primitive' || hasCopies : task.instances !== undefined
  ) {
    const message = `${name} has several parts or copies, and a position has one owner`;
    throw new UserError(
      'bad-request',
      message,
      'name a task without instances, or a resource outside of clones',
    );
  }
}

/** The number of the run for which this process saves: that in its environment, or else the present run on this node. */
export async function ownRun(
  client: ControlClient,
  name: string,
  status: StatusReport,
): Promise<number> {
  const given = runInEnvironment(name);
  if (given === 0) {
    const message = `this run of ${name} began without a quorum, so its position is not saved`;
    throw new UserError('no-quorum', message, 'the next run begins at the former position');
  }
  if (given !== undefined) return given;
  const { self, facts } = status;
  const own = ownersOf(instanceId(name), facts).findLast(({ node }) => node === self);
  if (own !== undefined) return own.order;
  const statuses = (await client.readSection('tasks', 'list')).value as readonly TaskStatus[];
  const { run } = statuses.find(({ task }) => task === name) ?? {};
  if (run?.node === self) return run.number;
  checkName(name, (await client.config()).config, status);
  const hint = `to set it by hand: holdfast position reset ${name} --to VALUE`;
  throw new UserError(
    'unsafe',
    `${name} does not run on ${self}, so its position is not saved`,
    hint,
  );
}
