import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { type Difference, differences, excuseSecrets } from '../checkers/change-checker.ts';
import { MaintenanceChecker } from '../checkers/maintenance-checker.ts';
import { reportsOf, unsettled } from '../checkers/recovery-checker.ts';
import { lossKinds } from '../fault-kinds.ts';
import { type FaultPlan, Storm } from '../fault-plan.ts';
import { grayKinds } from '../gray-kinds.ts';
import { Observer } from '../observer.ts';
import { cleanUpAsAdvised, overrideDamagedPeer } from '../operator.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { Simulation } from '../simulation.ts';
import { isOverlookedAddress } from '../truth/out-of-sight.ts';
import { newestState } from '../updates/update-checker.ts';
import { excuseByHand } from './by-hand.ts';
import { Draft } from './draft.ts';
import { endModes, removeMany } from './edits.ts';
import { type Feature, hasSecrets } from './features.ts';
import { SecondSite } from './second-site.ts';
import { Users } from './users.ts';

const LOOK_MS = 500;
/** The time between two attempts of the users to end modes and to clear failures. */
const REPAIR_MS = 4000;
/** The time for the recovery and for the updates that follow it. */
const ARRIVAL_MS = 120_000;
/** A difference counts when the cluster has had nothing to do for this time. */
const IDLE_MS = 25_000;
/** After this time no confirmation is on its way any more, and the site that has taken a ticket answers. */
const KEPT_OFF_MS = 15_000;

/** A node that loses its lease and returns is the fault that most features have to handle. */
const shortLosses = [...lossKinds, ...lossKinds.filter(({ name }) => name === 'isolated')].map(
  (kind) => ({ ...kind, minMs: 1500, maxMs: 10_000 }),
);

/** A storm in which users work on the cluster, and the checks that none of their changes is lost. */
export class UserStorm extends Observer {
  readonly users: Users;
  readonly second: SecondSite | undefined;
  readonly #all: readonly Users[];
  readonly #features: readonly Feature[];
  readonly #maintenance: MaintenanceChecker;
  #seen = 0;

