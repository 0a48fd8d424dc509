/** Connections that nodes lack, and that floating addresses need. */

import type { NodeId, ResourceId } from '../model/ids.ts';
import { type MissingConnection, missingConnections } from '../model/network/connections.ts';
import { listText } from '../model/reason-text.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';
import { isThere } from './view/instance-view.ts';

export function connectionProblems(status: StatusReport): readonly StatusProblem[] {
  return status.facts.members.flatMap(({ node }) =>
    downOn(status, node).map((missing) => connectionProblem(status, node, missing)),
  );
}

/** The floating addresses that a node has on devices without a carrier. No client reaches them. */
export function unpluggedAddresses(status: StatusReport, node: NodeId): readonly ResourceId[] {
  return downOn(status, node).flatMap((missing) => addressesAt(status, node, missing));
}

function downOn({ facts }: StatusReport, node: NodeId): readonly MissingConnection[] {
  const member = facts.members.find((it) => it.node === node && it.presence === 'joined');
  return missingConnections(member?.attributes).filter(({ state }) => state === 'down');
}

function addressesAt(
  status: StatusReport,
  node: NodeId,
  { resources = [] }: MissingConnection,
): readonly ResourceId[] {
  const view = viewOf(status);
  return resources.filter((id) => view.of(id).some((it) => it.node === node && isThere(it)));
}

function connectionProblem(
  status: StatusReport,
  node: NodeId,
  missing: MissingConnection,
): StatusProblem {
  const { device, resources = [] } = missing;
  if (device === undefined) {
    const text = `${node} does not reach ${status.options.reach}: floating addresses run there only if no other node reaches it`;
    return problem('warning', 'not-connected', node, text, `on ${node}: ip route`);
  }
  const fact = `${device} of ${node} has no carrier`;
  const next = `on ${node}: ip link show ${device}`;
  const unplugged = addressesAt(status, node, missing);
  if (unplugged.length > 0) {
    const text = `${fact}: clients cannot reach ${listText(unplugged)} there`;
    return problem('critical', 'not-connected', node, text, next);
  }
  const verb = resources.length === 1 ? 'runs' : 'run';
  const text = `${fact}: ${listText(resources)} ${verb} there only if no other node has one`;
  return problem('warning', 'not-connected', node, text, next);
}
