import type { ClusterConfig } from '../config.ts';
import { type InstanceId, isExclusive, primitiveOf } from '../ids.ts';
import { mayRunTwice } from '../lease/outlasting.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { primitiveById } from '../resources/resources.ts';
import { instancesAt, type RunRecord } from '../runs/run-record.ts';
import type { ClusterStatus, MemberStatus } from '../status.ts';
import { mayOverlap, mayStillRun, waitsForProof } from './takeover-needs.ts';

type Config = Pick<ClusterConfig, 'resources' | 'defaults' | 'options' | 'nodes'>;
type Facts = Pick<ClusterStatus, 'instances' | 'runs' | 'disarmed' | 'level' | 'hazards'>;

/** The exclusive instances of a node that start nowhere else before it is proven to be off. */
export function awaitingProof(
  member: MemberStatus,
  facts: Facts,
  config: Config,
  canBeFenced: boolean,
): readonly InstanceId[] {
  return instancesAt(facts, member.node).filter((instance) => {
    const resource = primitiveOf(instance);
    const primitive = primitiveById(config, resource);
    if (primitive === undefined || !isExclusive(instance)) return false;
    const part = { primitive, settings: settingsOf(config, resource) };
    if (mayOverlap(part.settings, facts.level)) return false;
    return (
      waitsForProof(part, config.options, canBeFenced, facts) && mayStillRun(member, resource, true)
    );
  });
}

/** Whether a confirmation that a node is off would be news. */
export function isDoubted(
  { node, presence, proof, isUnseen }: MemberStatus,
  facts: Facts,
): boolean {
  if (presence === 'joined' || presence === 'lost') return presence === 'lost';
  if (presence === 'down') return proof === 'lease';
  return (
    isUnseen ||
    facts.disarmed?.unarmed.includes(node) === true ||
    instancesAt(facts, node).length > 0
  );
}

/**
 * The instances that a former member may still run, and that must not run twice; undefined if it can be removed without a proof
 * that it is off. An unarmed node may run more than the log knows, and with `takeover: fencing` tasks wait as well.
 */
export function unprovenOn(
  member: MemberStatus,
  facts: Facts,
  config: Config,
  canBeFenced: boolean,
): readonly InstanceId[] | undefined {
  const { node, presence } = member;
  if ((presence !== 'down' && presence !== 'left') || !isDoubted(member, facts)) return undefined;
  const isSingle = ({ instance, custody, isPromoted }: RunRecord): boolean =>
    (custody !== 'copy' || !!isPromoted) &&
    !mayRunTwice(config, primitiveOf(instance), facts.level);
  const runs = facts.runs?.filter((run) => run.node === node && isSingle(run)) ?? [];
  const awaiting = awaitingProof(member, facts, config, canBeFenced);
  const left = [...new Set([...runs.map(({ instance }) => instance), ...awaiting])];
  const isWorker = presence === 'down' && config.nodes[node]?.role !== 'witness';
  const mayRunMore =
    facts.disarmed?.unarmed.includes(node) || (isWorker && config.options.takeover === 'fencing');
  return left.length > 0 || mayRunMore ? left : undefined;
}
