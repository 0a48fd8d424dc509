import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ServedCluster } from '../../../cli/support/served-cluster.ts';

const config = `cluster: simulated
resources:
  db: { agent: process, with: { command: sleep 1 } }
tasks:
  backup: { run: /usr/local/sbin/backup, schedule: "30 2 * * *" }
  reindex: { run: /usr/local/sbin/reindex }
  render: { run: /usr/local/bin/render, instances: 60, per-node: 4 }
rules:
  - never: { resource: reindex, node: alpha }
  - never: { resource: reindex, node: bravo }
  - never: { resource: reindex, node: charlie }
`;

let served: ServedCluster;

beforeEach(async () => {
  served = await ServedCluster.start();
  const file = join(served.directory, 'tasks.yaml');
  writeFileSync(file, config);
  const { error, exitCode } = await served.run('apply', '-f', file, '--yes', '--exact');
  expect([error, exitCode]).toEqual(['', 0]);
});
afterEach(() => served.stop());

describe('holdfast task', () => {
  test('lists the tasks, runs one by hand, and shows how that ended', async () => {
    const list = await served.run('task', 'list');
    expect(list.out).toMatch(/^TASK +STATE +NEXT +LAST RUN +SCHEDULE\nbackup +- +in \d+/);
    const run = await served.run('task', 'run', 'backup', '--wait=60s');
    expect([0, 113]).toContain(run.exitCode);
    const history = await served.run('task', 'history', 'backup');
    expect(history.out).toMatch(/(?:done|failed|interrupted)/);
    const { out } = await served.run('task', 'list', '--json');
    const [view] = (JSON.parse(out) as { readonly tasks: readonly unknown[] }).tasks;
    expect(view).toMatchObject({ task: { id: 'backup' }, status: { ends: [{ attempt: 1 }] } });
  });

  test('runs the parts of a task until all are done, with resume', async () => {
    const run = await served.run('task', 'run', 'render', '--wait=60s');
    // In the simulation one part of five fails.
    expect([run.exitCode, run.error]).toEqual([
      113,
      expect.stringMatching(
        /render: failed: \d+ of 60 parts failed; part \d+: [\s\S]*task resume render/,
      ),
    ]);
    let end = run;
    for (let times = 0; end.exitCode === 113 && times < 20; times += 1) {
      end = await served.run('task', 'resume', 'render', '--wait=60s');
    }
    expect([end.exitCode, end.out]).toEqual([
      0,
      expect.stringMatching(/^render is done: \d+ part/),
    ]);
    const again = await served.run('task', 'resume', 'render');
    expect([again.exitCode, again.error]).toEqual([105, expect.stringContaining('are done')]);
  });

  test('explains what a task waits for, also in the status', async () => {
    expect((await served.run('task', 'run', 'reindex')).exitCode).toBe(0);
    served.cluster.run(70_000);
    const why = await served.run('why', 'reindex');
    expect(why.out).toMatch(
      /^reindex has been due for .* and has not begun\nno node can run reindex: /,
    );
    const status = await served.run('status');
    expect(status.out).toContain('task reindex has been due for');
    expect(status.out).toContain('3 tasks, 0 running');
    expect((await served.run('task', 'skip', 'reindex')).exitCode).toBe(0);
    expect((await served.run('status')).out).not.toContain('has been due');
    expect((await served.run('why', 'backup')).out).toMatch(
      /^backup does not run, because it is due at/,
    );
  });

  test('refuses what is impossible, with the next step', async () => {
    for (const [line, code, words] of [
      ['task run bakcup', 105, "did you mean 'backup'?"],
      ['task stop backup', 105, 'backup is not running'],
      ['task skip reindex', 105, 'reindex has no due time'],
      ['task history backup --run=7', 105, 'no run 7'],
    ] as const) {
      const end = await served.run(...line.split(' '));
      expect([end.exitCode, end.error], line).toEqual([code, expect.stringContaining(words)]);
    }
  });
});
