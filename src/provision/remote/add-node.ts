import { needsGoneWord } from '../../api/gone-partner.ts';
import { isVoteAwaited } from '../../api/redundancy.ts';
import type { StatusReport } from '../../api/requests.ts';
import { nodeId } from '../../model/ids.ts';
import { networkOf } from '../../model/network/networks.ts';
import { managerOf } from '../../model/package-manager/managers.ts';
import { isAllStateless } from '../../model/quorum/survival.ts';
import { needsOn } from '../../model/readiness/node-needs.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { MemberStatus } from '../../model/status.ts';
import { quoted } from '../../model/text/shell-words.ts';
import type { LocalLink } from '../local-types.ts';
import type { SshOptions } from '../ssh/ssh-session.ts';
import type { ClusterSide } from './cluster-side.ts';
import type { Fault } from './fault.ts';
import type { HostFacts } from './host-facts.ts';
import { HostWork, type Progress, until } from './host-work.ts';
import {
  accountsText,
  type InstallationPlan,
  installationSteps,
  planInstallation,
  type ServiceChoice,
} from './installation-plan.ts';
import { memberFaults, unknownNodeFaults } from './member-faults.ts';
import { type PackageSource, sourceFor } from './package-source.ts';
import { preflight, type SurveyedHost } from './preflight.ts';
import { neededBy } from './probe-script.ts';
import { firewallFix } from './reach-probe.ts';
import { RemoteCommandError } from './remote-host.ts';
import { type OpenHost, openHosts, surveyHost, type WantedHost } from './survey.ts';
import { type VolumeAccounts, volumeAccounts } from './volume-accounts.ts';

/** Longest wait until a new node votes, if the cluster needs that to survive a failure. */
const VOTE_MS = 30_000;

export interface AddOptions {
  readonly cluster: ClusterSide;
  readonly host: WantedHost;
  /** Undefined: the repository of the cluster, if it has one. */
  readonly package: PackageSource | undefined;
  /** Makes a package of the one that the asked node has installed, for a host that has no other source. */
  readonly ownPackage?: (() => Promise<PackageSource | undefined>) | undefined;
  readonly ssh: SshOptions;
  readonly dryRun: boolean;
  /** With `known`, which is the default, the host also joins if they cannot be installed. */
  readonly installs: ServiceChoice;
  /** A member whose place it takes, under the same name unless the host was given one; it must not be at work. */
  readonly replaces: string | undefined;
  /** Rejects unless a person confirms that the replaced node is gone for good. */
  readonly confirmGone: (status: StatusReport, node: string) => Promise<void>;
  readonly say: (progress: Progress) => void;
}

export interface AddReport {
  readonly outcome: 'unfit' | 'planned' | 'done' | 'incomplete';
  readonly changed: boolean;
  readonly node: string;
  readonly links: readonly LocalLink[];
  readonly steps: readonly string[];
  readonly faults: readonly Fault[];
  readonly failure: string | undefined;
}

/** Makes one more host a node of a running cluster. Faults stop it before anything is changed. */
export async function addNode(options: AddOptions): Promise<AddReport> {
  const status = await options.cluster.status();
  const { open, faults: unreached } = await openHosts([options.host], options.ssh);
  const [host] = open;
  const none = { changed: false, node: '', links: [], steps: [], failure: undefined } as const;
  if (host === undefined) return { ...none, outcome: 'unfit', faults: unreached };
  try {
    const { surveyed, plan, faults, owners } = await look(host, status, options);
    const { node, links, facts } = surveyed;
    if (faults.some(({ severity }) => severity === 'fault')) {
      return { ...none, outcome: 'unfit', node, links, faults };
    }
    const mustJoin = facts.member === undefined;
    const steps = [
      ...(owners?.accounts.length ? [`add ${accountsText(owners)}`] : []),
      ...installationSteps(plan),
      ...(mustJoin ? ['join'] : facts.isActive ? [] : ['start']),
    ];
    if (options.dryRun) {
      return { ...none, outcome: 'planned', changed: steps.length > 0, node, links, steps, faults };
    }
    const gone = mustJoin ? goneNode(status, options) : undefined;
    if (gone !== undefined) await options.confirmGone(status, gone);
    const work = new HostWork({ remote: host.remote, node, links, facts, say: options.say });
    const warnings = await build(work, { plan, owners }, status, options);
    const { failure } = work;
    const outcome = failure === undefined ? 'done' : 'incomplete';
    return {
      outcome,
      changed: work.steps.length > 0,
      node,
      links,
      steps: work.steps,
      faults: [...faults, ...warnings],
      failure,
    };
  } finally {
    host.remote.close();
  }
}

