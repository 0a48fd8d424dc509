import { afterEach, beforeEach, expect, it } from 'vitest';
import { Scene } from '../../remedies/scene.ts';

let scene: Scene;
beforeEach(async () => {
  scene = await Scene.start({});
});
afterEach(() => scene.served.stop());

async function measure(resource: string, ms: number): Promise<void> {
  scene.slowStop(resource, ms);
  await scene.type(`resource restart ${resource}`);
  scene.wait(ms + 2000);
  scene.repairAgents();
}

async function outages(line: string): Promise<readonly string[]> {
  const { out, error } = await scene.served.run(...line.split(' '), '--dry-run');
  expect(out, error).toMatch(/would change|then brought back/);
  return out.match(/\w+ would be down.*/g) ?? [];
}

it('a dry run states the outage of a slow stop for each command that moves or restarts the service', async () => {
  const { id: owner } = scene.cluster.ownerOf('web');
  const { id: other } = scene.cluster.otherThan(scene.cluster.ownerOf('web'));
  expect(await outages(`node standby ${owner}`)).toEqual([]);
  await measure('web', 8000);
  for (const line of [
    `node standby ${owner}`,
    `resource move site ${other}`,
    'resource restart web',
    `drill ${owner}`,
  ]) {
    expect(await outages(line), line).toEqual([
      'site would be down for about 8 s, because web takes 8 s to stop',
    ]);
  }
  expect(await outages('resource stop site')).toEqual([]);
  expect(await outages('resource restart db')).toEqual([]);
});

it('one quick stop ends the note about a slow one', async () => {
  await measure('web', 8000);
  await measure('web', 1000);
  expect(await outages('resource restart web')).toEqual([]);
});

it('doctor does not propose a warm standby for a database', async () => {
  await scene.configure('rules: [together: { dependent: db, with: ip }]');
  await measure('db', 8000);
  const { out } = await scene.served.run('doctor', '--json');
  expect(JSON.parse(out).findings).toContainEqual(
    expect.objectContaining({
      text: 'a planned move or a restart takes db down for about 8 s, because db takes 8 s to stop',
      fix: 'reduce the time that db takes to shut down, in its own configuration',
    }),
  );
});
