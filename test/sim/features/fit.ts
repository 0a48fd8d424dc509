import type { Prng } from '../../../src/base/prng.ts';
import { type FitCheck, fitProtocol } from '../../../src/features/fit/model/protocol.ts';
import { primitiveOf } from '../../../src/model/ids.ts';
import { copyKey, fitResources, leftOutCopies } from '../../../src/model/resources/fitness.ts';
import type { ClusterStatus } from '../../../src/model/status.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import type { Simulation } from '../simulation.ts';
import type { World } from '../world.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world, seed }) =>
    new FitHost(host, world, forkPrng(seed, `fitness ${host.index}`)),
  drill: (simulation, config) =>
    fitResources(config).size === 0 ? undefined : () => new FitDrill(simulation).run(),
};

/** Measures the copies of one host. */
export class FitHost implements SimulatedPort<FitCheck> {
  readonly protocol: typeof fitProtocol = fitProtocol;
  readonly #host: PortHost;
  readonly #world: World;
  readonly #prng: Prng;

  /** Why the copies on this host are bad at present; undefined: they are fit. */
  trouble: string | undefined;
  /** Bytes of the primary's log that the copies on this host lack. */
  missingBytes = 0;
  /** During the faults of a run, copies become unfit and fit by themselves. */
  #isSettled = false;

  constructor(host: PortHost, world: World, prng: Prng) {
    this.#host = host;
    this.#world = world;
    this.#prng = prng;
  }

  settle(): void {
    this.#isSettled = true;
    this.trouble = undefined;
  }

  perform({ instance, assignment }: FitCheck): void {
    if (!this.#isSettled && this.#prng.chance(0.1)) {
      this.trouble = this.trouble === undefined ? 'it has trouble' : undefined;
    }
    this.#world.onHost(this.#host.index, between(this.#prng, 1, 50), () => {
      const check = { exitCode: this.trouble === undefined ? 0 : 1, line: this.trouble ?? '' };
      const { missingBytes } = this;
      const lag = { bytes: missingBytes, ms: 0, missingBytes };
      const sample = missingBytes === 0 ? { check } : { check, lag };
      this.#host.agent?.deliver(fitProtocol.answer({ instance, assignment, sample }));
    });
  }
}

/** Conditions of the copies of a clone, with times that matter within a run. */
export const sampleFit = { check: 'true', everyMs: 1000, forMs: 4000 } as const;

/** Two checks, their answers and the log. */
const NOTICE_MS = 2 * sampleFit.everyMs + 1500;
/** Less than the time for which a copy must be fit before it is used again. */
const TOO_EARLY_MS = sampleFit.forMs - 500;

/** Takes copies out of service in a healthy cluster, and looks at what each node knows of it. */
class FitDrill {
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Whether everything was right. */
  run(): boolean {
    const simulation = this.#simulation;
    // A copy that has just started is not in use before its first check, and would change the list.
    const running = simulation.hosts.filter(({ index }) =>
      simulation.world.running(index).some((it) => primitiveOf(it) === 'cache'),
    );
    if (!this.#expect(30_000, (used) => used.length >= running.length, 'fit-not-in-use'))
      return false;
    const nodes = this.#used();
    if (nodes.length < 2) return true;
    const bad = simulation.names[simulation.seed % simulation.hosts.length] ?? '';
    if (!nodes.includes(bad)) return true;
    const others = nodes.filter((node) => node !== bad);
    this.#trouble(others, undefined);
    this.#trouble([bad], 'full');
    if (!this.#expect(NOTICE_MS, (used) => String(used) === String(others), 'unfit-in-use')) {
      return false;
    }
    this.#trouble(nodes, 'full');
    if (!simulation.runFor(NOTICE_MS)) return false;
    if (!this.#expect(0, (used) => used.length === 1, 'none-in-use')) return false;
    // A new agent must finish what the old one has begun.
    simulation.host(simulation.seed % simulation.hosts.length).killAgent();
    this.#trouble(nodes, undefined);
    if (!simulation.runFor(TOO_EARLY_MS)) return false;
    if (!this.#expect(0, (used) => used.length === 1, 'used-too-early')) return false;
    return this.#expect(30_000, (used) => String(used) === String(nodes), 'fit-not-in-use');
  }

  #trouble(nodes: readonly string[], trouble: string | undefined): void {
    for (const [index, host] of this.#simulation.hosts.entries()) {
      if (nodes.includes(this.#simulation.names[index] ?? ''))
        host.ports.of(FitHost).trouble = trouble;
    }
  }

  #expect(limitMs: number, holds: (used: readonly string[]) => boolean, rule: string): boolean {
    const simulation = this.#simulation;
    if (holds(this.#used()) || simulation.waitFor(limitMs, () => holds(this.#used()), 50)) {
      return simulation.failure === undefined;
    }
    const text = `copies in use: ${this.#used().join(', ') || 'none'}`;
    simulation.fail(rule === 'none-in-use' ? 'safety' : 'liveness', rule, text);
    return false;
  }

  /** Nodes whose copies clients get, as the first node that answers knows it. */
  #used(): readonly string[] {
    let facts: ClusterStatus | undefined;
    for (const host of this.#simulation.hosts.keys()) {
      this.#simulation.request(host, { kind: 'status' }, (answer) => {
        if (answer.kind === 'status') facts ??= answer.status.facts;
      });
    }
    if (facts === undefined) return [];
    const leftOut = leftOutCopies(facts);
    return facts.instances
      .filter(({ instance, role }) => primitiveOf(instance) === 'cache' && role !== 'stopped')
      .filter((status) => !leftOut.has(copyKey(status)))
      .map(({ node }) => node);
  }
}
