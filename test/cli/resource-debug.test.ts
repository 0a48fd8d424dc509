import { afterEach, beforeEach, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { instanceId } from '../../src/model/ids.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';
import { calm } from './support/status-fixture.ts';

let agent: FakeAgent;
let duringOperation: () => void;
beforeEach(async () => {
  agent = await FakeAgent.start();
  duringOperation = () => {};
  agent.refuse = (request) => {
    if (request.kind !== 'debug') return undefined;
    duringOperation();
    return {
      kind: 'debug',
      isLast: false,
      atMs: 0,
      environment: {},
      steps: undefined,
      instance: instanceId(request.resource),
      action: request.action,
      result: { status: 'done', exitCode: 0, reason: 'ok', stdout: '', stderr: '', durationMs: 1 },
    };
  };
});
afterEach(() => agent.stop());

/** The asked node has lost its lease while it ran the site. */
function paused(): StatusReport {
  const base = calm();
  const instances = base.facts.instances
    .filter(({ instance, role }) => role === 'started' && ['ip', 'web'].includes(instance))
    .map((it) => ({ ...it, node: base.self, role: 'stopped' as const, isPaused: true as const }));
  return { ...base, own: { instances, orders: [] } };
}

async function monitor(resource: string, ...flags: readonly string[]): Promise<string> {
  return (await runCommand(agent.socket, 'resource', 'debug', resource, 'monitor', ...flags)).out;
}

test('the monitor of a paused resource says that its processes are frozen', async () => {
  agent.status = paused();
  expect(await monitor('web')).toMatch(/exit code 0: ok\nnote: web is paused .* frozen/);
  expect(JSON.parse(await monitor('web', '--json'))).toMatchObject({ isPaused: true });
});

test('the monitor of an address says that the pause has removed it', async () => {
  agent.status = paused();
  expect(await monitor('ip')).toMatch(/note: .* has removed the floating address ip/);
});

test.each([
  ['begins', calm, paused],
  ['ends', paused, calm],
])('a pause that %s during the monitor is mentioned', async (_, before, after) => {
  agent.status = before();
  duringOperation = () => {
    agent.status = after();
  };
  expect(await monitor('web')).toContain('note: web is paused');
});

test('the monitor of a resource that is not paused has no note', async () => {
  agent.status = paused();
  expect(await monitor('db')).not.toContain('note:');
  expect(JSON.parse(await monitor('db', '--json'))).not.toHaveProperty('isPaused');
});
