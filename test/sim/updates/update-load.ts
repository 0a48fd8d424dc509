import type { ApiRequest } from '../../../src/api/requests.ts';
import type { Prng } from '../../../src/base/prng.ts';
import {
  type ClusterConfig,
  defaultNode,
  type MetaConfig,
  type ResourceConfig,
} from '../../../src/model/config.ts';
import { type NodeId, primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { primitiveById } from '../../../src/model/resources.ts';
import { withHealth } from '../features/health.ts';
import { exponential, forkPrng } from '../random-streams.ts';
import { primitive } from '../sample-cluster.ts';
import type { Simulation } from '../simulation.ts';
import { newestState } from './update-checker.ts';
import { type Flaw, withVersion } from './versions.ts';

/** The resources that get new versions: the primitive of each, and how a version of it can be broken. */
const changing: readonly { top: string; id: string; flaws: readonly Flaw[] }[] = [
  { top: 'front', id: 'web', flaws: ['fails', 'dies', 'mute'] },
  { top: 'apps', id: 'app', flaws: ['fails', 'dies'] },
  { top: 'stores', id: 'store', flaws: ['fails', 'dies'] },
];

/** Mean time between two changes, and the time in which the last ones must have arrived. */
const EVERY_MS = 4000;
const ARRIVAL_MS = 120_000;

/** The configuration with a checked warm standby, a cloned group and a promotable clone, whose updates take seconds. */
export function withUpdates(
  config: ClusterConfig,
  names: readonly NodeId[],
  seed: number,
): ClusterConfig {
  const prng = forkPrng(seed, 'update settings');
  const meta = (): MetaConfig => ({
    update: { copiesMax: prng.pick([1, 1, 2]), drainMs: 300, settleMs: 2000, timeoutMs: 3000 },
  });
  const copies = { kind: 'clone', max: undefined, maxPerNode: 1, interleave: true } as const;
  const members = [primitive('app', { kind: 'process' }), primitive('side', { kind: 'process' })];
  const added: readonly ResourceConfig[] = [
    {
      ...copies,
      id: resourceId('apps'),
      of: { kind: 'group', id: resourceId('pod'), members, meta: {} },
      meta: meta(),
    },
    {
      ...copies,
      id: resourceId('stores'),
      of: primitive('store', { kind: 'ocf', provider: 'pacemaker', type: 'Stateful' }),
      promotable: { max: 1, maxPerNode: 1 },
      meta: meta(),
    },
  ];
  const resources = config.resources.map((it) =>
    it.id === 'front' ? withHealth({ ...it, meta: { ...it.meta, ...meta() } }) : it,
  );
  // A real agent sets its promotion scores itself.
  const nodes = names.map((name) => {
    const node = config.nodes[name] ?? defaultNode;
    return [name, { ...node, attributes: { ...node.attributes, 'promotion-store': '10' } }];
  });
  return { ...config, nodes: Object.fromEntries(nodes), resources: [...resources, ...added] };
}

/** Users who apply good and broken versions, old ones again, and ask for restarts, also while an update is in progress. */
export class UpdateLoad {
  readonly #simulation: Simulation;
  readonly #prng: Prng;
  #isOn = false;
  #count = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#prng = forkPrng(simulation.seed, 'updates');
  }

  begin(): void {
    this.#isOn = true;
    this.#simulation.queue.after(exponential(this.#prng, EVERY_MS), () => {
      if (!this.#isOn) return;
      this.#ask();
      this.begin();
    });
  }

  /** After the faults: a good version of each resource must reach all copies. Returns whether it has. */
  finish(tidy: () => void): boolean {
    const simulation = this.#simulation;
    this.#isOn = false;
    if (simulation.failure !== undefined) return false;
    let lacks: string | undefined;
    for (const endMs = simulation.now + ARRIVAL_MS; simulation.now < endMs; ) {
      lacks = this.#lacks();
      if (lacks === undefined) return true;
      tidy();
      if (!simulation.runFor(1000)) return false;
      this.#configure((config) =>
        changing.reduce((it, { id }) => withVersion(it, id, 'last'), config),
      );
      for (const { resource, halt } of newestState(simulation)?.facts().updates ?? []) {
        if (halt) this.#send({ kind: 'cleanup', resource, node: undefined, by: this.#user() });
      }
      if (!simulation.runFor(4000)) return false;
    }
    simulation.fail('liveness', 'update', `the last version has not arrived: ${lacks}`);
    return false;
  }

  #lacks(): string | undefined {
    const { world, names } = this.#simulation;
    const state = newestState(this.#simulation);
    const [update] = state?.facts().updates ?? [];
    if (update !== undefined) return JSON.stringify(update);
    const things = names.flatMap((_, host) => [...world.kernel(host).things.values()]);
    return changing.flatMap(({ id }) => {
      if (primitiveById(state?.config, resourceId(id))?.parameters.version !== 'last')
        return `${id} is not configured`;
      const own = things.filter(({ instance }) => primitiveOf(instance) === id);
      const old = own.find(({ version }) => version !== 'last');
      return old ? `${old.instance} runs as ${old.version}` : own.length > 0 ? [] : `no ${id} runs`;
    })[0];
  }

  #ask(): void {
    const prng = this.#prng;
    const { top, id, flaws } = prng.pick(changing);
    const resource = resourceId(top);
    const [draw, flaw] = [prng.fraction(), prng.pick(flaws)];
    const by = this.#user();
    if (draw < 0.15) this.#send({ kind: 'restart', together: undefined, resource, by });
    else if (draw < 0.25) this.#send({ kind: 'cleanup', resource, node: undefined, by });
    else {
      const version = draw < 0.35 ? 'old' : draw < 0.7 ? by : `${flaw} ${by}`;
      this.#configure((config) => withVersion(config, id, version));
    }
  }

  #user(): string {
    this.#count += 1;
    return `updater-${this.#count}`;
  }

  #configure(change: (config: ClusterConfig) => ClusterConfig): void {
    const by = this.#user();
    const state = newestState(this.#simulation);
    if (state?.config === undefined) return;
    const written = { config: change(state.config), ifVersion: state.configVersion };
    this.#send({ kind: 'configure', ...written, source: 'updated', by, what: by, dryRun: false });
  }

  #send(request: ApiRequest): void {
    const host = this.#prng.integer(0, this.#simulation.hosts.length - 1);
    this.#simulation.request(host, request, () => {});
  }
}
