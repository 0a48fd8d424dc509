import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ChangeEffects } from '../../src/cli/changes/change-effects.ts';
import type { CoordinationState } from '../../src/features/coordination/model/coordination-status.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { Operation } from '../../src/model/operation.ts';
import { goodAgents } from '../sim/operation-script.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';
import { calm, siteText } from './support/status-fixture.ts';

const site = `cluster: simulated
defaults: { resources: { restarts: 0 } }
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: process, with: { command: db } }
groups:
  site: { members: [ip, web] }
`;

describe('--wait of a change', () => {
  let served: ServedCluster;
  beforeEach(async () => {
    served = await ServedCluster.start();
    expect((await apply(site)).error).toBe('');
  });
  afterEach(() => served.stop());

  const run = (line: string): Promise<CommandEnd> => served.run(...line.split(' '), '--wait');

  function apply(text: string): Promise<CommandEnd> {
    const file = join(served.directory, 'cluster.yaml');
    writeFileSync(file, text);
    return run(`apply --yes -f ${file}`);
  }

  function breaks(resource: string, action: Operation['action'], hosts = [0, 1, 2]): void {
    const broken = (operation: Operation) =>
      operation.instance.split(':')[0] === resource && operation.action === action
        ? { exitCode: 1, reason: 'cannot bind socket' }
        : undefined;
    for (const host of hosts) served.cluster.host(host).quality = { ...goodAgents, broken };
  }

  test('names the condition of a rule that leaves no node, and does not propose to delete the rule', async () => {
    const needs = `${site}rules:\n  - never: { resource: db, when: broker != ok }\n`;
    const file = join(served.directory, 'needs.yaml');
    writeFileSync(file, needs);
    const { error } = await served.run('apply', '--yes', '-f', file, '--wait=1s');
    expect(error).toContain('forbids alpha, bravo and charlie (broker != ok)');
    expect(error).toContain('hint: holdfast attribute list alpha');
  });

  test('fails with the reason if a resource that depends on the changed one starts nowhere', async () => {
    breaks('web', 'start');
    const { exitCode, error } = await run('resource set ip with.ip=192.0.2.20/24');
    expect(error).toMatch(
      /^holdfast: the change was made, but web does not run: it failed to start on \w+: cannot bind socket\n/,
    );
    expect([exitCode, error]).toEqual([113, expect.stringContaining('logs --resource=web')]);
  });

  test('ignores what was broken before a maintenance, and is tried again at its end', async () => {
    breaks('web', 'start');
    expect((await run('resource restart web')).exitCode).toBe(113);
    await served.run('maintenance', 'on');
    expect(await run('maintenance off')).toMatchObject({ exitCode: 0 });
  });

  test('does not trust a start that follows a failed one before it has lasted a second', async () => {
    breaks('db', 'start', [served.cluster.ownerOf('db').index]);
    const before = served.cluster.status(0);
    expect((await run('resource set db with.command=other')).error).toBe('');
    const now = served.cluster.status(0);
    const { sinceMs } = now.facts.instances.find(
      (it) => it.instance === 'db' && it.role === 'started',
    );
    const isSettledAfter = (ms) =>
      new ChangeEffects(before, { ...now, wallMs: sinceMs + ms }).isSettled;
    expect([200, 1200].map(isSettledAfter)).toEqual([false, true]);
  });

  test('succeeds if another node can run it, and fails if no node is left', async () => {
    const others = ['alpha', 'bravo', 'charlie'];
    const { index } = served.cluster.ownerOf('db');
    const [owner] = others.splice(index, 1);
    breaks('db', 'start', [index]);
    expect((await run('resource set db with.command=other')).error).toBe('');
    expect((await run(`node standby ${others[0]}`)).error).toBe('');
    const { exitCode, error } = await run(`node standby ${others[1]}`);
    expect([exitCode, error]).toEqual([113, expect.stringMatching(`${owner}.*db|db.*${owner}`)]);
  });

  test('neither fails nor waits for what was broken before, until a command concerns it', async () => {
    await run('resource set db restarts=100');
    breaks('db', 'start');
    await served.run('resource', 'restart', 'db');
    served.cluster.run(10_000);
    expect(served.status.settled).toBe(false);
    expect((await run('resource set ip with.ip=192.0.2.20/24')).error).toBe('');
    expect(served.status.settled).toBe(false);
    const late = await served.run('resource', 'cleanup', 'db', '--wait=1s');
    expect([late.exitCode, late.error]).toEqual([124, expect.stringContaining('db')]);
    expect((await run('resource set db restarts=0')).exitCode).toBe(113);
    expect((await run('resource stop web')).error).toBe('');
    expect((await run('resource cleanup db')).exitCode).toBe(113);
  });

  test('waits for a copy on a node where it has failed once and recovered', async () => {
    expect((await apply(`${site}clones: { all: { of: db, restarts: 3 } }\n`)).error).toBe('');
    await run('node standby charlie');
    const host = served.cluster.host(2);
    let first: number | undefined;
    const broken = ({ id, action, instance }: Operation) => {
      if (action === 'start' && instance.startsWith('db')) first ??= id;
      return id === first ? { exitCode: 1, reason: 'cannot bind socket' } : undefined;
    };
    host.quality = { ...goodAgents, broken };
    await served.run('node', 'online', 'charlie');
    served.cluster.run(10_000);
    const copies = (): number =>
      served.status.facts.instances.filter(
        ({ instance, role }) => instance.startsWith('db') && role !== 'stopped',
      ).length;
    expect([copies(), served.status.facts.failures.length]).toEqual([3, 1]);
    expect((await run('node standby charlie')).error).toBe('');
    host.quality = { ...goodAgents, slowness: 50 };
    expect((await run('node online charlie')).error).toBe('');
    expect(copies()).toBe(3);
  });

  test('does not fail for what is meant to be stopped, or depends on that', async () => {
    const rules = [
      'order: { first: db, then: site }',
      'together: { dependent: site, with: db }',
      'ticket: { name: berlin, resource: db }',
    ];
    for (const rule of rules.slice(0, 2)) {
      expect((await apply(`${site}rules: [{ ${rule} }]\n`)).error, rule).toBe('');
      expect((await run('resource stop db')).error, rule).toBe('');
      expect(served.cluster.ownersOf('web')).toEqual([]);
      expect((await run('resource start db')).error, rule).toBe('');
    }
    const lines = ['resource stop ip', 'resource start ip', 'set stop-all=true', 'set stop-all='];
    for (const line of lines) expect((await run(line)).error, line).toBe('');
    const all = rules.map((rule) => `{ ${rule} }`).join(', ');
    expect((await apply(`${site}rules: [${all}]\n`)).error).toBe('');
    await run('maintenance on');
    expect((await apply(site.replaceAll('db', 'other'))).error).toBe('');
  });

  test('fails if a stop has failed', async () => {
    for (const host of served.cluster.simulation.hosts) {
      const end = { exitCode: 1, reason: 'it is busy' };
      const broken = ({ action }: Operation) => (/stop|kill/.test(action) ? end : undefined);
      host.quality = { ...goodAgents, broken };
    }
    const { exitCode, error } = await run('resource stop db');
    expect([exitCode, error]).toEqual([113, expect.stringContaining('db failed to stop on')]);
  });

  test('fails if one balancer of a farm does not start', async () => {
    breaks('shop-balancer', 'start', [1]);
    const farm =
      'shop: { listen: ["192.0.2.101:80"], on: [alpha, bravo], to: ["192.0.2.11:8080"] }';
    const { exitCode, error } = await apply(`${site}farms:\n  ${farm}\n`);
    expect([exitCode, error]).toEqual([
      113,
      expect.stringContaining('shop-balancer failed to start on bravo: cannot bind socket'),
    ]);
  });
});

