import type { StatusReport } from '../../src/api/requests.ts';
import { canonicalJson } from '../../src/base/canonical-json.ts';
import type { TestCluster } from '../e2e/cluster.ts';
import type { ChaosCluster } from './chaos-cluster.ts';
import { addressesOf, everywhereOf, expectedCopies, type Load, singlesOf } from './chaos-config.ts';
import { kernelAddresses } from './kernel-addresses.ts';
import type { ProcessWatch, Running } from './process-watch.ts';

/** Why not everything runs as it should, by one node; undefined if it does. */
export function whatIsAmiss(status: StatusReport | undefined, load: Load): string | undefined {
  if (status === undefined) return 'no agent answers';
  const { facts, raft, actions, lease, trouble } = status;
  if (raft.leader === undefined) return 'there is no leader';
  if (!lease.standing) return 'there is no lease';
  if (trouble[0] !== undefined) return trouble[0];
  if (facts.disarmed !== undefined) return 'it is disarmed';
  const joined = facts.members.filter(({ presence }) => presence === 'joined');
  if (joined.length !== load.hosts) return `${joined.length} of ${load.hosts} nodes are members`;
  const [action] = actions;
  if (action !== undefined) {
    return `still to do: ${action.id}${action.blockedBy === undefined ? '' : `, held up by ${action.blockedBy.rule}`}`;
  }
  if (!status.settled) return 'it is not settled';
  for (const [primitive, expected] of expectedCopies(load)) {
    const count = active(status, primitive);
    if (count !== expected) return `${primitive} is active ${count} times, not ${expected}`;
  }
  const promoted = facts.instances.filter(({ role }) => role === 'promoted').length;
  return promoted === 1 ? undefined : `${promoted} copies of state are promoted`;
}

function active({ facts }: StatusReport, primitive: string): number {
  return facts.instances.filter(
    ({ instance, role, failed }) =>
      instance.split(':')[0] === primitive && role !== 'stopped' && failed === undefined,
  ).length;
}

/** What is on the hosts once the cluster says that all is well: the words must be true. */
export async function wrongAtRest(
  { cluster, services, options }: ChaosCluster,
  watch: ProcessWatch,
): Promise<readonly string[]> {
  const running = watch.running();
  return [
    ...singlesOf(options).flatMap(({ argument }) => notOnce(running, argument)),
    ...everywhereOf(options).flatMap((argument) => notOnEach(running, argument, cluster)),
    ...running.flatMap(({ argument, host, isPaused }) =>
      isPaused ? `${argument} is paused on ${host} at rest` : [],
    ),
    ...wrongAddresses(cluster, options),
    ...(await wrongPromotion(cluster)),
    ...(await services.wrongAtRest()),
  ];
}

/** Facts of nodes that have applied the same entries differ; undefined while they have not. */
export function disagreement(statuses: readonly StatusReport[]): string | undefined {
  const [first, ...others] = statuses;
  if (first === undefined) return undefined;
  const isSame = others.every((status) => status.facts.index === first.facts.index);
  if (!isSame) return undefined;
  const text = factsOf(first);
  const other = others.find((status) => factsOf(status) !== text);
  return other === undefined
    ? undefined
    : `${first.self} and ${other.self} have different facts at ${first.facts.index}: ${text} · ${factsOf(other)}`;
}

function factsOf({ facts, configVersion }: StatusReport): string {
  return canonicalJson({ facts, configVersion });
}

function notOnce(running: readonly Running[], argument: string): readonly string[] {
  const found = running.filter((one) => one.argument === argument);
  if (found.length === 1) return [];
  const where = found.map(({ host }) => host).join(' and ');
  return [`${argument} runs ${found.length} times at rest${where === '' ? '' : `: ${where}`}`];
}

function notOnEach(
  running: readonly Running[],
  argument: string,
  { lab }: TestCluster,
): readonly string[] {
  return lab.hosts.flatMap(({ name }) => {
    const copies = running.filter((one) => one.argument === argument && one.host === name).length;
    return copies === 1 ? [] : [`${name} runs ${copies} copies of ${argument}`];
  });
}

/** Each address is on one host. */
function wrongAddresses({ lab }: TestCluster, load: Load): readonly string[] {
  const held = lab.hosts.map(({ name, pid }) => ({
    name,
    addresses: pid === undefined ? new Set<string>() : kernelAddresses(pid),
  }));
  return addressesOf(load)
    .map((address) => ({ address, on: held.filter(({ addresses }) => addresses.has(address)) }))
    .filter(({ on }) => on.length !== 1)
    .map(({ address, on }) => {
      return `${address} is on ${on.map(({ name }) => name).join(' and ') || 'no host'}`;
    })
    .slice(0, 3);
}

/** By the agent's own file: one copy is promoted. */
async function wrongPromotion({ lab }: TestCluster): Promise<readonly string[]> {
  const states = await Promise.all(
    lab.hosts.map(async (host) => {
      const { stdout } = await host.exec(['cat', '/run/Stateful-state.state']);
      return { host: host.name, isPromoted: stdout.trim() === 'Promoted' };
    }),
  );
  const promoted = states.filter(({ isPromoted }) => isPromoted).map(({ host }) => host);
  if (promoted.length === 1) return [];
  return [`promoted by the agent's own file: ${promoted.join(' and ') || 'nobody'}`];
}
