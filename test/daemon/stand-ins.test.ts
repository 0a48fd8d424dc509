import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { PendingProposals } from '../../src/core/node/log/pending-proposals.ts';
import { Attributes } from '../../src/core/node/work/attributes.ts';
import { CommandServer } from '../../src/daemon/command-server.ts';
import { linkStandIns, standInNames } from '../../src/daemon/stand-ins.ts';
import { FakeContext } from '../core/node/fake-context.ts';
import { alpha, beta } from '../core/store/store-world.ts';
import { projectRoot } from '../lab/project.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;
let commands: string;
let server: CommandServer;
let fake: FakeContext;
let attributes: Attributes;
/** The next question gets no answer. */
let isEnding = false;
const asked: { readonly request: ApiRequest; readonly by: string }[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "stand-in's-"));
  const commandSocket = join(directory, 'commands.sock');
  commands = linkStandIns(directory);
  fake = new FakeContext();
  fake.world.join(alpha, beta);
  attributes = new Attributes(new PendingProposals());
  asked.length = 0;
  server = new CommandServer({
    socket: commandSocket,
    handle: (request, by, connection) => {
      asked.push({ request, by });
      if (isEnding) connection.destroy();
      isEnding = false;
      return Promise.resolve(answerTo(request));
    },
  });
});

afterEach(async () => {
  await server.close();
  removeScratch(directory);
});

function answerTo(request: ApiRequest): ApiResponse {
  if (request.kind === 'set-attribute') return attributes.set(request, fake.context);
  return { kind: 'local', local: attributes.report(fake.context) };
}

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Calls a command as an agent does. */
function call(name: string, argv: readonly string[], variables = {}): Promise<Ended> {
  const { promise, resolve, reject } = Promise.withResolvers<Ended>();
  const child = spawn(join(commands, name), argv, {
    env: { PATH: '/usr/bin:/bin', HOLDFAST_RUN: directory, ...variables },
  });
  const output = { stdout: '', stderr: '' };
  child.stdout.setEncoding('utf8').on('data', (piece: string) => {
    output.stdout += piece;
  });
  child.stderr.setEncoding('utf8').on('data', (piece: string) => {
    output.stderr += piece;
  });
  child.on('error', reject);
  child.on('close', (code) => resolve({ code, ...output }));
  return promise;
}

describe('a command of Pacemaker that an agent calls', () => {
  it('is answered by the agent of this node, with its exit code and both outputs', async () => {
    await server.open();
    expect(await call('crm_node', ['-p'])).toEqual({
      code: 0,
      stdout: 'alpha beta \n',
      stderr: '',
    });
    const missing = await call('crm_attribute', ['-N', 'alpha', '-n', 'none', '-G']);
    expect(missing).toMatchObject({ code: 105, stdout: '' });
    expect(missing.stderr).toMatch(/^crm_attribute: Error performing operation/);
    expect(await call('crm_attribute', ['--nonsense'])).toMatchObject({ code: 64 });
  });

  it('keeps every character of its arguments, and says for which resource it was called', async () => {
    await server.open();
    const values = ['two words', '', "it's", 'a=b\nnext line', '$HOME`id`', 'Grüße'];
    for (const value of values) {
      const argv = ['-l', 'reboot', '-n', 'state', '-v', value];
      const ended = await call('crm_attribute', argv, { OCF_RESOURCE_INSTANCE: 'db:1' });
      expect(ended).toEqual({ code: 0, stdout: '', stderr: '' });
      expect(asked.at(-1)).toMatchObject({ by: 'db:1', request: { name: 'state', value } });
    }
  });

  it('waits for an agent that restarts', async () => {
    // The file is there, as that of an agent that has ended: the first try fails, and is seen to fail.
    const refused = Promise.withResolvers<void>();
    const former = createServer((connection) => {
      connection.destroy();
      former.close(() => refused.resolve());
    }).listen(join(directory, 'commands.sock'));
    await once(former, 'listening');
    const ended = call('crm_node', ['-n']);
    await refused.promise;
    await server.open();
    expect(await ended).toEqual({ code: 0, stdout: 'alpha\n', stderr: '' });
  });

  it('is asked again where the agent of the node ended before it answered', async () => {
    isEnding = true;
    await server.open();
    expect(await call('crm_node', ['-n'])).toEqual({ code: 0, stdout: 'alpha\n', stderr: '' });
    expect(asked.length).toBe(2);
  });

  it('says where there is none, with the exit code of Pacemaker', async () => {
    const ended = await call('crm_node', ['-n']);
    expect(ended).toMatchObject({ code: 69, stdout: '' });
    expect(ended.stderr).toContain('is not running');
  });

  it('is for root alone', async () => {
    await server.open();
    expect(statSync(join(directory, 'commands.sock')).mode & 0o777).toBe(0o600);
    expect(statSync(commands).mode & 0o777).toBe(0o700);
  });

  it('is a program of the package, even where an earlier release has written its own', () => {
    rmSync(join(commands, 'crm_master'));
    writeFileSync(join(commands, 'crm_master'), '#!/bin/sh\n', { mode: 0o700 });
    linkStandIns(directory);
    const program = realpathSync(join(projectRoot, 'bin/stand-ins/pacemaker-command'));
    for (const name of standInNames) expect(realpathSync(join(commands, name))).toBe(program);
  });

  it('runs with Node.js where the host has no Perl', async () => {
    linkStandIns(directory, '/nowhere/perl');
    expect(await call('pacemakerd', ['-$'])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Pacemaker/),
    });
    expect(realpathSync(join(commands, 'crm_node'))).not.toContain('pacemaker-command');
  });
});
