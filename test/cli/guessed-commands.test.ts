import { afterAll, beforeAll, expect, test } from 'vitest';
import { Scene } from '../remedies/scene.ts';

let scene: Scene;
const run = (line: string) => scene.served.run(...line.split(' '));

beforeAll(async () => {
  scene = await Scene.start({});
  await scene.type('rule only db bravo', 'node standby charlie --wait');
  await scene.type('resource restart db --wait');
});
afterAll(() => scene.served.stop());

test('why takes a node, and says what keeps each resource from it', async () => {
  const { out } = await run('why charlie');
  expect(out).toMatch(/^charlie: standby; it runs nothing\n/);
  expect(out).toMatch(/^site +charlie cannot run it: .*standby.*holdfast node online charlie$/m);
  const { verdicts } = JSON.parse((await run('why bravo --json')).out);
  expect(verdicts.db).toMatchObject({ node: 'bravo', chosen: true });
});

test.each(['nginx', 'nginx.service'])('why takes the unit %s for its resource', async (unit) => {
  const { out } = await run(`why ${unit}`);
  expect(out).toBe(`${unit} is the unit of web\n${(await run('why web')).out}`);
});

test('why still refuses an unknown name', async () => {
  expect((await run('why apache')).error).toContain("there is no resource 'apache'");
});

test('events --resource shows a group with its members, and counts only their lines', async () => {
  const { out } = await run('events --resource=site --lines=1000');
  expect(out).toMatch(/\bip\b/);
  expect(out).toMatch(/\bweb\b/);
  expect(out).not.toMatch(/restart.* db|start db/);
  const last = await run('events --resource=site --lines=2');
  expect(last.out.trimEnd().split('\n')).toEqual(out.trimEnd().split('\n').slice(-2));
  expect((await run('events --resource=sight')).error).toContain("no resource 'sight'");
});

test('events --since shows all from that time on, whatever --lines says', async () => {
  const { events } = JSON.parse((await run('events --lines=1000 --json')).out);
  const sinceMs = Math.floor(events.at(-1).atMs / 1000) * 1000 - 1000;
  const since = new Date(sinceMs).toISOString().replace('.000', '');
  const shown = JSON.parse((await run(`events --since=${since} --lines=1 --json`)).out).events;
  expect(shown).toEqual(events.filter(({ atMs }: { atMs: number }) => atMs >= sinceMs));
  expect(shown.length).toBeGreaterThan(1);
  expect(shown.length).toBeLessThan(events.length);
});

test.each(['rebalance --dry-run --yes', 'resource cleanup db -y', 'status --yes'])(
  'a command that never asks accepts --yes: %s',
  async (line) => {
    expect(await run(line)).toMatchObject({ error: '', exitCode: 0 });
  },
);

test('config history explains the gaps between its numbers', async () => {
  expect((await run('config history')).out).toContain('a gap is not a lost change');
});
