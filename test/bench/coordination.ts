import { bundle } from '../../build/bundle.ts';
import { leaderKilled } from './coordination/failover.ts';
import { onHosts } from './coordination/hosts.ts';
import { large } from './coordination/large.ts';
import { oldReads } from './coordination/old-reads.ts';
import { restartUnderLoad } from './coordination/restart.ts';
import { throughput } from './coordination/throughput.ts';
import type { BenchOptions } from './options.ts';

/**
 * The coordination service beside Debian's ZooKeeper and etcd: three servers of one product at a time and the clients share
 * this machine. Then the service of a cluster on hosts. `--only` takes: writes, sync and read, reads, old reads, leader killed,
 * restart under load, large, latency during a snapshot (a part of large), power-off of the leader's host, failover under load.
 */
export async function coordination(options: BenchOptions): Promise<void> {
  await bundle();
  await throughput(options);
  await oldReads(options);
  await leaderKilled(options);
  await restartUnderLoad(options);
  await large(options);
  await onHosts(options);
}
