import type { ClusterConfig } from '../../model/config.ts';
import { writeConfig } from '../../model/config-file/write-config.ts';
import type { DataFacts } from '../../model/local-data/data-facts.ts';
import { withoutRevision } from '../../model/package-manager/package-manager.ts';
import {
  isAllStateless,
  plannedFacts,
  type Survival,
  survivalOf,
} from '../../model/quorum/survival.ts';
import { survivalByRules } from '../../model/quorum/without-failover.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { LocalLink } from '../local-types.ts';
import type { SshOptions } from '../ssh/ssh-session.ts';
import { chooseLinks, type WantedLink } from './choose-links.ts';
import { type ClusterSide, RemoteCluster } from './cluster-side.ts';
import type { Fault } from './fault.ts';
import { floatingFaults } from './floating-addresses.ts';
import type { HostFacts } from './host-facts.ts';
import { HostWork, type Progress, until } from './host-work.ts';
import { type InstallationPlan, installationSteps, planInstallation } from './installation-plan.ts';
import { findOrigin, type Origin } from './origin/origin.ts';
import { takeOver } from './origin/take-over.ts';
import { type PackageSource, sourceFor } from './package-source.ts';
import { preflight, type SurveyedHost, stateAside } from './preflight.ts';
import { neededBy, type ProbeQuestion } from './probe-script.ts';
import { reachesOf, reachFaults } from './reach-probe.ts';
import { type OpenHost, openHosts, surveyHost, type WantedHost } from './survey.ts';
import { tryReaches } from './try-reaches.ts';

export interface CreateOptions {
  readonly cluster: string;
  readonly hosts: readonly WantedHost[];
  /** The wanted cluster: its text and the parsed configuration. */
  readonly config: {
    readonly text: string;
    readonly parsed: ClusterConfig;
    /**
     * The configuration is from a file, and is applied when all nodes are members. Otherwise it is the initial
     * configuration.
     */
    readonly isWritten: boolean;
    /** Ids of its settings that are from flags, and not from the file. */
    readonly byFlags: readonly string[];
  };
  /** Undefined: the hosts have it, or its repository. */
  readonly package: PackageSource | undefined;
  /** Missing packages of the configured services are installed as well. */
  readonly installs?: boolean;
  /** The networks to use; none: those that the hosts share. */
  readonly links: readonly WantedLink[];
  readonly port: number;
  readonly ssh: SshOptions;
  /** The cluster only watches another manager, which keeps running with its floating addresses. */
  readonly watching?:
    | {
        readonly manager: string;
        readonly units: readonly string[];
        readonly addresses: ReadonlySet<string>;
      }
    | undefined;
  readonly dryRun: boolean;
  /** Called once everything is known, before the first change. */
  readonly onPlan: (plan: CreatePlan) => void;
  readonly say: (progress: Progress) => void;
  /** Gets what the nodes of a new cluster with volumes have found out about its data. */
  readonly onData?: (facts: DataFacts) => void;
  /** Called last, when the cluster runs. `run` carries out a command on one of its nodes, and throws if that fails. */
  readonly decide?:
    | ((facts: DataFacts, run: (command: string) => Promise<unknown>) => Promise<void>)
    | undefined;
}

/** The planned steps, host by host. */
export interface CreatePlan {
  readonly networks: readonly WantedLink[];
  readonly hosts: readonly PlannedHost[];
  readonly warnings: readonly Fault[];
}

export interface PlannedHost {
  readonly host: string;
  readonly node: string;
  readonly links: readonly LocalLink[];
  /** Descriptions of the steps; empty: nothing had to be done. */
  readonly steps: readonly string[];
}

export interface CreateReport {
  readonly cluster: string;
  /**
   * `unfit`: faults, and nothing was changed. `planned`: a dry run. `incomplete`: some hosts failed and are clean again; the
   * others are whole.
   */
  readonly outcome: 'unfit' | 'planned' | 'done' | 'incomplete';
  readonly changed: boolean;
  readonly faults: readonly Fault[];
  readonly networks: readonly WantedLink[];
  readonly hosts: readonly (PlannedHost & { readonly failure: string | undefined })[];
  /** Why the configuration could not be applied, where the nodes are there. */
  readonly configFailure: string | undefined;
  /** The failures that the cluster survives, or would survive; absent if unknown. */
  readonly survival?: Survival;
}

