import { TruthChecker, type TruthParts } from './checkers/truth-checker.ts';
import type { FileCluster } from './file-cluster.ts';
import type { Failure } from './observer.ts';
import { cleanUpAsAdvised } from './operator.ts';
import { between, forkPrng } from './random-streams.ts';
import type { RunOptions } from './run-seed.ts';
import type { Simulation } from './simulation.ts';
import { WrongScreens } from './truth/wrong-screens.ts';
import { newestState } from './updates/update-checker.ts';
import type { Feature } from './users/features.ts';
import { Users } from './users/users.ts';

const SCREENS_EVERY_MS = 6000;

/** These users remove and rename no resource, and start none by hand: the ledgers of the writers could not follow that. */
const sparingFeatures: readonly Feature[] = [
  'operate',
  'settings',
  'rules',
  'disarm',
  'halt',
  'patch',
  'fencing',
  'tasks',
  'alerts',
];

/** What a seed with a database or with volumes shares with the other seeds: the check of the screens, and their users. */
export class Company {
  readonly features: readonly Feature[];
  readonly #simulation: Simulation;
  readonly #screens: WrongScreens;
  readonly #truth: TruthChecker | undefined;
  readonly #users: Users | undefined;

  constructor(
    { simulation, firstConfig: config }: Pick<FileCluster<object>, 'simulation' | 'firstConfig'>,
    options: RunOptions,
    others?: TruthParts['others'],
  ) {
    const { seed, screensEveryMs: everyMs, without = [] } = options;
    const prng = forkPrng(seed, 'company');
    const share = options.meetsUsers ? prng.pick([0, 0.2, 0.4]) : 0;
    this.features = sparingFeatures.filter((it) => prng.chance(share) && !without.includes(it));
    this.#simulation = simulation;
    this.#screens = new WrongScreens(seed, 'storm', options.knownCases);
    if (this.features.length > 0) this.#users = new Users(simulation, config, this.features);
    if (everyMs === undefined) return;
    const parts = { seed, names: simulation.names, config, simulation: () => simulation };
    this.#truth = new TruthChecker({ ...parts, screens: this.#screens, others });
    simulation.observe(this.#truth);
    this.#truth.watch();
    this.#truth.askEvery(everyMs === 'usual' ? SCREENS_EVERY_MS : everyMs);
  }

  /** The first failure of the run. A wrong screen comes last. */
  get failure(): Failure | undefined {
    return this.#simulation.failure ?? this.#screens.failure;
  }

  get counts(): { readonly statements: number; readonly knownCases: number } {
    return { statements: this.#truth?.statements ?? 0, knownCases: this.#screens.known };
  }

  beginWork(): void {
    this.#users?.begin(between(forkPrng(this.#simulation.seed, 'pace of users'), 1500, 6000));
  }

  endWork(): void {
    this.#users?.end();
    for (const host of this.#simulation.hosts) host.isKeptOff = false;
  }

  /** Ends the modes that a change of the file does not end. */
  endModes(): void {
    if (this.#users === undefined) return;
    this.#users.endModes();
    const { instances = [] } = newestState(this.#simulation)?.facts() ?? {};
    if (instances.some((it) => it.failed)) cleanUpAsAdvised(this.#simulation);
  }
}
