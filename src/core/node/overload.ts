/**
 * The one rule for overload (docs/dev/adr/0163): a limit for an answer does not end while the agent that waits, or the one that it
 * waits for, is busy. Only a heart can say that, because it runs beside its agent at a higher priority.
 */

import type { NodeId } from '../../model/ids.ts';
import type { NodeContext } from './context.ts';

/** A wait that load explains is judged again after this time. */
export const BUSY_LOOK_MS = 700;

/** The living nodes whose answers may be late because of load. A busy agent reads all answers late, and is in the list itself. */
export function delayedNodes({
  view,
  self,
}: Pick<NodeContext, 'view' | 'self'>): readonly NodeId[] {
  const isBusy = view?.progress?.isBusy === true;
  const peers = (view?.peers ?? [])
    .filter(({ heard, agent, progress }) => heard && agent && (isBusy || progress?.isBusy))
    .map(({ node }) => node);
  return isBusy ? [self, ...peers] : peers;
}

/** Whether load may delay an entry on its way through the log to this node. */
export function isLogDelayed(context: NodeContext): boolean {
  const { voters } = context.raft.configurationStatus().configuration;
  return delayedNodes(context).some((node) => node === context.self || voters.includes(node));
}
