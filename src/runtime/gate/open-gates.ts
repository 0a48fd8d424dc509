import { join } from 'node:path';
import { containerScopeBeside, findControlGroupRoot } from './control-group.ts';
import { ControlGroupGate } from './control-group-gate.ts';
import { Descendants } from './descendants.ts';
import type { Gate } from './gate.ts';
import { MarkerGate } from './marker-gate.ts';

/**
 * The best kind of gate that this machine and user allow. Heart and agent are in one control group, so both find the same.
 *
 * @param runDirectory where the node keeps what a reboot clears, `/run/holdfast`
 */
export function openGates(
  runDirectory: string,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Gate {
  const root = findControlGroupRoot(environment);
  const descendants = (): Descendants => new Descendants(join(runDirectory, 'operations'));
  if (root !== undefined)
    return new ControlGroupGate(root, descendants(), containerScopeBeside(root));
  // Only root can start processes as other users.
  return new MarkerGate(
    join(runDirectory, 'gate'),
    process.getuid?.() === 0 ? descendants() : undefined,
  );
}
