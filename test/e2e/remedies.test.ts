/** The remedy that writes a setting of the kernel, which a booted machine of the lab may not. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { projectRoot } from '../lab/project.ts';
import { ownSource } from '../remedies/table.ts';
import { floatingIp, TestCluster } from './cluster.ts';

const soon = { timeout: 90_000, interval: 500 };
/** The heart repairs this by itself for the agent `address`. */
const config = `cluster: lab
resources:
  ip: { agent: "ocf:heartbeat:IPaddr2", with: { ip: ${floatingIp}, cidr_netmask: 24, nic: net0 } }
`;
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `remedy-${process.pid % 100_000}`, config });
});
afterAll(() => cluster?.down());

test(ownSource, async () => {
  const host = await cluster.activeHost('ip');
  const env = { PATH: `${join(projectRoot, 'bin')}:${process.env.PATH}` };
  const type = (line: string): Promise<string> => host.execOrThrow(['sh', '-ec', line], { env });
  const doctor = async (): Promise<string> =>
    (await type('holdfast doctor || true')).replace(/\s+/g, ' ');
  const own = `${host.address(0)}/24 dev net0`;
  const promotes = 'sysctl -w net.ipv4.conf.net0.promote_secondaries';
  await type(`${promotes}=1; ip address del ${own}; ip address add ${own}; ${promotes}=0`);
  await expect.poll(doctor, soon).toContain(`on this node: ${ownSource}`);
  await type(ownSource);
  await expect.poll(doctor, soon).not.toContain('as its source address');
  await cluster.untilCalm();
  expect(await type('ip route get 10.77.0.254')).toContain(`src ${host.address(0)} `);
});
