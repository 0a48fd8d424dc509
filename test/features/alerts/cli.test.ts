import { afterEach, beforeEach, expect, test } from 'vitest';
import { answerFor } from '../../../src/api/masked-answer.ts';
import type { AlertReport } from '../../../src/features/alerts/problems.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { FakeAgent } from '../../cli/support/fake-agent.ts';
import { type CommandEnd, runCommand } from '../../cli/support/run-command.ts';
import { calm, configOf, wallMs } from '../../cli/support/status-fixture.ts';

let agent: FakeAgent;
const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

const alerts: readonly AlertReport[] = [
  { id: 'duty', on: ['node'], where: 'mail to ops@example.org', status: undefined },
  {
    id: 'chat',
    on: ['node', 'fencing'],
    resources: ['web'],
    where: 'webhook hooks.example.org',
    status: {
      alert: 'chat',
      told: 5,
      missed: 12,
      trouble: { sinceMs: wallMs - 300_000, reason: 'hooks.example.org answered with status 410' },
    },
  },
];

beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.status = { ...calm(), alerts };
});
afterEach(() => agent.stop());

test('the list says whom each tells, and in full what is wrong; status has it among the problems', async () => {
  const { out } = await run('alert', 'list');
  expect(out.split('\n')).toEqual([
    'ALERT  STATE  EVENTS               RECIPIENT',
    'duty   ok     node                 mail to ops@example.org',
    'chat   fails  node, fencing (web)  webhook hooks.example.org',
    '',
    'chat has failed for 5 min: hooks.example.org answered with status 410',
    'chat has missed 12 events',
    '',
  ]);
  const status = await run('status');
  expect(status.out).toMatch(/alert chat has failed for 5 min: hooks\.example\.org answered/);
  expect(status.out).toContain('holdfast alert test chat');
});

test('a test says from which nodes it does not work, and ends with 113', async () => {
  const alpha = nodeId('alpha');
  const bravo = nodeId('bravo');
  const good = { node: alpha, succeeded: true, reason: '' };
  const bad = { node: bravo, succeeded: false, reason: '/usr/sbin/sendmail is missing' };
  agent.refuse = () => ({ kind: 'alert-test', results: [good, bad] });
  const end = await run('alert', 'test', 'duty');
  expect(end.exitCode).toBe(113);
  expect(end.out).toMatch(/alpha +sent\nbravo +failed: \/usr\/sbin\/sendmail is missing/);
  expect(end.error).toContain('alert duty does not work from bravo');
  agent.refuse = () => ({ kind: 'alert-test', results: [good] });
  expect((await run('alert', 'test', 'duty')).exitCode).toBe(0);
});

test('who may only look does not see the address of a chat', () => {
  const text = 'cluster: x\nalerts: { chat: { webhook: "https://hooks.example.org/s3cret" } }\n';
  const answer = {
    kind: 'config',
    isCurrent: true,
    version: 1,
    config: configOf(text),
    source: text,
  } as const;
  expect(JSON.stringify(answerFor('view', answer))).not.toContain('s3cret');
});
