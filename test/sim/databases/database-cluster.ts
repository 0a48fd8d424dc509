import { routed } from '../../../src/api/declared/declared-route.ts';
import type { ApiRequest } from '../../../src/api/requests.ts';
import { assert } from '../../../src/base/assert.ts';
import { canonicalJson } from '../../../src/base/canonical-json.ts';
import { isSameData } from '../../../src/base/same-data.ts';
import { lastTerm } from '../../../src/features/postgresql/model/replicas/lineage.ts';
import {
  emptySet,
  type ReplicaSet,
} from '../../../src/features/postgresql/model/replicas/replica-set.ts';
import type { Values } from '../../../src/model/arguments/argument.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { instanceId, type NodeId, resourceId } from '../../../src/model/ids.ts';
import { LogChecker } from '../checkers/log-checker.ts';
import { reportsOf, unsettled } from '../checkers/recovery-checker.ts';
import { emptyImage } from '../disk-image.ts';
import { addressesOf, type Host } from '../host.ts';
import { Observer } from '../observer.ts';
import { realMachines } from '../real-machines.ts';
import { createdCluster, firstVoters, hostNames, linkNames, protect } from '../sample-cluster.ts';
import { Simulation, type SimulationOptions } from '../simulation.ts';
import { Story } from '../story.ts';
import { newestState } from '../updates/update-checker.ts';
import { declarations } from '../users/commands.ts';
import { CopyHost, SERVER } from './copy-host.ts';
import type { Replication } from './replication.ts';

/** The parts of the configuration file that tests change. */
export interface DatabaseFile {
  withoutReplica: 'continue' | 'wait';
  settings: Record<string, string>;
  maintenance: boolean;
  standby: readonly NodeId[];
  patience?: string;
  witness?: NodeId | undefined;
  /** A rule prefers this node for the primary. */
  preferred?: NodeId | undefined;
  /** The resource `app` runs beside the primary. */
  hasApp?: boolean;
}

export interface DatabaseShape
  extends Partial<
    Pick<
      SimulationOptions,
      'seed' | 'nodes' | 'machines' | 'protection' | 'driftMax' | 'trace' | 'freeze'
    >
  > {
  readonly file?: Partial<DatabaseFile>;
  /** The number of further hosts, which `add` makes nodes. */
  readonly spares?: number;
}

/** A simulated cluster with one replicated database, `pg`. */
export class DatabaseCluster {
  readonly simulation: Simulation;
  readonly replication: Replication;
  readonly log: LogChecker;
  readonly story: Story = new Story(() => this.simulation);
  readonly file: DatabaseFile;
  readonly accepted: Set<string> = new Set();
  /** The newest that any node has applied. */
  set: ReplicaSet = emptySet(resourceId(SERVER), 0);
  readonly #protection: SimulationOptions['protection'];
  readonly #names: readonly NodeId[];
  #requests = 0;
  #seen = 0;

