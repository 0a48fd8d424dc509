/** Real faults on a node that runs nothing, and that keeps sending heartbeats. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { Host } from '../lab/host.ts';
import { freezeLoopDisk, mountLoopDisk } from '../lab/loop-disk.ts';
import { projectRoot } from '../lab/project.ts';
import { TestCluster } from './cluster.ts';

const NAMED_WITHIN_MS = 5000;
const state = '/var/lib/holdfast';

type Fault = (host: Host) => Promise<() => unknown>;

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: 'behind',
    config: 'cluster: lab\n',
    prepare: (host) => mountLoopDisk(host, state),
  });
});
afterAll(() => cluster?.down());

function dropped(rules: string): Fault {
  return async (host) => {
    const chain = `chain in { type filter hook input priority 0; ${rules} }`;
    await host.execOrThrow(['nft', `table ip wall {\n${chain}\n}`]);
    return () => host.execOrThrow(['nft', 'delete table ip wall']);
  };
}

const port = 'tcp dport 7400 drop; tcp sport 7400 drop;';

/** With this flag ext4 refuses each write, also to a file that is open. */
const refusedWrites: Fault = async (host) => {
  const file = `${state}/log/segments/check`;
  await host.execOrThrow(['chattr', '+i', file]);
  return () => host.execOrThrow(['chattr', '-i', file]);
};

const restarts: Fault = async (host) => {
  const agent = `$(pgrep -f 'bin/node.* /[^ ]*/([a]gent|[d]aemon)\\.js')`;
  await host.startUnit({
    name: 'fault',
    argv: ['sh', '-c', `while :; do kill -9 ${agent}; sleep 1.5; done`],
  });
  return () => host.stopUnit('fault');
};

it('a patch does not begin while the firewalls pass only established connections', async () => {
  const [asked = expect.fail(), ...others] = cluster.hosts;
  const dryRun = async (): Promise<string> => {
    const argv = ['cluster', 'patch', '--dry-run', '--', 'true'];
    return (await asked.exec([`${projectRoot}/bin/holdfast`, ...argv])).stdout;
  };
  const close = dropped('tcp dport 7400 tcp flags & (syn | ack) == syn drop;');
  await expect.poll(dryRun, { timeout: 30_000 }).toMatch(/^would run .*\n$/);
  const repairs = [await close(asked)];
  try {
    // This node can still call the others.
    expect(await dryRun()).toMatch(/^would run .*\n$/);
    repairs.push(...(await Promise.all(others.map(close))));
    expect(await dryRun()).toMatch(/could not join again.* tcp dport 7400 accept/);
  } finally {
    for (const repair of repairs) await repair();
  }
});

it.each<[string, Fault, string]>([
  ['write errors', refusedWrites, 'writes to its disk fail'],
  ['a frozen file system', (host) => freezeLoopDisk(host, state), 'its disk does not complete'],
  ['an agent that is killed', restarts, 'its agent is restarted again and again'],
  ['a blocked port', dropped(port), 'it has no working TCP connection;'],
  ['lost large packets', dropped('meta length > 1400 drop;'), 'it has no working TCP'],
])('status and check name an idle node with %s', async (name, fault, text) => {
  const leader = await cluster.leader();
  const [host = expect.fail(), asked = expect.fail()] = cluster.hosts.filter((it) => it !== leader);
  const named = async (): Promise<string> =>
    JSON.stringify(
      problemsOf((await cluster.status(asked)) ?? expect.fail()).map((problem) => problem.text),
    );
  await expect.poll(named, { timeout: 30_000 }).not.toContain('is behind');
  const repair = await fault(host);
  try {
    const beganMs = performance.now();
    await expect
      .poll(named, { timeout: NAMED_WITHIN_MS, interval: 100 })
      .toContain(`${host.name} is behind: ${text}`);
    console.info(`${name}: named after ${Math.round(performance.now() - beganMs)} ms`);
    const { stdout, exitCode } = await asked.exec([`${projectRoot}/bin/holdfast`, 'check']);
    expect([stdout, exitCode]).toEqual([expect.stringContaining(`${host.name} `), 1]);
  } finally {
    await repair();
  }
});
