import type { StatusReport } from '../../../api/requests.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import { fault } from './faults.ts';
import type { Handover } from './handover.ts';

/** The unreached hosts that are no nodes any more. Their former manager could return, so only a person can give them up. */
export function removedHostFaults(
  { lost, record, manager }: Handover,
  { facts }: StatusReport,
): readonly Fault[] {
  const removed = lost.filter((node) => facts.members.every((member) => member.node !== node));
  const rest = record.hosts.filter((host) => !removed.includes(host.split('=', 1)[0] ?? ''));
  const fix = `if it never returns: holdfast adopt ${manager.name} --nodes ${rest.join(',')}`;
  return removed.map((node) => fault(node, 'was removed from the cluster', fix));
}