  constructor(simulation: Simulation, config: ClusterConfig, features: readonly Feature[]) {
    super();
    this.#features = features;
    this.#maintenance = new MaintenanceChecker(simulation);
    simulation.observe(this.#maintenance);
    this.users = new Users(simulation, config, features);
    this.second = features.includes('tickets')
      ? new SecondSite(this.users, config, features)
      : undefined;
    this.#all = this.second === undefined ? [this.users] : [this.users, this.second.users];
    if (hasSecrets(features) || features.includes('by-hand')) simulation.observe(this);
  }

  /** Each change of the state may bring a service within a limit of the manual. */
  override onNodeEffect(host: number, { kind }: NodeEffect): void {
    const { simulation } = this.users;
    const state = kind === 'changed' ? simulation.host(host).agent?.state : undefined;
    if (state?.config === undefined || state.index <= this.#seen) return;
    this.#seen = state.index;
    excuseSecrets(simulation, state.config);
    excuseByHand(simulation, state);
  }

  /** Starts the clusters. Returns whether the run can continue, as the other steps do. */
  start(): boolean {
    const { simulation } = this.users;
    for (const it of this.#all) it.simulation.powerOnAll();
    simulation.waitFor(
      10_000,
      () => unsettled(simulation, reportsOf(simulation)) === undefined,
      LOOK_MS,
    );
    if (hasSecrets(this.#features)) {
      this.users.supplySecrets();
      simulation.runFor(1000);
      this.users.client.send('cleanup', {});
    }
    simulation.runFor(1000);
    if (this.#features.includes('mistakes')) {
      if (!this.users.mistakes.drill()) return false;
      simulation.powerOnAll();
      simulation.runFor(2000);
    }
    this.second?.join();
    return simulation.failure === undefined;
  }

  /** Changes need a quorum, so some seeds have fewer faults than the plan. */
  rage(plan: FaultPlan): boolean {
    const { simulation } = this.users;
    const prng = forkPrng(simulation.seed, 'user storm');
    const rare = { ...plan, everyMs: 12_000, oneAtATime: true };
    const isGray = prng.chance(this.#features.includes('by-hand') ? 0.7 : 0.1);
    const hasLosses = this.#features.includes('removal') || prng.chance(0.7);
    const kinds = [...(hasLosses ? shortLosses : []), ...(isGray ? grayKinds : [])];
    const lines = new Storm(simulation, { ...rare, kinds: this.second?.faults ?? [] }, 'lines');
    const storms = [
      new Storm(simulation, { ...plan, everyMs: plan.everyMs * prng.pick([1, 2, 4, 10]) }),
      lines,
      new Storm(simulation, { ...rare, everyMs: 3000, kinds }, 'losses'),
    ];
    // Slow agents lengthen the times in which the cluster does not know what runs.
    if (prng.chance(0.3))
      for (const host of simulation.hosts) host.quality = { ...host.quality, slowness: 20 };
    for (const storm of storms) storm.begin();
    this.users.begin(between(prng, 700, 3000));
    this.second?.users.begin(between(prng, 4000, 15_000));
    // The drill of mistakes has had the rest of the time.
    simulation.runFor(
      between(prng, 15_000, 50_000) / (this.#features.includes('mistakes') ? 2 : 1),
    );
    for (const users of this.#all) users.end();
    // The last mode of the users meets the faults of nodes, and then the loss of a whole site.
    if (this.second !== undefined) {
      simulation.runFor(10_000);
      lines.heal();
      this.second.cutOffOwner();
    }
    for (const storm of storms) storm.heal();
    for (const { ports } of simulation.hosts) ports.settle();
    const off = this.#all.flatMap((it) => it.simulation.hosts).filter((it) => it.isKeptOff);
    if (off.length > 0) simulation.runFor(KEPT_OFF_MS);
    for (const host of off) host.isKeptOff = false;
    return simulation.failure === undefined;
  }

  /** The hosts must come to run the last configuration, and then one from which many things are removed. */
  finish(): boolean {
    for (const { simulation } of this.#all) simulation.powerOnAll();
    if (this.#maintenance.isOn && !arriveInMaintenance(this.users, this.#maintenance)) return false;
    if (!this.#all.every(arrive)) return false;
    for (const { client } of this.#all) client.edit(removeMany);
    return this.users.simulation.runFor(LOOK_MS) && this.#all.every(arrive);
  }
}

/** Judges the recovery from the faults while the maintenance still lasts. Returns whether the run can continue. */
function arriveInMaintenance(users: Users, checker: MaintenanceChecker): boolean {
  const { simulation } = users;
  let found: readonly Difference[] = [];
  for (let ms = 0; ms < ARRIVAL_MS; ms += REPAIR_MS) {
    repair(
      users,
      ms > 0,
      found.filter(({ rule }) => rule !== 'stray'),
      true,
    );
    if (!simulation.runFor(REPAIR_MS)) return false;
    const state = newestState(simulation);
    found = state === undefined ? [] : differences(simulation, state);
    if (checker.unexplained(found).length === 0) return true;
  }
  simulation.found(
    'liveness',
    'recovery',
    `in maintenance: ${checker.unexplained(found).join('; ')}`,
  );
  return true;
}

/** Waits until the hosts run the configuration, and reports what differs. Returns whether the cluster has settled. */
function arrive(users: Users): boolean {
  const { simulation } = users;
  let idleMs = 0;
  let equalMs = 0;
  let seen: number | undefined;
  let busy: string | undefined;
  let found: readonly Difference[] = [];
  for (let ms = 0; ms < ARRIVAL_MS && idleMs < IDLE_MS && equalMs < 1500; ms += LOOK_MS) {
    if (ms % REPAIR_MS === 0) repair(users, ms > 0, found);
    if (!simulation.runFor(LOOK_MS)) return false;
    const state = newestState(simulation);
    // A status costs a decision of the scheduler on each node, so an unchanged cluster is rarely asked.
    if (state?.changed !== seen || ms % REPAIR_MS === 0) {
      busy = unfinished(simulation) ?? unsettled(simulation, reportsOf(simulation));
    }
    seen = state?.changed;
    const before = found.length;
    found = state === undefined ? [] : differences(simulation, state);
    // A node gets no new copy until its mark has ended.
    const isMarked = state?.members().some(({ behind }) => behind !== undefined) === true;
    // Users follow some advice only when all else runs, so progress gives them time again.
    idleMs = busy === undefined && !isMarked && found.length >= before ? idleMs + LOOK_MS : 0;
    equalMs = busy === undefined && found.length === 0 ? equalMs + LOOK_MS : 0;
  }
  if (busy !== undefined) {
    const texts = [busy, ...found.map(({ text }) => text)];
    simulation.found('liveness', 'recovery', `after all faults and modes: ${texts.join('; ')}`);
    return false;
  }
  for (const { rule, text, running } of found) {
    simulation.found(rule === 'not-running' ? 'liveness' : 'safety', rule, text);
    if (running !== undefined) simulation.world.endByHand(running.host.index, running.instance);
  }
  return true;
}

/** A mode or an update that has not ended. */
function unfinished(simulation: Simulation): string | undefined {
  const state = newestState(simulation);
  const { disarmed, halt, updates = [] } = state?.facts() ?? {};
  const [open] = [disarmed, halt, ...updates].filter((it) => it !== undefined);
  if (open !== undefined) return `not ended: ${JSON.stringify(open)}`;
  const nodes = state?.members().map(({ node }) => node) ?? [];
  if (simulation.members.some(({ id }) => !nodes.includes(id))) return 'a removed node is on';
  return state?.config && endModes({ draft: new Draft(state.config) });
}

/** A clean-up could hide a lost change, so the users run one only if `status` advises it. */
function repair(
  users: Users,
  mayClean: boolean,
  found: readonly Difference[],
  keepsMaintenance = false,
): void {
  const { simulation, client } = users;
  const state = newestState(simulation);
  for (const host of simulation.members) {
    if (state?.removedCount && state.member(host.id) === undefined) simulation.retire(host);
    else host.powerOn();
  }
  if (mayClean) overrideDamagedPeer(simulation);
  users.endModes(keepsMaintenance);
  users.supplySecrets();
  if (state === undefined || !mayClean) return;
  const { instances, failures, updates = [] } = state.facts();
  const isBanned = failures.length > 0 && found.some(({ rule }) => rule === 'not-running');
  if (isBanned || instances.some((it) => it.failed ?? it.blocked)) cleanUpAsAdvised(simulation);
  for (const { resource, halt } of updates) if (halt) client.send('cleanup', { resource });
  // The cluster need not stop a service that a person has started, and that it has never taken over.
  // For a static address, `status` advises its removal.
  for (const { rule, running } of found) {
    if (!running?.marks.byHand) continue;
    const { host, instance } = running;
    const kernel = simulation.world.kernel(host.index);
    if (rule === 'stray' || isOverlookedAddress(state, host.id, kernel, instance))
      simulation.world.endByHand(host.index, instance);
  }
}