/** The replaced node, if the cluster cannot remove it by itself. */
function goneNode(status: StatusReport, { replaces }: AddOptions): string | undefined {
  return replaces !== undefined && needsGoneWord(status, replaces) ? replaces : undefined;
}

/** Returns warnings. */
async function build(
  work: HostWork,
  { plan, owners }: Pick<Look, 'plan' | 'owners'>,
  status: StatusReport,
  options: AddOptions,
): Promise<readonly Fault[]> {
  const { cluster } = options;
  const warnings: Fault[] = [];
  try {
    if (owners !== undefined) await work.addAccounts(owners);
    await work.installHoldfast(plan);
    await work.installServices(plan).catch((error: unknown) => {
      // A node without a service still votes, and `status` names what it lacks.
      if (options.installs === 'all' || !(error instanceof RemoteCommandError)) throw error;
      const fix = plan.manager.hint(...plan.agents, ...plan.services);
      const { host } = work.remote;
      warnings.push({ host, severity: 'warning', topic: 'agent', text: error.message, fix });
    });
    if (work.facts.member === undefined) {
      const { replaces } = options;
      const gone = goneNode(status, options);
      if (gone !== undefined) await cluster.removeNode(gone, true);
      if (replaces !== undefined && replaces !== work.node) {
        await cluster.renameNode(replaces, work.node);
      }
      // Settings that a former attempt, or the replaced host, left under this name or its former one.
      for (const { node } of status.facts.members) {
        if (node !== gone && (node === work.node || node === replaces))
          await cluster.removeNode(node);
      }
      await cluster.ensureAuthority();
      await work.join(cluster);
    } else if (!work.facts.isActive) await work.start();
    await work.verify(cluster);
    // The host is a member also if its vote is late; `status` then reports that.
    const hasVote = async (): Promise<boolean> => !isVoteAwaited(await cluster.status());
    await until('it has no vote', VOTE_MS, hasVote).catch(() => {});
    await work.cleanUp();
  } catch (error) {
    await work.abandon(error, cluster);
  }
  return warnings;
}

interface Look {
  readonly surveyed: SurveyedHost;
  readonly plan: InstallationPlan;
  readonly faults: readonly Fault[];
  readonly owners?: VolumeAccounts | undefined;
}

async function look(open: OpenHost, status: StatusReport, options: AddOptions): Promise<Look> {
  const { replaces } = options;
  const host = { ...open, node: options.host.node ?? replaces ?? open.node };
  const members = status.facts.members.filter(
    ({ node }) => node !== host.node && node !== replaces,
  );
  const port = status.facts.members[0]?.addresses[0]?.port ?? 0;
  const question = { names: [], port, ...(await neededOn(replaces ?? host.node, options.cluster)) };
  const { facts, clock } = await surveyHost(host, question);
  const { links, faults } = linksTo(host.host, facts, members);
  const surveyed = { host: host.host, node: host.node, facts, clock, links };
  const { cluster } = status;
  const misnamed = unknownNodeFaults(surveyed, status, replaces);
  // The other checks take long: they make a package, and wait for the silent node.
  if (misnamed.some(({ severity }) => severity === 'fault')) {
    return { surveyed, plan: planInstallation(facts, undefined, 'none'), faults: misnamed };
  }
  const plan = planInstallation(facts, await sourceOn(facts, status, options), options.installs);
  const others = { hasOthers: true, watched: status.facts.disarmed?.manager };
  const known = preflight([surveyed], {
    cluster,
    port,
    planFor: () => plan,
    isStateless: isAllStateless(status),
    ...others,
  });
  const more = memberFaults(surveyed, status, replaces);
  const reached = facts.member === undefined ? await unreachable(host, members) : [];
  const owners = await volumeAccounts(host.remote, options.cluster, status, replaces ?? host.node);
  const all = [...misnamed, ...known, ...faults, ...more, ...reached, ...(owners?.faults ?? [])];
  return { surveyed, plan, owners, faults: all };
}

