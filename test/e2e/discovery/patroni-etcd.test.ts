import { testPatroniFaults } from './patroni-faults.ts';
import { protectedEtcd } from './protected-etcd.ts';

testPatroniFaults(protectedEtcd);
