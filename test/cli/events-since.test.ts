import { expect, onTestFinished, test, vi } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';

/** The warnings of `events` in a cluster that has only two events: one of 14:00 with this number, and the next one. */
async function warnings(number: number, ...flags: readonly string[]): Promise<string> {
  const agent = await FakeAgent.start();
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(async () => {
    write.mockRestore();
    await agent.stop();
  });
  agent.events = [0, 1].map((later) => ({
    number: number + later,
    index: number + later,
    atMs: Date.UTC(2026, 10, 20, 14 + later),
    what: { kind: 'node-lost', node: nodeId('bravo'), incarnation: 12 },
  }));
  const { out, exitCode } = await runCommand(agent.socket, 'events', ...flags);
  expect([exitCode, out]).toEqual([0, expect.stringContaining('bravo is lost')]);
  return write.mock.calls.join('');
}

test('events --since warns if the cluster has dropped events of that time', async () => {
  expect(await warnings(500, '--since=2026-11-20T13:00:00Z')).toMatch(
    /^warning: .*no longer has its events from before 2026-11-20T14:00:00.*holdfast logs\n$/,
  );
});

test.each([
  ['no event was dropped', 1, ['--since=2026-11-20T13:00:00Z']],
  ['the dropped events are older', 500, ['--since=2026-11-20T14:30:00Z']],
  ['--after excludes the dropped events', 500, ['--since=2026-11-20T13:00:00Z', '--after=499']],
  ['no time is given', 500, []],
])('events does not warn if %s', async (_, number, flags) => {
  expect(await warnings(number, ...flags)).toBe('');
});
