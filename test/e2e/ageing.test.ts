/** What an idle pair writes, and what outlives an upgrade, with the remedies of `doctor`. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, TestCluster } from './cluster.ts';
import { attempt } from './files-cluster.ts';
import { makeUsrPrivate } from './private-usr.ts';
import { StateDisk } from './state-disk.ts';

const config = `cluster: lab
options: { loss-limit: 0, detect: { min: 4s, max: 8s } }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: process, with: { command: "nginx -g 'daemon off;'" }, health: http }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
farms:
  front: { on: [alpha, beta], listen: [10.77.0.101/24:8080], to: [10.77.0.1:80] }
`;
const log = '/var/log/nginx/access.log';
const soon = { timeout: 120_000, interval: 200 };
/** A new file with the same name, as dpkg makes it. */
const upgrade =
  'file=$(realpath /usr/lib/*/liblua5.3.so.0); cp "$file" "$file.new"; mv "$file.new" "$file"';

let cluster: TestCluster;
let disk: StateDisk;
const sh = (host: Host, line: string): Promise<string> => host.execOrThrow(['sh', '-ec', line]);

beforeAll(async () => {
  const prepare = async (host: Host): Promise<void> => {
    await makeUsrPrivate(host);
    await sh(host, upgrade);
    if (host.name === 'alpha') disk = await StateDisk.mountOn(host);
    // With the name of a format, as RHEL has it.
    else await sh(host, `sed -i 's|access.log;|access.log  combined;|' /etc/nginx/nginx.conf`);
  };
  cluster = await TestCluster.up({
    name: `age-${process.pid % 100_000}`,
    hosts: 2,
    config,
    prepare,
  });
});
afterAll(() => cluster?.down());

test.each(['alpha', 'beta'])('nginx on %s logs only clients after the remedy', async (name) => {
  const host = cluster.host(name);
  await follow(host, {
    doctor: /web writes a line to \/var\/log\/nginx\/access.log for each health check/,
    proposes: `on ${name}: echo 'map $http_user_agent $holdfast_logs {holdfast-health 0;default 1;}' >/etc/nginx/conf.d/holdfast.conf && sed -Ei '\\#access_log\\s+${log}[[:space:];]#{/if=/b;s#(${log})\\s*;#\\1 combined;#;s#(${log}[^;]*);#\\1 if=$holdfast_logs;#}' /etc/nginx/nginx.conf && nginx -s reload`,
  });
  await sh(host, `: >${log}; curl -fs http://127.0.0.1/`);
  expect((await attempt(host, 'doctor', name)).stdout).not.toContain('writes a line');
  expect(await host.readFile(log)).toMatch(/^.*"curl.*\n$/);
});

test('a check of the disk writes one sector after the remedy', async () => {
  const alpha = cluster.host('alpha');
  // A loop device is flash memory only if the disk of the machine is.
  await sh(alpha, `echo 0 >/run/zero; mount -n --bind /run/zero ${disk.path}/queue/rotational`);
  await follow(alpha, {
    doctor: /to its flash memory/,
    proposes:
      'add lazytime to the options of /var/lib/holdfast in /etc/fstab, and on alpha: mount -o remount,lazytime /var/lib/holdfast',
  });
  const steps: number[] = [];
  let before = disk.writtenBytes();
  const lastWrites = (): readonly number[] => {
    const now = disk.writtenBytes();
    if (now > before) steps.push(now - before);
    before = now;
    return steps.slice(-5);
  };
  await expect.poll(lastWrites, soon).toEqual([512, 512, 512, 512, 512]);
});

test('a farm runs the new library after the remedy', async () => {
  const alpha = cluster.host('alpha');
  expect((await attempt(alpha, 'doctor')).stdout).not.toContain('still runs');
  for (const host of cluster.hosts) await sh(host, upgrade);
  await follow(alpha, {
    doctor: /^front on .* still runs the old liblua/,
    proposes: 'holdfast resource restart front',
  });
  await cluster.untilCalm();
  for (const host of cluster.hosts) {
    const maps = await sh(host, 'for pid in $(pgrep haproxy); do grep lua /proc/$pid/maps; done');
    expect(maps).toContain('liblua');
    expect(maps).not.toContain('deleted');
  }
});