/** Makes hosts the nodes of one cluster, over SSH. Whatever is done already stays; the second time nothing changes. */
export async function createCluster(options: CreateOptions): Promise<CreateReport> {
  const { open, faults: unreached } = await openHosts(options.hosts, options.ssh);
  try {
    const looked = await look(open, options);
    const inOrder = options.hosts.map(({ target }) => target.host);
    const faults = [...unreached, ...looked.faults].toSorted(
      (a, b) => inOrder.indexOf(a.host) - inOrder.indexOf(b.host),
    );
    const { networks } = looked;
    const hosts = looked.surveyed.map((host) => planned(host, looked, options));
    const none = { cluster: options.cluster, changed: false, faults, networks } as const;
    const untouched = hosts.map((host) => ({ ...host, failure: undefined }));
    if (faults.some(({ severity }) => severity === 'fault')) {
      return { ...none, outcome: 'unfit', hosts: untouched, configFailure: undefined };
    }
    options.onPlan({ networks, hosts, warnings: faults });
    if (options.dryRun) {
      const changed = hosts.some(({ steps }) => steps.length > 0);
      const survival = survivalOn(hosts, options, undefined);
      const planned = { changed, outcome: 'planned', hosts: untouched, survival } as const;
      return { ...none, ...planned, configFailure: undefined };
    }
    const work = looked.surveyed.map((about) => workOn(about, open, options));
    const { configChanged, configFailure, voters, dataFacts } = await build(work, looked, options);
    if (dataFacts !== undefined) options.onData?.(dataFacts);
    const isWhole = configFailure === undefined && work.every(({ failure }) => !failure);
    return {
      ...none,
      outcome: isWhole ? 'done' : 'incomplete',
      changed: configChanged || work.some(({ steps }) => steps.length > 0),
      hosts: hosts.map((host, i) => ({
        ...host,
        steps: work[i]?.steps ?? [],
        failure: work[i]?.failure,
      })),
      configFailure,
      ...(isWhole ? { survival: survivalOn(hosts, options, voters, dataFacts) } : {}),
    };
  } finally {
    for (const { remote } of open) remote.close();
  }
}

/** The first host begins the cluster, so of two it has the vote. */
function survivalOn(
  hosts: readonly PlannedHost[],
  { config, watching }: CreateOptions,
  voters: readonly string[] | undefined,
  dataFacts?: DataFacts,
): Survival {
  const nodes = hosts.map(({ node }) => node);
  const facts = plannedFacts(config.parsed, nodes, voters ?? nodes.slice(0, 1));
  // The takeover needs a choice for all resources.
  const survival = survivalOf(facts, watching && Number.POSITIVE_INFINITY);
  return survivalByRules(
    survival,
    config.parsed,
    nodes.map((node) => ({ node })),
    Date.now(),
    [],
    dataFacts,
  );
}

interface Looked {
  readonly surveyed: readonly SurveyedHost[];
  readonly networks: readonly WantedLink[];
  readonly faults: readonly Fault[];
  readonly origin: Origin | undefined;
}

/** All that can be known before anything is changed. */
async function look(open: readonly OpenHost[], options: CreateOptions): Promise<Looked> {
  const surveys = await Promise.all(
    open.map(async (host) => {
      const others = open.filter((other) => other !== host).map(({ node }) => node);
      const { facts, clock } = await surveyHost(host, probeQuestion(host.node, others, options));
      return { ...host, facts: withoutWatched(facts, options), clock };
    }),
  );
  const facts = new Map(surveys.map(({ host, facts: it }) => [host, it]));
  const chosen = chooseLinks(facts, options.links, options.port);
  const surveyed = surveys.map(({ host, node, facts: it, clock }) => ({
    host,
    node,
    facts: it,
    clock,
    links: chosen.links.get(host) ?? [],
  }));
  const reaches = reachesOf(surveyed);
  const reached = reachFaults(reaches, await tryReaches(open, surveyed, reaches));
  const { cluster, port, installs, watching, config } = options;
  const origin = installs && !watching ? await findOrigin(surveys, config.parsed) : undefined;
  const known = preflight(surveyed, {
    cluster,
    port,
    planFor: (about) => installationOn(about, { surveyed, origin }, options),
    isStateless: isAllStateless(options.config.parsed),
  });
  return {
    surveyed,
    origin,
    networks: chosen.networks,
    faults: [
      ...known,
      ...chosen.faults,
      ...reached,
      ...floatingFaults(options.config.parsed, surveyed),
      ...(origin?.faults ?? []),
    ],
  };
}

