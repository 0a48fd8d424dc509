import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { projectRoot } from '../../lab/project.ts';
import { floatingIp, TestCluster } from '../cluster.ts';

/** A script lasts as long as the file of its state exists. All hosts have one clock. */
const role = `note() { echo "$(date +%s%N) $(hostname) $1" >> /var/role.log; }
note "$1"
while [ -e /var/slow-$1 ]; do sleep 0.1; done
note "$1 ends"
`;

const configOf = (more: string): string => `cluster: lab
options: { loss-limit: 0, accept-outage: true, detect: { min: 3s, max: 6s } }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 }, overlap: allowed }
  role:
    agent: notify
    with: { follows: ${floatingIp}, master: sh /etc/role MASTER, stop: sh /etc/role STOP, ${more} }
clones:
  roles: { of: role, overlap: allowed }
`;

let cluster: TestCluster;
let alpha: Host;
let bravo: Host;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `notify-${process.pid % 100_000}`,
    hosts: ['alpha', 'bravo'],
    config: configOf('backup: sh /etc/role BACKUP'),
    prepare: (host) => host.writeFile('/etc/role', role),
  });
  [alpha, bravo] = [cluster.host('alpha'), cluster.host('bravo')];
});
afterAll(async () => {
  await cluster?.down();
});

/** What the scripts of both nodes have written, in the order of time. */
async function log(): Promise<readonly string[]> {
  const texts = await Promise.all(
    cluster.hosts.map((host) => host.execOrThrow(['sh', '-c', 'cat /var/role.log; true'])),
  );
  const lines = texts.flatMap((text) => text.split('\n')).filter((line) => line !== '');
  return lines.toSorted().map((line) => line.replace(/^\d+ /, ''));
}

async function lastOn({ name }: Host): Promise<string | undefined> {
  return (await log()).findLast((line) => line.startsWith(name));
}

/** Returns how to get the lines from now on. */
async function follow(): Promise<() => Promise<readonly string[]>> {
  const { length } = await log();
  return async () => (await log()).slice(length);
}

async function move({ name }: Host): Promise<void> {
  await alpha.execOrThrow([
    join(projectRoot, 'bin/holdfast'),
    'resource',
    'move',
    'ip',
    name,
    '--wait',
  ]);
}

const ran = (host: Host, state: string): readonly string[] => [
  `${host.name} ${state}`,
  `${host.name} ${state} ends`,
];

test('at a planned move the script of the former owner ends first', async () => {
  await move(alpha);
  await expect.poll(() => lastOn(alpha)).toBe('alpha MASTER ends');
  await expect.poll(() => lastOn(bravo)).toBe('bravo BACKUP ends');
  for (const to of [bravo, alpha, bravo, alpha, bravo, alpha]) {
    const lines = await follow();
    await move(to);
    await expect.poll(lines).toHaveLength(4);
    expect(await lines()).toEqual([
      ...ran(to === alpha ? bravo : alpha, 'BACKUP'),
      ...ran(to, 'MASTER'),
    ]);
  }
});

test('a change of the scripts runs none, and the new ones count from then on', async () => {
  const lines = await follow();
  await cluster.configure(configOf('backup: sh /etc/role NEW, fault: sh /etc/role FAULT'));
  await cluster.untilCalm();
  await move(bravo);
  await expect.poll(lines).toEqual([...ran(alpha, 'NEW'), ...ran(bravo, 'MASTER')]);
  await cluster.configure(configOf('backup: sh /etc/role BACKUP'));
  await cluster.untilCalm();
  await move(alpha);
  await expect
    .poll(async () => (await lines()).slice(4))
    .toEqual([...ran(bravo, 'BACKUP'), ...ran(alpha, 'MASTER')]);
});

test('the owner runs its script again after a slow one of its former state', async () => {
  await alpha.writeFile('/var/slow-BACKUP', '');
  await move(bravo);
  await expect.poll(() => lastOn(bravo)).toBe('bravo MASTER ends');
  await move(alpha);
  await expect.poll(() => lastOn(alpha)).toBe('alpha MASTER ends');
  const lines = await follow();
  await alpha.execOrThrow(['rm', '/var/slow-BACKUP']);
  await expect.poll(lines).toEqual(['alpha BACKUP ends', ...ran(alpha, 'MASTER')]);
});

test.each(['alpha', 'bravo'])(
  'after a partition that began with %s as the owner, the last MASTER is the owner',
  async (name) => {
    const [first, other] = name === 'alpha' ? [alpha, bravo] : [bravo, alpha];
    await move(first);
    await expect.poll(() => lastOn(first)).toBe(`${name} MASTER ends`);
    await cluster.lab.partition([['alpha'], ['bravo']]);
    await expect.poll(() => lastOn(other)).toBe(`${other.name} MASTER ends`);
    await cluster.lab.heal();
    const states = async (): Promise<readonly unknown[]> => {
      const ends = (await log()).filter((line) => line.endsWith('MASTER ends'));
      const owner = await cluster.activeHost('ip');
      const last = [
        ends.at(-1),
        await lastOn(owner),
        await lastOn(owner === alpha ? bravo : alpha),
      ];
      return last.map((line) => line?.replace(owner.name, 'owner').replace(/alpha|bravo/, 'other'));
    };
    await cluster.untilCalm();
    await expect
      .poll(states)
      .toEqual(['owner MASTER ends', 'owner MASTER ends', 'other BACKUP ends']);
  },
);
