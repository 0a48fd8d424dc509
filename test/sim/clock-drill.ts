import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import type { ClusterState } from '../../src/core/store/cluster-state.ts';
import type { Rule } from '../../src/model/config.ts';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import { tokens } from '../../src/sections/tokens/tokens.ts';
import { leaderOf, setAhead, YEAR_MS } from './lasting-faults.ts';
import { forkPrng } from './random-streams.ts';
import type { Simulation } from './simulation.ts';

const LIFETIME_MS = 3_600_000;
/** The wall clocks of simulated hosts differ, and the time in which all are off is not counted. */
const TOLERANCE_MS = 60_000;
const SETTLE_MS = 3000;

/** Whose clock is ahead, and how that ends. */
export type ClockCase = 'leader' | 'all' | 'all until a power cut';

/**
 * In a healthy cluster, clocks are five years ahead for a while. Bans and join tokens from before and from that time must last as
 * long as was asked, a date must not come while most clocks are right, and nothing may have happened in the future.
 */
export class ClockDrill {
  readonly #simulation: Simulation;
  /** When each ban and token was made, in true time. */
  readonly #madeAtMs = new Map<string, number>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Returns whether all that held. */
  run(given?: ClockCase): boolean {
    const simulation = this.#simulation;
    const cases = ['leader', 'all', 'all until a power cut'] as const;
    const which = given ?? forkPrng(simulation.seed, 'clock drill').pick(cases);
    simulation.note(`clocks ahead: ${which}`);
    // Other faults may have left each clock in another year.
    const offsetMs = this.#wallMs() - simulation.now;
    for (const host of simulation.hosts) {
      host.stepWallClock(offsetMs + simulation.now - host.clock.now() - host.clock.wallOffsetMs);
    }
    simulation.runFor(SETTLE_MS);
    this.#make('before');
    const leader = this.#leader();
    const hosts = simulation.hosts.filter((host) => which !== 'leader' || host === leader);
    const repair = setAhead(hosts, 5 * YEAR_MS);
    this.#check('while the clock is ahead');
    if (which === 'leader' && this.#wallMs() - simulation.now - offsetMs > TOLERANCE_MS) {
      this.#fail('the cluster follows the wrong clock of one node');
    }
    this.#make('meanwhile');
    if (which === 'all until a power cut') {
      for (const host of hosts) host.powerOff();
      simulation.powerOnAll();
      simulation.waitFor(30_000, () => leaderOf(simulation) !== undefined, 100);
    }
    repair();
    this.#check('after its repair');
    return simulation.failure === undefined;
  }

  #make(name: string): void {
    const state = this.#state();
    if (state?.config === undefined) return;
    const { config, configVersion: ifVersion } = state;
    // For a node that does not exist, so that nothing moves.
    const ban: Rule = {
      kind: 'location',
      id: name,
      resource: resourceId('db'),
      node: nodeId('elsewhere'),
      score: -1_000_000,
      untilMs: this.#wallMs() + LIFETIME_MS,
    };
    const words = { source: '', by: 'drill', what: name };
    const changed = { ...config, rules: [...config.rules, ban] };
    this.#madeAtMs.set(name, this.#simulation.now);
    this.#ask({
      kind: 'configure',
      config: changed,
      ifVersion,
      isTimed: true,
      dryRun: false,
      ...words,
    });
    const body = { tokenId: name, secretHash: '0'.repeat(64), lifetimeMs: LIFETIME_MS };
    this.#ask({ kind: 'create-token', ...body, by: 'drill' });
  }

  #check(when: string): void {
    const simulation = this.#simulation;
    if (!simulation.runFor(SETTLE_MS)) return;
    const state = this.#state();
    const wallMs = this.#wallMs();
    if (state === undefined) return this.#fail(`no leader ${when}`);
    for (const [name, madeAtMs] of this.#madeAtMs) {
      const rule = state.config?.rules.find(({ id }) => id === name);
      const ends = {
        ban: rule?.kind === 'location' ? rule.untilMs : undefined,
        token: state.sections.of(tokens).get(name)?.untilMs,
      };
      for (const [kind, untilMs = 0] of Object.entries(ends)) {
        const errorMs = untilMs - wallMs - (madeAtMs + LIFETIME_MS - simulation.now);
        if (Math.abs(errorMs) < TOLERANCE_MS) continue;
        this.#fail(
          `${when}, the end of the ${kind} '${name}' is off by ${Math.round(errorMs / 1000)} s`,
        );
      }
    }
    const { members, instances, failures } = state.facts();
    const momentsMs = [
      ...[...members, ...instances].map(({ sinceMs }) => sinceMs),
      ...failures.map(({ atMs }) => atMs),
    ];
    if (Math.max(...momentsMs) > wallMs + TOLERANCE_MS)
      this.#fail(`${when}, the state has events of the future`);
  }

  /** An agent shows no status in the middle of a turn. */
  #leader(): ReturnType<typeof leaderOf> {
    const simulation = this.#simulation;
    if (leaderOf(simulation) === undefined)
      simulation.waitFor(20, () => leaderOf(simulation) !== undefined, 1);
    return leaderOf(simulation);
  }

  #state(): ClusterState | undefined {
    return this.#leader()?.agent?.state;
  }

  #wallMs(): number {
    const answer = this.#leader()?.agent?.peek({ kind: 'status' });
    return answer?.kind === 'status' ? answer.status.wallMs : 0;
  }

  #ask(request: ApiRequest): void {
    const simulation = this.#simulation;
    let answer: ApiResponse | undefined;
    simulation.request(this.#leader()?.index ?? 0, request, (response) => {
      answer = response;
    });
    simulation.waitFor(5000, () => answer !== undefined, 10);
    if (answer?.kind !== 'done') this.#fail(`${request.kind}: ${JSON.stringify(answer)}`);
  }

  #fail(text: string): void {
    if (this.#simulation.failure === undefined) this.#simulation.fail('safety', 'wall-clock', text);
  }
}
