import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { installWeb } from '../../lab/web.ts';
import { agentUnit, holdfast, TestCluster } from '../cluster.ts';
import { OutsideProgram, WaitingClients } from '../waiting-clients.ts';
import { routerKinds, routersConfig } from './manual-routers.ts';

let cluster: TestCluster;
let alpha: Host;
let beta: Host;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `local-${process.pid % 100_000}`,
    config: routersConfig('net'),
    prepare: async (host) => host.startUnit(await installWeb(host)),
  });
  [alpha, beta] = [cluster.host('alpha'), cluster.host('beta')];
});
afterAll(() => cluster?.down());

const command = (line: string): Promise<string> => holdfast(beta, line.split(' '));
const onAlpha = (script: string): Promise<string> => alpha.execOrThrow(['sh', '-ec', script]);

/** The devices of a host that have fe80::1. */
async function devicesOf(host: Host, ...filter: readonly string[]): Promise<readonly string[]> {
  const text = await host.execOrThrow(['ip', '-o', 'address', 'show', 'to', 'fe80::1', ...filter]);
  return (text.match(/(?<=^\d+: )\S+/gm) ?? []).toSorted();
}

/** The hosts that answer on the two paths. */
async function untilAnswers(...hosts: readonly Host[]): Promise<void> {
  const ask = async (path: number): Promise<string> =>
    (
      await cluster.lab.execOutside(['curl', '-s', '-m', '1', `http://[fe80::1%25net${path}]/`])
    ).stdout.trim();
  await expect
    .poll(() => Promise.all([0, 1].map(ask)), { timeout: 10_000 })
    .toEqual(hosts.map(({ name }) => name));
}

/** A renewal would restore a removed address, so all changes on that device of alpha are followed. */
async function untouched(device: string, work: () => Promise<unknown>): Promise<void> {
  const argv = ['ip', '-o', 'monitor', 'address', 'dev', device];
  const before = alpha.unitLog('monitor').length;
  const log = (): string => alpha.unitLog('monitor').slice(before);
  await alpha.startUnit({ name: 'monitor', argv });
  await expect.poll(log).toContain('fe80::1/64');
  await work().finally(() => alpha.stopUnit('monitor'));
  expect(log().match(/Deleted.*/g)).toBeNull();
}

async function bothOnAlpha(config: string): Promise<void> {
  await cluster.configure(config);
  await cluster.untilCalm();
  for (const name of ['office', 'guests']) {
    if ((await cluster.activeHost(name)).name !== 'alpha')
      await command(`resource move ${name} alpha --wait`);
  }
  await untilAnswers(alpha, alpha);
}

