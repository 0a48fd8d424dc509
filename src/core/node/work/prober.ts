import { Agenda } from '../../../base/agenda.ts';
import { earliest, type Instant, msBetween } from '../../../base/instant.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { MonitorConfig } from '../../../model/config.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import {
  hasMaintenance,
  isInMaintenance,
  isNews,
  isUnwatched,
  type Sighting,
  sightingOf,
} from '../../../model/lease/outside.ts';
import { DISARM_LEVEL } from '../../../model/levels.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { monitorsOf } from '../../../model/resources/monitors.ts';
import { RowTable } from '../../../model/resources/row-table.ts';
import { type InstanceStatus, isAlive } from '../../../model/status.ts';
import type { Work } from '../../executor/executor-io.ts';
import { monitorOperation, probeOperation } from '../../executor/operations.ts';
import type { Changes } from '../../store/change-journal.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { ChangedResources } from '../changed-resources.ts';
import { later, type NodeContext } from '../context.ts';
import type { PartAround } from '../feature-node.ts';
import type { NodePart } from '../node-part.ts';
import type { Errands } from './errands.ts';
import { workOf } from './instance-work.ts';
import type { OwnReleases } from './own-releases.ts';
import type { RunGaps } from './run-gaps.ts';

/** Time between two probes of an instance; of an address; and for each address, if there are many. */
const PROBE_MS = 2000;
const ADDRESS_MS = 250;
const EACH_ADDRESS_MS = 25;
/** After a probe that runs a program, the next one waits this many times as long, up to `PROBE_MS`. */
const REST_FACTOR = 3;
/** Number of such probes at a time, so that one that hangs does not hold up the others. */
const PROGRAMS_MAX = 2;
/** The same for the last round. */
const LAST_PROGRAMS_MAX = 8;
/** The table is searched for unknown rows at most this often. After a start of the agent, most monitors have answered by then. */
const SURVEY_MS = 500;
/** An instance with another operation is tried again after this time. */
const BUSY_MS = 100;

/** An instance whose probes are reported to the log. */
interface Observed {
  readonly instance: InstanceId;
  /** The result of a probe that began in the present round. */
  sighting?: Sighting;
}

interface Probe {
  readonly instance: InstanceId;
  readonly isInstant: boolean;
  /** The result is reported only while the instance is still observed under this entry. */
  readonly observed: Observed | undefined;
  readonly begunAt: Instant;
  /** The gate was paused for some of its time. */
  wasPaused?: boolean;
}

interface ProberSources extends Pick<PartAround, 'proposals' | 'mayStart'> {
  readonly errands: Errands;
  readonly gaps: RunGaps;
  readonly releases: Pick<OwnReleases, 'isReleasing'>;
}

/**
 * Probes all that no monitor watches, with or without a quorum. Each result goes into the table of this node.
 *
 * - *Observed* instances are those that a person or another manager may start and stop: in maintenance, while the cluster is
 *   disarmed, and while an unmanaged one is paused on a lost node. Their state is also reported until the log shows it.
 * - The others are the gaps of the table (`RunGaps`). The log learns of them by the probes that it orders.
 */
export class Prober implements NodePart {
  readonly #sources: ProberSources;
  readonly #changes = new ChangedResources();
  readonly #observed = new RowTable<InstanceId, Observed>();
  /** The observed instances without a result in this round. */
  readonly #awaited = new Set<InstanceId>();
  readonly #agenda = new Agenda<InstanceId>();
  /** The due instances whose probes run a program, oldest first. */
  readonly #line = new Set<InstanceId>();
  readonly #probes = new Map<number, Probe>();
  /** The number of probes under way that run a program. */
  #programs = 0;
  #restUntil: Instant | undefined;
  #surveyAt: Instant | undefined;
  /** The index of the phase `ending`, and the incarnation: each begins a new round. */
  #round: number | undefined;

  constructor(sources: ProberSources) {
    this.#sources = sources;
  }