describe('--wait and the coordination service', () => {
  let agent: FakeAgent;
  beforeEach(async () => {
    agent = await FakeAgent.start();
  });
  afterEach(() => agent.stop());

  function report(ageMs: number, ...states: readonly CoordinationState[]): void {
    const { wallMs } = calm();
    const servers = ['alpha', 'bravo', 'charlie'].map((node, at) => ({
      node: nodeId(node),
      votes: true,
      state: states[at] ?? 'waits',
    }));
    agent.status = calm({ coordination: { port: 2181, sinceMs: wallMs - ageMs, servers } });
  }

  function apply(wait: string): Promise<CommandEnd> {
    const file = join(agent.directory, 'cluster.yaml');
    writeFileSync(file, siteText);
    return runCommand(agent.socket, 'apply', '-f', file, `--wait=${wait}`);
  }

  test('waits for a majority with the server of this node, unless it was broken before', async () => {
    report(1000, 'waits', 'leads', 'follows');
    expect(await apply('200ms')).toMatchObject({
      exitCode: 124,
      error: expect.stringContaining('the coordination service does not serve clients on alpha'),
    });
    report(1000, 'follows', 'leads', 'waits');
    expect((await apply('200ms')).error).toBe('');
    report(3_600_000);
    expect((await apply('200ms')).error).toBe('');
  });
});
