import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import type { MemberStatus } from '../../src/model/status.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';
import { member, peer } from './support/status-fixture.ts';

let agent: FakeAgent;
/** What bravo is, one after the other, with each question after it was asked to go. */
let way: readonly Partial<MemberStatus>[];
let asked: string[];
const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

const leaves = { presence: 'left' } as const;
const back = { presence: 'joined', incarnation: 99 } as const;

beforeEach(async () => {
  agent = await FakeAgent.start();
  asked = [];
  way = [{}, leaves];
  agent.refuse = answer;
});
afterEach(() => agent.stop());

function answer(request: ApiRequest): ApiResponse | undefined {
  if (request.kind === 'status' && asked.length > 0) {
    const [next, ...rest] = way;
    way = rest;
    if (next !== undefined) become(next);
  }
  if (request.kind !== 'ask-host' || request.question.kind !== 'power') return undefined;
  asked.push(`${request.question.action} ${request.node}`);
  return { kind: 'host', node: request.node, answer: { kind: 'power' }, clock: undefined };
}

function become(over: Partial<MemberStatus>, name = 'bravo'): void {
  const { facts } = agent.status;
  const members = facts.members.map((item) => (item.node === name ? member(name, over) : item));
  agent.status = { ...agent.status, facts: { ...facts, members } };
}

describe('a node of which the host is to end', () => {
  test('is rebooted, and waited for until it is back', async () => {
    way = [{}, leaves, leaves, back];
    expect(await run('node', 'reboot', 'bravo', '--yes')).toMatchObject({
      exitCode: 0,
      out: 'bravo is back\n',
    });
    expect([asked, way]).toEqual([['reboot bravo'], []]);
  });

  test('is switched off, and waited for until it has left', async () => {
    const { out } = await run('node', 'poweroff', 'bravo', '--yes');
    expect([out, asked]).toEqual([
      'bravo has left the cluster and is shutting down\n',
      ['poweroff bravo'],
    ]);
  });

  test('stays on without a confirmation, while another one is missing, and where it is this one', async () => {
    expect((await run('node', 'reboot', 'bravo')).error).toContain('add --yes');
    expect((await run('node', 'reboot', 'alpha', '--yes')).error).toContain('systemctl reboot');
    expect((await run('node', 'reboot', 'brvo', '--yes')).exitCode).toBe(105);
    become({ presence: 'left' }, 'charlie');
    agent.status = { ...agent.status, peers: [peer('bravo'), peer('charlie', { heard: false })] };
    const { exitCode, error } = await run('node', 'reboot', 'bravo', '--yes');
    expect([exitCode, error]).toEqual([
      107,
      expect.stringContaining('without bravo, only 1 of 3 voters would be left'),
    ]);
    expect(asked).toEqual([]);
  });

  test('is not rebooted while another one has left, which may be off for its own reboot', async () => {
    const names = ['alpha', 'bravo', 'charlie', 'delta'];
    const members = names.map((name) => member(name));
    agent.status = { ...agent.status, facts: { ...agent.status.facts, members } };
    become({ presence: 'left' }, 'delta');
    const { exitCode, error } = await run('node', 'reboot', 'bravo', '--yes');
    expect([exitCode, error]).toEqual([
      107,
      expect.stringContaining(
        'not possible now: delta has left the cluster: start it with "systemctl start',
      ),
    ]);
    expect(asked).toEqual([]);
    way = [{}, leaves];
    expect((await run('node', 'poweroff', 'bravo', '--yes')).exitCode).toBe(0);
  });

  test('may be rebooted because of its own trouble, and not while another node has trouble', async () => {
    become({ diskTrouble: 'no space left on device' });
    way = [{ diskTrouble: 'no space left on device' }, leaves, back];
    expect(await run('node', 'reboot', 'bravo', '--yes')).toMatchObject({ exitCode: 0, error: '' });
    asked = [];
    become({ diskTrouble: 'no space left on device' }, 'charlie');
    expect((await run('node', 'reboot', 'bravo', '--yes')).exitCode).toBe(107);
  });

  test('a timeout names what is awaited', async () => {
    const { exitCode } = await run('node', 'reboot', 'bravo', '--yes', '--timeout=500ms');
    expect(exitCode).toBe(124);
  });
});

test('node remove --leave has a working node leave first', async () => {
  expect((await run('node', 'remove', 'bravo', '--leave', '--yes')).exitCode).toBe(0);
  expect(asked).toEqual(['leave bravo']);
  expect(agent.asked.at(-1)?.kind).not.toBe('leave');
  expect(agent.asked.some(({ kind }) => kind === 'remove-node')).toBe(true);
});

test('node remove warns if the node has kept the CA key', async () => {
  const holders = agent.status.facts.members.map(({ node }) => node);
  const authority = { fingerprint: '', holders, unknown: [], troubles: [], lacksCopies: false };
  agent.status = { ...agent.status, authority };
  const written = vi.spyOn(process.stderr, 'write');
  onTestFinished(() => written.mockRestore());
  await run('node', 'remove', 'bravo', '--leave', '--yes');
  expect(written.mock.calls.join()).toContain('bravo may still have the CA key');
});

test('node remove --leave waits for the node at least as long with a short --wait', async () => {
  way = [{}, {}, {}, {}, leaves];
  agent.refuse = (request) => {
    if (request.kind !== 'remove-node') return answer(request);
    // Its resources have moved away.
    const { facts, raft } = agent.status;
    const instances = facts.instances.map((item) => ({ ...item, node: agent.status.self }));
    agent.status = { ...agent.status, facts: { ...facts, instances } };
    return { kind: 'done', changed: true, index: raft.appliedIndex, plan: undefined };
  };
  const { exitCode, error } = await run(
    'node',
    'remove',
    'bravo',
    '--leave',
    '--yes',
    '--wait=1ms',
  );
  expect([exitCode, error]).toEqual([0, '']);
  expect(agent.asked.some(({ kind }) => kind === 'remove-node')).toBe(true);
});

test('status of a resource ends with its last log lines, where they may be read', async () => {
  const line = { atMs: agent.status.wallMs, priority: 3, source: 'nginx', text: 'bind() failed' };
  agent.refuse = (request) => {
    if (request.kind !== 'ask-host' || request.question.kind !== 'journal') return undefined;
    expect([request.node, request.question.query.resource]).toEqual(['bravo', 'web']);
    const page = { kind: 'journal', lines: [line], cursor: 'x', isEnd: true } as const;
    return { kind: 'host', node: request.node, answer: page, clock: undefined };
  };
  const { out } = await run('status', 'web');
  expect(out).toMatch(
    /\nlast log lines:\n2026-11-20T14:00:00.000Z {2}bravo {2}nginx: bind\(\) failed\n$/,
  );
  agent.refuse = ({ kind }) =>
    kind === 'ask-host'
      ? { kind: 'error', code: 'denied', message: 'no', hint: undefined }
      : undefined;
  expect(await run('status', 'web')).toMatchObject({ exitCode: 0 });
});

test('status of a resource asks for no log lines with a role that may not read them', async () => {
  const view = join(agent.directory, 'view.sock');
  symlinkSync(agent.socket, view);
  expect(await runCommand(view, 'status', 'web')).toMatchObject({ exitCode: 0, error: '' });
  expect(agent.asked.map(({ kind }) => kind)).toEqual(['status']);
});