  constructor({
    file,
    nodes = 3,
    spares = 0,
    protection = 'none',
    ...options
  }: DatabaseShape = {}) {
    this.file = {
      withoutReplica: 'continue',
      settings: {},
      maintenance: false,
      standby: [],
      ...file,
    };
    this.#protection = protection;
    this.#names = hostNames.slice(0, nodes + spares);
    const first = this.#names.slice(0, nodes);
    const image = createdCluster(first, firstVoters(first, protection), this.#config(first));
    this.log = new LogChecker(this.#names, (entry) => this.story.onCommit(entry));
    this.simulation = new Simulation({
      ...{ seed: 1, machines: realMachines, driftMax: 0.0001, trace: undefined, freeze: false },
      ...options,
      nodes: nodes + spares,
      protection,
      image: (host) => (host < nodes ? image() : emptyImage()),
      observers: [
        this.log,
        Object.assign(new Observer(), { onNodeEffect: (host: number) => this.#see(host) }),
      ],
      story: this.story.add,
    });
    for (const host of this.simulation.hosts.slice(nodes)) this.simulation.retire(host);
    this.replication = this.simulation.host(0).ports.of(CopyHost).replication;
    this.replication.tell = (text) => this.simulation.tell(text);
    this.replication.run();
  }

  /** Those of the present nodes. */
  get copies(): readonly CopyHost[] {
    return this.simulation.members
      .filter(({ id }) => id !== this.file.witness)
      .map(({ ports }) => ports.of(CopyHost));
  }

  get primary(): CopyHost | undefined {
    return this.copies.find((it) => it.isRunning && it.process?.loaded);
  }

  hostOf({ index }: CopyHost): Host {
    return this.simulation.host(index);
  }

  ownerOf(part: 'address' | 'readers'): CopyHost | undefined {
    return this.copies.find(({ index }) =>
      this.simulation.world.isActive(index, instanceId(`pg-${part}`)),
    );
  }

  send(name: string, args: Values, done?: () => void): void {
    const declaration = declarations.get(name);
    const route = declaration && routed(name, declaration, args, `user-${this.#requests}`);
    assert(route?.kind === 'request', `${name}: ${JSON.stringify(route)}`);
    this.#ask(route.request, JSON.stringify(args), done);
  }

  configure(change: Partial<DatabaseFile>): void {
    Object.assign(this.file, change);
    const state = newestState(this.simulation);
    if (state === undefined) return;
    const config = this.#config(state.members().map(({ node }) => node));
    if (canonicalJson(config) === canonicalJson(state.config ?? {})) return;
    const [by, what] = [`user-${this.#requests}`, JSON.stringify(change)];
    this.#ask(
      {
        kind: 'configure',
        config,
        source: by,
        ifVersion: state.configVersion,
        by,
        what,
        dryRun: false,
      },
      what,
    );
  }

  add(host: Host): void {
    const token = { tokenId: `token${this.#requests}`, secretHash: 'f'.repeat(64) };
    const addresses = addressesOf(host.index, linkNames);
    this.send('create-token', { ...token, lifetimeMs: 60_000 }, () =>
      this.#ask({ kind: 'admit', ...token, node: host.id, addresses, fingerprint: '' }, host.id),
    );
  }

  /** Why the database is not whole; undefined: each copy streams and is a member, and nothing is left to do. */
  lack(): string | undefined {
    const { primary, copies, set, simulation } = this;
    if (primary === undefined) return 'no primary';
    for (const { id, process, goal } of copies) {
      const { state, trouble = '' } = set.copies[id] ?? {};
      if (state !== (id === primary.id ? 'primary' : 'streaming'))
        return `${id} is ${state} ${trouble}`;
      if (id !== primary.id && process?.link?.to !== primary.process)
        return `${id} does not stream`;
      if (!isSameData(goal?.settings, this.file.settings)) return `${id} has other settings`;
    }
    const all = copies.map(({ id }) => id);
    if (!isSameData([set.members, set.wanted], [all, all])) return `the members are ${set.members}`;
    if (this.ownerOf('address') !== primary) return 'the primary lacks its address';
    if ((this.ownerOf('readers') ?? primary) === primary) return 'no replica has the readers';
    return unsettled(simulation, reportsOf(simulation));
  }

  #see(host: number): void {
    const { simulation, set: before } = this;
    const state = simulation.host(host).agent?.state;
    if (state === undefined || state.index <= this.#seen) return;
    this.#seen = state.index;
    this.set = state.facts().replicaSets?.[0] ?? before;
    const { lineage, primary } = this.set;
    const isChosen = before.forced !== undefined || primary?.order === 0;
    if (isChosen && lastTerm(lineage) !== lastTerm(before.lineage))
      this.replication.ledger.forgivenBefore = lastTerm(lineage);
    if (before.members.length > 1 && this.set.members.length === 1 && !isChosen)
      this.replication.ledger.closeWindow();
    if (setText(before) !== setText(this.set)) simulation.tell(setText(this.set));
    const nodes = state
      .members()
      .map(({ node, number, addresses }) => ({ node, number, addresses }));
    for (const it of simulation.hosts) {
      const isMember = state.member(it.id) !== undefined;
      if (isMember === simulation.members.includes(it)) continue;
      if (isMember) it.seeds = nodes;
      simulation.queue.after(0, () => (isMember ? simulation.enlist(it) : simulation.retire(it)));
    }
  }

  #ask(request: ApiRequest, text: string, done?: () => void): void {
    const { simulation } = this;
    const state = newestState(simulation);
    const host = simulation.hosts.find(({ agent }) => agent?.state === state);
    this.#requests += 1;
    simulation.tell(`user: ${request.kind} ${text}`);
    simulation.request(host?.index ?? 0, request, (response) => {
      if (response.kind === 'error') return simulation.tell(`refused: ${response.message}`);
      this.accepted.add(request.kind);
      if (done) simulation.queue.after(1, done);
    });
  }

  #config(nodes: readonly NodeId[]): ClusterConfig {
    const { withoutReplica, settings, maintenance, standby, witness, preferred, hasApp } =
      this.file;
    const parameters = {
      address: '10.0.0.150/24',
      readers: '10.0.0.151/24',
      'without-replica': withoutReplica,
      settings,
    };
    const read = readConfig(
      JSON.stringify({
        cluster: 'simulated',
        options: { maintenance },
        nodes: Object.fromEntries(
          nodes.map((it) => [
            it,
            it === witness ? { role: 'witness' } : { standby: standby.includes(it) },
          ]),
        ),
        resources: {
          pg: { agent: 'postgresql', with: parameters, patience: this.file.patience },
          ...(hasApp && { app: { agent: 'systemd:app' } }),
        },
        rules: [
          ...(hasApp ? [{ together: { dependent: 'app', with: 'promoted pg' } }] : []),
          ...nodes
            .filter((it) => it === preferred)
            .map((node) => ({ prefer: { resource: 'promoted pg', node, score: 5000 } })),
        ],
      }),
    );
    assert(read.kind !== 'invalid', JSON.stringify(read));
    return protect(read.config, this.#protection, this.#names);
  }
}

function setText({
  version,
  lineage,
  primary,
  members,
  wanted,
  election,
  copies,
}: ReplicaSet): string {
  const terms = lineage.slice(-3).map((it) => `${it.term}@${it.start}${it.isForced ? '!' : ''}`);
  const seals = Object.entries(election?.seals ?? {}).map(
    ([node, it]) => `${node} ${it.term}@${it.position}`,
  );
  const states = Object.entries(copies).map(
    ([node, it]) => `${node} ${it.state}${it.counts ? '' : '?'}`,
  );
  return `set ${version}: ${primary?.node} ${terms}; members ${members}; ${election ? `seals ${seals}` : `wanted ${wanted}`}; ${states}`;
}