describe.each(routerKinds)('fe80::1 on two networks $kind', ({ stem }) => {
  const config = routersConfig(stem);
  const office = `${stem}0`;
  const guests = `${stem}1`;
  beforeEach(() => bothOnAlpha(config));

  it('stops, starts, moves, probes and renames one without the other', () =>
    untouched(guests, async () => {
      await command('resource stop office --wait');
      expect(await devicesOf(alpha)).toEqual([guests]);
      await command('resource start office --wait');
      await command('resource move office beta --wait');
      await untilAnswers(beta, alpha);
      for (const name of ['office', 'guests']) await command(`resource refresh ${name}`);
      await cluster.untilCalm();
      await cluster.configure(
        `${config.replace('office', 'staff')}rules: [{ prefer: { resource: staff, node: alpha } }]`,
      );
      await untilAnswers(alpha, alpha);
      expect((await cluster.untilCalm()).facts.failures).toEqual([]);
      expect(await devicesOf(beta)).toEqual([]);
    }));

  it('restores one that is deleted', () =>
    untouched(guests, async () => {
      await onAlpha(`ip address del fe80::1/64 dev ${office}`);
      await untilAnswers(alpha, alpha);
      expect((await cluster.untilCalm()).facts.failures).toEqual([]);
    }));

  it.each(['agent', 'heart'])('keeps them apart after a restart of the %s', (part) =>
    untouched(guests, async () => {
      const heart = (await alpha.unit('holdfast'))?.mainPid;
      await onAlpha(
        `kill -KILL ${part === 'heart' ? heart : `$(pgrep -P ${heart} -f '[a]gent[.]js')`}`,
      );
      await cluster.untilCalm();
      await command('resource move office beta --wait');
      expect(await devicesOf(alpha)).toEqual([guests]);
      await untilAnswers(beta, alpha);
    }),
  );

  it('releases and adopts both where they are', async () => {
    await command('resource move office beta --wait');
    const found = (filter: string) => Promise.all([alpha, beta].map((it) => devicesOf(it, filter)));
    await untouched(guests, async () => {
      await command('maintenance on --disarm');
      await expect.poll(() => found('permanent')).toEqual([[guests], [office]]);
      await command('maintenance off');
      await expect.poll(() => found('dynamic')).toEqual([[guests], [office]]);
      expect((await cluster.untilCalm()).facts.failures).toEqual([]);
    });
  });

  it('wakes the clients of the one that moves, and runs its scripts', async () => {
    await bothOnAlpha(`${config}  role: { agent: notify, with: { follows: "fe80::1", follows-device: ${office}, any: "echo $STATE >/run/role" } }
clones: { roles: { of: role } }`);
    const moved = await WaitingClients.open(cluster.lab, 'fe80::1%net0', 3);
    const staying = await WaitingClients.open(cluster.lab, 'fe80::1%net1', 1);
    await command('resource move office beta --wait');
    expect((await moved.woken()).reset).toBe(3);
    await expect
      .poll(() => Promise.all([alpha, beta].map((it) => it.readFile('/run/role'))))
      .toEqual(['BACKUP\n', 'MASTER\n']);
    expect(staying.hasEnded).toBe(false);
    staying.kill();
  });

  it("removes both at the end of the lease, and leaves the host's own on a third device", async () => {
    await onAlpha('ip link add own up type bridge; ip address add fe80::1/64 dev own nodad');
    await command('resource restart office --wait');
    await cluster.lab.partition([['alpha'], ['beta', 'gamma']]);
    await cluster.until('alpha is down', ({ facts }) =>
      facts.members.some(({ presence }) => presence === 'down'),
    );
    expect(await devicesOf(alpha)).toEqual(['own']);
    await cluster.lab.heal();
    await onAlpha('ip link del own');
    await cluster.untilCalm();
  });

  it('has a guard that removes them from their devices only', async () => {
    const unit = await agentUnit();
    await alpha.stopUnit('holdfast');
    await alpha.startUnit({ ...unit, restart: 'no' });
    await cluster.untilCalm();
    await bothOnAlpha(config);
    // They would expire without a guard.
    await onAlpha(`ip link add own up type bridge; kill -KILL ${(await alpha.unit('holdfast'))?.mainPid}
      for it in ${office} ${guests} own; do ip address replace fe80::1/64 dev $it nodad valid_lft 600 preferred_lft 0; done`);
    await expect.poll(() => devicesOf(alpha)).toEqual(['own']);
    await onAlpha('ip link del own');
    await alpha.startUnit(unit);
    await cluster.untilCalm();
  });
});

it('a drain counts, keeps and resets only the connections of its network', async () => {
  await bothOnAlpha(routersConfig('net').replace('agent:', 'drain: 8s, agent:'));
  // The server still has the connections of clients that earlier tests have reset on another node.
  const web = await installWeb(alpha);
  await alpha.stopUnit(web.name);
  await alpha.startUnit(web);
  await untilAnswers(alpha, alpha);
  const request = async (path: number): Promise<() => Promise<string | undefined>> => {
    const script = `exec 3<>/dev/tcp/fe80::1%net${path}/80; printf 'GET / HTTP/1.0\\r\\n' >&3
      echo sent; read -r; printf '\\r\\n' >&3; echo "answer: $(tail -n 1 <&3)"`;
    const client = new OutsideProgram(cluster.lab, ['bash', '-c', script]);
    await client.untilLine(/^sent$/);
    return async () => {
      client.type('\n');
      return (await client.untilLine(/^answer: (.*)/))[1];
    };
  };
  const finishMoved = await request(0);
  const finishOther = await request(1);
  const idle = await WaitingClients.open(cluster.lab, 'fe80::1%net0', 2);
  await command('resource move office beta --wait');
  expect(await finishMoved()).toBe('alpha');
  await untilAnswers(beta, alpha);
  expect((await idle.woken()).reset).toBe(2);
  await expect
    .poll(() => command('events'))
    .toContain('office: 2 connections to alpha did not end');
  expect(await finishOther()).toBe('alpha');
});

it('the cluster does not return to a level that has each address once', async () => {
  await expect(command('cluster upgrade --level 21 --yes')).rejects.toThrow(
    /resources\.guests\.with\.ip/,
  );
});
