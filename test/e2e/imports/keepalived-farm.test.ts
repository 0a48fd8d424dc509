import { afterAll, beforeAll, expect, test } from 'vitest';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { installWeb } from '../../lab/web.ts';
import { floatingIp, TestCluster } from '../cluster.ts';

/** A director with two services on one address. The first back end of port 8080 does not run. */
const fileOf = (priority: number, server: string): string => `
vrrp_instance VI {
  interface net0
  virtual_router_id 51
  priority ${priority}
  use_vmac
  preempt_delay 2
  virtual_ipaddress {
    ${floatingIp}/24 label vrrp.51:web
  }
  notify_master "/usr/bin/touch /run/is-active"
}
virtual_server ${floatingIp} 80 {
  delay_loop 1
  lb_algo wrr
  persistence_timeout 50
  real_server ${server} 80 {
    weight 2
    HTTP_GET {
      url {
        path /
        status_code 200
      }
    }
  }
}
virtual_server ${floatingIp} 8080 {
  sorry_server ${server} 80
  real_server ${server} 81 {
    TCP_CHECK {
      delay_loop 1
    }
  }
}
`;

let lab: Lab;
let cluster: TestCluster;

beforeAll(async () => {
  const hosts = ['alpha', 'bravo', 'server'];
  lab = await Lab.up({ name: `import-${process.pid % 100_000}`, hosts, owned: true });
  const server = lab.host('server');
  await server.startUnit(await installWeb(server));
  const files = Object.entries({ alpha: 150, bravo: 100 }).map(([node, priority]) => ({
    node,
    path: `${node}.conf`,
    bytes: Buffer.from(fileOf(priority, server.address())),
  }));
  cluster = await TestCluster.among(lab, ['alpha', 'bravo'], 'cluster: keepalived\n');
  await cluster.configure(importKeepalived(files).text);
});
afterAll(async () => {
  await lab?.down();
});

/** The host has the address as keepalived would set it, has run the script, and serves both ports. */
async function untilServedBy(host: Host): Promise<void> {
  const device = async (): Promise<string> =>
    (await host.exec(['ip', 'address', 'show', 'dev', 'vrrp.51'])).stdout;
  await expect
    .poll(device, { interval: 500 })
    .toMatch(/ether 00:00:5e:00:01:33 [\s\S]* vrrp\.51:web\n/);
  await expect.poll(() => host.readFile('/run/is-active').catch(String)).toBe('');
  for (const port of [80, 8080]) {
    const curl = ['curl', '-sf', '-m', '2', `http://${floatingIp}:${port}/`];
    const answer = async (): Promise<string> => (await lab.execOutside(curl)).stdout;
    await expect.poll(answer, { interval: 500 }).toBe('server\n');
  }
}

test('an imported director serves its clients', async () => {
  await untilServedBy(lab.host('alpha'));
});

test('the node without a vote serves them when it boots alone', async () => {
  expect(await cluster.leader()).toBe(lab.host('alpha'));
  await cluster.untilCalm();
  for (const host of cluster.hosts) await host.powerOff();
  await lab.host('bravo').powerOn();
  await untilServedBy(lab.host('bravo'));
});

test('the address returns to the node with the higher priority', async () => {
  await lab.host('alpha').powerOn();
  await untilServedBy(lab.host('alpha'));
});
