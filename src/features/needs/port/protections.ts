import type { PortAround } from '../../../daemon/port.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { kindOf, unitOf } from '../../../model/kinds/kinds.ts';
import { mustRunOnce } from '../../../model/lease/outlasting.ts';
import type { UnmetNeed } from '../../../model/readiness/host-needs.ts';
import { excludedOn, type NodeFacts } from '../../../model/readiness/node-needs.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';

interface Protection extends Pick<UnmetNeed, 'grade' | 'fix'> {
  readonly trial: 'freezer' | 'guard' | 'commands' | 'signals' | 'announcements' | 'refusals';
  readonly concerns: (primitive: PrimitiveConfig, config: ClusterConfig) => boolean;
  /** What happens without it, as a clause. */
  readonly effect: string;
}

const hardening =
  'remove what restricts holdfast, such as a drop-in that `systemctl cat holdfast` shows, then run: systemctl restart holdfast';

function isExclusive({ id, agent }: PrimitiveConfig, config: ClusterConfig): boolean {
  return !kindOf(agent).isInstant && mustRunOnce(config, id);
}

const protections: readonly Protection[] = [
  {
    trial: 'freezer',
    concerns: isExclusive,
    grade: 'risk',
    effect: 'a network cut stops services that would otherwise be paused',
    fix: hardening,
  },
  {
    trial: 'guard',
    concerns: isExclusive,
    grade: 'risk',
    effect: 'if holdfast crashes here, a service may run on two nodes',
    fix: hardening,
  },
  {
    trial: 'commands',
    concerns: ({ agent }) => kindOf(agent).callsStandIns === true,
    grade: 'risk',
    effect:
      'resource agents cannot set promotion scores, and units that they start may outlive the lease',
    fix: 'install holdfast again, or let this host run the programs in /usr/lib/holdfast',
  },
  {
    trial: 'signals',
    concerns: ({ agent }) => kindOf(agent).callsStandIns === true,
    grade: 'risk',
    effect: 'a service that starts through su cannot be stopped by force',
    fix: hardening,
  },
  {
    trial: 'announcements',
    concerns: ({ agent }) => kindOf(agent).setsAddresses === true,
    grade: 'risk',
    effect: 'the neighbours do not learn that a floating address has moved here',
    fix: hardening,
  },
  {
    trial: 'refusals',
    concerns: isExclusive,
    grade: 'note',
    effect:
      'a paused service still accepts connections at the addresses of its node, and a load balancer may keep choosing it',
    fix: 'install the package nftables, and allow holdfast to change its rules',
  },
];

/** The protections against two owners that do not work on this host. Some trials end only after this call. */
export function unmetProtections(
  { state, resources, trials }: PortAround,
  config: ClusterConfig,
  facts: NodeFacts,
): readonly UnmetNeed[] {
  if (state().disarmed !== undefined) return [];
  const primitives = config.resources.flatMap(primitivesOf);
  const ofHost = protections.flatMap(({ trial, concerns, grade, effect, fix }) => {
    if (!primitives.some((it) => concerns(it, config))) return [];
    const failure = trials[trial].failure();
    if (failure === undefined) return [];
    const excluded = excludedOn(config, facts);
    const ids = primitives.flatMap((it) =>
      concerns(it, config) && !excluded.has(it.id) ? it.id : [],
    );
    return ids.length === 0 ? [] : { resources: ids, text: `${failure}, so ${effect}`, fix, grade };
  });
  const ofUnits = primitives.flatMap(({ id, agent }): readonly UnmetNeed[] => {
    const unit = unitOf(agent);
    const finding = unit === undefined ? undefined : resources.units.whyUnprotected(unit);
    return finding === undefined ? [] : [{ ...finding, resources: [id], grade: 'risk' }];
  });
  return [...ofHost, ...ofUnits];
}
