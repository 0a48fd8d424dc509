import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type CommandEnd, runCommand } from '../../../cli/support/run-command.ts';
import { eventually } from '../../../eventually.ts';
import { ServedNode } from '../process/support/served-node.ts';

let node: ServedNode;
beforeEach(async () => {
  node = await ServedNode.start();
  vi.stubEnv('HOLDFAST_RUN', node.file.runDirectory);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await node.stop();
});

function run(...argv: readonly string[]): Promise<CommandEnd> {
  return runCommand(join(node.file.runDirectory, 'agent.sock'), 'service', ...argv);
}

describe('a program without a client library', () => {
  test('registers, reports itself and leaves by commands', async () => {
    const flags = ['--port=9000', '--ttl=10s', '--tag=v1', '--tag=a,b', '--meta=zone=a'];
    expect(await run('register', 'cart', ...flags)).toMatchObject({
      exitCode: 0,
      out: 'cart is registered as an instance of cart\n',
    });
    expect(node.world.instancesOf('cart')).toMatchObject([
      { id: 'cart', port: 9000, tags: ['v1', 'a,b'], meta: { zone: 'a' }, status: 'passing' },
    ]);
    expect(await run('beat', 'cart', '--critical', '--note=no disk')).toMatchObject({
      exitCode: 0,
    });
    await eventually(() => expect(node.world.linesOf('cart')).toEqual(['alpha critical: no disk']));
    expect(await run('beat', 'cart')).toMatchObject({ exitCode: 0, out: '' });
    await eventually(() => expect(node.world.linesOf('cart')).toEqual(['alpha passing']));
    expect(await run('deregister', 'cart')).toMatchObject({ exitCode: 0 });
    expect(node.world.instancesOf('cart')).toEqual([]);
  });

  test('gets one clear error for each mistake', async () => {
    const both = await run('register', 'cart', '--ttl=1s', '--tcp=127.0.0.1:1');
    expect(both).toMatchObject({
      exitCode: 64,
      error: expect.stringContaining('cannot be combined'),
    });
    expect(await run('register', 'web')).toMatchObject({
      exitCode: 64,
      error: expect.stringContaining('the cluster itself runs the service web'),
    });
    expect(await run('deregister', 'none')).toMatchObject({ exitCode: 105 });
    node.discovery.end();
    expect(await run('beat', 'cart')).toMatchObject({
      exitCode: 69,
      error: expect.stringContaining('add `discovery: {}` to the configuration'),
    });
  });
});
