import type { AppliedLog } from '../../../../src/core/node/log/applied-log.ts';
import type { Entry } from '../../../../src/core/raft/entry.ts';
import type { Release } from './release.ts';

type Options = typeof import('../../../sim/options.ts');
type RunMany = typeof import('../../../sim/run-many.ts');

/** Runs the simulator of a release. Returns the log of each cluster of each seed, with the entries as JSON. */
export async function simulate(release: Release, args: readonly string[]): Promise<string[][]> {
  const { readOptions } = await release.load<Options>('test/sim/options.ts', 'src/sim/options.ts');
  const { runMany } = await release.load<RunMany>('test/sim/run-many.ts', 'src/sim/run-many.ts');
  const options = readOptions(args);
  if (typeof options === 'string') throw new Error(options);
  const logs: string[][] = [];
  const clusters = new Map<string, string[]>();
  // A store learns the id of its cluster only from the first command, so earlier entries wait here.
  const beginnings = new WeakMap<AppliedLog, string[]>();
  const { prototype } = await release.store();
  const { apply } = prototype;
  prototype.apply = function (this: AppliedLog, entry: Entry): ReturnType<typeof apply> {
    const text = JSON.stringify(entry);
    const result = apply.call(this, entry);
    const { clusterId } = this.state;
    const log = clusters.get(clusterId) ?? beginnings.get(this) ?? [];
    if (entry.index === log.length + 1) log.push(text);
    if (clusterId === '') beginnings.set(this, log);
    else clusters.set(clusterId, log);
    return result;
  };
  try {
    await runMany({ ...options, jobs: 1 }, undefined, () => {
      logs.push(...clusters.values());
      clusters.clear();
      return false;
    });
  } finally {
    prototype.apply = apply;
  }
  return logs;
}
