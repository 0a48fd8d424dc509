import type { NodeId } from '../model/ids.ts';
import { listText } from '../model/reason-text.ts';
import { causeOf } from './progress-report.ts';
import { votersInReach } from './quorum.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** One problem for all nodes whose disks work, but slowly. */
export function slowDiskProblems(status: StatusReport): readonly StatusProblem[] {
  const slow = slowNodes(status);
  const [first] = slow;
  if (first === undefined) return [];
  const effect = isLogSlow(status)
    ? 'Every recovery and every planned move waits for 4 to 15 such writes'
    : 'Resources start and stop late there';
  const text = `${slowText(slow)}. ${effect}. Is the storage of /var/lib/holdfast overloaded or failing?`;
  return [problem('warning', 'slow-disk', first, text, `on ${first}: journalctl --dmesg -e`)];
}

/** What a dry run adds if it stops a resource and starts it again. */
export function slowLogNotes(status: StatusReport): readonly string[] {
  if (!isLogSlow(status)) return [];
  return [`clients would wait for about four writes, and ${slowText(slowNodes(status))}`];
}

function slowText(nodes: readonly NodeId[]): string {
  const subject = nodes.length === 1 ? 'the disk' : 'the disks';
  const verb = nodes.length === 1 ? 'needs' : 'need';
  return `${subject} of ${listText(nodes)} ${verb} a second or more for each write`;
}

/** Whether no entry is committed without a slow disk. */
function isLogSlow(status: StatusReport): boolean {
  const slow = slowNodes(status);
  const { reached, needed } = votersInReach(status);
  const quick = reached.filter((voter) => !slow.includes(voter));
  return quick.length < needed && quick.length < reached.length;
}

/** The last statement of a silent node is old, and a disk that hangs has its own problem. */
function slowNodes(status: StatusReport): readonly NodeId[] {
  const { progress = [], peers } = status;
  return progress
    .filter(({ hasSlowDisk }) => hasSlowDisk)
    .map(({ node }) => node)
    .filter((node) => !peers.some((peer) => peer.node === node && !peer.heard))
    .filter((node) => !causeOf(status, node)?.startsWith('disk-'))
    .toSorted();
}
