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
const [reload, restart] = [
  'systemctl daemon-reload',
  'systemctl daemon-reload; systemctl restart holdfast',
];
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
])('status reports $what', async ({ takeAway, giveBack, text }) => {
  await script(standby, takeAway);
  await expect
    .poll(warnings, soon)
    .toEqual([expect.stringContaining(`on ${standby.name}: ${text}`)]);
  await script(standby, giveBack);
  await cluster.settled();
});
