import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { agentUnit } from './cluster.ts';

const soon = { timeout: 60_000, interval: 500 };
const command = join(projectRoot, 'bin', 'holdfast');
const directories = '/etc/holdfast /var/lib/holdfast /run/holdfast';
/** An unprivileged system container: root of a user namespace that is an ordinary user outside. */
const container =
  'setpriv --reuid=65534 --regid=65534 --clear-groups unshare --user --map-root-user'.split(' ');

let lab: Lab;
let host: Host;

async function start(reset: string): Promise<void> {
  const unit = await agentUnit();
  const env = { ...unit.env, HOLDFAST_RESET: reset };
  await host.startUnit({ ...unit, argv: [...container, ...unit.argv], env });
}

async function weaknesses(): Promise<readonly StatusProblem[]> {
  const { stdout } = await host.exec([...container, command, 'status', '--json']);
  const { problems = [] }: { problems?: StatusProblem[] } = JSON.parse(stdout || '{}');
  return problems.filter(({ code }) => code === 'host-weaker');
}

beforeAll(async () => {
  lab = await Lab.up({ name: `userns-${process.pid % 100_000}`, hosts: ['alpha'], owned: true });
  host = lab.host('alpha');
  await host.execOrThrow(['sh', '-c', `install -d -m 700 -o 65534 -g 65534 ${directories}`]);
  await host.execOrThrow([...container, command, 'cluster', 'init', 'lab', '--link', '10.77.0.1']);
  await start('/run/lab/sysrq');
});
afterAll(() => lab?.down());

it('runs resources in a user namespace, says what is weaker, and passes the check', async () => {
  const texts = async (): Promise<string> => (await weaknesses()).map(({ text }) => text).join();
  await expect.poll(texts, soon).toContain('on alpha, heartbeats have no real-time priority');
  expect(await texts()).toContain('cannot reset the host (/run/lab/sysrq cannot be written)');
  expect(await texts()).toContain('on alpha, holdfast cannot make control groups');
  const create = ['resource', 'create', 'job', 'process', 'command=/bin/sleep 1000', '--wait'];
  await host.execOrThrow([...container, command, ...create]);
  const check = await host.exec([...container, command, 'check']);
  expect(check.stdout).toContain('OK');
  expect(check.exitCode).toBe(0);
});

it('drops a note when its remedy is applied', async () => {
  await host.stopUnit('holdfast');
  await start(JSON.stringify(['/bin/true']));
  await expect.poll(async () => (await weaknesses()).length, soon).toBeGreaterThan(0);
  await expect.poll(async () => JSON.stringify(await weaknesses()), soon).not.toContain('reset');
  expect(JSON.stringify(await weaknesses())).toContain('real-time');
});

it('lets an agent load for longer than a hung one lives, and says that it is starting', async () => {
  const file = '/run/holdfast/agent.json';
  const pidOf = `sed 's/[^0-9]*\\([0-9]*\\).*/\\1/' ${file}`;
  // The next agent gets 10 ms of each 2 s, for 20 s.
  const slowly = `old=$(${pidOf}); kill -KILL $old
    until pid=$(${pidOf}) && [ -n "$pid" ] && [ $pid != $old ]; do :; done
    for _ in 1 2 3 4 5 6 7 8 9 10; do kill -STOP $pid; sleep 2; kill -CONT $pid || exit; sleep 0.01; done
    kill -STOP $pid; "$@" status 2>&1; kill -CONT $pid`;
  const said = await host.exec(['sh', '-c', slowly, 'sh', ...container, command], {
    timeoutMs: 90_000,
  });
  expect(said.stdout).toContain('the agent is starting on this node');
  await expect.poll(async () => (await weaknesses()).length, soon).toBeGreaterThan(0);
  expect(host.unitLog('holdfast')).not.toContain('the agent does not answer');
});
