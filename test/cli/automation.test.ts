import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { ControlClient } from '../../src/client/control-client.ts';
import { takeTurn } from '../../src/features/patch/cli/node-turn.ts';
import { grayFaults } from '../sim/gray-faults.ts';
import type { Host } from '../sim/host.ts';
import { healthyHost } from './support/host-fixture.ts';
import { ServedCluster } from './support/served-cluster.ts';

let served: ServedCluster;
afterEach(() => served.stop());

const bravo = (): Host => served.cluster.host(1);

/** alpha runs these resources, bravo could run them, and charlie is a witness. */
async function pairWith(...names: readonly string[]): Promise<void> {
  served = await ServedCluster.start({ witness: true, hasNtp: true });
  const file = join(served.directory, 'cluster.yaml');
  const resources = names.map((name) => `  ${name}: { agent: "systemd:${name}" }\n`).join('');
  const nodes = 'nodes: { charlie: { role: witness } }';
  writeFileSync(file, `cluster: simulated\n${nodes}\nresources:\n${resources}`);
  await served.run('apply', '--yes', '-f', file, '--wait');
  for (const name of names) await served.run('resource', 'move', name, 'alpha', '--wait');
}

/** Makes something happen at the first moment at which the status of alpha meets a condition. */
function when(holds: (status: StatusReport) => boolean, happen: () => void): void {
  const { simulation } = served.cluster;
  const runFor = simulation.runFor.bind(simulation);
  const spy = vi.spyOn(simulation, 'runFor').mockImplementation((ms) => {
    const result = runFor(ms);
    const status = served.cluster.status(0);
    if (status === undefined || !holds(status)) return result;
    spy.mockRestore();
    happen();
    return result;
  });
}

function lose(host: Host): void {
  host.powerOff();
  served.cluster.run(3000);
}

function placesOf(name: string, { facts }: StatusReport = served.status): readonly string[] {
  const joined = facts.members.flatMap(({ node, presence }) => (presence === 'joined' ? node : []));
  return facts.instances
    .filter(
      ({ instance, role, node }) =>
        instance === name && role !== 'stopped' && joined.includes(node),
    )
    .map(({ node }) => node);
}

describe('cluster patch', { timeout: 60_000 }, () => {
  async function begin(order: object): Promise<ControlClient> {
    await pairWith('web');
    const client = new ControlClient({ socket: served.socket(), by: 'root', timeoutMs: 10_000 });
    const usual = { argv: ['true'], reboot: 'never', timeoutMs: 6000, settleMs: 3000 };
    await client.changeSection('patch', 'begin', {
      id: 'one',
      nodes: ['alpha'],
      ...usual,
      ...order,
    });
    return client;
  }

  /** Does the work of the unit of alpha, and returns why the patch has stopped. */
  async function work(client: ControlClient): Promise<string | undefined> {
    while (served.status.patch && !served.status.patch.stopped) await takeTurn(client);
    served.cluster.run(3000);
    return served.status.patch?.stopped;
  }

  test('leaves a healthy node online when its peer fails during the check', async () => {
    const client = await begin({});
    when(
      (status) => status.patch?.step === 'check' && placesOf('web', status).join() === 'alpha',
      () => lose(bravo()),
    );
    expect(await work(client)).toContain('bravo');
    expect([placesOf('web'), served.status.nodes.alpha?.standby]).toEqual([['alpha'], undefined]);
  });

  test('gives up the hand-over when the peer fails', async () => {
    const client = await begin({});
    when(
      ({ nodes }) => nodes.alpha?.standby === true,
      () => lose(bravo()),
    );
    expect(await work(client)).toBe('bravo is not online');
    expect([placesOf('web'), served.status.nodes.alpha?.standby]).toEqual([['alpha'], undefined]);
  });

  test.each([
    ['command', { argv: ['false'] }],
    ['command, with --allow-stop,', { argv: ['false'], allowStop: true }],
    ['check', { check: 'false', settleMs: 0 }],
  ])('keeps a node whose %s has failed as the last resort', async (_, order) => {
    expect(await work(await begin(order))).toContain('exit code 1');
    expect(placesOf('web')).toEqual(['bravo']);
    lose(bravo());
    expect(placesOf('web')).toEqual(['alpha']);
    expect((await served.run('status')).out).toContain('only resources that no other node can run');
  });

  test('below feature level 13 ends the standby if it stops while the peer is missing', async () => {
    const client = await begin({ argv: ['false'] });
    const present = client.status.bind(client);
    vi.spyOn(client, 'status').mockImplementation(async () => {
      const status = await present();
      return { ...status, facts: { ...status.facts, level: 12 } };
    });
    let during: unknown;
    when(
      ({ patch }) => patch?.step === 'update',
      () => {
        during = served.cluster.status(0)?.nodes.alpha;
        lose(bravo());
      },
    );
    expect(await work(client)).toContain('exit code 1');
    expect(during).toHaveProperty('standby', true);
    expect(during).not.toHaveProperty('softStandby');
    expect(placesOf('web')).toEqual(['alpha']);
  });

  test.each([
    ['before its turn', 'wait', ['alpha']],
    ['during its command', 'reboot', ['bravo']],
  ])('does not reboot a node whose port was closed %s', async (_, step, places) => {
    const client = await begin({ reboot: 'always' });
    const ask = vi.spyOn(client, 'ask');
    vi.spyOn(client, 'checkUp').mockImplementation(async (node) => {
      const stream = served.status.patch?.step === step ? 'silent' : 'open';
      const ways = healthyHost(node).ways.map((way) => ({ ...way, stream }) as const);
      return { value: healthyHost(node, { ways }), clock: undefined };
    });
    expect(await work(client)).toMatch(/^alpha could not join again.* nft insert rule/);
    expect(placesOf('web')).toEqual(places);
    expect(ask.mock.calls.map(([name]) => name)).not.toContain('power');
  });

  test('hands nothing over while the peer is behind', async () => {
    const client = await begin({ allowStop: true });
    grayFaults['disk hangs'](served.cluster.simulation, bravo());
    served.cluster.run(6000);
    expect(await work(client)).toContain('bravo is behind');
    expect([placesOf('web'), served.status.nodes.alpha?.standby]).toEqual([['alpha'], undefined]);
  });

  test('says that its node is down', async () => {
    await begin({ nodes: ['bravo'] });
    lose(bravo());
    expect((await served.run('status')).out).toContain('Patch: bravo is down; the patch waits');
    served.cluster.run(60_000);
    expect(served.status.patch?.stopped).toMatch(/^it is down, and /);
  });
});

test('a drill leaves the resource on its node when the peer fails', async () => {
  await pairWith('web');
  let places: readonly string[] = [];
  when(
    ({ nodes }) => nodes.alpha?.standby === true,
    () => {
      lose(bravo());
      places = placesOf('web');
    },
  );
  const { error } = await served.run('drill', 'alpha', '--yes');
  expect([places, error]).toEqual([['alpha'], expect.stringContaining('did not start on another')]);
});

test('rebalance is proposed, and stops when a node fails between two moves', async () => {
  const names = ['one', 'two', 'three', 'four'];
  await pairWith(...names);
  expect((await served.run('status')).out).toMatch(/holdfast\s+rebalance/);
  const moved = (status?: StatusReport) =>
    names.filter((it) => placesOf(it, status)[0] === 'bravo');
  when(
    (status) => moved(status).length > 0,
    () => lose(served.cluster.host(2)),
  );
  const { exitCode, error } = await served.run('rebalance');
  expect([exitCode, error]).toEqual([107, expect.stringContaining('charlie is no longer online')]);
  expect(moved()).toHaveLength(1);
});
