/** Remedies for the kernel, files and images of a host. A booted machine of the lab may not write settings of the kernel. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, TestCluster } from './cluster.ts';
import { installPodman, servedImage, serveImage } from './services/podman.ts';

/** The heart repairs the source address by itself for the agent `address`. */
const ip = `{ agent: "ocf:heartbeat:IPaddr2", with: { ip: ${floatingIp}, cidr_netmask: 24, nic: net0 } }`;
let cluster: TestCluster;
let [alpha, beta] = [] as unknown as [Host, Host];

beforeAll(async () => {
  const name = `remedy-${process.pid % 100_000}`;
  const config = `cluster: lab\nresources: { ip: ${ip} }\n`;
  cluster = await TestCluster.up({ name, hosts: 2, config });
  [alpha, beta] = [cluster.host('alpha'), cluster.host('beta')];
});
afterAll(() => cluster?.down());

const sh = (host: Host, line: string): Promise<string> => host.execOrThrow(['sh', '-ec', line]);

/** Makes this the only resource, and waits until alpha runs it. */
async function runOnAlpha(name: string, resource: string): Promise<void> {
  const rules = `rules: [prefer: { resource: ${name}, node: alpha }]`;
  await cluster.configure(`cluster: lab\nresources: { ${name}: ${resource} }\n${rules}\n`);
  await cluster.untilCalm();
}

test('a host that sends from a floating address', async () => {
  const host = await cluster.activeHost('ip');
  const own = `${host.address(0)}/24 dev net0`;
  const promotes = 'sysctl -w net.ipv4.conf.net0.promote_secondaries';
  await sh(host, `${promotes}=1; ip address del ${own}; ip address add ${own}; ${promotes}=0`);
  await follow(host, {
    doctor: /as its source address/,
    proposes:
      'on this node: sysctl -w net.ipv4.conf.net0.promote_secondaries=1 >> /etc/sysctl.d/zz-holdfast.conf && holdfast resource restart ip',
  });
  await cluster.untilCalm();
  expect(await sh(host, 'ip route get 10.77.0.254')).toContain(`src ${host.address(0)} `);
});

/**
 * The limit belongs to the whole machine, and the kernel does not show it in other network namespaces. So the host gets a
 * file in its place, which the real sysctl writes and the real doctor reads. The effect on the kernel is not shown.
 */
test('a neighbour table that is too small', async () => {
  const folder = '/proc/sys/net/ipv4/neigh';
  const limit = 'default/gc_thresh3';
  await sh(
    beta,
    `cd /; test ! -e ${folder}/${limit}; mount -n -t tmpfs tmpfs ${folder}
    cd ${folder}; mkdir default; echo 7 > ${limit}`,
  );
  await follow(beta, {
    doctor: /its neighbour table/,
    proposes:
      'on this node: sysctl -w net.ipv4.neigh.default.gc_thresh3=16 >> /etc/sysctl.d/zz-holdfast.conf',
  });
  // As at the next boot.
  await sh(beta, `echo 7 > ${folder}/${limit}; sysctl -p /etc/sysctl.d/zz-holdfast.conf`);
  expect(await sh(beta, `cat ${folder}/${limit}; umount -n ${folder}`)).toBe('16\n');
});

test('a node without the program or the directory of a process', async () => {
  for (const host of [alpha, beta])
    await host.writeFile('/var/app', '#!/bin/sh\nexec sleep 1000\n');
  await sh(alpha, 'chmod +x /var/app; mkdir -p /var/lib/app/work');
  const parameters = '{ command: /var/app, directory: /var/lib/app/work }';
  await runOnAlpha('app', `{ agent: process, with: ${parameters} }`);
  await follow(beta, { code: 'node-not-ready', proposes: 'on beta: chmod +x /var/app' });
  await follow(beta, { code: 'node-not-ready', proposes: 'on beta: mkdir -p /var/lib/app/work' });
});

test('a node without the device of an address', async () => {
  await sh(alpha, 'ip link add shop type bridge; ip link set shop up');
  await runOnAlpha('far', '{ agent: address, with: { ip: 192.0.2.9/24, device: shop } }');
  await follow(beta, {
    code: 'node-not-ready',
    proposes: 'on beta: ip -br address',
    shows: /^net0\S* +UP +10\.77\.0\.2/m,
  });
});

test('a node on which the port is taken', async () => {
  const listen = `require('net').createServer().listen(8080, '0.0.0.0')`;
  await beta.startUnit({ name: 'other', argv: [nodePath, '-e', listen] });
  await alpha.writeFile('/var/serve.cjs', listen);
  await runOnAlpha(
    'web',
    `{ agent: process, with: { command: ${nodePath} /var/serve.cjs, ready: "8080" } }`,
  );
  await follow(beta, {
    code: 'node-not-ready',
    proposes: `on beta: free the port, or give each service an address of its own: ss -ltnp 'sport = :8080'`,
    shows: /0\.0\.0\.0:8080 .*pid=\d+/,
  });
});

test('a node without the image of a container', async () => {
  for (const host of [alpha, beta]) {
    await installPodman(host);
    await serveImage(host);
  }
  await runOnAlpha('box', `{ agent: container, with: { image: "${servedImage}", network: host } }`);
  await follow(beta, { code: 'node-not-ready', proposes: `on beta: podman pull ${servedImage}` });
});
