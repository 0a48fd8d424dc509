import type { PrimitiveConfig } from '../model/config.ts';
import { primitiveOf } from '../model/ids.ts';
import { addressesOf, isWarm, serversOf, warmGroupOf } from '../model/resources/warm-standby.ts';
import { endOfMaintenance } from './disarm-problems.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';
import { type InstanceView, wasThere } from './view/instance-view.ts';

/** Whether the address of its warm standby leads clients to this copy. */
export function holdsAddress(status: StatusReport, { instance, node }: InstanceView): boolean {
  const group = warmGroupOf(status, primitiveOf(instance));
  const addresses = group === undefined ? [] : addressesOf(group);
  return addresses.some(({ id }) =>
    viewOf(status)
      .of(id)
      .some((it) => it.node === node && wasThere(it)),
  );
}

/** In maintenance a stopped copy is no problem, unless the address of a warm standby leads clients to it. */
export function serverlessProblems(status: StatusReport): readonly StatusProblem[] {
  const { options, resources, facts } = status;
  // A cluster that watches another manager does not see every kind of server.
  if (!options.maintenance || facts.disarmed?.manager !== undefined) return [];
  const joined = new Set(facts.members.flatMap((it) => (it.presence === 'joined' ? it.node : [])));
  const statusesOf = (members: readonly PrimitiveConfig[]): readonly InstanceView[] =>
    members.flatMap(({ id }) => viewOf(status).of(id)).filter(({ node }) => joined.has(node));
  return resources.filter(isWarm).flatMap((group) => {
    const address = statusesOf(addressesOf(group)).find(({ state }) => state === 'running');
    const server = statusesOf(serversOf(group)).find(
      (it) => it.node === address?.node && (it.state === 'stopped' || it.degraded?.isStoppedByHand),
    );
    if (address === undefined || server === undefined) return [];
    const text = `${address.instance} is on ${address.node}, where its server ${primitiveOf(server.instance)} is stopped`;
    return problem(
      'critical',
      'resource-not-running',
      server.instance,
      text,
      endOfMaintenance(status),
    );
  });
}
