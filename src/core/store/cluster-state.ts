import { assert } from '../../base/assert.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import { sortedBy, sortedEntries, sortedTexts } from '../../base/order.ts';
import {
  type ClusterSecrets,
  type Command,
  isForSection,
  type SectionCommand,
} from '../../model/command.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import type { ClusterEvent } from '../../model/event.ts';
import type { FencingStatus } from '../../model/fencing/fencing.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { actingConfig, type Disarmed } from '../../model/lease/disarmed.ts';
import { isLeftAlone } from '../../model/lease/outside.ts';
import { RELEASE_LEVEL, TIMED_VOTERS_LEVEL } from '../../model/levels.ts';
import type { DataFacts } from '../../model/local-data/data-facts.ts';
import type { Objection } from '../../model/outcome.ts';
import { applied, type Outcome, refused } from '../../model/outcome.ts';
import type { Snapshot, Wish } from '../../model/plan.ts';
import { type Digest, shownConfig } from '../../model/quorum/witness-view.ts';
import type { Need } from '../../model/readiness/needs.ts';
import type { RunRecord } from '../../model/runs/run-record.ts';
import type { StateImage } from '../../model/saved-state.ts';
import type {
  ClusterStatus,
  HaltStatus,
  InstanceStatus,
  MemberStatus,
  Order,
} from '../../model/status.ts';
import type { PreparationJob } from '../../model/updates/preparation.ts';
import { updateOf } from '../../model/updates/update-status.ts';
import { kept } from '../../sections/kept/kept.ts';
import { tickets } from '../../sections/tickets/tickets.ts';
import { tokens } from '../../sections/tokens/tokens.ts';
import { awaitingAdoption, dueVerdicts } from './adoption-verdicts.ts';
import { markBehind } from './behind.ts';
import { ChangeJournal, type Changes } from './change-journal.ts';
import { cleanup, refresh } from './cleanup.ts';
import { clockSet } from './clock-set.ts';
import { degraded } from './complaints.ts';
import { bootstrap, configure, wish, wishDone } from './configuration.ts';
import { cost } from './costs.ts';
import { placeData, restoreData } from './data-commands.ts';
import { changeOf, definitionOn } from './definition-on.ts';
import { arm, armed, disarm, followDisarmed, leavesAllRunning, released } from './disarming.ts';
import { disruption } from './disruption.ts';
import { keepEarlier } from './earlier-events.ts';
import { onlyPrimitiveOf } from './entry-scope.ts';
import { localEvents, record } from './event-log.ts';
import { applyOfFeature, factsOfFeatures, followFeatures } from './feature-store.ts';
import { fence, fenceCheck, fenceChecked, fencePhase, fenceResult, fenceTry } from './fencing.ts';
import { fitness } from './fitness.ts';
import { halt } from './halt.ts';
import { noteHazards } from './hazards.ts';
import { health } from './health.ts';
import { noteDataFound } from './host-data.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { finished, found, order, restored, result, unprobedCopies } from './instances.ts';
import { assertInvariants } from './invariants.ts';
import { lowerLevel } from './lower-level.ts';
import { forgetReplaced } from './maintenance/former-restoration.ts';
import { followKills } from './maintenance/lease-kills.ts';
import { followReleases, runReleased } from './maintenance/releases.ts';
import { unitClaimed } from './maintenance/unit-claims.ts';
import type { MemberMarks } from './member-table.ts';
import {
  addNode,
  alone,
  attribute,
  down,
  evict,
  join,
  leave,
  leaving,
  lost,
  removeNode,
  shortenSelfStop,
} from './members.ts';
import { notified } from './notified.ts';
import { objectionAtEntry } from './objections.ts';
import { adopted, followOutside, judged } from './outside.ts';
import { program, raiseLevel } from './program.ts';
import { mayRestartLocally } from './restarts/may-restart.ts';
import { failureWithRestart } from './restarts/restart-entry.ts';
import type { KeptRevision } from './revisions.ts';
import { mayRevive } from './revivals.ts';
import { keepsRuns, runsOf } from './runs/run-notes.ts';
import { entryOf } from './section-entry.ts';
import type { SectionStates } from './section-states.ts';
import { sharedWitness } from './shared-witness.ts';
import { seen } from './sightings.ts';
import { markSilent, withoutGivenUp } from './silent.ts';
import { SnapshotText } from './snapshot-text.ts';
import { emptyState, type State } from './state.ts';
import { dataOf, fromImage, fromSnapshot, stateOf, toImage, toSnapshot } from './state-data.ts';
import { hasUnprobed, lackingProbes, lacksProbes, unconfirmedOf } from './unconfirmed.ts';
import { againstFailedDefinition } from './updates/failed-definitions.ts';
import { instanceRevisions, isChangedNow } from './updates/instance-revisions.ts';
import { needsOfJobs, preparationsOn, prepared } from './updates/preparations.ts';
import { keptDefinitions } from './updates/stored-update.ts';
import { followDoubts, restartTurnTimes, updateSteps } from './updates/update-turns.ts';

