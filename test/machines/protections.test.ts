/** Each protection is taken away from a standby in turn, and given back. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, MachineCluster } from './machine-cluster.ts';

const soon = { timeout: 90_000, interval: 500 };
const [ofNginx, ofHoldfast] = ['nginx', 'holdfast'].map(
  (it) => `/etc/systemd/system/${it}.service.d`,
);
const reload = 'systemctl daemon-reload';
const restart = 'systemctl daemon-reload; systemctl restart holdfast';
let cluster: MachineCluster;
let standby: Host;

beforeAll(async () => {
  cluster = await MachineCluster.up('protections', await currentPackage());
  const owner = await cluster.activeHost();
  standby = cluster.lab.hosts.find((it) => it !== owner);
  await script(standby, `mkdir -p ${ofNginx}`);
});
afterAll(() => cluster?.down());

async function warnings() {
  const { problems } = JSON.parse(
    await holdfast(cluster.running, 'status', '--json').catch(() => '{"problems":[]}'),
  );
  return problems.filter(({ code }) => code === 'need-unmet').map(({ text }) => text);
}

test.each([
  {
    what: 'a drop-in that empties the assertions',
    takeAway: `printf '[Unit]\\nAssertPathExists=\\n' >${ofNginx}/override.conf; ${reload}`,
    giveBack: `rm ${ofNginx}/override.conf; ${reload}`,
    text: 'a drop-in of nginx.service removes the assertions of holdfast',
  },
  {
    what: 'a drop-in with the name of ours',
    takeAway: `echo '[Unit]' >${ofNginx}/50-holdfast.conf; ${reload}`,
    giveBack: `rm ${ofNginx}/50-holdfast.conf; ${reload}`,
    text: 'a drop-in of nginx.service removes the assertions of holdfast',
  },
  {
    what: 'a directory of drop-ins that cannot be written',
    takeAway: `printf '[Service]\\nReadOnlyPaths=/run/systemd/system\\n' >${ofHoldfast}/hard.conf
      systemctl stop holdfast; rm -r /run/systemd/system/nginx.service.d; ${restart}`,
    giveBack: `rm ${ofHoldfast}/hard.conf; ${restart}`,
    text: 'the drop-in for nginx.service cannot be written',
  },
  {
    what: 'a guard that cannot read the clock',
    takeAway: `printf '[Service]\\nBindReadOnlyPaths=/dev/null:/proc/uptime\\n' >${ofHoldfast}/hard.conf; ${restart}`,
    giveBack: `rm ${ofHoldfast}/hard.conf; ${restart}`,
    text: 'the guard of the lease has failed to stop a process in a trial',
  },
  {
    what: 'a sandbox without packet sockets',
    takeAway: `printf '[Service]\\nRestrictAddressFamilies=~AF_PACKET\\n' >${ofHoldfast}/hard.conf; ${restart}`,
    giveBack: `rm ${ofHoldfast}/hard.conf; ${restart}`,
    text: 'holdfast cannot open a packet socket',
  },
  {
    what: 'a missing nft',
    takeAway: `mv /usr/sbin/nft /usr/sbin/nft.away; ${restart}`,
    giveBack: 'mv /usr/sbin/nft.away /usr/sbin/nft',
    text: 'nft cannot be started, so a paused service still accepts connections',
  },
  {
    what: 'a sandbox that keeps nft from the kernel',
    takeAway: `printf '[Service]\\nBindReadOnlyPaths=/usr/bin/false:/usr/sbin/nft\\n' >${ofHoldfast}/hard.conf; ${restart}`,
    giveBack: `rm ${ofHoldfast}/hard.conf; ${restart}`,
    text: 'nft cannot load its rules',
  },
])('status reports $what', async ({ takeAway, giveBack, text }) => {
  await script(standby, takeAway);
  await expect
    .poll(warnings, soon)
    .toEqual([expect.stringContaining(`on ${standby.name}: ${text}`)]);
  await script(standby, giveBack);
  await expect.poll(warnings, soon).toEqual([]);
  await cluster.settled();
});

test.each([
  ['RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6', 'AF_NETLINK are forbidden'],
  ['ProcSubset=pid', '/proc/sys is hidden'],
])('an owner with %s refuses to start, and is taken over', async (setting, text) => {
  const owner = await cluster.activeHost();
  await script(
    owner,
    `printf '[Service]\\n${setting}\\n' >${ofHoldfast}/hard.conf; ${restart} || true`,
  );
  expect(await script(owner, 'systemctl show -P ExecMainStatus holdfast')).toMatch(/^78\b/);
  await expect.poll(() => script(owner, 'journalctl -u holdfast -n 30'), soon).toContain(text);
  await expect.poll(async () => (await cluster.active()) ?? owner, soon).not.toBe(owner);
  expect(await owner.exec(['pgrep', 'nginx'])).toMatchObject({ exitCode: 1 });
  await script(owner, `rm ${ofHoldfast}/hard.conf; ${restart}`);
  await cluster.settled();
});

test('a process that survives the kill blocks its resource, although its agent finds none', async () => {
  // Like `su`, it moves the service out of the control groups of holdfast.
  const agent = `#!/bin/sh
case $1 in
  start) touch /run/slippery; systemd-run -q --scope --uid=daemon setsid -f sleep 4242 >/dev/null 2>&1 ;;
  stop) rm -f /run/slippery ;;
  monitor) [ -e /run/slippery ] || exit 7 ;;
  meta-data) echo '<resource-agent name="slippery"><parameters/></resource-agent>' ;;
esac`;
  const directory = '/usr/lib/ocf/resource.d/own';
  for (const host of cluster.lab.hosts) {
    await script(host, `mkdir -p ${directory}`);
    await host.writeFile(`${directory}/slippery`, agent);
    await script(
      host,
      `chmod +x ${directory}/slippery
       printf '[Service]\\nCapabilityBoundingSet=~CAP_KILL\\n' >${ofHoldfast}/hard.conf; ${restart}`,
    );
    await cluster.settled();
  }
  await holdfast(
    standby,
    'resource',
    'create',
    'eel',
    'ocf:own:slippery',
    'data=disposable',
    '--wait',
  );
  await expect.poll(warnings, soon).toEqual([expect.stringContaining('may not kill')]);
  await standby.exec(['holdfast', 'resource', 'stop', 'eel']);
  const screen = async () => (await standby.exec(['holdfast', 'status'])).stdout;
  await expect.poll(screen, soon).toContain('eel is blocked');
  for (const host of cluster.lab.hosts) await script(host, 'pkill -x -f "sleep 4242" || true');
  await holdfast(standby, 'resource', 'cleanup', 'eel');
  await holdfast(standby, 'resource', 'delete', 'eel', '--yes', '--wait');
  for (const host of cluster.lab.hosts) {
    await script(host, `rm ${ofHoldfast}/hard.conf; ${restart}`);
    await cluster.settled();
  }
});

async function classes(resource) {
  const shown = await holdfast(cluster.running, 'resource', 'show', resource).catch(() => '');
  return shown.replace(/\s+/g, ' ');
}

test('an agent is unstoppable while its systemctl cannot be executed', async () => {
  const wrapper = '/usr/lib/holdfast/bin/stand-ins/systemctl';
  for (const host of cluster.lab.hosts) await script(host, `chmod -x ${wrapper}`);
  await holdfast(standby, 'resource', 'create', 'dummy', 'ocf:heartbeat:Dummy', 'data=disposable');
  await expect.poll(warnings, soon).toEqual([expect.stringContaining('cannot be executed')]);
  await expect.poll(() => classes('dummy'), soon).toMatch(/unstoppable.*cannot run the commands/);
  for (const host of cluster.lab.hosts) await script(host, `chmod +x ${wrapper}`);
  await expect.poll(() => classes('dummy'), soon).toContain('freezing its processes');
});

test('without control groups the class is stop, and no screen says paused', async () => {
  await holdfast(standby, 'resource', 'delete', 'dummy', '--yes', '--wait');
  await script(
    standby,
    `printf '[Service]\\nProtectControlGroups=yes\\n' >${ofHoldfast}/hard.conf
     systemctl daemon-reload; systemctl stop holdfast; systemctl start holdfast`,
  );
  const screen = async () => (await standby.exec(['holdfast', 'status'])).stdout;
  await expect.poll(screen, soon).toContain('cannot make control groups');
  await expect.poll(warnings, soon).toEqual([expect.stringContaining('the lease has no guard')]);
  await holdfast(standby, 'resource', 'move', 'web', standby.name, '--wait');
  await expect.poll(() => classes('web'), soon).toMatch(/stop.*cannot make control groups/);
  const others = cluster.lab.hosts.flatMap(({ name }) => (name === standby.name ? [] : name));
  await cluster.lab.partition([[standby.name], others]);
  await expect.poll(screen, soon).toMatch(/no quorum/);
  await expect.poll(() => standby.exec(['pgrep', 'nginx']), soon).toMatchObject({ exitCode: 1 });
  expect(await screen()).not.toMatch(/paused/);
});
