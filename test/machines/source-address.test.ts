import { afterAll } from 'vitest';
import { TestCluster } from '../e2e/cluster.ts';
import { testSourceAddress } from '../e2e/source-address.ts';
import { floatingIp, MachineCluster, TestPackages } from './machine-cluster.ts';

const config = `cluster: machines
options: { detect: { min: 2s }, loss-limit: 0 }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
groups: { site: { members: [ip, web] } }
`;
const packages = new TestPackages();
afterAll(() => packages.remove());

// The IPsrcaddr of Debian 13 also changes the protocol of the routes.
testSourceAddress(config, async () => {
  const { deb } = await packages.current();
  return TestCluster.on(
    (await MachineCluster.up('test-source', deb, { release: 'trixie' }, config)).lab,
  );
});
