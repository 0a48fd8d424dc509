import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { floatingIp, TestCluster } from './cluster.ts';

const holdfast = join(projectRoot, 'bin/holdfast');

const keepalived = (priority: number): string => `
vrrp_script service {
    script "test ! -e /run/broken"
    interval 0.5
    timeout 10
    rise 2
    fall 2
}
vrrp_script speed {
    script "test ! -e /run/slow"
    interval 0.5
    timeout 10
    weight -60
}
vrrp_instance VI_1 {
    state BACKUP
    interface net0
    virtual_router_id 51
    priority ${priority}
    virtual_ipaddress {
        ${floatingIp}/24
    }
    track_script {
        service
        speed
    }
    notify /etc/log-state
}
`;

const logState = '#!/bin/sh\necho "$@" >> /run/states\n';

let cluster: TestCluster;
let alpha: Host;
let bravo: Host;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `vrrp-${process.pid % 100_000}`,
    hosts: ['alpha', 'bravo', 'charlie'],
    config: 'cluster: keepalived\nnodes: { charlie: { role: witness } }\n',
    prepare: async (host) => {
      await host.writeFile('/etc/log-state', logState);
      await host.execOrThrow(['chmod', '755', '/etc/log-state']);
    },
  });
  alpha = cluster.host('alpha');
  bravo = cluster.host('bravo');
});
afterAll(async () => {
  await cluster?.down();
});

async function hasAddress(host: Host): Promise<boolean> {
  const text = await host.execOrThrow(['ip', '-o', 'address', 'show', 'dev', 'net0']);
  return text.includes(` ${floatingIp}/`);
}

async function untilAddressOn(host: Host): Promise<void> {
  await expect.poll(() => hasAddress(host)).toBe(true);
  const others = cluster.running.filter((other) => other !== host);
  expect(await Promise.all(others.map(hasAddress))).toEqual(others.map(() => false));
}

it('takes over from keepalived on running servers, as the manual says', async () => {
  // In the place of keepalived, which has set the address.
  await alpha.execOrThrow(['ip', 'address', 'add', `${floatingIp}/32`, 'dev', 'net0']);
  await alpha.writeFile('/etc/alpha.conf', keepalived(150));
  await alpha.writeFile('/etc/bravo.conf', keepalived(100));
  const files = ['alpha=/etc/alpha.conf', 'bravo=/etc/bravo.conf'];
  const imported = await alpha.execOrThrow([holdfast, 'import', 'keepalived', ...files]);
  const text = imported.replace('\nnodes:\n', '\nnodes:\n  charlie: { role: witness }\n');
  await alpha.execOrThrow([holdfast, 'maintenance', 'on']);
  await alpha.execOrThrow([holdfast, 'apply', '--yes', '-f', '-'], { input: text });
  expect(await hasAddress(alpha)).toBe(true);
  await alpha.execOrThrow(['ip', 'address', 'del', `${floatingIp}/32`, 'dev', 'net0']);
  await alpha.execOrThrow([holdfast, 'maintenance', 'off']);
  await untilAddressOn(alpha);
});

it('a failed check moves the address, and its end brings it back', async () => {
  await alpha.writeFile('/run/broken', '');
  await untilAddressOn(bravo);
  await alpha.execOrThrow(['rm', '/run/broken']);
  await untilAddressOn(alpha);
});

it('a failed check with a weight lowers the priority below that of the other node', async () => {
  await alpha.writeFile('/run/slow', '');
  await untilAddressOn(bravo);
  await bravo.writeFile('/run/slow', '');
  await untilAddressOn(alpha);
});

it('the notify script gets each state with the priority of its node', async () => {
  const states = (host: Host): Promise<string> => host.readFile('/run/states').catch(() => '');
  await expect
    .poll(() => states(alpha))
    .toMatch(/^INSTANCE VI_1 BACKUP 150\nINSTANCE VI_1 MASTER 150\nINSTANCE VI_1 FAULT 150\n/);
  await expect
    .poll(() => states(bravo))
    .toMatch(/^INSTANCE VI_1 BACKUP 100\nINSTANCE VI_1 MASTER 100\nINSTANCE VI_1 BACKUP 100\n/);
});
