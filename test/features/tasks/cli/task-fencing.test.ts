import { expect, onTestFinished, test } from 'vitest';
import { defined } from '../../../../src/base/assert.ts';
import { runCommand } from '../../../cli/support/run-command.ts';
import { ServedCluster } from '../../../cli/support/served-cluster.ts';
import { taskInstance } from '../../../sim/features/tasks.ts';
import { primitive, sampleTasks } from '../../../sim/sample-cluster.ts';
import { harmlessResource } from '../../../sim/simulation.ts';

test('`why` says that the run of a task waits for a fencing, and its advice ends that', async () => {
  const task = { ...defined(sampleTasks[0], 'a task'), schedule: undefined };
  const resources = [primitive(harmlessResource, { kind: 'process' })];
  const served = await ServedCluster.start({ protection: 'fencing', resources, tasks: [task] });
  onTestFinished(() => served.stop());
  const { cluster } = served;
  cluster.run(10_000);
  await served.run('task', 'run', task.id);
  const owners = (): readonly number[] => cluster.ownersOf(taskInstance(task.id));
  expect(cluster.simulation.waitFor(2000, () => owners().length === 1, 1)).toBe(true);
  const victim = cluster.simulation.host(owners()[0] ?? 0);
  const run = (...argv: readonly string[]) =>
    runCommand(served.socket(cluster.otherThan(victim).index), ...argv);
  cluster.simulation.devices.setMode(`power-${victim.id}`, 'refuses');
  victim.powerOff();
  cluster.run(8000);

  expect((await run('task', 'list')).out).toContain(`unknown: no news of ${victim.id}`);
  const why = (await run('why', task.id)).out.replaceAll(/\s+/g, ' ');
  expect(why).toContain(`${task.id} may still be running on ${victim.id}`);
  const [, advice = ''] = /once it is off: holdfast (fence confirm \w+)/.exec(why) ?? [];
  expect((await run(...advice.split(' '), `--typed=${victim.id}`)).exitCode).toBe(0);
  expect(cluster.simulation.waitFor(5000, () => owners().length === 1, 1)).toBe(true);
});
