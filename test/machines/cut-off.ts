import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, type MachineCluster } from './machine-cluster.ts';

export interface CutOff {
  /** When the cut began: between this time and `atMs` packets may still have passed. */
  readonly orderedMs: number;
  /** From when on no packet passed, by `performance.now()`. */
  readonly atMs: number;
  /** The time after which the other nodes may start what the host runs, as they said before and after the cut. */
  readonly takeoverMs: number;
}

/** Cuts a host off from the others on all paths while something is done. Then the cluster heals and settles. */
export async function cutOff(
  cluster: MachineCluster,
  host: Host,
  meanwhile: () => Promise<void>,
): Promise<CutOff> {
  const cut = await whileCutOff(cluster, host, async (found) => {
    await meanwhile();
    return found;
  });
  await cluster.settled();
  return cut;
}

/** Cuts a host off from the others on all paths, gives the result of what is done meanwhile, and heals the network. */
export async function whileCutOff<Result>(
  { lab }: MachineCluster,
  host: Host,
  meanwhile: (cut: CutOff) => Promise<Result>,
): Promise<Result> {
  const others = lab.hosts.filter((one) => one !== host);
  const times = await Promise.all(others.map((other) => takeoverTime(other, host)));
  const orderedMs = performance.now();
  try {
    await lab.partition([[host.name], others.map(({ name }) => name)]);
    const atMs = performance.now();
    times.push(...(await Promise.all(others.map((other) => takeoverTime(other, host)))));
    return await meanwhile({ orderedMs, atMs, takeoverMs: Math.max(...times) });
  } finally {
    await lab.heal();
  }
}

async function takeoverTime(asked: Host, lost: Host): Promise<number> {
  const { status } = JSON.parse(await holdfast(asked, 'status', '--json')) as {
    readonly status: StatusReport;
  };
  const { detectMs, takeoverMs } = status.failover;
  const patienceMs = status.patience?.find(({ node }) => node === lost.name)?.ms ?? 0;
  return takeoverMs + Math.max(0, patienceMs - detectMs);
}
