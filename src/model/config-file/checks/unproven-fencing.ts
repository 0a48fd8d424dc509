import type { ClusterConfig } from '../../config.ts';
import type { FenceDevice } from '../../fencing/fencing.ts';
import type { LateProblem } from '../problem-at.ts';

interface Doubt {
  readonly message: string;
  readonly hint: string;
}

/** Fence agents that need other software to fence a node: holdfast does not start it. */
const doubts: ReadonlyMap<string, Doubt> = new Map([
  [
    'fence_sbd',
    {
      message:
        'fence_sbd reports a node as off once its message is on the shared disk: if no sbd daemon runs on that node, it keeps running, and two nodes may run the same resources',
      hint: 'sbd does not run without corosync: replace `agent` and `with` by `disk: [PATH]`, which needs no daemon',
    },
  ],
  [
    'fence_watchdog',
    {
      message: 'only Pacemaker can fence with fence_watchdog: the program itself fences nothing',
      hint: 'use another device; a watchdog is set in the unit, with HOLDFAST_WATCHDOG',
    },
  ],
]);

/** Why the word of a device alone does not prove that a node is off; undefined: no reason is known. */
export function fencingDoubt({ agent }: Pick<FenceDevice, 'agent'>): Doubt | undefined {
  return doubts.get(agent.slice(agent.lastIndexOf('/') + 1));
}

/** The same for all devices of a configuration. */
export function unprovenFencing({
  fencing,
}: Pick<ClusterConfig, 'fencing'>): readonly LateProblem[] {
  return (fencing?.devices ?? []).flatMap((device) => {
    const doubt = fencingDoubt(device);
    return doubt === undefined
      ? []
      : [{ path: ['fencing', 'devices', device.id, 'agent'], ...doubt }];
  });
}