/**
 * The replicated state machine. It applies the committed commands of the log in order, so every node has the same
 * state at the same index. `apply` depends only on the state and the command: time is the leader's wall clock in the
 * command (`atMs`).
 *
 * - Configuration (what people wrote) and status (what happened: members, instances, orders, failures) are separate.
 * - Each command has a handler in this folder, in its section or in its feature. It returns whether the command was applied, changed
 *   nothing or was refused. What must never happen, such as a second owner of an instance (P1), is refused here and not
 *   only by the leader.
 * - `index` moves with every entry, `changed` only with those on which the scheduler may depend.
 * - Equal states give equal snapshots, and `restore` gives the same state again.
 *
 * Invariants:
 * - Every entry is applied once, without a gap (`AppliedLog`). This is asserted in production, because only this node
 *   can have lost or repeated an entry: its agent ends, and reads the state again from the disk.
 * - Among members and lost nodes, an exclusive instance has one owner (P1).
 * - All that a member runs, starts or promotes has a record in `runs`, with its definition.
 * - An order is for the present incarnation of a member, and for each instance there is at most one on each node.
 *   Orders are sorted by their ids, and follow only earlier ones.
 * - Only a member leaves, and a node has at most one open request to fence it.
 *
 * All but the first are checked in tests and in the simulator only (`invariants.ts`). In production they would fail on
 * every node at the same entry, so there a command that would break them is refused.
 *
 * An order exists from its `order` entry until its `result` takes effect on the instance. If the copies of its clone
 * are to be notified, the entry for that must come first, both before the action and before the result takes effect.
 */
export class ClusterState {
  #state: State;
  #facts: ClusterStatus | undefined;
  #runs: readonly RunRecord[] | undefined;
  #changed = 0;
  readonly #journal = new ChangeJournal();

  constructor() {
    this.#state = emptyState();
  }

  /** Index of the last applied entry. */
  get index(): number {
    return this.#state.index;
  }

  /**
   * Index of the last entry on which the scheduler may depend: what follows
   * from the state stays the same until the next one.
   */
  get changed(): number {
    return this.#changed;
  }

  /** For `ChangedResources`. `changed`: its value at an earlier call. */
  changesAfter(changed: number | undefined): Changes {
    return this.#journal.between(changed, this.#changed, this.#state);
  }

  /** The rows of one primitive on all nodes, in the order of `facts`. */
  rowsOf(primitive: ResourceId): Pick<ClusterStatus, 'instances' | 'orders'> {
    const { instances, orders } = this.#state;
    return { instances: sortedBy(instances.of(primitive), keyOf), orders: orders.of(primitive) };
  }

  /** The rows of the changed primitives on one node. Orders are sorted by their ids. */
  rowsOn(node: NodeId, changes: Changes): Pick<ClusterStatus, 'instances' | 'orders'> {
    const { instances, orders } = this.#state;
    const isThere = (row: { readonly node: NodeId }): boolean => row.node === node;
    return {
      instances: changes ? instances.within(changes).filter(isThere) : instances.on(node),
      orders: orders
        .within(changes)
        .filter(isThere)
        .sort((a, b) => a.id - b.id),
    };
  }

