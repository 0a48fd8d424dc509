import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { primitiveOf } from '../../src/model/ids.ts';
import { metricsText } from '../../src/screen/metrics-text.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { statusScreen } from '../../src/screen/status-screen.ts';
import type { Host } from '../sim/host.ts';
import { goodAgents } from '../sim/operation-script.ts';
import { frontGroup, primitive } from '../sim/sample-cluster.ts';
import { statusOf } from '../sim/support/cluster.ts';
import { Disarmable } from '../sim/support/disarmed.ts';
import { runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx", health: http }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;
const jargon = /quorum|vote|learner|leader|\bterm\b|lease|watchdog|exclusive|disarmed/i;

/** README's pair, in which alpha votes. Commands are typed on `here`, and the other node has the address. */
async function pair(index: number, config = site) {
  const served = await ServedCluster.start({ nodes: 2, resources: [], hasNtp: true });
  onTestFinished(() => served.stop());
  const { cluster } = served;
  const here = cluster.host(index);
  const other = cluster.host(1 - index);
  const run = (line: string) => runCommand(served.socket(index), ...line.split(' '));
  const file = join(served.directory, 'site.yaml');
  writeFileSync(file, config);
  expect((await run(`apply -f ${file} --yes`)).error).toBe('');
  cluster.run(3000);
  await run(`resource move site ${other.id}`);
  cluster.run(3000);
  expect(cluster.ownerOf('ip')).toBe(other);
  const breakWeb = (host: Host) => {
    host.quality = {
      ...goodAgents,
      broken: ({ instance, action }) =>
        primitiveOf(instance) === 'web' && action === 'start'
          ? { exitCode: 1, reason: 'unknown directive' }
          : undefined,
    };
    const { world } = cluster.simulation;
    for (const instance of world.running(host.index))
      if (primitiveOf(instance) === 'web') world.kill(host.index, instance, true);
    cluster.run(20_000);
  };
  const text = async (line: string) => (await run(line)).out.replace(/\s+/g, ' ');
  return { cluster, here, other, run, text, breakWeb };
}

/** What the survivor prints in each stage of its life, without the names of the nodes and without times. */
async function lifeOf(index: number) {
  const { cluster, here, other, run, breakWeb } = await pair(index);
  const neutral = (text: string) =>
    text
      .replaceAll(here.id, 'HERE')
      .replaceAll(other.id, 'GONE')
      .replace(/^(GONE {2}.*)\n(HERE .*)$/m, '$2\n$1')
      .replace(/\s+/g, ' ')
      .replace(/[\d.]+ (ms|s|min)\b/g, 'TIME')
      .replace(/\d\d:\d\d:\d\d/g, 'TIME')
      .replace(/web:\d/g, 'web:N');
  const screens = async () => {
    const shown = async (line: string) => {
      const { out, exitCode } = await run(line);
      return `${neutral(out)}=> ${exitCode}`;
    };
    const metrics = metricsText(statusOf(cluster, here)).match(
      /^holdfast_(resource_|node_state|node_online|problems).*/gm,
    );
    return {
      status: await shown('status'),
      check: await shown('check'),
      list: await shown('resource list'),
      metrics: metrics?.map((line) => neutral(line).replace(/copy="\d"/, '')).toSorted(),
    };
  };
  other.powerOff();
  cluster.run(10_000);
  const alone = await screens();
  cluster.ask(here.index, { kind: 'leave', by: 'test' });
  cluster.run(3000);
  here.powerOff();
  here.powerOn();
  cluster.run(15_000);
  const booted = await screens();
  breakWeb(here);
  return { alone, booted, broken: await screens() };
}

describe('the survivor of a stateless pair', () => {
  test('prints the same with and without the vote', async () => {
    const life = await lifeOf(1);
    expect(life).toEqual(await lifeOf(0));
    expect(JSON.stringify(life)).not.toMatch(jargon);
    const { alone, booted, broken } = life;
    // A host that cannot write when it boots is as silent as one that is off.
    expect(alone.status).toContain('or holdfast does not run there');
    expect(alone.status).toContain('otherwise on GONE: systemctl status holdfast');
    expect(alone.status).toContain('holdfast node replace GONE root@HOST');
    expect(alone.status).toContain('192.0.2.10 is on HERE; no other node could take over');
    expect(alone.check).toMatch(/^HOLDFAST CRITICAL - GONE is down .*=> 2$/);
    expect(booted).toEqual(alone);
    expect(broken.status).toMatch(/web failed 4 times on HERE .*unknown directive.* next try at/);
    expect(broken.list).toContain('web failed HERE');
    expect(broken.metrics).toContain('holdfast_resource_state{resource="web",state="failed"} 1');
  });

  test.each([0, 1])(
    'shows a stop that was asked for while it is alone (node %i)',
    async (index) => {
      const { cluster, other, run, text } = await pair(index);
      other.powerOff();
      cluster.run(3000);
      expect((await run('resource stop site')).exitCode).toBe(0);
      cluster.run(3000);
      const status = await text('status');
      expect(status).toMatch(/ ip stopped here \(on request\) .* web stopped \(on request\) /);
      expect(status).toContain('note: site is stopped');
    },
  );

  test('shows its own failure also beside a resource that must run once', async () => {
    const config = site.replace('groups:', '  db: { agent: "systemd:postgresql" }\ngroups:');
    const { here, other, text, breakWeb } = await pair(1, config);
    other.powerOff();
    breakWeb(here);
    const status = await text('status');
    expect(status).toMatch(/^simulated: no quorum, bravo continues alone/);
    expect(status).toMatch(/web failed 4 times on bravo .* next try at/);
    expect(status).toMatch(/ web failed bravo /);
    expect(status).toMatch(/ db (unknown|paused here) /);
  });
});

describe('the status of a stateless pair', () => {
  test('says where the address is, and whether the other node could take it', async () => {
    const { cluster, here, run, text, breakWeb } = await pair(0);
    expect(await text('status')).toContain('192.0.2.10 is on bravo; alpha could take over');
    expect(await text('status')).not.toMatch(jargon);
    await run('resource ban ip alpha');
    cluster.run(1000);
    expect(await text('status')).toMatch(/alpha could not take over: .*ban/);
    await run('resource clear ip');
    breakWeb(here);
    expect(await text('status')).toMatch(/alpha could not take over: .*web/);
  });

  test('names a check that fails on the other node, and only lowers its score', async () => {
    const check = '  proxy: { agent: check, with: { command: "true", attribute: proxy } }';
    const config = `${site.replace('groups:', `${check}\ngroups:`)}clones: { proxies: { of: proxy } }
rules: [prefer: { resource: site, when: proxy = ok, score: 20 }]\n`;
    const { cluster, here, text } = await pair(0, config);
    const what = { name: 'proxy', value: 'failed', scope: 'incarnation', by: 'test' } as const;
    cluster.askAndWait(0, { kind: 'set-attribute', node: here.id, ...what }, 500);
    cluster.run(500);
    expect(await text('status')).toContain(
      '192.0.2.10 is on bravo; proxy fails on alpha, which would take over despite that',
    );
  });

  test('has no tables on a node that was removed while it was off', async () => {
    const { cluster, here, other } = await pair(0);
    const status = { ...statusOf(cluster, here), removedBy: other.id };
    const screen = statusScreen(status, { width: 200, paint: plainPaint });
    expect(screen).toContain('removed');
    expect(screen).not.toMatch(/NODE|RESOURCE|take over/);
  });

  test('has one line for the clones of checks, and their rows with --all', async () => {
    const check = '  uplink: { agent: check, with: { command: "true", attribute: uplink } }';
    const config = `${site.replace('groups:', `${check}\ngroups:`)}clones:\n  uplinks: { of: uplink }\n`;
    const { cluster, run, text } = await pair(0, config);
    for (const [index, value] of ['ok', 'failed'].entries()) {
      const what = { name: 'uplink', value, scope: 'incarnation', by: 'test' } as const;
      cluster.askAndWait(
        index,
        { kind: 'set-attribute', node: cluster.host(index).id, ...what },
        500,
      );
    }
    cluster.run(500);
    expect((await run('status')).out.match(/.*uplink.*/g)).toEqual([
      'checks: uplink failed on bravo',
    ]);
    expect(await text('status --all')).toMatch(/ VOTE .* uplinks running /);
  });

  test('has one name for the time in which holdfast watches another manager', () => {
    const meta = { overlap: 'allowed' } as const;
    const resources = [frontGroup(meta), { ...primitive('db', { kind: 'process' }), meta }];
    const cluster = new Disarmable({ nodes: 2, resources, watching: 'keepalived' }).startBeside();
    const screen = () =>
      statusScreen(statusOf(cluster, cluster.host(1)), { width: 200, paint: plainPaint });
    expect(screen()).toMatch(/^simulated: holdfast only watches /);
    expect(screen()).not.toMatch(/maintenance|disarmed/);
    cluster.host(0).powerOff();
    cluster.startByHand(cluster.host(1));
    cluster.run(8000);
    expect(screen()).toMatch(/^ {2}web +running +bravo /m);
    expect(screen()).not.toContain('runs on alpha');
    expect(screen()).not.toMatch(jargon);
  });
});
