import { canonicalJson } from '../../src/base/canonical-json.ts';
import type { NodeEffect } from '../../src/core/node/node-io.ts';
import { schedule } from '../../src/core/scheduler/schedule.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import { mayOverlap } from '../../src/model/fencing/takeover-needs.ts';
import { primitiveOf } from '../../src/model/ids.ts';
import { settingsOf } from '../../src/model/resources/resource-settings.ts';
import type { KeptDecision } from '../../src/model/saved-state.ts';
import { withAllFeatures } from './all-features.ts';
import { Balancers } from './balancers.ts';
import { CalmChecker } from './checkers/calm-checker.ts';
import { LogChecker } from './checkers/log-checker.ts';
import { PromotionChecker } from './checkers/promotion-checker.ts';
import {
  checkFailedStops,
  exclusiveInstances,
  missing,
  reportsOf,
} from './checkers/recovery-checker.ts';
import { RestChecker } from './checkers/rest-checker.ts';
import { TakeoverChecker } from './checkers/takeover-checker.ts';
import { TaskChecker } from './checkers/task-checker.ts';
import { TruthChecker } from './checkers/truth-checker.ts';
import { ClockDrill } from './clock-drill.ts';
import { runDatabases } from './databases/run-databases.ts';
import {
  drawOutbreak,
  drawPlan,
  type FaultPlan,
  type PlanWishes,
  type Profile,
  Storm,
} from './fault-plan.ts';
import { classified, type Finding } from './findings.ts';
import { GrayDrill } from './gray-drill.ts';
import { hiccup, hiccupDrill } from './hiccup-kinds.ts';
import { agentLoop, clockAhead } from './lasting-faults.ts';
import { drawLogDrills, runLogDrill } from './log-drill.ts';
import { loopDrill } from './loop-drill.ts';
import type { Machines } from './machines.ts';
import { type Failure, Observer, Violation } from './observer.ts';
import { followAdvice, overrideDamagedPeer } from './operator.ts';
import { between, forkPrng } from './random-streams.ts';
import {
  createdCluster,
  drawResources,
  firstVoters,
  hostNames,
  protect,
  sampleConfig,
  sampleTasks,
  withWitness,
} from './sample-cluster.ts';
import { SectionLoad } from './section-load.ts';
import { ServiceDrill, sampleServices } from './service-drill.ts';
import { simulatedFeatures } from './simulated-feature.ts';
import { type Protection, Simulation } from './simulation.ts';
import { longestRoundTripMs, type Sites, withSites } from './sites.ts';
import { Story } from './story.ts';
import { ANSWER_AGE_MS } from './truth/reality.ts';
import { type KnownCase, WrongScreens } from './truth/wrong-screens.ts';
import { UpdateChecker } from './updates/update-checker.ts';
import {
  drawFeatures,
  type Feature,
  type FeatureWishes,
  hasPlainUpdates,
} from './users/features.ts';
import { firstConfig } from './users/things.ts';
import { UserStorm } from './users/user-storm.ts';
import { runVolumes } from './volumes/run-volumes.ts';
import { type Acknowledged, Workload } from './workload.ts';

/** Time within which the whole cluster must run after its first start, in ms. */
const START_LIMIT_MS = 10_000;
/** Rare enough to add only about a tenth to the time of a seed. */
const SCREENS_EVERY_MS = 6000;
const SCREENS_WITH_USERS_MS = 20_000;
const NIGHT_MS = 3_600_000;
/** The storms of a night: their number, their longest time, and the mean time between two looks at the screens. */
const OUTBREAKS = 3;
const OUTBREAK_MS = 40_000;
const SCREENS_IN_OUTBREAK_MS = 3000;
const SCREENS_IN_QUIET_MS = 180_000;
/** Longer than Dmax + m. */
const SETTLE_MS = 10_000;
/** Time within which the cluster must recover after all faults have ended, in ms. */
const RECOVERY_LIMIT_MS = 90_000;
/** A lost node's services answer again within this, in ms: D + S + m, and what election, commit and start may take. */
export const TAKEOVER_LIMIT_MS = 2500;
/** Between sites it may take this number of round trips more. */
const ROUND_TRIPS_OF_TAKEOVER = 3;