  ordersWithin(changes: Changes): readonly Order[] {
    return this.#state.orders.within(changes);
  }

  ordersFor(instance: InstanceId, node: NodeId): readonly Order[] {
    return this.#state.orders
      .of(primitiveOf(instance))
      .filter((it) => it.instance === instance && it.node === node);
  }

  get instanceCount(): number {
    return this.#state.instances.size;
  }

  get sections(): SectionStates {
    return this.#state.sections;
  }

  get clusterId(): string {
    return this.#state.clusterId;
  }

  /** Undefined before the cluster's first command has arrived. */
  get config(): ClusterConfig | undefined {
    return this.#state.config;
  }

  /** The configuration by which the cluster acts: a disarmed one is in maintenance. */
  get actingConfig(): ClusterConfig | undefined {
    const { config, disarmed } = this.#state;
    return config && actingConfig(config, disarmed);
  }

  get disarmed(): Disarmed | undefined {
    return this.#state.disarmed;
  }

  /** Whether maintenance releases the runs of an instance from the lease. */
  isReleased(instance: InstanceId): boolean {
    return this.#state.released?.includes(primitiveOf(instance)) === true;
  }

  /** Whether any instance runs outside the lease. */
  get hasOutside(): boolean {
    return this.#state.outside !== undefined;
  }

