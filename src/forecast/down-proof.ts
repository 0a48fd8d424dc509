import type { ClusterConfig, PrimitiveConfig } from '../model/config.ts';
import { type FenceDevice, levelsFor, noFencing } from '../model/fencing/fencing.ts';
import { resourceNeedsProof, someNeedNoProof } from '../model/fencing/takeover-needs.ts';
import { allPrimitives } from '../model/resources/resources.ts';
import type { MemberStatus } from '../model/status.ts';

/** How it will be proven that nothing of a lost node runs any more. */
export type DownProof = 'lease' | 'fencing';

/** Undefined: it cannot be proven, and a user must confirm it. */
export function downProofOf(
  lost: MemberStatus,
  members: readonly MemberStatus[],
  config: ClusterConfig,
): DownProof | undefined {
  const byTime = lost.mayKeep !== true && someNeedNoProof(config);
  const wantsProof = lost.mayKeep === true || !allPrimitives(config).every(noProof(config));
  if (wantsProof && canBeFenced(lost, members, config)) return 'fencing';
  return byTime ? 'lease' : undefined;
}

function noProof(config: ClusterConfig): (primitive: PrimitiveConfig) => boolean {
  return ({ id }) => !resourceNeedsProof(config, id);
}

function canBeFenced(
  lost: MemberStatus,
  members: readonly MemberStatus[],
  config: ClusterConfig,
): boolean {
  const runners = members.filter(
    ({ presence, node }) => presence === 'joined' && node !== lost.node,
  );
  const canRun = ({ runners: named }: FenceDevice): boolean =>
    runners.some(({ node }) => named === undefined || named.includes(node));
  const levels = levelsFor(config.fencing ?? noFencing, lost.node);
  return levels.some((level) => level.length > 0 && level.every(canRun));
}