  /** A3: what all probes have found that began since the cluster is being armed; undefined: some are missing. */
  get lastRound(): readonly Sighting[] | undefined {
    if (this.#round === undefined || this.#awaited.size > 0) return undefined;
    return [...this.#observed.values()].flatMap(({ sighting }) => sighting ?? []);
  }

  /** Each view of the heart advances this part, so the survey needs no deadline. */
  deadline(): Instant | undefined {
    return earliest(this.#agenda.deadline, this.#line.size > 0 ? this.#restUntil : undefined);
  }

  /** The host hints that the instance has ended. */
  doubt(instance: InstanceId, context: NodeContext): void {
    if (this.#sources.gaps.has(instance, context)) this.#agenda.mark([instance]);
  }

  advance(context: NodeContext): void {
    const { now } = context;
    this.#follow(context);
    this.#survey(context);
    for (const instance of this.#agenda.take(now)) {
      if (isInstant(instance, context)) this.#begin(instance, context);
      else this.#line.add(instance);
    }
    if (this.#restUntil !== undefined && this.#restUntil <= now) this.#restUntil = undefined;
    const isUrgent = this.#round !== undefined && this.#awaited.size > 0;
    const usualMax = this.#restUntil === undefined ? PROGRAMS_MAX : 0;
    for (const instance of this.#line) {
      if (this.#programs >= (isUrgent ? LAST_PROGRAMS_MAX : usualMax)) break;
      this.#line.delete(instance);
      this.#begin(instance, context);
    }
    if (context.isPaused) for (const probe of this.#probes.values()) probe.wasPaused = true;
  }

  #survey(context: NodeContext): void {
    this.#surveyAt ??= later(context, SURVEY_MS);
    if (context.now < this.#surveyAt) return;
    this.#surveyAt = later(context, SURVEY_MS);
    this.#agenda.mark(this.#sources.gaps.due(context).filter((id) => !this.#observed.has(id)));
  }

  #follow(context: NodeContext): void {
    const { state, incarnation } = context;
    const round =
      state.disarmed?.phase === 'ending' ? state.disarmed.index + incarnation : undefined;
    const changes = this.#changes.take(state, incarnation, round);
    if (changes?.size === 0) return;
    const wanted = new Set(observedOn(context, changes));
    for (const { instance } of this.#observed.within(changes)) {
      if (wanted.has(instance)) continue;
      // An old report must not overrule the order that follows.
      this.#sources.proposals.drop(`seen ${instance}`);
      this.#observed.delete(instance);
      this.#awaited.delete(instance);
    }
    for (const instance of wanted) {
      if (this.#observed.has(instance) && round === this.#round) continue;
      this.#observed.set(instance, { instance });
      this.#awaited.add(instance);
      // The log drops the reports of a monitor that arrive after a release.
      const isReleased = state.instance(instance, context.self)?.outside?.run !== undefined;
      const firstMs = isReleased || isInstant(instance, context) ? ADDRESS_MS : PROBE_MS;
      this.#agenda.schedule(instance, later(context, round === undefined ? firstMs : 0));
    }
    this.#round = round;
  }

  #begin(instance: InstanceId, context: NodeContext): void {
    const { errands, releases, gaps, mayStart } = this.#sources;
    const { state, self, incarnation, now } = context;
    const observed = this.#observed.get(instance);
    const work = workOf(state, instance, self);
    if (work === undefined || (observed === undefined && !gaps.has(instance, context))) return;
    const isBusy = errands.isBusy(instance) || releases.isReleasing(instance);
    // The result of any other operation fills a gap too.
    this.#agenda.schedule(instance, isBusy && observed ? later(context, BUSY_MS) : undefined);
    if (isBusy) return;
    const monitor = observed && mayStart(incarnation) && repairingMonitor(instance, work, context);
    const make = (id: number): Operation =>
      monitor
        ? { ...monitorOperation(id, instance, work, incarnation, monitor), exclusive: false }
        : probeOperation(id, { instance, incarnation }, work);
    const probe = { instance, isInstant: isInstant(instance, context), observed, begunAt: now };
    this.#probes.set(errands.begin(instance, make, context), probe);
    if (!probe.isInstant) this.#programs += 1;
  }

  operationEnded(id: number, result: OperationResult, context: NodeContext): void {
    const probe = this.#probes.get(id);
    if (probe === undefined || !this.#probes.delete(id)) return;
    const { instance, observed } = probe;
    if (!probe.isInstant) {
      const restMs = Math.min(PROBE_MS, REST_FACTOR * msBetween(probe.begunAt, context.now));
      [this.#programs, this.#restUntil] = [this.#programs - 1, later(context, restMs)];
    }
    if (observed === undefined || observed !== this.#observed.get(instance)) return;
    const addressMs = Math.max(ADDRESS_MS, EACH_ADDRESS_MS * this.#observed.size);
    this.#agenda.schedule(instance, later(context, probe.isInstant ? addressMs : PROBE_MS));
    if (result.status === 'cancelled') return;
    const found = sightingOf(instance, result);
    // A3: what is missing or frozen in a pause returns with the lease.
    if (probe.wasPaused && (found.role === 'stopped' || found.failedWith !== undefined)) return;
    const isSame = isSameData(observed.sighting, found);
    observed.sighting = found;
    this.#awaited.delete(instance);
    // A report that waits keeps its age, by which other nodes know that the log lacks something.
    if (!isSame || !this.#sources.proposals.has(`seen ${instance}`)) this.#report(found, context);
  }

  #report(sighting: Sighting, { state, self: node, incarnation, wallMs, now }: NodeContext): void {
    const { instance } = sighting;
    const isKnown = (known: ClusterState): boolean =>
      known.member(node)?.incarnation !== incarnation ||
      !isNews(known.instance(instance, node), sighting);
    this.#sources.proposals.drop(`seen ${instance}`); // Only the newest report counts.
    if (isKnown(state)) return;
    const command = { kind: 'seen', node, incarnation, sighting, atMs: wallMs } as const;
    this.#sources.proposals.add(`seen ${instance}`, command, isKnown, now);
  }
}

/**
 * A released service keeps its real monitor, because some agents repair there: commits of PostgreSQL would wait for a dead replica
 * without it. What the cluster has never run may belong to another manager.
 */
function repairingMonitor(
  instance: InstanceId,
  { primitive, shape }: Work,
  { state, self }: NodeContext,
): MonitorConfig | undefined {
  const status = state.instance(instance, self);
  if (status?.outside?.run === undefined || !isAlive(status)) return undefined;
  const wasOwn = state.runsOf(primitive.id).some(({ custody }) => custody !== 'foreign');
  return wasOwn ? monitorsOf(primitive, shape, status.role).find(({ depth }) => !depth) : undefined;
}

function isInstant(instance: InstanceId, { state, self }: NodeContext): boolean {
  const primitive = state.definition(instance, self) ?? state.present(instance, self);
  return primitive !== undefined && kindOf(primitive.agent).isInstant === true;
}

function observedOn({ state, self }: NodeContext, changes: Changes): readonly InstanceId[] {
  const { actingConfig: config, level, hasOutside, interrupted } = state;
  if (config === undefined || level < DISARM_LEVEL) return [];
  const stranded = new Set(state.strandedFor(self));
  if (!hasOutside && !hasMaintenance(config) && stranded.size === 0) return [];
  const isBusy = ({ instance }: InstanceStatus): boolean =>
    state
      .rowsOf(primitiveOf(instance))
      .orders.some(
        (order) => order.instance === instance && [order.node, order.peer].includes(self),
      ) || interrupted.some((item) => item.instance === instance && item.node === self);
  const isLeftAlone = ({ instance, outside, failed }: InstanceStatus): boolean =>
    isInMaintenance(config, instance, self) ||
    stranded.has(instance) ||
    (outside !== undefined && failed === undefined);
  return state
    .rowsOn(self, changes)
    .instances.filter((it) => isUnwatched(it) && isLeftAlone(it) && !isBusy(it))
    .flatMap(({ instance }) => (workOf(state, instance, self) ? instance : []));
}