  mayRevive(instance: InstanceId, node: NodeId): boolean {
    return mayRevive(this.#state, instance, node);
  }

  /** The instances that may be paused on a lost node, and that only a person would start on this one. */
  strandedFor(node: NodeId): readonly InstanceId[] {
    const { config, instances } = this.#state;
    return instances.resumable
      .map((it) => it.instance)
      .filter((it) => isLeftAlone(config, it, node));
  }

  /** The primitives that get no orders except probes, because they wait for a take-over. */
  get awaitingAdoption(): ReadonlySet<ResourceId> {
    return awaitingAdoption(this.#state);
  }

  get interrupted(): State['interrupted'] {
    return this.#state.interrupted;
  }

  /** The records of one primitive, from `RUNS_LEVEL` on. */
  runsOf(id: ResourceId): readonly RunRecord[] {
    return this.#state.runs.concerning(id).filter(({ instance }) => primitiveOf(instance) === id);
  }

  /** Where each instance may run, at any feature level. */
  get runs(): readonly RunRecord[] {
    this.#runs ??= runsOf(this.#state).list;
    return this.#runs;
  }

  /** The record of the run that an operation would meet, also if a proof has ended it. There is none below `RUNS_LEVEL`. */
  lastRun(instance: InstanceId, node: NodeId): RunRecord | undefined {
    return this.#state.runs.last(instanceKey(instance, node));
  }

  /** Added primitives that have neither had a run, nor a probe on each node. */
  get newcomers(): ReadonlySet<ResourceId> {
    return this.#state.runs.newcomers;
  }

  get configVersion(): number {
    return this.#state.configVersion;
  }

  /** The cluster's clock at the last command, in ms since 1970. */
  get lastMs(): number {
    return this.#state.lastMs;
  }

  get configSource(): string | undefined {
    return this.#state.configSource;
  }

  /** Earlier configurations, oldest first; the last one is the present one. */
  get revisions(): readonly KeptRevision[] {
    return this.#state.revisions;
  }

  get secrets(): ClusterSecrets {
    return this.#state.secrets;
  }

  get wishes(): readonly Wish[] {
    return this.#state.wishes;
  }

  get leaving(): readonly NodeId[] {
    return sortedTexts(this.#state.leaving);
  }

  get fencing(): FencingStatus {
    return this.#state.fencing;
  }

  get costs(): ClusterStatus['costs'] {
    return this.#state.costs;
  }

  get failures(): ClusterStatus['failures'] {
    return this.#state.failures;
  }

  get health(): ClusterStatus['health'] {
    return this.#state.health;
  }

  get updates(): State['updates'] {
    return this.#state.updates;
  }

  get hazards(): ClusterStatus['hazards'] {
    return this.#state.hazards;
  }

  /** For the rule about local data, without the cost of `facts`. */
  get dataFacts(): DataFacts {
    return this.#state;
  }

  get level(): number {
    return this.#state.level;
  }

  /** Set while the whole cluster is stopped, or is stopping. */
  get halt(): HaltStatus | undefined {
    return this.#state.halt;
  }

  get removed(): State['removed'] {
    return this.#state.removed;
  }

  get lastEvent(): number {
    return this.#state.nextEvent - 1;
  }

  member(node: NodeId): MemberStatus | undefined {
    return this.#state.members.get(node);
  }

  members(): readonly MemberStatus[] {
    return this.#state.members.list;
  }

  /** The number of nodes that have ever been removed. */
  get removedCount(): number {
    return this.#state.nextNumber - 1 - this.#state.members.size;
  }

  get memberCount(): number {
    return this.#state.members.size;
  }

  get memberMarks(): MemberMarks {
    return this.#state.members.marks;
  }

  /** The orders without an answer, oldest first. */
  orders(): IterableIterator<Order> {
    return this.#state.orders.values();
  }

  get orderCount(): number {
    return this.#state.orders.size;
  }

  /** The id that the next order gets. */
  get nextOrder(): number {
    return this.#state.nextOrder;
  }

  order(id: number): Order | undefined {
    return this.#state.orders.get(id);
  }

  instance(instance: InstanceStatus['instance'], node: NodeId): InstanceStatus | undefined {
    return this.#state.instances.get(instanceKey(instance, node));
  }

  /** In the order of `facts`, without its cost in a large cluster. */
  instancesOn(node: NodeId): readonly InstanceStatus[] {
    return this.#state.instances.on(node);
  }

  /** The definition of the resource when the start of this instance on this node was ordered. */
  definition(instance: InstanceId, node: NodeId): PrimitiveConfig | undefined {
    return this.#state.runs.definitions.get(instanceKey(instance, node));
  }

  /** The definitions that copies still have during an update, or may go back to. */
  keptDefinitions(): ReturnType<typeof keptDefinitions> {
    return keptDefinitions(this.#state);
  }

  /** Copies of clones that ran on a node before it joined again, and have not been probed since. */
  unprobedCopies(): ReturnType<typeof unprobedCopies> {
    return unprobedCopies(this.#state);
  }

  hasUnprobed(node: NodeId): boolean {
    return hasUnprobed(this.#state, node);
  }

  lackingProbes(node: NodeId): readonly ResourceId[] {
    return lackingProbes(this.#state, node);
  }

  lacksProbes(node: NodeId): boolean {
    return lacksProbes(this.#state, node);
  }

  /** The present definition of the resource, with the parameters that apply on that node. */
  present(instance: InstanceId, node: NodeId): PrimitiveConfig | undefined {
    return definitionOn(this.#state, instance, node);
  }

  /** Whether the node of an instance that dies at this wall-clock time restarts it without waiting for orders. */
  mayRestartLocally(instance: InstanceId, node: NodeId, wallMs: number): boolean {
    return mayRestartLocally(this.#state, { instance, node }, wallMs);
  }

  againstFailedDefinition(next: ClusterConfig): Objection | undefined {
    return againstFailedDefinition(this.#state, next);
  }

  preparationsOn(node: NodeId): readonly PreparationJob[] {
    return preparationsOn(this.#state, node);
  }

  needsOfJobs(node: NodeId, jobs: readonly PreparationJob[]): readonly (readonly Need[])[] {
    return needsOfJobs(this.#state, node, jobs);
  }

  /** Running instances whose agent or parameters differ from the present configuration; of an update those in their turn. */
  changes(): Required<Pick<Snapshot, 'changed' | 'reloads'>> & Pick<Snapshot, 'revisions'> {
    const changed: InstanceId[] = [];
    const reloads: InstanceId[] = [];
    for (const { instance, node, assignment, reloadable } of this.facts().instances) {
      if (updateOf(this.#state, instance) !== undefined) continue;
      const running = assignment === undefined ? undefined : this.definition(instance, node);
      const wanted = running && definitionOn(this.#state, instance, node);
      if (running === undefined || wanted === undefined || running === wanted) continue;
      const change = changeOf(running, wanted, reloadable);
      if (change === 'restart') changed.push(instance);
      if (change === 'reload') reloads.push(instance);
    }
    if (this.#state.updates === undefined) return { changed, reloads };
    const revisions = instanceRevisions(this.#state, this.facts().instances);
    for (const { instance, isReload } of revisions.filter((it) => isChangedNow(this.#state, it))) {
      (isReload ? reloads : changed).push(instance);
    }
    return { changed, reloads, revisions };
  }

  /** Attributes that agents keep for a node, or for the whole cluster. */
  kept(node: NodeId | undefined): Readonly<Record<string, string>> | undefined {
    return this.sections.of(kept).get(node ?? '');
  }

  /** The last few events of each instance and node that `eventsAfter` no longer has. */
  get earlierEvents(): readonly ClusterEvent[] {
    return this.#state.earlierEvents ?? [];
  }

  /** Events with a number above `after`, oldest first, at most `limit`. */
  eventsAfter(after: number, limit: number): readonly ClusterEvent[] {
    const events = this.#state.events;
    const first = events[0]?.number ?? 1;
    const start = Math.max(0, after + 1 - first);
    return events.slice(start, start + limit);
  }

  /** The status as plain data in a fixed order. The same object until the next entry. */
  facts(): ClusterStatus {
    const state = this.#state;
    if (this.#facts !== undefined && this.#facts.index !== state.index) {
      this.#facts = { ...this.#facts, index: state.index };
    }
    this.#facts ??= {
      ...factsOfFeatures(state),
      index: state.index,
      members: state.members.list,
      instances: state.instances.sorted(),
      ...(keepsRuns(state) && { runs: state.runs.list }),
      orders: [...state.orders.values()],
      failures: state.failures,
      locks: state.locks,
      interrupted: state.interrupted,
      ...(state.health && { health: state.health }),
      ...(state.disruption && { disruption: state.disruption }),
      ...(state.costs && { costs: state.costs }),
      ...(state.hazards && { hazards: state.hazards }),
      ...(state.data && { data: state.data }),
      ...(state.updates && { updates: state.updates.map(({ definitions: _, ...it }) => it) }),
      tickets: sortedEntries(state.sections.of(tickets)).map(([, status]) => status),
      kept: Object.fromEntries(sortedEntries(state.sections.of(kept))),
      level: state.level,
      halt: state.halt,
      ...(state.disarmed && { disarmed: state.disarmed }),
      ...(state.released && { released: state.released }),
    };
    return this.#facts;
  }

  /** Input of the scheduler at a wall-clock time; undefined before the first configuration. */
  schedulerInput(wallMs: number): Snapshot | undefined {
    const { actingConfig: config, wishes } = this;
    if (config === undefined) return undefined;
    const leaving = this.leaving.filter((node) => !leavesAllRunning(this.#state, node));
    const instances = { ...this.changes(), ...unconfirmedOf(this.#state) };
    const added = this.newcomers.size > 0 && { newcomers: sortedTexts(this.newcomers) };
    const input = { config, status: this.facts(), wallMs, wishes, leaving, ...instances, ...added };
    return withoutGivenUp(input, this.silentMembers);
  }

  /** The members that have instances with `isGivenUp`. */
  get silentMembers(): readonly NodeId[] {
    return this.members().flatMap(({ node, isSilent }) => (isSilent ? node : []));
  }

  /** Plain data from which `fromImage` restores this state for the scheduler, without secrets and history. */
  image(): StateImage {
    return toImage(dataOf(this.#state, this.facts()));
  }

  /** Throws a `RangeError` if the data is no image. */
  static fromImage(image: StateImage): ClusterState {
    return ClusterState.#holding(stateOf(fromImage(image)));
  }

  static #holding(held: State): ClusterState {
    const state = new ClusterState();
    state.#state = held;
    state.#changed = held.index;
    return state;
  }

  /** Checks everything: for tests and the simulator. */
  assertInvariants(): void {
    assertInvariants(this.#state);
  }

  /** Passes an entry without a command (no-ops, voter sets): only the index moves. */
  skip(index: number): void {
    this.#moveTo(index);
    this.#changed = index;
    this.#facts = undefined;
    this.#runs = undefined;
  }

  #moveTo(index: number): void {
    assert(index > this.#state.index, 'store: an entry is applied a second time');
    this.#state.index = index;
  }

  /** Adds an event about a voter set that came into force. Without a time of its own it has that of the last command. */
  votersChanged(voters: readonly NodeId[], atMs?: number): void {
    const { level, lastMs } = this.#state;
    record(this.#state, level >= TIMED_VOTERS_LEVEL ? (atMs ?? lastMs) : lastMs, {
      kind: 'voters-changed',
      voters,
    });
  }

  apply(command: Command, index: number): Outcome {
    const state = this.#state;
    state.lastMs = command.atMs;
    if (isForSection(command)) {
      if (state.sections.sectionOf(command).released?.isForScheduler === true) this.skip(index);
      else this.#moveTo(index);
      const { updates } = state;
      const outcome = state.sections.apply(command, entryOf(state));
      followDoubts(state);
      if (state.updates !== updates) [this.#changed, this.#facts] = [index, undefined];
      if (this.#changed === index) this.#journal.touchAll();
      return outcome;
    }
    const objection = objectionAtEntry(this, command);
    this.skip(index);
    if (objection !== undefined) return refused('unsafe', objection.text);
    const only = onlyPrimitiveOf(state, command);
    const outcome = this.#applyCore(command);
    if (command.kind === 'configure' || command.kind === 'remove-node') keepEarlier(state, []);
    if (state.disarmed !== undefined) followDisarmed(state);
    // Each level keeps the order of these steps with which its logs were written.
    if (state.level >= RELEASE_LEVEL) followKills(state);
    followReleases(state, only);
    followOutside(state, only);
    if (state.level < RELEASE_LEVEL) forgetReplaced(state);
    followFeatures(state);
    return outcome;
  }

  /** For a copy without a log: applies a command, and then the verdicts that a leader would add. */
  assume(command: Command): Outcome {
    const outcome = this.apply(command, this.index + 1);
    const next = this.dueVerdicts;
    if (next !== undefined) this.apply({ ...next, atMs: command.atMs }, this.index + 1);
    return outcome;
  }

  /** The entry by which the leader decides about what was found running; undefined: nothing is due. */
  get dueVerdicts(): Omit<Extract<Command, { kind: 'judged' }>, 'atMs'> | undefined {
    const verdicts = dueVerdicts(this.#state);
    return verdicts.length === 0
      ? undefined
      : { kind: 'judged', ifVersion: this.configVersion, verdicts };
  }

  #applyCore(command: Exclude<Command, SectionCommand>): Outcome {
    const state = this.#state;
    switch (command.kind) {
      case 'bootstrap':
        return bootstrap(state, command);
      case 'lead':
        record(state, command.atMs, {
          kind: 'leader-elected',
          node: command.node,
          term: command.term,
        });
        restartTurnTimes(state);
        return applied;
      case 'clock-set':
        return clockSet(state, command);
      case 'add-node':
        return addNode(state, command);
      case 'remove-node':
        return removeNode(state, command);
      case 'join':
        return join(state, command);
      case 'leaving':
        return leaving(state, command);
      case 'leave':
        return leave(state, command);
      case 'program':
        return program(state, command);
      case 'self-stop':
        return shortenSelfStop(state, command);
      case 'silent':
        return markSilent(state, command);
      case 'behind':
        return markBehind(state, command);
      case 'shared-witness':
        return sharedWitness(state, command);
      case 'raise-level':
        return raiseLevel(state, command);
      case 'lower-level':
        return lowerLevel(state, command);
      case 'halt':
        return halt(state, command);
      case 'disarm':
        return disarm(state, command);
      case 'arm':
        return arm(state, command);
      case 'released':
        return released(state, command);
      case 'armed':
        return armed(state, command);
      case 'seen':
        return seen(state, command);
      case 'judged':
        return judged(state, command);
      case 'adopted':
        return adopted(state, command);
      case 'run-released':
        return runReleased(state, command);
      case 'unit-claimed':
        return unitClaimed(state, command);
      case 'evict':
        return evict(state, command);
      case 'lost':
        return lost(state, command);
      case 'down':
        return down(state, command);
      case 'alone':
        return alone(state, command);
      case 'fence':
        return fence(state, command);
      case 'fence-try':
        return fenceTry(state, command);
      case 'fence-result':
        return fenceResult(state, command);
      case 'fence-phase':
        return fencePhase(state, command);
      case 'fence-checked':
        return fenceChecked(state, command);
      case 'fence-check':
        return fenceCheck(state);
      case 'place-data':
        return placeData(state, command);
      case 'restore-data':
        return restoreData(state, command);
      case 'data-found':
        return noteDataFound(state, command);
      case 'configure':
        return configure(state, command);
      case 'wish':
        return wish(state, command);
      case 'wish-done':
        return wishDone(state, command);
      case 'update':
        return updateSteps(state, command);
      case 'prepared':
        return prepared(state, command);
      case 'order':
        return order(state, command);
      case 'result':
        return result(state, command);
      case 'told':
        return notified(state, command);
      case 'failure':
        return failureWithRestart(state, command);
      case 'found':
        return found(state, command);
      case 'degraded':
        return degraded(state, command);
      case 'finished':
        return finished(state, command);
      case 'fitness':
        return fitness(state, command);
      case 'health':
        return health(state, command);
      case 'disruption':
        return disruption(state, command);
      case 'cost':
        return cost(state, command);
      case 'hazards':
        return noteHazards(state, command);
      case 'mended':
        return restored(state, command);
      case 'local-events':
        return localEvents(state, command);
      case 'cleanup':
        return cleanup(state, command);
      case 'refresh':
        return refresh(state, command);
      case 'attribute':
        return attribute(state, command);
      default:
        return applyOfFeature(state, command);
    }
  }

  /** The whole state as text; equal states give equal texts. */
  snapshot(): string {
    const text = this.beginSnapshot().advance(Number.POSITIVE_INFINITY);
    assert(text !== undefined, 'store: a snapshot is complete when nothing limits it');
    return text;
  }

  /** The snapshot of as much of this state as a shared witness may know (`witness-view.ts`). */
  witnessView(digest: Digest): string {
    const { index, lastMs, clusterId, config, configSource, configVersion } = this.#state;
    const { secrets, members, leaving: left, halt: stop, level, nextNumber } = this.#state;
    const shown = config && shownConfig(config, configSource, digest);
    const view = new ClusterState();
    view.#state = {
      ...view.#state,
      index,
      lastMs,
      clusterId,
      configVersion,
      secrets,
      level,
      nextNumber,
      config: shown?.config,
      configSource: shown?.source,
      leaving: left,
      halt: stop,
    };
    for (const [node, { attributes: _, keeps: __, outlasting: ___, ...member }] of members) {
      const { changes: ____, ...shared } = member;
      view.#state.members.set(node, shared);
    }
    tokens.load(view.sections.of(tokens), tokens.save(this.sections.of(tokens)));
    return view.snapshot();
  }

  /** The same text in parts, of the state as it is now. */
  beginSnapshot(): SnapshotText {
    const core = canonicalJson(toSnapshot(dataOf(this.#state, this.facts())));
    return new SnapshotText(this.#state.index, core, this.sections.save());
  }

  /** Restores the state from the text of `snapshot`. Throws on a text of another format. */
  static restore(text: string): ClusterState {
    return ClusterState.#holding(stateOf(fromSnapshot(JSON.parse(text))));
  }
}
