import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { canonicalJson } from '../../src/base/canonical-json.ts';
import { type ClusterConfig, defaultNode } from '../../src/model/config.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';
import { configOf } from './support/status-fixture.ts';

const examples = join(import.meta.dirname, '../../examples');

/** Something of everything that the file can say. */
const everything = `
cluster: demo
options: { detect: { min: 300ms }, stickiness: 5, health: { red: -10 }, shutdown-lock: forever }
nodes:
  alpha: { standby: true, attributes: { rack: r1, site.name: "01" }, capacity: { cpu: 8 } }
  bravo: { role: witness, probes: false }
defaults:
  resources: [{ when: agent = systemd:nginx, restarts: 1 }, { restarts: unlimited }]
  operations: { timeout: 40s, on-fail: block }
templates:
  server: { agent: "ocf:heartbeat:nginx", with: { port: "0080" }, monitor: { every: 5s } }
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web1: { template: server, with: { port: 8001 }, stopped: true }
  web2: { template: server, priority: 3, meta: { note: it's a "note" } }
  db:
    agent: ocf:heartbeat:pgsql
    with: { options: "-c 'work_mem = 4MB'  $HOME", empty: "" }
    start: { timeout: 2min, on-fail: fence }
    monitor: [{ every: 15s }, { every: 7s, role: promoted, on-fail: demote }]
    variants: [{ when: rack = r1, with: { port: 1 } }]
    uses: { cpu: 2 }
  beat: { agent: "systemd:beat", monitor: off }
groups:
  site: { members: [ip, web1], stickiness: 100 }
clones:
  postgres: { of: db, promotable: true, notify: true, managed: false }
tags: { edge: [web2, beat] }
rules:
  - prefer: { resource: site, node: alpha, score: 50 }
  - never: { resource: edge, when: "undefined rack or node = alpha" }
  - together: { dependent: ip, with: promoted postgres, id: mine }
  - order: { sets: [[beat], { resources: [web2], sequential: false }] }
  - ticket: { name: berlin, resource: promoted postgres, on-loss: demote }
alerts:
  duty: { mail: [ops@example.org, root], on: [node, change], timeout: 5s }
  chat: { webhook: /etc/x, nodes: [alpha], resources: [site], secrets: { authorization: /etc/y } }
  old: { script: "/opt/a b", to: ["a,b", "0080"], time-format: "%T %N", with: { depth: "010" } }
  log: { syslog: local0, to: ["[::1]:514", "log:514"], give-up-after: 1d }
fencing:
  devices:
    bmc: { agent: fence_ipmilan, nodes: [alpha], with: { ip: 192.0.2.9 }, check: off }
    pdu: { agent: fence_apc, nodes: { alpha: "1", bravo: outlet 2 }, secrets: { password: /etc/x } }
  levels: { alpha: [bmc, [bmc, pdu]] }
  attempts: 5
`;

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
});
afterEach(() => agent.stop());

/** The words that a shell makes of a line. */
function shellWords(line: string): readonly string[] {
  const text = execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' });
  return text.split('\0').slice(0, -1);
}

/** A node of which nothing is said may be there or not. Services are not created by commands. */
function meaningOf({ services: _, ...config }: ClusterConfig): string {
  const nodes = Object.entries(config.nodes).filter(
    ([, node]) => canonicalJson(node) !== canonicalJson(defaultNode),
  );
  return canonicalJson({ ...config, nodes: Object.fromEntries(nodes) });
}

async function expectSameByCommands(text: string): Promise<void> {
  agent.level = FEATURE_LEVEL;
  agent.text = text;
  agent.config = configOf(text);
  const wanted = agent.config;
  const { out } = await runCommand(agent.socket, 'config', 'show', '--output=cmd');
  agent.text = `cluster: ${wanted.name}\n`;
  agent.config = configOf(agent.text);
  const lines = out.trimEnd().split('\n');
  const left = lines.filter((line) => line.startsWith('#'));
  expect(left).toEqual(
    (wanted.services ?? []).map(({ name }) => `# service ${name}: holdfast config show`),
  );
  for (const line of lines.slice(0, lines.length - left.length)) {
    const [, ...words] = shellWords(line);
    const { error, exitCode } = await runCommand(agent.socket, ...words);
    expect([exitCode, error], line).toEqual([0, '']);
  }
  expect(meaningOf(agent.config)).toBe(meaningOf(wanted));
}

describe('a configuration as commands', () => {
  test('everything that the file can say can be said by commands', () =>
    expectSameByCommands(everything));

  test('parts that no command creates are named in comments', async () => {
    agent.level = FEATURE_LEVEL;
    agent.text = `cluster: shop
resources: { web: { agent: "systemd:nginx" } }
services: { shop: { of: web, port: 80 } }
tasks: { backup: { run: /usr/local/sbin/backup } }
`;
    agent.config = configOf(agent.text);
    const { out } = await runCommand(agent.socket, 'config', 'show', '--output=cmd');
    expect(out).toBe(`holdfast resource create web systemd:nginx
# service shop: holdfast config show
# task backup: holdfast config show
`);
  });

  test('so can a coordination service with its defaults', () =>
    expectSameByCommands('cluster: shop\ncoordination: {}\n'));

  for (const file of readdirSync(examples, { recursive: true, encoding: 'utf8' })) {
    if (!/(?:^[\w-]+|cluster|alerts)\.yaml$/.test(file)) continue;
    const text = readFileSync(join(examples, file), 'utf8');
    // No command creates a farm or a task.
    if (/^(?:farms|tasks):/m.test(text)) continue;
    test(`so can examples/${file}`, () => expectSameByCommands(text));
  }
});