/** The watched manager is no leftover, and its floating addresses do not belong to the host. */
function withoutWatched(facts: HostFacts, { watching }: CreateOptions): HostFacts {
  if (watching === undefined) return facts;
  return {
    ...facts,
    otherStacks: facts.otherStacks.filter((unit) => !watching.units.includes(unit)),
    addresses: facts.addresses.filter(({ address }) => !watching.addresses.has(address)),
  };
}

/** Agents and programs that the configuration needs are looked for on every host but a witness. */
function probeQuestion(
  node: string,
  names: readonly string[],
  options: CreateOptions,
): ProbeQuestion {
  const { parsed } = options.config;
  const isWitness = parsed.nodes[node]?.role === 'witness';
  const needed = isWitness ? neededBy([], {}) : neededBy(allPrimitives(parsed), parsed);
  return { names, port: options.port, ...needed };
}

function planned(
  { host, node, links, facts }: SurveyedHost,
  looked: Looked,
  options: CreateOptions,
): PlannedHost {
  const hosts = looked.surveyed;
  const steps = [...installationSteps(installationOn(facts, looked, options))];
  if (facts.member === undefined) {
    const isBegun = hosts.some(({ facts: it }) => it.member !== undefined);
    const isFirst = hosts[0]?.host === host;
    steps.push(!isBegun && isFirst ? 'create the cluster' : 'join');
  } else if (!facts.isActive) {
    steps.push('start');
  }
  return { host, node, links, steps };
}

/** A run that continues an earlier one installs the same version, also if the repository has a newer one by now. */
function installationOn(
  facts: HostFacts,
  { surveyed: hosts, origin }: Pick<Looked, 'surveyed' | 'origin'>,
  options: CreateOptions,
): InstallationPlan {
  const running = hosts.find((host) => host.facts.member !== undefined)?.facts.installed;
  const source = sourceFor(facts, options.package, running && withoutRevision(running));
  const likeness = origin?.followers.get(hosts.find((it) => it.facts === facts)?.host ?? '');
  return planInstallation(facts, source, options.installs === true ? 'all' : 'none', likeness);
}

function workOn(
  { host, node, links, facts }: SurveyedHost,
  open: readonly OpenHost[],
  { say }: CreateOptions,
): HostWork {
  const found = open.find((it) => it.host === host);
  if (found === undefined) throw new Error(`${host} was surveyed and is not open`);
  return new HostWork({ remote: found.remote, node, links, facts, say });
}

interface Built {
  readonly configChanged: boolean;
  readonly configFailure: string | undefined;
  /** Nodes that vote, once there is a cluster. */
  readonly voters?: readonly string[];
  /** Only of a cluster with volumes, whose data the file alone would call local. */
  readonly dataFacts?: DataFacts;
}

async function build(
  work: readonly HostWork[],
  looked: Looked,
  options: CreateOptions,
): Promise<Built> {
  const attempt = async (host: HostWork, step: () => Promise<void>): Promise<boolean> => {
    if (host.failure !== undefined) return false;
    try {
      await step();
      return true;
    } catch (error) {
      await host.abandon(error, cluster);
      return false;
    }
  };
  let cluster: ClusterSide | undefined;
  await Promise.all(
    work.map((host) =>
      attempt(host, async () => {
        const plan = installationOn(host.facts, looked, options);
        await host.follow(plan);
        await host.installHoldfast(plan);
        await host.installServices(plan);
        if (host.facts.member !== undefined && !host.facts.isActive) await host.start();
      }),
    ),
  );
  const first = await firstNode(work, attempt, options);
  if (first === undefined) return { configChanged: false, configFailure: 'there is no cluster' };
  const side = new RemoteCluster(first.remote);
  cluster = side;
  await removeGhosts(work, side);
  await Promise.all(
    work.map((host) =>
      attempt(host, async () => {
        const { member } = host.facts;
        if (host !== first && member === undefined) await host.join(side);
        if (member !== undefined && !(await isKnown(member.node, side))) throw removed(member.node);
        await host.verify(side);
      }),
    ),
  );
  const result = await applied(side, work, looked.origin, options);
  await Promise.all(work.map((host) => host.cleanUp()));
  return result;
}

