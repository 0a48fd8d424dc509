import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import { shellWord } from '../../src/model/text/shell-words.ts';
import { FakeAgent } from './support/fake-agent.ts';
import type { CommandEnd } from './support/run-command.ts';

let agent: FakeAgent;

beforeEach(async () => {
  agent = await FakeAgent.start();
});

afterEach(() => agent.stop());

const program = join(import.meta.dirname, '../../bin/holdfast');
/** What the command asks first where the status is wanted. */
const screenProgram = join(import.meta.dirname, '../../bin/status-screen');

/** The command as a user types it. */
function holdfast(
  argv: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<CommandEnd> {
  return run(program, argv, environment);
}

function run(
  file: string,
  argv: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<CommandEnd> {
  const env = { ...process.env, HOLDFAST_SOCKET: agent.socket, ...environment };
  return new Promise((resolve, reject) => {
    const child = spawn(file, argv, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    let out = '';
    let error = '';
    child.stdout.on('data', (chunk) => {
      out += String(chunk);
    });
    child.stderr.on('data', (chunk) => {
      error += String(chunk);
    });
    child.on('error', reject);
    child.on('close', (code) => resolve({ out, error, exitCode: code ?? -1 }));
  });
}

describe('holdfast as a process', () => {
  test('the quick way of a plain status and the long one print the same', async () => {
    const quick = await holdfast(['status']);
    const long = await holdfast(['status', '--']);
    expect(quick.exitCode).toBe(0);
    expect(quick).toEqual(long);
  });

  test('the agent draws the status, and where it does not the command does', async () => {
    const drawn = await run(screenProgram, []);
    expect(drawn).toEqual(await holdfast(['status', '--']));
    agent.refuse = () => apiError('internal', 'not today');
    expect(await run(screenProgram, [])).toEqual({ out: '', error: '', exitCode: 1 });
    expect(await holdfast(['status'])).toMatchObject({ out: '', exitCode: 70 });
    const nowhere = { HOLDFAST_SOCKET: '/nowhere' };
    expect(await run(screenProgram, [], nowhere)).toEqual({ out: '', error: '', exitCode: 1 });
    const foreign = join(agent.directory, 'foreign.sock');
    const stranger = createServer((socket) => socket.end('SSH-2.0-OpenSSH_9.2\r\n'));
    await new Promise<void>((resolve) => stranger.listen(foreign, resolve));
    const other = { HOLDFAST_SOCKET: foreign };
    expect(await run(screenProgram, [], other)).toEqual({ out: '', error: '', exitCode: 1 });
    stranger.close();
  });

  test.each([
    [52, 'xterm'],
    [130, 'xterm'],
    [20, 'dumb'],
  ])('both draw for a terminal of %i columns that is %s', async (columns, terminal) => {
    const onTerminal = async (words: string): Promise<string> => {
      const line = `stty cols ${columns}; ${shellWord(program)} ${words}`;
      const { out } = await run('script', ['-qec', line, '/dev/null'], {
        TERM: terminal,
        NO_COLOR: '',
      });
      return out;
    };
    const drawn = await onTerminal('status');
    expect(drawn).toContain('no problems');
    expect(drawn.includes('\u{1b}[')).toBe(terminal === 'xterm');
    expect(drawn).toBe(await onTerminal('status --'));
  });

  test('results go to standard output, messages to standard error, codes to the shell', async () => {
    const changed = await holdfast(['node', 'standby', 'alpha']);
    expect(changed).toEqual({ out: 'alpha is on standby\n', error: '', exitCode: 0 });
    const wrong = await holdfast(['node', 'standby', 'alhpa']);
    expect(wrong).toEqual({
      out: '',
      error: "holdfast: there is no node 'alhpa'\n  hint: did you mean 'alpha'?\n",
      exitCode: 105,
    });
  });

  test('an error with --json is an object on standard output', async () => {
    const end = await holdfast(['status', '--json'], { HOLDFAST_SOCKET: '/nowhere' });
    expect(end.exitCode).toBe(69);
    expect(JSON.parse(end.out)).toMatchObject({
      version: 1,
      error: { code: 'unavailable', exitCode: 69 },
    });
  });

  test('a machine of no cluster is no broken disk, and a report needs a directory', async () => {
    const outside = { HOLDFAST_ETC: agent.directory };
    for (const line of ['cluster token', 'quorum recover']) {
      expect(await holdfast(line.split(' '), outside), line).toMatchObject({
        exitCode: 69,
        error: expect.stringContaining('this node is not in a cluster'),
      });
    }
    const nowhere = join(agent.directory, 'no', 'report.tar.gz');
    expect(await holdfast(['report', `--out=${nowhere}`])).toMatchObject({
      exitCode: 66,
      error: `holdfast: --out: there is no directory ${join(agent.directory, 'no')}\n`,
    });
  });

  test('nobody to ask and no --yes: nothing is destroyed, with 107', async () => {
    const end = await holdfast(['resource', 'delete', 'site']);
    expect(end.exitCode).toBe(107);
    expect(agent.asked.every(({ kind }) => kind !== 'configure')).toBe(true);
  });

  test('a configuration on standard input is checked as one in a file', async () => {
    const end = await holdfast(['config', 'check', '-']);
    expect(end.exitCode).toBe(65);
    expect(end.error).toContain('standard input:1:1: the file is empty');
  });
});
