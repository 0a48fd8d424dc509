import { expect, onTestFinished, test } from 'vitest';
import { readAnswer } from '../../src/core/node/observe/reads.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import { instanceId } from '../../src/model/ids.ts';
import { FakeContext } from '../core/node/fake-context.ts';
import { alpha, configOf, primitive, type StoreWorld } from '../core/store/store-world.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';

function configure(world: StoreWorld, ...names: readonly string[]): void {
  const config = configOf(...names.map((name) => primitive(name)));
  const ifVersion = world.state.configVersion;
  world.apply({ kind: 'configure', config, ifVersion, source: undefined, by: 'ann', what: 'test' });
}

/** web has one outage, and then another resource fills the history. */
function aged(level: number): FakeContext {
  const node = new FakeContext();
  const { world } = node;
  world.join(alpha);
  world.apply({ kind: 'program', node: alpha, version: '1', level });
  world.apply({ kind: 'raise-level', level, by: 'ann' });
  configure(world, 'web', 'busy');
  for (const [name, restarts] of Object.entries({ web: 1, busy: 400 })) {
    world.start(instanceId(name), alpha);
    for (let step = 0; step < 2 * restarts; step += 1) {
      world.atMs += 1000;
      world.answer(world.order(step % 2 === 0 ? 'stop' : 'start', instanceId(name), alpha));
    }
  }
  world.state = ClusterState.restore(world.state.snapshot());
  return node;
}

async function timelineOfWeb({ context }: FakeContext) {
  const agent = await FakeAgent.start();
  onTestFinished(() => agent.stop());
  agent.refuse = (request) =>
    request.kind === 'events' ? readAnswer(request, 0, [], undefined as never, context) : undefined;
  return JSON.parse((await runCommand(agent.socket, 'timeline', 'web', '--json')).out);
}

test('a busy resource does not erase the last outage of another one', async () => {
  const node = aged(17);
  expect((await timelineOfWeb(node)).downtimes).toMatchObject([{ fromMs: 2000, untilMs: 3000 }]);
  expect(node.state.earlierEvents.length).toBeLessThan(25);
  configure(node.world, 'busy');
  expect(JSON.stringify(node.state.earlierEvents)).not.toContain('web');
});

test('below that feature level the state is as before, and the timeline has the present span', async () => {
  const node = aged(16);
  expect(node.state.snapshot()).not.toContain('earlierEvents');
  expect((await timelineOfWeb(node)).spans).toMatchObject([{ instance: 'web', node: 'bravo' }]);
});
