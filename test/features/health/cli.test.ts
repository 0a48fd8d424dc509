import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runCommand } from '../../cli/support/run-command.ts';
import { ServedCluster } from '../../cli/support/served-cluster.ts';

const site = (more = ''): string => `cluster: simulated
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx"${more} }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;

let served: ServedCluster;
beforeAll(async () => {
  served = await ServedCluster.start();
  expect((await served.run('apply', '--yes', fileOf(site()), '--wait')).error).toBe('');
});
afterAll(() => served.stop());

function fileOf(text: string): string {
  const file = join(served.directory, 'site.yaml');
  writeFileSync(file, text);
  return file;
}

/** The line of `web` in the configuration after a change of its settings. */
async function afterSet(...settings: readonly string[]): Promise<string | undefined> {
  expect((await served.run('resource', 'set', 'web', ...settings)).error).toBe('');
  return /health: (.*) \}$/m.exec((await served.run('config', 'show')).out)?.[1];
}

test('a setting keeps the line of health, and a new line keeps the settings', async () => {
  expect(await afterSet('health=80')).toBe('80');
  expect(await afterSet('health.timeout=2s')).toBe('{ check: 80, timeout: 2s }');
  expect(await afterSet('health=[::1]:80')).toBe('{ check: "[::1]:80", timeout: 2s }');
  expect(await afterSet('health={ check: /a }', 'health.text=1.10')).toBe(
    '{ check: /a, text: "1.10" }',
  );
  expect(await afterSet('health=')).toBeUndefined();
});

test('adding, changing and removing it starts and stops nothing', async () => {
  const orders = (): unknown =>
    served.status.facts.instances.map(({ instance, node, assignment }) => [
      instance,
      node,
      assignment,
    ]);
  const before = orders();
  for (const more of [', health: http', ', health: { check: 80, every: 1s }', '']) {
    const file = fileOf(site(more));
    expect((await served.run('apply', file, '--dry-run')).out).toContain(
      'nothing would be started or stopped',
    );
    expect((await served.run('apply', '--yes', file, '--wait')).exitCode).toBe(0);
  }
  expect(orders()).toEqual(before);
});

test('a role that only reads sees no password of a check, and cannot apply its mask', async () => {
  await afterSet('health=http://me:hunter2@:80/', 'health.status=200');
  for (const line of [
    'config show',
    'config history',
    'status --json',
    'events',
    'simulate --fail alpha',
  ]) {
    const { out, error, exitCode } = await runCommand(served.viewSocket(), ...line.split(' '));
    expect([line, exitCode, error, out.includes('hunter2')]).toEqual([line, 0, '', false]);
  }
  const masked = (await runCommand(served.viewSocket(), 'config', 'show')).out;
  expect((await served.run('apply', fileOf(masked))).error).toContain('in place of the secret');
  await afterSet('health=');
});

test('resource create has a flag for it', async () => {
  const argv = ['resource', 'create', 'db', 'systemd:db', '--health'];
  expect((await served.run(...argv, '70000')).error).toContain('needs a port from 1 to 65535');
  expect((await served.run(...argv, '5432')).exitCode).toBe(0);
  expect((await served.run(...argv, '5432')).out).toContain('unchanged');
});

test('config check says how it understands the line, and notices it among the parameters', async () => {
  const { out } = await served.run(
    'config',
    'check',
    fileOf(site(', health: /healthz, with: { health: 80 }')),
  );
  expect(out).toContain(
    'health of web: nodes ask web at http://192.0.2.10/healthz every 500ms; without ip at http://127.0.0.1/healthz',
  );
  expect(out).toContain('resources.web.with.health: has no effect here');
});
