import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BaseAgent } from 'ssh2';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { loginOf } from '../../../src/provision/ssh/ssh-login.ts';
import { parseSshSettings } from '../../../src/provision/ssh/ssh-settings.ts';
import { eventually } from '../../eventually.ts';
import { removeScratch } from '../../remove-scratch.ts';

const directory = mkdtempSync(join(tmpdir(), 'ssh-login-'));
const socket = join(directory, 'agent');
const names = ['one', 'two', 'three'];
let agent: ChildProcess;

beforeAll(async () => {
  agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
  await eventually(() => expect(existsSync(socket)).toBe(true));
  for (const name of names) {
    const file = join(directory, name);
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', name, '-f', file]);
    const env = { ...process.env, SSH_AUTH_SOCK: socket };
    execFileSync('ssh-add', ['-q', file], { env, stdio: 'ignore' });
  }
});
afterAll(() => {
  agent.kill();
  removeScratch(directory);
});

/** What the agent's keys are called, in the order in which they are offered. */
async function offered(...lines: readonly string[]): Promise<readonly string[]> {
  const text = [`identityagent ${socket}`, ...lines].join('\n');
  const settings = parseSshSettings(text, { user: 'root', host: 'alpha', port: undefined });
  const [method] = loginOf(settings).methods;
  if (method?.type !== 'agent') throw new Error('no agent is asked');
  const keys = Promise.withResolvers<readonly { readonly comment?: string }[]>();
  (method.agent as BaseAgent).getIdentities((error, found) => {
    if (error) keys.reject(error);
    else keys.resolve(found as readonly { readonly comment?: string }[]);
  });
  return (await keys.promise).map(({ comment = '' }) => comment);
}

it('the key that the configuration names is offered first, and alone where that is asked for', async () => {
  expect(await offered()).toEqual(names);
  const named = `identityfile ${join(directory, 'two')}`;
  expect(await offered(named)).toEqual(['two', 'one', 'three']);
  expect(await offered(named, 'identitiesonly yes')).toEqual(['two']);
});
