import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { noOutput } from '../../src/base/bounded-output.ts';
import { commonExitCode, type NodeResult } from '../../src/cli/run/node-result.ts';
import { NodeRun } from '../../src/cli/run/run-on-nodes.ts';
import { ControlClient } from '../../src/client/control-client.ts';
import { nodeId } from '../../src/model/ids.ts';
import { removeScratch } from '../remove-scratch.ts';
import { CommandHosts } from './support/command-hosts.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';

let hosts: CommandHosts;
let directory: string;
const run = (...argv: readonly string[]): Promise<CommandEnd> =>
  runCommand(hosts.agent.socket, 'run', ...argv);

beforeEach(async () => {
  hosts = await CommandHosts.start();
  directory = mkdtempSync(join(tmpdir(), 'holdfast-run-test-'));
});
afterEach(async () => {
  await hosts.stop();
  removeScratch(directory);
});

describe('a command on several nodes', () => {
  test('shows equal outputs once, and ends with the exit code of all', async () => {
    const equal = await run('--all', '--', 'echo hello; exit 3');
    expect(equal).toEqual({
      out: 'alpha, bravo, charlie: exit code 3\nhello\n',
      error: '',
      exitCode: 3,
    });
    const words = await run('--nodes=alpha,bravo', '--', 'printf', '%s|', 'a b', '$HOME');
    expect([words.out, words.exitCode]).toEqual(['alpha, bravo\na b|$HOME|\n', 0]);
  });

  test('tells the nodes apart that differ, and those that do not answer', async () => {
    hosts.away.add('charlie');
    const end = await run('--all', '--', 'echo $HOLDFAST_NODE');
    expect(end.exitCode).toBe(112);
    expect(end.out).toBe('alpha\nalpha\n\nbravo\nbravo\n\ncharlie: no connection to charlie\n');
  });

  test('prints the output of one node as it is, for scripts', async () => {
    const end = await run('--nodes=bravo', '--', 'printf "a\\tb"; echo oh >&2');
    expect([end.out, end.exitCode]).toEqual(['a\tb', 0]);
    const json = await run('--nodes=bravo', '--json', '--', 'echo out; echo oh >&2');
    expect(JSON.parse(json.out)).toMatchObject({
      exitCode: 0,
      nodes: [{ node: 'bravo', end: { kind: 'exited', code: 0 }, stdout: 'out\n', stderr: 'oh\n' }],
    });
  });

  test('runs on no more nodes simultaneously than is allowed', async () => {
    const lock = join(directory, 'lock');
    const alone = `mkdir ${lock} && sleep 0.05 && rmdir ${lock}`;
    const end = await run('--all', '--at-once=1', '--', alone);
    expect([end.out, end.exitCode]).toEqual(['alpha, bravo, charlie: no output\n', 0]);
  });

  test('ends after its timeout with all that it has started, also what has left its session', async () => {
    const file = join(directory, 'pid');
    const line = `setsid sleep 1000 & echo $! > ${file}; sleep 1000`;
    const end = await run('--nodes=alpha', '--timeout=300ms', '--', line);
    expect(end.exitCode).toBe(124);
    const pid = readFileSync(file, 'utf8').trim();
    await expect.poll(() => existsSync(`/proc/${pid}/exe`)).toBe(false);
  });

  test('may have a timeout that is too long for one timer', async () => {
    expect((await run('--nodes=alpha', '--timeout=25d', '--', 'sleep 0.2')).exitCode).toBe(0);
  });

  test('is known in the audit of each node, without its secrets', async () => {
    await run('--all', '--', 'true --password=hush');
    await expect
      .poll(async () => await hosts.auditOf('bravo')?.newest(5))
      .toMatchObject([{ what: 'run true --password=***', from: 'alpha', outcome: 'changed' }]);
  });

  test('is refused below the feature level that knows it, and without nodes or a command', async () => {
    for (const [argv, code, words] of [
      [['--', 'true'], 64, 'no nodes are given'],
      [['--all', '--nodes=alpha', '--', 'true'], 64, 'several ways'],
      [['--all'], 64, 'a command is missing'],
      [['--nodes=alhpa', '--', 'true'], 105, "did you mean 'alpha'?"],
      [['--where=rack =', '--', 'true'], 64, 'here should stand a value'],
      [['--where=rack = r9', '--', 'true'], 105, 'no node matches'],
    ] as const) {
      const end = await run(...argv);
      expect([end.exitCode, end.error], argv.join(' ')).toEqual([
        code,
        expect.stringContaining(words),
      ]);
    }
    hosts.level = 6;
    const old = await run('--all', '--', 'true');
    expect([old.exitCode, old.error]).toEqual([69, expect.stringContaining('feature level 7')]);
  });

  test('can be chosen by attributes of the nodes', async () => {
    const { agent } = hosts;
    const bravo = { ...agent.status.nodes.bravo, attributes: { rack: 'r1' } };
    agent.status = { ...agent.status, nodes: { bravo } as typeof agent.status.nodes };
    const end = await run('--where=rack = r1', '--', 'echo $HOLDFAST_NODE');
    expect(end.out).toBe('bravo\n');
  });
});

