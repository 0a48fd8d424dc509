import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { primitiveOf } from '../../src/model/ids.ts';
import { type HealthFaults, HealthHost } from '../sim/features/health.ts';
import type { Host } from '../sim/host.ts';
import { goodAgents } from '../sim/operation-script.ts';
import { runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
resources:
  vip: { agent: address, with: { ip: 10.9.0.100/16 } }
  web: { agent: "systemd:nginx", health: http }
groups:
  site: { members: [vip, web], overlap: allowed, warm-standby: true }
`;

/** README's pair, in which alpha votes. Commands are typed on `standby`, and `holder` has the address. */
async function pair(index: number, config = site, twoHistories = false) {
  const served = await ServedCluster.start({ nodes: 2, resources: [], hasNtp: true, twoHistories });
  let warnings = '';
  const spy = vi.spyOn(process.stderr, 'write').mockImplementation((line) => {
    warnings += line;
    return true;
  });
  onTestFinished(() => {
    spy.mockRestore();
    return served.stop();
  });
  const { cluster } = served;
  const standby = cluster.host(index);
  const holder = cluster.host(1 - index);
  /** Returns all that the command has printed, and its exit code. */
  const type = async (line: string, on = standby) => {
    warnings = '';
    const { out, error, exitCode } = await runCommand(served.socket(on.index), ...line.split(' '));
    return `${warnings}${out}${error} => ${exitCode}`.replace(/\s+/g, ' ');
  };
  const apply = async (text: string) => {
    const file = join(served.directory, 'site.yaml');
    writeFileSync(file, text);
    expect(await type(`apply -f ${file} --yes`)).toMatch(/=> 0$/);
    cluster.run(3000);
  };
  await apply(config);
  await type(`resource move site ${holder.id}`);
  cluster.run(8000);
  expect(cluster.ownerOf('vip')).toBe(holder);
  const spoil = (host: Host, faults: HealthFaults) => {
    host.ports.of(HealthHost).faults = faults;
    cluster.run(15_000);
  };
  const breakWeb = (host: Host, forMs: number) => {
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
    cluster.run(forMs);
  };
  const failFiles = () => {
    const what = { name: 'files-of-web', value: 'fails: bad file', scope: 'incarnation' } as const;
    cluster.askAndWait(index, { kind: 'set-attribute', node: standby.id, by: '', ...what }, 500);
    cluster.run(1000);
  };
  return { cluster, standby, holder, type, apply, spoil, breakWeb, failFiles };
}

const files = (text: string) =>
  text.replace('health: http', 'health: http, files: { test: nginx -t }');

describe('a node on soft standby', () => {
  const soft = `${site}nodes:\n  alpha: { standby: true, soft-standby: true }\n`;

  test('could take over if nothing else is wrong', async () => {
    const { type, apply } = await pair(0);
    await apply(soft);
    expect(await type('status')).toContain('alpha could take over');
  });

  test.each([500, 20_000])('is judged by its broken server (%i ms)', async (forMs) => {
    const { cluster, standby, holder, type, apply, breakWeb } = await pair(0);
    breakWeb(standby, forMs);
    await apply(soft);
    for (const ms of [0, 40_000]) {
      cluster.run(ms);
      expect.soft(await type('status')).toMatch(/alpha could not take over: [^;]*web/);
    }
    holder.powerOff();
    for (const ms of [3000, 30_000]) {
      cluster.run(ms);
      const status = await type('status');
      expect.soft(status).toContain('unknown directive');
      expect.soft(status).not.toContain('alpha is on standby, so');
      expect.soft(await type('why vip')).not.toContain('node online');
    }
  });

  test('could not take over if its files fail their test', async () => {
    const { type, apply, failFiles } = await pair(0, files(site));
    await apply(files(soft));
    failFiles();
    expect(await type('status')).toMatch(/alpha could not take over: [^;]*bad file/);
  });
});

describe.each([0, 1])('a standby that does not answer (node %i)', (index) => {
  test('could not take over, also if the other copy fails alike', async () => {
    const { standby, holder, type, spoil } = await pair(index);
    spoil(standby, { hasErrors: true });
    expect.soft(await type('status')).toContain(`${standby.id} could not take over`);
    spoil(holder, { hasErrors: true });
    expect(await type('status')).toContain(`${standby.id} could not take over`);
  });

  test.each(['others', 'all'] as const)('is named by forecasts (drops %s)', async (drops) => {
    const { standby, holder, type, spoil } = await pair(index);
    spoil(standby, { drops });
    const cause = `web did not answer on ${standby.id}`;
    expect
      .soft(await type(`simulate --fail ${holder.id}`))
      .toContain(`on a faulty node: site on ${standby.id}: ${cause}`);
    expect
      .soft(await type(`resource ban site ${holder.id} --dry-run`))
      .toContain(`warning: vip and web would not work on any node, because ${cause}`);
    if (drops === 'all') return;
    expect(await type(`node standby ${holder.id} --safe`)).toContain(
      `hint: check the firewall of ${standby.id}`,
    );
  });
});

describe.each([0, 1])('a dry run on the survivor (node %i)', (index) => {
  test('shows that a restart waits for a failing test of the files', async () => {
    const { cluster, holder, type, failFiles } = await pair(index, files(site));
    holder.powerOff();
    cluster.run(10_000);
    failFiles();
    const plan = await type('resource restart web --dry-run');
    expect(plan).toMatch(/would not finish: .*bad file/);
    expect(plan).not.toContain('stop web');
  });

  test('shows the steps on that node', async () => {
    const { cluster, standby, holder, type } = await pair(index);
    holder.powerOff();
    cluster.run(10_000);
    for (const line of ['stop site', 'restart site', 'restart web']) {
      const plan = await type(`resource ${line} --dry-run`);
      expect.soft(plan).toMatch(new RegExp(`stop web:\\d on ${standby.id}.* => 0$`));
      expect.soft(plan).not.toContain(holder.id);
    }
    expect.soft(await type(`node remove ${holder.id} --dry-run`)).toMatch(/^would change.* => 0$/);
    await type('resource stop site');
    cluster.run(3000);
    expect(await type('resource start site --dry-run')).toContain(`start vip on ${standby.id}`);
  });
});

test('a forecast without a quorum starts nothing that must run once', async () => {
  const config = site.replace(
    'groups:',
    '  db: { agent: "systemd:postgresql", data: shared }\ngroups:',
  );
  const { cluster, holder, type } = await pair(1, config);
  await type('resource move db alpha');
  cluster.run(3000);
  holder.powerOff();
  cluster.run(10_000);
  expect.soft(await type('resource stop site --dry-run')).not.toContain('start db');
  expect(await type('node remove alpha --dry-run')).toContain('start db on bravo');
});

test('a restart of a stopped resource says how to start it', async () => {
  const { type } = await pair(0);
  await type('resource stop site --wait');
  expect(await type('resource restart web --wait')).toMatch(
    /web is stopped on request.*: holdfast resource start site => 0$/,
  );
});

test('a disarmed node without its voter names what the end of the maintenance needs', async () => {
  const { cluster, holder, type } = await pair(1);
  expect(await type('maintenance on --disarm')).toMatch(/=> 0$/);
  holder.powerOff();
  cluster.run(10_000);
  expect(await type('status')).toContain('once alpha is back or removed: holdfast maintenance off');
  expect(await type('node remove alpha --typed alpha')).toMatch(/=> 0$/);
  expect(await type('maintenance off')).toMatch(/=> 0$/);
});

test('a removed machine refuses also a change that would change nothing', async () => {
  const { cluster, holder, type } = await pair(1, site, true);
  holder.powerOff();
  cluster.run(10_000);
  expect(await type('node remove alpha --yes')).toMatch(/=> 0$/);
  holder.powerOn();
  cluster.run(15_000);
  expect(await type('status', holder)).toContain('was removed');
  expect(await type('resource start site', holder)).toMatch(/removed.* => [1-9]\d*$/);
});
