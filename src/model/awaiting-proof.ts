import type { ClusterConfig } from './config.ts';
import { type InstanceId, isExclusive, primitiveOf } from './ids.ts';
import { settingsOf } from './resource-settings.ts';
import { primitiveById } from './resources.ts';
import type { ClusterStatus, MemberStatus } from './status.ts';
import { mayOverlap, mayStillRun, waitsForProof } from './takeover-needs.ts';

type Config = Pick<ClusterConfig, 'resources' | 'defaults' | 'options' | 'nodes'>;
type Facts = Pick<ClusterStatus, 'instances' | 'level'>;

/** The exclusive instances of a node that start nowhere else before it is proven to be off. */
export function awaitingProof(
  member: MemberStatus,
  { instances, level }: Facts,
  config: Config,
  canBeFenced: boolean,
): readonly InstanceId[] {
  return instances
    .filter(({ node, assignment }) => node === member.node && assignment !== undefined)
    .map(({ instance }) => instance)
    .filter((instance) => {
      const resource = primitiveOf(instance);
      const primitive = primitiveById(config, resource);
      if (primitive === undefined || !isExclusive(instance)) return false;
      const part = { primitive, settings: settingsOf(config, resource) };
      if (mayOverlap(part.settings, level)) return false;
      return (
        waitsForProof(part, config.options, canBeFenced) && mayStillRun(member, resource, true)
      );
    });
}

/**
 * Whether a node is down only because its lease has ended, while something waits for the proof that it is off. The cluster
 * forgets what a removed node ran, so such a node must stay. With `takeover: fencing` tasks wait as well.
 */
export function isProofAwaited(
  member: MemberStatus,
  facts: Facts,
  config: Config,
  canBeFenced: boolean,
): boolean {
  if (member.presence !== 'down' || member.proof !== 'lease') return false;
  if (config.nodes[member.node]?.role === 'witness') return false;
  return (
    config.options.takeover === 'fencing' ||
    awaitingProof(member, facts, config, canBeFenced).length > 0
  );
}
