import { GrayDrills } from '../e2e/gray/drills.ts';
import { type GrayFault, grayFaults } from '../e2e/gray/faults.ts';
import { measurement, type Target } from './measurement.ts';
import { type BenchOptions, isWanted } from './options.ts';

const named: Target = { maxMost: 5000 };
/** As after the loss of a node in a healthy cluster. */
const usualFailover: Target = { maxMost: 1500 };
const recovered: Target = { maxMost: 10_000 };
const none: Target = { maxMost: 0 };

/**
 * Nodes that run and cannot work, each case once. By default the faults that disable a node and can be repaired; `--only` chooses
 * among all cases.
 */
export async function gray(options: BenchOptions): Promise<void> {
  const drills = new GrayDrills(`bench${process.pid % 1_000_000}`);
  const isUsual = ({ effect, needsNewDisk }: GrayFault): boolean =>
    effect === 'disables' && needsNewDisk !== true;
  try {
    for (const fault of options.only.length > 0 ? grayFaults : grayFaults.filter(isUsual)) {
      await measure(fault, drills, options);
    }
  } finally {
    await drills.down();
  }
}

async function measure(fault: GrayFault, drills: GrayDrills, options: BenchOptions): Promise<void> {
  const begins = (where: string): boolean => {
    if (!isWanted(`${fault.name}: ${where}`, options)) return false;
    options.progress(`${fault.name}, ${where}`);
    return true;
  };
  const say = (what: string, unit: string, value: number, target: Target): void => {
    const title = { name: 'gray', metric: `${fault.name}, ${what}`, unit };
    options.report(measurement(title, [value], target));
  };
  if (begins('idle node')) {
    const result = await drills.onIdleNode(fault);
    if (result.named !== undefined) say('idle node: named', 'ms', result.named.afterMs, named);
    const target = fault.effect === 'disables' ? usualFailover : recovered;
    say('idle node: failover of another node', 'ms', result.downMs, target);
  }
  for (const [where, leader] of [
    ['node of a service', 'alpha'],
    ['leader', 'beta'],
  ] as const) {
    if (!begins(where)) continue;
    say(`${where}: dead service`, 'ms', await drills.onServiceNode(fault, leader), recovered);
  }
  if (fault.effect !== 'network' && begins('all nodes')) {
    const harm = await drills.onAllNodes(fault);
    for (const line of harm) options.progress(line);
    say('all nodes: stops and moves', '', harm.length, none);
  }
}
