import { holdfast, type MachineCluster, until } from './machine-cluster.ts';

/** What docs/reference/upgrade-notes.md advises before an upgrade from the first release, which may lose its lease in one large step. */
export async function lengthenLease({ running, lab }: MachineCluster): Promise<void> {
  for (const detectMs of [1000, 3000]) {
    await holdfast(running, 'set', `detect.min=${detectMs}ms`, '--wait');
    await until(`every node grants ${detectMs} ms`, async () => {
      const reports = await Promise.all(lab.hosts.map((it) => holdfast(it, 'status', '--json')));
      return reports.every((text) => JSON.parse(text).status.failover.detectMs >= detectMs);
    });
  }
}