async function isKnown(node: string, side: ClusterSide): Promise<boolean> {
  return (await side.status()).facts.members.some((member) => member.node === node);
}

function removed(node: string): Error {
  return new Error(
    `it was ${node} of this cluster, and was removed from it (fix: ${stateAside(node)})`,
  );
}

/** One that is a node already, else the first host on which a cluster can be begun. */
async function firstNode(
  work: readonly HostWork[],
  attempt: (host: HostWork, step: () => Promise<void>) => Promise<boolean>,
  { cluster, config, watching }: CreateOptions,
): Promise<HostWork | undefined> {
  const members = work.filter(({ facts, failure }) => facts.member !== undefined && !failure);
  for (const member of members) {
    const side = new RemoteCluster(member.remote);
    if (await attempt(member, () => member.answers(side))) return member;
  }
  if (members.length > 0) return undefined;
  // Resources are created when all nodes have joined, so that none starts on the first node only to be moved.
  const { name, options, nodes, fencing } = config.parsed;
  const initial = writeConfig({ name, options, nodes, fencing, resources: [], rules: [] });
  for (const host of work) {
    const side = new RemoteCluster(host.remote);
    const begun = await attempt(host, async () => {
      await host.begin(cluster, initial, watching?.manager);
      await host.answers(side);
    });
    if (begun) return host;
  }
  return undefined;
}

/** Names that a former attempt made known and whose hosts have nothing of it: lost with a connection, or reinstalled. */
async function removeGhosts(work: readonly HostWork[], side: ClusterSide): Promise<void> {
  const { facts } = await side.status();
  const bare = work.filter((host) => host.facts.member === undefined && !host.failure);
  for (const { node, presence } of facts.members) {
    const isGhost = presence !== 'joined' && presence !== 'lost';
    if (isGhost && bare.some((host) => host.node === node)) await side.removeNode(node);
  }
}

async function applied(
  side: RemoteCluster,
  work: readonly HostWork[],
  origin: Origin | undefined,
  { config, say, decide }: CreateOptions,
): Promise<Built> {
  const unwanted = work.filter(({ failure }) => failure !== undefined);
  try {
    const wanted = votersOf(work, config.parsed);
    let voters: readonly string[] = [];
    await until(`fewer than ${wanted} nodes vote`, 30_000, async () => {
      voters = (await side.status()).raft.voters;
      return voters.length >= wanted;
    });
    if (origin !== undefined) await takeOver(origin, side, work, config, say);
    const isNeeded = config.isWritten && (await side.differs(config.text));
    if (isNeeded) {
      say({ host: side.host, state: 'doing', text: 'applying the configuration' });
      // The cluster is complete also if a service still needs work, such as its data.
      const trouble = await side.apply(config.text, (line) =>
        say({ host: side.host, state: 'doing', text: line }),
      );
      const text = `applied the configuration${trouble === undefined ? '' : `; ${trouble}`}`;
      say({ host: side.host, state: 'done', text });
    }
    await side.setByCommand(config.byFlags);
    const { facts } = await side.status();
    await decide?.(facts, (command) => side.run(command));
    const built = { configFailure: undefined, voters, ...(facts.volumes && { dataFacts: facts }) };
    return { ...built, configChanged: isNeeded || origin !== undefined };
  } catch (error) {
    const words = error instanceof Error ? error.message : String(error);
    const also = unwanted.length > 0 ? ' (hosts are missing)' : '';
    say({ host: side.host, state: 'failed', text: `the configuration: ${words}` });
    return { configChanged: false, configFailure: `${words}${also}` };
  }
}

/** An odd number of those that may vote. */
function votersOf(work: readonly HostWork[], { nodes }: ClusterConfig): number {
  const able = work.filter(({ failure, node }) => !failure && nodes[node]?.role !== 'learner');
  return Math.min(able.length % 2 === 1 ? able.length : Math.max(1, able.length - 1), 7);
}
