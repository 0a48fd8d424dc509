/** Two volumes, one in a file and one in a volume group, and what else happens to their hosts. The tests share one cluster. */

import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { Host } from '../../lab/host.ts';
import { sshKeyFile } from '../../lab/ssh.ts';
import { script } from '../script.ts';
import { installMariadb, recordsDirectory, storedRows } from './services.ts';
import { Site } from './site.ts';

let site: Site;
const rows: number[] = [];

beforeAll(async () => {
  site = await Site.up({ kernels: { disks: [{ name: 'own', sizeMb: 400 }] } });
  for (const host of site.pair) {
    await installMariadb(host);
    await script(host, 'systemctl daemon-reload; vgcreate -q vg0 /dev/disk/by-id/virtio-own');
  }
  const db = `  db:
    agent: 'systemd:mariadb'
    restarts: unlimited
    replicate: { paths: [/var/lib/mysql], storage: vg0, size: 256MB }\n`;
  await site.open({ more: db });
  await site.type(
    `resource set site replicate.paths=${recordsDirectory} replicate.size=64MB --wait=30min`,
  );
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.error(await site.account());
});
afterAll(() => site?.down());

/** Waits until the database on this host takes a row. It must have all earlier ones. */
async function writeRow(host: Host): Promise<void> {
  const id = rows.length + 1;
  const insert = ['mariadb', '-e', `replace into shop.entries values (${id})`];
  await site.cluster.until(
    `${host.name} takes a row`,
    async () => (await host.exec(insert)).exitCode === 0,
    300_000,
  );
  rows.push(id);
  expect([...(await storedRows(host))]).toEqual(rows);
}

/** Puts the database on the secondary of the group. */
async function spread() {
  const roles = await site.whole();
  await site.type(`resource move db ${roles.secondary.name} --wait=20min`);
  await writeRow(roles.secondary);
  return roles;
}

const bootOf = (host: Host): Promise<string> => script(host, 'cat /proc/sys/kernel/random/boot_id');

async function awaitReset(host: Host, cause: () => Promise<unknown>): Promise<void> {
  const resets = host.kernel.resets().length;
  await cause();
  await site.cluster.until('the host boots', () => host.kernel.resets().length > resets, 200_000);
  await host.whenUsable();
}

it.each(['primary', 'secondary'] as const)(
  'keeps both services when the %s of the group loses its power',
  async (role) => {
    const roles = await spread();
    const survivor = role === 'primary' ? roles.secondary : roles.primary;
    await roles[role].powerOff();
    expect((await site.serving()).name).toBe(survivor.name);
    await writeRow(survivor);
    await roles[role].powerOn();
  },
);

it('lets the scripts of a package run on the secondary', async () => {
  const { primary } = await spread();
  await script(primary, 'DEBIAN_FRONTEND=noninteractive dpkg-reconfigure mariadb-server');
  await site.type(`resource move db ${primary.name} --wait=20min`);
  await writeRow(primary);
});

it('keeps its processes through a restart of holdfast in maintenance', async () => {
  const { primary } = await site.whole();
  const before = site.records.at(-1);
  await site.type('maintenance on --wait=10min');
  for (const host of site.pair) {
    await script(host, 'systemctl restart holdfast');
    await site.cluster.joined();
  }
  await site.type('maintenance off --wait=10min');
  // The command does not wait for a node that is still behind after its restart.
  await site.cluster.until('all is under the lease again', async () =>
    (await site.cluster.status()).facts.instances.every(({ outside }) => outside === undefined),
  );
  expect((await site.whole()).primary.name).toBe(primary.name);
  expect(site.records.at(-1)?.pid).toBe(before?.pid);
});

it('keeps the directory mounted after systemctl stop', async () => {
  const { primary } = await site.whole();
  await script(primary, 'systemctl stop records');
  await site.cluster.until('the stop is known', async () =>
    (await site.type('status')).includes('by hand'),
  );
  expect(await script(primary, `df ${recordsDirectory}`)).toContain('/dev/drbd');
  await script(primary, 'systemctl start records');
  expect((await site.whole()).primary.name).toBe(primary.name);
});

it('hands over when holdfast is stopped', async () => {
  const { primary, secondary } = await site.whole();
  const boot = await bootOf(primary);
  await script(primary, 'systemctl stop holdfast');
  expect((await site.serving()).name).toBe(secondary.name);
  await writeRow(secondary);
  await script(primary, 'systemctl start holdfast');
  await site.whole();
  expect(await bootOf(primary)).toBe(boot);
});

it('shuts down while its volumes are frozen', async () => {
  const { primary, secondary } = await site.whole();
  await site.isolate(primary);
  expect((await site.serving()).name).toBe(secondary.name);
  await awaitReset(primary, () => script(primary, 'systemd-run -q --no-block systemctl reboot'));
  expect(primary.kernel.console()).toContain('reboot: Restarting system');
  await site.cluster.lab.heal();
  await writeRow(secondary);
});

/** The third device of dm-delay takes the flushes. */
function flushDelay(id: string, ms: number): string {
  const name = `vg0-${id.replaceAll('-', '--')}`;
  return `set -- $(dmsetup table ${name})
    dmsetup load ${name} --table "0 $2 delay $4 $5 0 $4 $5 0 $4 $5 ${ms}"; dmsetup resume --nolockfs ${name}`;
}

it('does not reset a host whose disk takes 25 s for a flush', async () => {
  const { secondary: host } = await spread();
  const { id, slot } = await site.volume('db');
  const boot = await bootOf(host);
  const slowFlush = `${flushDelay(id, 25_000)}; sync /dev/drbd${900 + slot}; ${flushDelay(id, 0)}`;
  await host.execOrThrow(['sh', '-ec', slowFlush], { timeoutMs: 900_000 });
  await writeRow(host);
  expect(await bootOf(host)).toBe(boot);
});

it('resets a host whose kernel has lost a flush, and explains that', async () => {
  const { secondary: host } = await spread();
  const { id, slot } = await site.volume('db');
  const delayFlushes = `${flushDelay(id, 3000)}
    systemd-run -q --no-block sync /dev/drbd${900 + slot}; sleep 1
    drbdadm -c /run/holdfast-volumes/${id}.conf -- --force disconnect ${id}`;
  await awaitReset(host, () => host.exec(['sh', '-ec', delayFlushes], { timeoutMs: 600_000 }));
  await site.whole();
  await writeRow(site.cluster.lab.host((await site.volume('db')).holder ?? ''));
  const reset = problemsOf(await site.cluster.status()).find(({ code }) => code === 'node-reset');
  expect(reset?.text).toContain('DRBD had lost a request');
});

it('gives a server that replaces a node both copies', async () => {
  const { primary, secondary } = await site.whole();
  await script(
    secondary,
    `systemctl stop holdfast; for it in /run/holdfast-volumes/*.sh; do sh $it down; done; lvremove -qy vg0
    rm -r /var/lib/holdfast /var/lib/holdfast-volumes /etc/holdfast/node.* /etc/holdfast/authority.*`,
  );
  await primary.copyIn(sshKeyFile(site.cluster.lab.directory), '/srv/ssh-key');
  const { name } = secondary;
  await script(
    primary,
    `install -m 600 /srv/ssh-key ~root/.ssh/id_ed25519; holdfast node replace ${name} root@${name} --accept-new-host-keys`,
  );
  await site.whole();
  await site.type(`node standby ${primary.name} --wait=20min`);
  expect((await site.serving()).name).toBe(name);
  await writeRow(secondary);
});