/** Without flags, a new node gets the repository and the version of the node that is asked, or else its package. */
async function sourceOn(
  facts: HostFacts,
  { self, facts: { members } }: StatusReport,
  options: AddOptions,
): Promise<PackageSource | undefined> {
  const version = members.find(({ node }) => node === self)?.version;
  if (options.package !== undefined) return sourceFor(facts, options.package, version);
  const isServed = managerOf(facts.distribution) !== undefined;
  // The host may have a mirror of its own.
  const repository = isServed
    ? (facts.repository ?? (await options.cluster.repository()))
    : undefined;
  if (repository !== undefined) return { kind: 'repository', ...repository, version };
  const takesDeb = managerOf(facts.distribution)?.format === 'deb';
  return takesDeb && facts.installed === undefined ? options.ownPackage?.() : undefined;
}

/** The agents and programs of the resources that may run on a node. */
async function neededOn(name: string, cluster: ClusterSide): Promise<ReturnType<typeof neededBy>> {
  const config = await cluster.config();
  if (config === undefined || config.nodes[name]?.role === 'witness') return neededBy([], {});
  const facts = { node: nodeId(name), attributes: {}, listening: [], wallMs: Date.now() };
  const possible = new Set(needsOn(config, facts).map(({ resource }) => resource));
  return neededBy(
    allPrimitives(config).filter(({ id }) => possible.has(id)),
    config,
  );
}

/** The new node's own address on each path of the cluster: the one in whose network the others have theirs. */
function linksTo(
  host: string,
  facts: HostFacts,
  members: readonly MemberStatus[],
): { readonly links: readonly LocalLink[]; readonly faults: readonly Fault[] } {
  const links: LocalLink[] = [];
  const faults: Fault[] = [];
  const paths = new Map(members.flatMap(({ addresses }) => addresses.map((it) => [it.link, it])));
  for (const [link, { host: theirs, port }] of paths) {
    const own = facts.addresses.find(
      ({ address, prefix }) =>
        address.includes(':') === theirs.includes(':') &&
        networkOf(address, prefix) === networkOf(theirs, prefix),
    );
    if (own !== undefined) {
      links.push({ link, host: own.address, port });
      continue;
    }
    const text = `has no address in the network of ${link}, where others have ${theirs}`;
    faults.push({ host, severity: 'fault', topic: 'address', text, fix: 'give it one' });
  }
  return { links, faults };
}

/** Members that cannot be reached from there; their agents listen. */
export async function unreachable(
  { host, remote }: OpenHost,
  members: readonly MemberStatus[],
): Promise<readonly Fault[]> {
  const tried = members
    .filter(({ presence }) => presence === 'joined')
    .flatMap(({ node, addresses }) => addresses.map((address) => ({ node, ...address })));
  const faults = await Promise.all(
    tried.map(async ({ node, link, host: address, port }): Promise<readonly Fault[]> => {
      // The time counts from the attempt: a slow host may need as long to start bash.
      const attempt = `(sleep 3; kill $$) >/dev/null & exec 3<>/dev/tcp/${address}/${port}; code=$?; kill $!; exit $code`;
      const { exitCode } = await remote.read(`bash -c ${quoted(attempt)} 2>/dev/null`);
      if (exitCode === 0) return [];
      const text = `does not reach TCP port ${port} of ${node} on ${link} (${address})`;
      const fix = `look at the cable and the routes, or ${firewallFix(port, node)}`;
      return [{ host, severity: 'fault', topic: 'path', text, fix }];
    }),
  );
  return faults.flat();
}
