import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { frontGroup } from '../sim/sample-cluster.ts';
import type { CommandEnd } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const resources = `resources:
  ip: { agent: address, with: { ip: 10.0.0.100/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: "systemd:db" }
`;
const checked = `${resources}  probe: { agent: check, with: { command: "curl http://localhost/", attribute: http } }
clones: { probes: { of: probe } }
groups: { site: { members: [ip, web], warm-standby: true } }
`;

let served: ServedCluster;
let warnings: string;
beforeEach(async () => {
  served = await ServedCluster.start();
  warnings = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    warnings += String(text);
    return true;
  });
});
afterEach(async () => {
  vi.restoreAllMocks();
  await served.stop();
});

function withFile(words: string, text: string, cluster = 'simulated'): Promise<CommandEnd> {
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, `cluster: ${cluster}\n${text}`);
  return served.run(...words.split(' '), file);
}

const flat = ({ out }: CommandEnd): string => out.replaceAll(/\s+/g, ' ');

test('a rule that stops the service of its check is named and applied', async () => {
  const text = `${checked}rules: [never: { id: r, resource: site, when: http = failed }]\n`;
  const check = await withFile('config check', text);
  expect(check.exitCode).toBe(0);
  expect(flat(check)).toMatch(/cluster.yaml:9:\d+.* rule r stops web where probe fails/);
  expect(flat(check)).not.toContain('may fail');
  const applied = await withFile('apply --yes', text);
  expect(applied.exitCode).toBe(0);
  expect(warnings).toContain('warning: rule r stops web where probe fails');
  expect(flat(await served.run('doctor'))).toMatch(/warning settings: rule r stops web/);
});

test('a command that adds such a rule warns too', async () => {
  await withFile('apply --yes', checked);
  const add = (name: string) => served.run('rule', 'never', name, '--when', 'http = failed');
  await add('ip');
  expect(warnings).toBe('');
  await add('web');
  expect(warnings).toContain('stops web where probe fails');
});

test('config check names the services that no other node may run, also without a cluster', async () => {
  const nodes = 'nodes: { alpha: {}, bravo: {}, charlie: { attributes: { rack: two } } }\n';
  const rules = `rules:
  - never: { resource: ip, node: bravo }
  - never: { resource: ip, when: rack = two }
  - together: { dependent: web, with: ip }
`;
  const said = flat(await withFile('config check', `${nodes}${resources}${rules}`, 'other'));
  expect(said).toContain('if alpha fails, no other node can run ip and web');
  expect(said).not.toContain('may fail');
  expect(flat(await withFile('config check', `${nodes}${resources}`, 'other'))).toContain(
    'any one node may fail',
  );
});

test('doctor simulates the failure of each node', async () => {
  await withFile('apply --yes --wait=60s', resources);
  expect(flat(await served.run('doctor'))).toContain('any one node may fail');
  const rules = `rules:
  - never: { resource: db, node: charlie }
  - only: { resource: web, nodes: [alpha, bravo] }
  - apart: { dependent: web, with: db }
`;
  await withFile('apply --yes --wait=60s', `${resources}${rules}`);
  const said = flat(await served.run('doctor'));
  expect(said).toMatch(/there is no failover at present: if \w+ fails, no other node can run web/);
  expect(said).not.toContain('may fail');
});

test('no command says that a node may fail while a service runs nowhere', async () => {
  const text = `${resources}rules: [never: { resource: db, when: undefined disk }]\n`;
  await withFile('apply --yes', text);
  served.cluster.run(3000);
  expect(flat(await served.run('doctor'))).not.toContain('may fail');
  expect((await served.run('status', '--json')).out).not.toContain('may fail');
  expect(flat(await withFile('config check', text))).toContain('no node can run db');
});

test.each([
  [2, 'either node may fail'],
  [3, 'any one node may fail'],
])('doctor finds a failover for the warm standby of %i nodes', async (nodes, sentence) => {
  await served.stop();
  served = await ServedCluster.start({
    nodes,
    resources: [frontGroup({ overlap: 'allowed' }, true)],
  });
  expect(flat(await served.run('doctor'))).toContain(sentence);
});

test.each(['--dry-run', '--wait'])(
  'a later member moves with its group, without a named node (%s)',
  async (flag) => {
    await withFile('apply --yes --wait', `${resources}groups: { site: { members: [ip, web] } }\n`);
    expect(await served.run('resource', 'move', 'web', flag)).toMatchObject({ exitCode: 0 });
  },
);
