import { afterAll, beforeAll, expect, test } from 'vitest';
import { commandTable, flagsOf } from '../../src/cli/command-table.ts';
import { loadCommand } from '../../src/cli/dispatch.ts';
import { ControlClient } from '../../src/client/control-client.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { runAtTerminal } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const former = FEATURE_LEVEL - 1;
let served: ServedCluster;
beforeAll(async () => {
  served = await ServedCluster.start({ level: former });
});
afterAll(() => served.stop());

test('no command that has --dry-run can write with it, also if it forgets the flag', async () => {
  const client = new ControlClient({ socket: served.socket(), by: 'ann', timeoutMs: 20_000 });
  const writes = [
    () => client.ask('raise-level', {}),
    () => client.ask('run-command', { nodes: ['alpha'], argv: ['true'] }),
    () => client.ticket('berlin', 'granted'),
    () => client.changeSection('tasks', 'run', { task: 'job' }),
  ];
  let tried = 0;
  for (const words of commandTable.keys()) {
    const command = await loadCommand(words);
    const flag = flagsOf(command)['dry-run'];
    if (flag === undefined) continue;
    const { run } = command.prototype;
    command.prototype.run = async function (this: { parse(options: object): Promise<unknown> }) {
      await this.parse({ flags: { 'dry-run': flag } });
      for (const write of writes) await expect(write()).rejects.toThrow('--dry-run has stopped');
      tried += 1;
    };
    const { error } = await served.run(...words.split(' '), '--dry-run');
    command.prototype.run = run;
    expect(error, words).toBe('');
  }
  expect(tried).toBeGreaterThan(80);
}, 300_000);

test('the finish of an upgrade has a dry run, asks at a terminal, and needs no --yes in a script', async () => {
  const finish = ['cluster', 'upgrade', '--finish'];
  const { out } = await served.run(...finish, '--dry-run');
  expect(out).toContain(`would raise the feature level from ${former} to ${FEATURE_LEVEL}`);
  const json = JSON.parse((await served.run(...finish, '--dry-run', '--json')).out);
  expect(json).toMatchObject({ changed: true, dryRun: true, level: former });
  expect(await runAtTerminal(served.socket(), 'no', ...finish)).toMatchObject({ exitCode: 107 });
  expect(served.status.facts.level).toBe(former);
  expect(await served.run(...finish)).toMatchObject({ exitCode: 0 });
  expect(served.status.facts.level).toBe(FEATURE_LEVEL);
  expect((await served.run(...finish, '--dry-run')).out).toMatch(/^unchanged/);
});