describe('a command that is followed', () => {
  const options = { timeoutMs: undefined, reportMs: 50, skipsShared: true };

  function nodeRun(line: string, onProgress: (running: ReadonlyMap<string, string>) => void) {
    const client = new ControlClient({ socket: hosts.agent.socket, by: 'ann', timeoutMs: 20_000 });
    const command = { ...options, argv: [line], nodes: ['alpha', 'bravo', 'charlie'], limit: 2 };
    return new NodeRun(client, command, ({ running }) => onProgress(running));
  }

  test('reports its last lines, and an interruption ends it everywhere', async () => {
    const { promise: seen, resolve } = Promise.withResolvers<void>();
    const command = nodeRun('echo working; sleep 1000', (running) => {
      if ([...running.values()].filter((line) => line === 'working').length === 2) resolve();
    });
    const results = command.run();
    await seen;
    await command.interrupt();
    const ends = (await results).map(({ node, end }) => [node, end.kind]);
    expect(ends).toEqual([
      ['alpha', 'interrupted'],
      ['bravo', 'interrupted'],
      ['charlie', 'not-begun'],
    ]);
  });

  test('is ended by a restart of the agent, which is reported', async () => {
    const { promise: followed, resolve } = Promise.withResolvers<string>();
    const line = '[ $HOLDFAST_NODE = bravo ] || exit 0; echo $$; sleep 1000';
    const command = nodeRun(line, (running) => {
      const lastLine = running.get('bravo');
      if (lastLine) resolve(lastLine);
    });
    const results = command.run();
    const pid = await followed;
    expect(existsSync(`/proc/${pid}/exe`)).toBe(true);
    hosts.restart('bravo');
    await expect.poll(() => existsSync(`/proc/${pid}/exe`)).toBe(false);
    const bravo = (await results).find(({ node }) => node === 'bravo');
    expect(bravo?.end).toEqual({ kind: 'agent-restarted' });
  });
});

test('the exit code of nodes that differ is a code of its own', () => {
  const result = (end: NodeResult['end']): NodeResult => {
    return { node: nodeId('alpha'), end, output: noOutput, durationMs: 1 };
  };
  const exited = (code: number): NodeResult => result({ kind: 'exited', code });
  const killed = result({ kind: 'signalled', signal: 'SIGKILL' });
  const silent = result({ kind: 'no-answer', reason: 'away' });
  for (const [results, code] of [
    [[exited(0), exited(0)], 0],
    [[exited(2), exited(2)], 2],
    [[exited(0), exited(2)], 112],
    [[killed], 137],
    [[silent, silent], 69],
    [[exited(0), silent], 112],
    [[exited(0), result({ kind: 'interrupted' })], 130],
  ] as const) {
    expect(commonExitCode(results)).toBe(code);
  }
});