/**
 * A watchdog has to have reset the node for certain before anything starts elsewhere; the one of two nodes that runs
 * less lets the other fence first.
 */
const waitsMs: Partial<Readonly<Record<Protection, number>>> = { watchdog: 2000, pair: 6500 };

export interface RunOptions extends PlanWishes, FeatureWishes {
  readonly seed: number;
  /** 2 to 50; undefined: the seed draws. */
  readonly nodes: number | undefined;
  /** Undefined: all hosts are in one room. */
  readonly sites?: Sites | undefined;
  readonly machines: Machines;
  /** Whether the cluster has tasks; undefined: in every third seed. */
  readonly hasTasks?: boolean;
  /** Whether the run ends with the check that the cluster comes to rest. */
  readonly checksRest?: boolean | undefined;
  /** Whether a seed with a database or with volumes may draw the users of other features. */
  readonly meetsUsers?: boolean | undefined;
  /** Whether a result with findings has the short story of its run. */
  readonly hasStory?: boolean | undefined;
  /** Whether the wall clocks of the hosts agree; undefined: the seed draws. */
  readonly hasNtp?: boolean | undefined;
  /** Length of the profile `night`, in ms; undefined: an hour. */
  readonly nightMs?: number | undefined;
  readonly trace: ((line: string) => void) | undefined;
  readonly freeze: boolean;
  /** Whether clients follow the list of services; undefined: the seed draws. */
  readonly services?: boolean | undefined;
  /** Whether the group has a warm standby; undefined: the seed draws. */
  readonly warmStandby?: boolean | undefined;
  /** Mean time between two looks at the screens of all nodes, in ms. `usual`: as the profile has it. Undefined: never. */
  readonly screensEveryMs?: number | 'usual' | undefined;
  /** With this list, also an empty one, the run continues after a wrong screen, and any other failure counts first. */
  readonly knownCases?: readonly KnownCase[] | undefined;
}

export interface RunResult {
  readonly seed: number;
  readonly nodes: number;
  readonly profile: Profile;
  readonly features: readonly Feature[];
  /** The first of the findings. A wrong screen comes last. */
  readonly failure: Failure | undefined;
  readonly findings: readonly Finding[];
  readonly story?: readonly string[];
  /** The names of the requests of users that the cluster has carried out. */
  readonly accepted: readonly string[];
  /** Number of known wrong screens that it has shown. */
  readonly knownCases: number;
  readonly virtualMs: number;
  readonly hash: number;
  readonly events: number;
  /** Double owners that a frozen host explains: the stated limit. */
  readonly limits: number;
  readonly losses: number;
  readonly takeovers: number;
  readonly fencings: number;
  readonly commands: number;
  readonly acknowledged: number;
  /** Statements of screens that were compared with the world. */
  readonly statements: number;
  /** How long services of lost nodes were away, in ms (profile loss). */
  readonly takeoverMs: readonly number[];
}

/** Number of decisions of which one is repeated. */
const SAMPLE = 7;

/** One run: start, random faults from the seed (safety), then recovery without faults (liveness). */
export function runSeed(options: RunOptions): RunResult {
  if (options.features !== 'drawn' && options.features?.includes('databases'))
    return runDatabases(options);
  if (options.features !== 'drawn' && options.features?.includes('volumes'))
    return runVolumes(options);
  return new Run(options).result();
}

class Run {
  readonly #options: RunOptions;
  readonly #plan: FaultPlan;
  readonly #config: ClusterConfig;
  readonly #simulation: Simulation;
  readonly #log: LogChecker;
  readonly #takeover: TakeoverChecker;
  readonly #calm: CalmChecker;
  readonly #tasks: TaskChecker;
  readonly #truth: TruthChecker | undefined;
  readonly #screens: WrongScreens;
  readonly #workload: Workload;
  readonly #sections: SectionLoad;
  readonly #features: readonly Feature[];
  /** Undefined: the seed has no features, so its configuration stays close to the sample. */
  readonly #users: UserStorm | undefined;
  readonly #rest: RestChecker;
  readonly #story: Story | undefined;
  /** Undefined: the configuration has no services. */
  readonly #services: ServiceDrill | undefined;
  readonly #takeoverMs: number[] = [];
  readonly #hasNtp: boolean;

