import { TestCluster, webConfig } from './cluster.ts';
import { testSourceAddress } from './source-address.ts';

testSourceAddress(webConfig('default'), () =>
  TestCluster.up({ name: `source-${process.pid % 100_000}` }),
);
