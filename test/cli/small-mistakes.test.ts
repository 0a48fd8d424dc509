import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import { attributeOf } from '../../src/model/readiness/lacks.ts';
import { primitive } from '../sim/sample-cluster.ts';
import type { CommandEnd } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

let served: ServedCluster;
beforeEach(async () => {
  served = await ServedCluster.start({ resources: [] });
});
afterEach(async () => {
  vi.restoreAllMocks();
  await served.stop();
});

const run = (line: string): Promise<CommandEnd> => served.run(...line.split(' '));

function withFile(words: string, resources: string): Promise<CommandEnd> {
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, `cluster: simulated\nresources:\n${resources}`);
  return served.run(...words.split(' '), file);
}

const twice = '  job: { agent: "systemd:job" }\n  twin: { agent: "systemd:job.service" }\n';

test('a switchover that no copy can make is refused with the reason', async () => {
  const text =
    '  db: { agent: "ocf:pacemaker:Stateful" }\nclones:\n  database: { of: db, promotable: true }\n';
  expect((await withFile('apply', text)).exitCode).toBe(0);
  served.cluster.run(5000);
  for (const line of ['resource move database', 'resource move database bravo'])
    expect((await run(line)).error).toContain('the agent has set no promotion score');
});

test('a parameter that resembles a setting gets the hint for parameters too', async () => {
  await run('resource create ip address ip=10.0.0.100/24');
  expect((await run('resource set ip mac=auto')).error).toContain('with.mac=… sets a parameter');
});

test.each([
  ['service nginx', 'is not a valid name of a systemd unit'],
  ['ssh.service\ncron', 'is not a valid name of a systemd unit'],
  ['getty@', 'is a template'],
  ['dbus', 'holdfast itself needs it'],
])('the unit %j is refused', async (unit, message) => {
  const resources = `  job: { agent: ${JSON.stringify(`systemd:${unit}`)} }\n`;
  for (const end of [
    await served.run('resource', 'create', 'job', `systemd:${unit}`),
    await withFile('config check', resources),
    await withFile('apply', resources),
  ]) {
    expect(end.exitCode).not.toBe(0);
    expect(end.error).toContain(message);
  }
  expect(served.status.resources).toEqual([]);
});

test('a second resource for a unit is refused', async () => {
  const message = 'job.service is also the unit of the resource job';
  await run('resource create job systemd:job');
  for (const end of [
    await run('resource create twin systemd:job'),
    await withFile('config check', twice),
    await withFile('apply', twice),
  ]) {
    expect(end.error).toContain(message);
  }
  expect(served.status.resources).toHaveLength(1);
  expect((await run('resource create other systemd:job@2')).exitCode).toBe(0);
});

test('a cluster that has a unit in two resources takes other changes, and warns', async () => {
  const resources = ['twin', 'job'].map((id) => primitive(id, { kind: 'systemd', unit: 'job' }));
  served.cluster.configure(() => ({ resources }));
  expect((await withFile('apply', twice)).exitCode).toBe(0);
  expect((await run('resource set twin priority=5')).exitCode).toBe(0);
  expect((await run('status')).out).toContain('job and twin are both the unit job.service');
  expect((await run('resource create third systemd:job')).error).toContain('is also the unit');
});

test('a dry run warns about a secret that is not set', async () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await withFile(
    'apply --dry-run',
    '  db: { agent: "ocf:heartbeat:Dummy", with: { password: "secret://db-password" } }\n',
  );
  expect(stderr.mock.calls.join()).toContain(
    'the secret db-password is not set, and is needed by db',
  );
});

test('attribute list shows no JSON that the nodes keep for themselves', async () => {
  const resource = resourceId('web');
  const values = {
    listens: attributeOf([{ resource, addresses: ['0.0.0.0:80'] }]),
    'not-ready': attributeOf([
      { resources: [resource], text: 'there is no unit', fix: 'install it' },
    ]),
    rack: 'two',
  };
  for (const [name, value] of Object.entries(values)) {
    const own = {
      kind: 'set-attribute',
      scope: 'kept',
      node: nodeId('alpha'),
      by: 'test',
    } as const;
    served.cluster.askAndWait(0, { ...own, name, value }, 1000);
  }
  served.cluster.run(1000);
  const { out } = await run('attribute list alpha');
  expect(out).toMatch(/not-ready +for 1 resource: see holdfast status.*rack +two/s);
  expect(out).not.toMatch(/listens|\{/);
  expect((await run('attribute list --json')).out).toContain('0.0.0.0:80');
});
