import { routed } from '../../src/api/declared/declared-route.ts';
import type { ApiRequest } from '../../src/api/requests.ts';
import { assert } from '../../src/base/assert.ts';
import { canonicalJson } from '../../src/base/canonical-json.ts';
import type { ClusterState } from '../../src/core/store/cluster-state.ts';
import type { Values } from '../../src/model/arguments/argument.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { completed } from '../../src/model/feature-model.ts';
import type { NodeId } from '../../src/model/ids.ts';
import { LogChecker } from './checkers/log-checker.ts';
import { emptyImage } from './disk-image.ts';
import { addressesOf, type Host } from './host.ts';
import { Observer } from './observer.ts';
import { realMachines } from './real-machines.ts';
import { createdCluster, firstVoters, hostNames, linkNames, protect } from './sample-cluster.ts';
import { Simulation, type SimulationOptions } from './simulation.ts';
import { Story } from './story.ts';
import { newestState } from './updates/update-checker.ts';
import { declarations } from './users/commands.ts';

export interface FileShape<File>
  extends Partial<
    Pick<
      SimulationOptions,
      'seed' | 'nodes' | 'machines' | 'protection' | 'driftMax' | 'trace' | 'freeze'
    >
  > {
  readonly file?: Partial<File>;
  /** The number of further hosts, which `add` makes nodes. */
  readonly spares?: number;
}

/** A simulated cluster whose user changes one configuration file. `File`: the parts of that file that tests change. */
export abstract class FileCluster<File extends object> {
  readonly simulation: Simulation;
  readonly log: LogChecker;
  readonly story: Story = new Story(() => this.simulation);
  readonly file: File;
  readonly firstConfig: ClusterConfig;
  readonly accepted: Set<string> = new Set();
  /** The message of each request that the cluster has refused. */
  readonly refusals: string[] = [];
  readonly #textOf: (file: File, nodes: readonly NodeId[]) => string;
  readonly #protection: SimulationOptions['protection'];
  readonly #names: readonly NodeId[];
  #requests = 0;
  #seen = 0;

  constructor(
    file: File,
    textOf: (file: File, nodes: readonly NodeId[]) => string,
    { nodes = 3, spares = 0, protection = 'none', ...options }: Omit<FileShape<File>, 'file'>,
  ) {
    this.file = file;
    this.#textOf = textOf;
    this.#protection = protection;
    this.#names = hostNames.slice(0, nodes + spares);
    const first = this.#names.slice(0, nodes);
    this.firstConfig = this.#config(first);
    const image = createdCluster(first, firstVoters(first, protection), this.firstConfig);
    this.log = new LogChecker(this.#names, (entry) => this.story.onCommit(entry));
    this.simulation = new Simulation({
      seed: 1,
      machines: realMachines,
      driftMax: 0.0001,
      trace: undefined,
      freeze: false,
      ...options,
      nodes: nodes + spares,
      protection,
      image: (host) => (host < nodes ? image() : emptyImage()),
      observers: [
        this.log,
        Object.assign(new Observer(), { onNodeEffect: (host: number) => this.#follow(host) }),
      ],
      story: this.story.add,
    });
    for (const host of this.simulation.hosts.slice(nodes)) this.simulation.retire(host);
  }

  hostOf({ index }: { readonly index: number }): Host {
    return this.simulation.host(index);
  }

  send(name: string, args: Values, done?: () => void): void {
    const declaration = declarations.get(name);
    const route = declaration && routed(name, declaration, args, `user-${this.#requests}`);
    assert(route?.kind === 'request', `${name}: ${JSON.stringify(route)}`);
    this.#ask(route.request, JSON.stringify(args), done);
  }

  configure(change: Partial<File>): void {
    Object.assign(this.file, change);
    const state = newestState(this.simulation);
    if (state?.config === undefined || this.isConfigured(state)) return;
    const config = this.#config(state.members().map(({ node }) => node));
    const by = `user-${this.#requests}`;
    const what = JSON.stringify(change);
    const ifVersion = state.configVersion;
    this.#ask({ kind: 'configure', config, source: by, ifVersion, by, what, dryRun: false }, what);
  }

  /** Whether this state has the present file. */
  isConfigured(state: ClusterState): boolean {
    const config = this.#config(state.members().map(({ node }) => node));
    return canonicalJson(config) === canonicalJson(completed(state.config ?? config, {}));
  }

  add(host: Host): void {
    const token = { tokenId: `token${this.#requests}`, secretHash: 'f'.repeat(64) };
    const addresses = addressesOf(host.index, linkNames);
    this.send('create-token', { ...token, lifetimeMs: 60_000 }, () =>
      this.#ask({ kind: 'admit', ...token, node: host.id, addresses, fingerprint: '' }, host.id),
    );
  }

  /** Some node has applied more of the log than any before. */
  protected abstract see(state: ClusterState): void;

  #follow(host: number): void {
    const { simulation } = this;
    const state = simulation.host(host).agent?.state;
    if (state === undefined || state.index <= this.#seen) return;
    this.#seen = state.index;
    this.see(state);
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
      if (response.kind === 'error') {
        this.refusals.push(response.message);
        return simulation.tell(`refused: ${response.message}`);
      }
      this.accepted.add(request.kind);
      if (done) simulation.queue.after(1, done);
    });
  }

  #config(nodes: readonly NodeId[]): ClusterConfig {
    const read = readConfig(this.#textOf(this.file, nodes));
    assert(read.kind !== 'invalid', JSON.stringify(read));
    return protect(read.config, this.#protection, this.#names);
  }
}
