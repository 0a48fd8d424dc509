import { apt } from '../../model/package-manager/apt.ts';
import { managerOf } from '../../model/package-manager/managers.ts';
import type { PackageManager, Repository } from '../../model/package-manager/package-manager.ts';
import { packageOf, rivalOf } from '../../model/readiness/packages.ts';
import { counted, listText } from '../../model/reason-text.ts';
import type { HostFacts } from './host-facts.ts';
import type { Likeness } from './origin/origin.ts';
import { mustInstall, type PackageSource } from './package-source.ts';
import { programPrefix } from './probe-script.ts';

/**
 * Which packages of services are installed. `known`: those of well-known programs and units. `all`: for other units also
 * the package of the same name.
 */
export type ServiceChoice = 'none' | 'known' | 'all';

/** What is installed on one host, in this order. Packages have Debian's names. */
export interface InstallationPlan {
  readonly manager: PackageManager;
  /** To be added to the host. */
  readonly repository: Repository | undefined;
  readonly holdfast: PackageSource | undefined;
  /** Packages with resource agents. */
  readonly agents: readonly string[];
  readonly services: readonly string[];
  /** Debian starts a service with its installation, and the cluster must do that. */
  readonly unitsToDisable: readonly string[];
  /** The missing things of the host that these packages bring. */
  readonly brought: readonly string[];
  /** It is made like a server that runs the services already. */
  readonly likeness?: Likeness | undefined;
}

export function planInstallation(
  facts: HostFacts,
  source: PackageSource | undefined,
  choice: ServiceChoice,
  likeness?: Likeness,
): InstallationPlan {
  const manager = managerOf(facts.distribution);
  const holdfast = mustInstall(facts, source) ? source : undefined;
  const comesWithHoldfast = holdfast !== undefined && holdfast.kind !== 'tarball';
  const isWanted = (thing: string): boolean =>
    choice === 'none'
      ? comesWithHoldfast && isForAgents(thing)
      : packagesOf(thing, facts.distribution, choice === 'all').length > 0;
  const { units = [], unpackaged = [] } = likeness ?? {};
  const copied = units.map(({ thing }) => thing);
  const others = facts.missing.filter((it) => !copied.includes(it) && !unpackaged.includes(it));
  const brought = manager === undefined ? [] : others.filter(isWanted);
  const packages = (things: readonly string[]): readonly string[] => [
    ...new Set(things.flatMap((thing) => packagesOf(thing, facts.distribution, true))),
  ];
  const isKnown = (it: Repository): boolean =>
    it.url === facts.repository?.url && it.key === facts.repository.key;
  return {
    manager: manager ?? apt,
    repository: source?.kind === 'repository' && !isKnown(source) ? source : undefined,
    holdfast,
    agents: packages(brought.filter(isForAgents)),
    services: packages(brought.filter((thing) => !isForAgents(thing))),
    // Other distributions do not start what they install.
    unitsToDisable: manager === apt ? brought.flatMap(unitOf) : [],
    brought: [...brought, ...copied],
    likeness,
  };
}

/** The steps of a plan, for a dry run. */
export function installationSteps(plan: InstallationPlan): readonly string[] {
  const { manager, repository, holdfast, agents, services, likeness } = plan;
  return [
    ...(likeness?.accounts.length ? [`add ${accountsText(likeness)}`] : []),
    ...(likeness?.packages.length ? [`install ${packagesText(likeness)}`] : []),
    ...(repository === undefined ? [] : [`add the repository ${repository.url}`]),
    ...(holdfast === undefined ? [] : [`install ${sourceName(holdfast)}`]),
    ...[agents, services]
      .filter((packages) => packages.length > 0)
      .map((packages) => `install ${packages.map(manager.nameOf).join(', ')}`),
  ];
}

export function accountsText({ accounts, origin }: Pick<Likeness, 'accounts' | 'origin'>): string {
  return `${listText([...new Set(accounts.map(({ name }) => name))])} with the ids of ${origin}`;
}

export function packagesText({ packages, origin }: Likeness): string {
  return `${counted(packages.length, 'package', 'packages')} of ${origin} (${packages.join(' ')})`;
}

export function sourceName({ version }: PackageSource): string {
  return version === undefined ? 'holdfast' : `holdfast ${version}`;
}

/** Whether a thing is needed by an agent itself, and not by the service that it runs. */
function isForAgents(thing: string): boolean {
  return thing.startsWith('ocf:heartbeat:');
}

function unitOf(thing: string): readonly string[] {
  if (thing.startsWith('systemd:')) return [thing.slice('systemd:'.length)];
  const rival = thing.startsWith(programPrefix) && rivalOf(thing.slice(programPrefix.length));
  return rival ? [rival] : [];
}

/** The packages that bring a missing agent, unit or program; none if that is not known. */
export function packagesOf(
  thing: string,
  { id, version }: HostFacts['distribution'],
  mayGuess: boolean,
): readonly string[] {
  if (thing.startsWith('ocf:heartbeat:')) {
    // Ubuntu has split it, and has no package of the former name since 24.04.
    const isSplit = id === 'ubuntu' && Number.parseInt(version, 10) >= 24;
    return isSplit ? ['resource-agents-base', 'resource-agents-extra'] : ['resource-agents'];
  }
  if (thing.startsWith('check:')) return ['monitoring-plugins'];
  if (thing.startsWith('fence_')) return ['fence-agents'];
  const [, kind, name = ''] = /^(program|systemd):(.*)$/.exec(thing) ?? [];
  const known = packageOf(name);
  if (known !== undefined) return [known];
  return kind === 'systemd' && mayGuess ? [name.replace(/(?:@.*)?(?:\.service)?$/, '')] : [];
}