  constructor(options: RunOptions) {
    const { seed } = options;
    const prng = forkPrng(seed, 'cluster');
    this.#options = options;
    this.#plan = drawPlan(seed, options);
    const { protection } = this.#plan;
    const isNight = this.#plan.profile === 'night';
    const features = this.#plan.profile === 'storm' ? drawFeatures(seed, options) : [];
    this.#features = features;
    const hasUsers = features.length > 0;
    const usual = hasUsers ? [2, 3, 3, 3, 3, 4, 5] : [3, 3, 4, 5, 5, 5, 6, 7];
    const drawn = options.nodes ?? prng.pick(isNight ? [2, 2, 3, 3, 3] : usual);
    const size = protection === 'pair' ? 2 : drawn;
    const names = hostNames.slice(0, size);
    const hasOverlap = protection === 'none' && (size === 2 || seed % 2 === 0);
    const resources = drawResources(
      prng,
      hasOverlap,
      options.warmStandby ?? forkPrng(seed, 'warm').chance(0.3),
    );
    const limits = forkPrng(seed, 'loss limit').chance(0.15) ? { lossLimit: 0 } : {};
    const guarded = protect(sampleConfig(resources, limits), protection, names);
    const plain = this.#plan.profile === 'loss' ? withoutFenceLimit(guarded, size) : guarded;
    const hasWitness = options.witness ?? forkPrng(seed, 'witness').chance(hasUsers ? 0.2 : 0.5);
    const voting = hasWitness ? withWitness(plain, names) : plain;
    const whole = features.includes('tickets') ? { ...voting, name: 'paris' } : voting;
    const hasTasks =
      !isNight && (options.hasTasks ?? (hasUsers ? features.includes('tasks') : seed % 3 === 0));
    const hasServices =
      !isNight && !hasUsers && (options.services ?? forkPrng(seed, 'services').chance(0.25));
    const sample: ClusterConfig = {
      ...withSites(whole, names, options.sites),
      ...(hasServices || isNight ? { services: sampleServices } : {}),
      ...(hasTasks ? { tasks: sampleTasks } : {}),
    };
    const complete = simulatedFeatures.reduce(
      (config, feature) => feature.configure?.(config, seed) ?? config,
      isNight ? withAllFeatures(sample, names) : sample,
    );
    this.#config = hasUsers ? firstConfig(complete, names, features, seed) : complete;
    this.#rest = new RestChecker(this.#config);
    this.#hasNtp = isNight || (options.hasNtp ?? forkPrng(seed, 'ntp').chance(0.6));
    this.#services = hasServices ? new ServiceDrill() : undefined;
    this.#tasks = new TaskChecker(hasUsers ? [] : (this.#config.tasks ?? []));
    this.#takeover = new TakeoverChecker(protection, this.#config);
    this.#calm = new CalmChecker(names, protection === 'pair');
    this.#log = new LogChecker(names, (entry) => {
      this.#story?.onCommit(entry);
      this.#rest.onCommit(entry);
      this.#takeover.onCommit(entry);
      this.#calm.onCommit(entry);
      this.#tasks.onCommit(entry);
    });
    const screens = new WrongScreens(seed, this.#plan.profile, options.knownCases);
    this.#screens = screens;
    const parts = {
      seed,
      names,
      config: this.#config,
      simulation: () => this.#simulation,
      screens,
    };
    this.#truth = options.screensEveryMs === undefined ? undefined : new TruthChecker(parts);
    this.#story = options.hasStory ? new Story(parts.simulation) : undefined;
    const promotions = hasUsers ? new PromotionChecker(parts.simulation) : undefined;
    const updates = hasPlainUpdates(features) ? new UpdateChecker(parts.simulation) : undefined;
    this.#simulation = new Simulation({
      seed,
      nodes: size,
      machines: options.machines,
      image: createdCluster(names, firstVoters(names, protection), this.#config),
      observers: [
        ...[this.#log, this.#takeover, this.#calm, this.#tasks, new DecisionChecker()],
        ...[this.#services, this.#truth, updates, promotions, this.#rest].filter(
          (observer) => observer !== undefined,
        ),
      ],
      driftMax: this.#plan.driftMax,
      trace: options.trace,
      freeze: options.freeze,
      protection,
      hasNtp: this.#hasNtp,
      sites: options.sites,
      continues: hasUsers,
      story: this.#story?.add,
    });
    this.#simulation.world.findsByDefinition = hasUsers;
    this.#takeover.watch(this.#simulation);
    this.#truth?.watch();
    this.#askEvery(hasUsers ? SCREENS_WITH_USERS_MS : SCREENS_EVERY_MS);
    this.#services?.follow(this.#simulation);
    const writesEveryMs = between(forkPrng(seed, 'load'), 1000, 15_000);
    this.#workload = new Workload(this.#simulation, writesEveryMs);
    this.#sections = new SectionLoad(this.#simulation);
    this.#users = hasUsers ? new UserStorm(this.#simulation, this.#config, features) : undefined;
  }

  result(): RunResult {
    const simulation = this.#simulation;
    this.#judged(() => void this.#drive());
    const failures = [...simulation.findings, simulation.failure, this.#screens.failure].filter(
      (it) => it !== undefined,
    );
    return {
      seed: this.#options.seed,
      nodes: simulation.hosts.length,
      profile: this.#plan.profile,
      features: this.#features,
      failure: failures[0],
      findings: failures.map(classified),
      ...(this.#story && failures.length > 0 && { story: this.#story.lines }),
      accepted: [...(this.#users?.users.client.accepted ?? [])],
      knownCases: this.#screens.known,
      virtualMs: simulation.now,
      hash: simulation.queue.hash,
      events: simulation.queue.fired,
      limits: simulation.world.judge.doubles.filter((double) => double.kind === 'limit').length,
      losses: this.#takeover.losses,
      takeovers: this.#takeover.takeovers,
      fencings: this.#takeover.fencings,
      commands: this.#log.last,
      acknowledged: this.#acknowledged.length,
      statements: this.#truth?.statements ?? 0,
      takeoverMs: this.#takeoverMs,
    };
  }

  get #acknowledged(): readonly Acknowledged[] {
    return (this.#users?.users.client ?? this.#workload).acknowledged;
  }

  #drive(): void {
    const simulation = this.#simulation;
    const { kinds, profile } = this.#plan;
    simulation.note(`profile ${profile}: ${kinds.map((kind) => kind.name).join(', ')}`);
    if (this.#users !== undefined) return this.#driveUsers(this.#users);
    simulation.powerOnAll();
    if (!this.#awaitWhole('start', START_LIMIT_MS, 'started')) return;
    if (!(profile === 'night' ? this.#night() : this.#faults())) return;
    if (this.#sections.readEverywhere()) this.#checkLog();
    if (simulation.failure === undefined) this.#tasks.checkOnTime(simulation);
    this.#checkScreensAtRest();
    if (profile === 'storm' && simulation.failure === undefined) this.#drillLogs();
    if (this.#plan.gray.length > 0 && simulation.failure === undefined) this.#drillGray();
    this.#checkRest();
  }

  #driveUsers(users: UserStorm): void {
    const { hosts } = this.#simulation;
    this.#simulation.tell(
      `${hosts.length} nodes, protection ${this.#plan.protection}, features ${this.#features}`,
    );
    if (!users.start() || !users.rage(this.#plan) || !users.finish()) return;
    this.#checkLog();
    const { second } = users;
    second?.rest.begin(second.users.simulation);
    this.#checkRest();
    if (this.#options.checksRest) second?.rest.check(second.users.simulation);
  }

  #checkRest(): void {
    if (!this.#options.checksRest || this.#simulation.failure !== undefined) return;
    this.#askEvery(SCREENS_IN_QUIET_MS);
    this.#rest.begin(this.#simulation);
    this.#rest.check(this.#simulation);
  }

  #drillGray(): void {
    const simulation = this.#simulation;
    const { profile, protection } = this.#plan;
    const hasFenced = profile === 'storm' || profile === 'night';
    const mayBeHeld = hasFenced && this.#config.fencing !== undefined && protection !== 'pair';
    const takeoverMs = mayBeHeld ? undefined : this.#takeoverLimitMs;
    const waitMs = protection === 'watchdog' ? (waitsMs.watchdog ?? 0) : 0;
    if (!simulation.runFor(SETTLE_MS)) return;
    if (!new GrayDrill(simulation, this.#calm, { takeoverMs, waitMs }).run()) return;
    this.#awaitWhole('recovery', RECOVERY_LIMIT_MS, 'repaired');
  }

  get #takeoverLimitMs(): number {
    const farMs = ROUND_TRIPS_OF_TAKEOVER * longestRoundTripMs(this.#options.sites);
    return TAKEOVER_LIMIT_MS + farMs + (waitsMs[this.#plan.protection] ?? 0);
  }

  /** Comes last, so that it does not change the course of the rest. */
  #drillLogs(): void {
    const simulation = this.#simulation;
    for (const drill of drawLogDrills(simulation.seed, this.#options)) {
      if (!simulation.runFor(SETTLE_MS)) return;
      const { voters = [] } = reportsOf(this.#simulation)[0]?.raft ?? {};
      const hosts = simulation.hosts.filter(({ id }) => voters.includes(id));
      if (hosts.length < 3 || !runLogDrill(drill, simulation, hosts)) return;
      if (!this.#awaitWhole('recovery', RECOVERY_LIMIT_MS, 'repaired')) return;
    }
  }

  /** Returns whether the cluster has recovered from them. */
  #faults(): boolean {
    const simulation = this.#simulation;
    const { profile } = this.#plan;
    const storm = new Storm(simulation, this.#plan);
    if (profile === 'storm') this.#workload.begin();

    this.#sections.begin();
    this.#calm.arm(profile === 'calm');
    // R8: hearts that have just started promise nothing, so no node can be declared lost yet.
    if (profile === 'loss' && !simulation.runFor(SETTLE_MS)) return false;
    storm.begin();
    if (profile === 'loss') this.#watchServices(between(forkPrng(simulation.seed, 'end'), 60, 200));
    else simulation.runFor(between(forkPrng(simulation.seed, 'end'), 20_000, 100_000));
    this.#calm.arm(false);
    return this.#recover(storm) && this.#checkServices() && this.#checkFeatures();
  }

  /** Short storms between long quiet times. Returns whether the cluster has recovered from each. */
  #night(): boolean {
    const simulation = this.#simulation;
    const { nightMs = NIGHT_MS } = this.#options;
    const prng = forkPrng(simulation.seed, 'night');
    const quietUntil = (endMs: number): boolean => {
      this.#askEvery(SCREENS_IN_QUIET_MS);
      return simulation.runFor(Math.max(0, endMs - simulation.now));
    };
    new Balancers(simulation).begin();
    for (let count = 0; count < OUTBREAKS; count += 1) {
      if (!quietUntil(((count + 0.8 * prng.fraction()) * nightMs) / OUTBREAKS)) return false;
      const plan = drawOutbreak(this.#plan, prng, {
        ...this.#options,
        profile: 'storm',
        damagesLogs: false,
      });
      const storm = new Storm(simulation, plan, `faults ${count}`);
      this.#askEvery(SCREENS_IN_OUTBREAK_MS);
      this.#workload.begin();
      this.#sections.begin();
      storm.begin();
      simulation.runFor(between(prng, OUTBREAK_MS / 2, OUTBREAK_MS));
      if (!this.#recover(storm)) return false;
      this.#checkScreensAtRest();
    }
    return quietUntil(nightMs);
  }

  #recover(storm: Storm): boolean {
    this.#workload.end();
    this.#sections.end();
    storm.heal();
    for (const { ports } of this.#simulation.hosts) ports.settle();

    return this.#awaitWhole('recovery', RECOVERY_LIMIT_MS, 'healed');
  }

  #askEvery(usualMs: number): void {
    const { screensEveryMs } = this.#options;
    this.#truth?.askEvery(typeof screensEveryMs === 'number' ? screensEveryMs : usualMs);
  }

  #checkScreensAtRest(): void {
    const truth = this.#truth;
    if (truth === undefined || !this.#awaitQuiet(truth)) return;
    const { profile, kinds } = this.#plan;
    // Times are those of the leader, and in a storm a downtime may begin under one leader and end under another.
    const isOneClock =
      this.#hasNtp && kinds.every(({ name }) => name !== 'clock step' && name !== clockAhead.name);
    this.#judged(() => {
      truth.ask(true);
      truth.askAboutPast(isOneClock ? 'times' : profile === 'storm' ? 'nothing' : 'lengths');
      return undefined;
    });
  }

  #awaitQuiet(truth: TruthChecker): boolean {
    const simulation = this.#simulation;
    for (const end = simulation.now + RECOVERY_LIMIT_MS; simulation.now < end; ) {
      if (!simulation.runFor(ANSWER_AGE_MS)) return false;
      if (truth.isQuiet) return true;
      if (!this.#awaitWhole('recovery', RECOVERY_LIMIT_MS, 'healed')) return false;
    }
    simulation.fail('liveness', 'recovery', 'the cluster does not come to rest');
    return false;
  }

  /** In a healthy cluster, long enough after the last fault that all heartbeats count as regular. */
  #checkServices(): boolean {
    if (this.#services === undefined) return true;
    if (!this.#simulation.runFor(SETTLE_MS) || !this.#services.run()) return false;
    return this.#awaitWhole('recovery', RECOVERY_LIMIT_MS, 'healed again');
  }

  #checkFeatures(): boolean {
    const simulation = this.#simulation;
    const { kinds } = this.#plan;
    const drills = [
      ...simulatedFeatures.map((feature) => feature.drill?.(simulation, this.#config)),
      kinds.includes(hiccup) ? () => hiccupDrill(simulation) : undefined,
      kinds.includes(agentLoop) ? () => loopDrill(simulation) : undefined,
      kinds.includes(clockAhead) ? () => new ClockDrill(simulation).run() : undefined,
    ];
    return drills.every((drill) => {
      if (drill === undefined) return true;
      if (!this.#simulation.runFor(SETTLE_MS) || !drill()) return false;
      return this.#awaitWhole('recovery', RECOVERY_LIMIT_MS, 'healed again');
    });
  }

  #checkLog(): void {
    this.#judged(() => {
      const reports = reportsOf(this.#simulation);
      for (const [at, { index, disk }] of this.#simulation.members.entries()) {
        this.#log.settle(index, disk.image, reports[at]?.raft.commitIndex ?? 0);
      }
      this.#log.checkAcknowledged(this.#acknowledged);
      this.#log.checkAcknowledged(this.#sections.acknowledged);
      this.#log.checkMadeOnce();
      return undefined;
    });
  }

  /** The result of a check, which may find a violation. */
  #judged(check: () => string | undefined): string | undefined {
    try {
      return check();
    } catch (error) {
      const simulation = this.#simulation;
      if (error instanceof Violation) simulation.fail(error.kind, error.rule, error.message);
      else
        simulation.fail('crash', 'assert', error instanceof Error ? `${error.stack}` : `${error}`);
      return 'something else';
    }
  }

  /** Waits until the cluster has recovered: all nodes are members, everything runs, nothing is left to do. */
  #awaitWhole(rule: string, limitMs: number, since: string): boolean {
    const simulation = this.#simulation;
    const began = simulation.now;
    let lacks: string | undefined = 'nothing was looked at';
    let cleanAt = began + 5000;
    while (simulation.now < began + limitMs) {
      if (!simulation.runFor(250)) return false;
      lacks = this.#judged(() => missing(simulation, reportsOf(this.#simulation)));
      if (lacks === undefined) return true;
      simulation.trace(0, () => `still missing: ${lacks}`);
      if (simulation.now < cleanAt) continue;
      cleanAt = simulation.now + 5000;
      this.#judged(() => {
        for (const report of reportsOf(this.#simulation))
          if (report !== undefined) checkFailedStops(report);
        return undefined;
      });
      this.#tidy();
    }
    const seconds = limitMs / 1000;
    simulation.fail('liveness', rule, `${seconds} s after the cluster was ${since}: ${lacks}`);
    return false;
  }

  /** The operator takes back what people have done to nodes. Of all failures only a failed stop needs a person. */
  #tidy(): void {
    const simulation = this.#simulation;
    const by = 'operator';
    for (const host of simulation.hosts) host.powerOn(); // One that was asked to leave may be gone since.
    for (let host = 0; host < simulation.hosts.length; host += 1) {
      simulation.request(host, { kind: 'config' }, (response) => {
        if (response.kind !== 'config') return;
        const { nodes } = this.#config;
        if (canonicalJson(response.config.nodes) === canonicalJson(nodes)) return;
        const config = { ...response.config, nodes };
        const { version: ifVersion } = response;
        const what = 'all online';
        simulation.queue.after(1, () => {
          simulation.request(
            host,
            { kind: 'configure', config, source: by, ifVersion, by, what, dryRun: false },
            () => {},
          );
        });
      });
    }
    followAdvice(simulation, 'resource-blocked');
    overrideDamagedPeer(simulation);
  }

  /** P4: after each loss every service is active again within the limit, seen by the world. */
  #watchServices(seconds: number): void {
    const simulation = this.#simulation;
    const instances = this.#config.resources.flatMap(exclusiveInstances).filter((instance) => {
      // Of two nodes one votes. If that one fails, the other one starts only what may overlap.
      const isSurvivable = simulation.hosts.length > 2 || this.#plan.protection === 'pair';
      return isSurvivable || mayOverlap(settingsOf(this.#config, primitiveOf(instance)));
    });
    let awaySince: number | undefined;
    for (const end = simulation.now + seconds * 1000; simulation.now < end; ) {
      if (!simulation.runFor(5)) return;
      const away = instances.filter((id) => simulation.world.activeOn(id).length === 0);
      if (away.length === 0) {
        if (awaySince !== undefined) this.#takeoverMs.push(simulation.now - awaySince);
        awaySince = undefined;
        continue;
      }
      awaySince ??= simulation.now;
      const limitMs = this.#takeoverLimitMs;
      if (simulation.now - awaySince <= limitMs) continue;
      const text = `${away.join(', ')} not active for more than ${limitMs} ms`;
      simulation.fail('liveness', 'takeover-time', text);
      return;
    }
  }
}

/** Nodes that fail one after the other would reach the limit, which holds back a takeover on purpose. */
function withoutFenceLimit(config: ClusterConfig, nodes: number): ClusterConfig {
  const { fencing } = config;
  return fencing === undefined ? config : { ...config, fencing: { ...fencing, stormLimit: nodes } };
}

/** A recorded decision must be the same when it is repeated from its file. */
export class DecisionChecker extends Observer {
  #seen = 0;

  override onNodeEffect(_host: number, effect: NodeEffect): void {
    if (effect.kind !== 'decided') return;
    this.#seen += 1;
    if (this.#seen % SAMPLE !== 1) return;
    const text = JSON.stringify(effect.decision);
    const { decision, state, plan } = JSON.parse(text) as KeptDecision;
    const input = ClusterState.fromImage(state.image).schedulerInput(state.wallMs);
    const again = input === undefined ? undefined : schedule(input);
    if (JSON.stringify(again) === JSON.stringify(plan)) return;
    throw new Violation('safety', 'replay', `decision ${decision} is decided otherwise again`);
  }
}
