import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const text = `cluster: simulated
resources:
  app: { agent: container, with: { image: "a:1", env.APP_SALT: hush1, health: ping hush2 } }
`;

test('the role view gets no private parameter from any command, and simulates the same file as unchanged', async () => {
  const served = await ServedCluster.start({ seed: 1, nodes: 3 });
  onTestFinished(() => served.stop());
  // Commands know their role by the name of the socket.
  const view = join(served.directory, 'view.sock');
  symlinkSync(served.viewSocket(), view);
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, text);
  expect((await served.run('apply', '--yes', file, '--exact', '--wait')).error).toBe('');
  const lines = ['config show', 'status --json', 'why app --json', 'events --json'];
  for (const line of [...lines, 'config history --json', 'simulate --fail alpha --json']) {
    const { out, error } = await runCommand(view, ...line.split(' '));
    expect([line, error, out]).toEqual([line, '', expect.not.stringContaining('hush')]);
  }
  const simulate = ['simulate', '-f', file, '--json'];
  const actionsOf = async (socket: string): Promise<unknown> =>
    (await runCommand(socket, ...simulate)).out.match(/"(?:start|stop)"/g);
  expect([await actionsOf(served.socket()), await actionsOf(view)]).toEqual([null, null]);
  writeFileSync(file, text.replace('a:1', 'a:2'));
  expect(await actionsOf(view)).not.toBeNull();
});
