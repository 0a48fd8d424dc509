import { Basis } from '../../../base/basis.ts';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { addMs, earliest, type Instant, latest, msBetween } from '../../../base/instant.ts';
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
import { type InstanceStatus, isAlive } from '../../../model/status.ts';
import type { Work } from '../../executor/executor-io.ts';
import { monitorOperation, probeOperation } from '../../executor/operations.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { PartAround } from '../feature-node.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodePart } from '../node-part.ts';
import type { Errands } from './errands.ts';
import { workOf } from './instance-work.ts';
import type { OwnReleases } from './own-releases.ts';

/** Time between two probes of an instance; of an address; and for each address, if there are many. */
const PROBE_MS = 2000;
const ADDRESS_MS = 250;
const EACH_ADDRESS_MS = 25;
/** After a probe that runs a program, the next one waits this many times as long, up to `PROBE_MS`. */
const REST_FACTOR = 3;
/** Number of such probes at a time, so that one that hangs does not hold up the others; and for the last round. */
const [PROGRAMS_MAX, LAST_PROGRAMS_MAX] = [2, 8] as const;

interface Observed {
  readonly isInstant: boolean;
  dueAt: Instant;
  /** The result of a probe that began in the present round. */
  sighting: Sighting | undefined;
}

interface Probe {
  readonly instance: InstanceId;
  readonly isInstant: boolean;
  /** The result counts only while the instance is still observed under this entry. */
  readonly observed: Observed;
  readonly begunAt: Instant;
  /** The gate was paused for some of its time. */
  wasPaused?: boolean;
}

/**
 * Probes the instances that no monitor watches, while a person or another manager may start and stop them: in maintenance,
 * while the cluster is disarmed, and while an unmanaged one is paused on a lost node. That also goes on without a quorum.
 */
export class Observer implements NodePart {
  readonly #proposals: PendingProposals;
  readonly #hasLease: PartAround['mayStart'];
  readonly #releases: Pick<OwnReleases, 'isReleasing'>;
  readonly #basis = new Basis();
  readonly #probes = new Map<number, Probe>();
  #observed = new Map<InstanceId, Observed>();
  readonly #errands: Errands;
  /** The number of probes under way that run a program. */
  #programs = 0;
  #restUntil: Instant | undefined;
  /** The index of the phase `ending`, and the incarnation: each begins a new round. */
  #round: number | undefined;

  constructor(
    errands: Errands,
    { proposals, mayStart }: Pick<PartAround, 'proposals' | 'mayStart'>,
    releases: Pick<OwnReleases, 'isReleasing'>,
  ) {
    this.#hasLease = mayStart;
    this.#releases = releases;
    this.#errands = errands;
    this.#proposals = proposals;
  }

  /** A3: what all probes have found that began since the cluster is being armed; undefined: some are missing. */
  get lastRound(): readonly Sighting[] | undefined {
    const found = [...this.#observed.values()].flatMap(({ sighting }) => sighting ?? []);
    return this.#round !== undefined && found.length === this.#observed.size ? found : undefined;
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const [instance, observed] of this.#observed) {
      first = earliest(first, this.#dueAt(instance, observed));
    }
    return first;
  }

  /** Undefined: it waits for the end of a probe. */
  #dueAt(instance: InstanceId, { isInstant, dueAt, sighting }: Observed): Instant | undefined {
    if (this.#releases.isReleasing(instance) || this.#errands.isBusy(instance)) return undefined;
    if (isInstant) return dueAt;
    const isAwaited = this.#round !== undefined && sighting === undefined;
    if (this.#programs >= (isAwaited ? LAST_PROGRAMS_MAX : PROGRAMS_MAX)) return undefined;
    return isAwaited ? dueAt : latest(dueAt, this.#restUntil ?? dueAt);
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation, now } = context;
    if (this.#basis.isNew(state, state.changed, incarnation)) this.#follow(context);
    for (const [instance, observed] of [...this.#observed]) {
      const dueAt = this.#dueAt(instance, observed);
      if (dueAt === undefined || dueAt > now) continue;
      // The instance that has waited longest is the next.
      this.#observed.delete(instance);
      const work = workOf(state, instance, self);
      if (work === undefined) continue;
      this.#observed.set(instance, observed);
      const { isInstant } = observed;
      const monitor = this.#hasLease(incarnation)
        ? repairingMonitor(instance, work, context)
        : undefined;
      const make = (id: number): Operation =>
        monitor
          ? { ...monitorOperation(id, instance, work, incarnation, monitor), exclusive: false }
          : probeOperation(id, { instance, incarnation }, work);
      this.#probes.set(this.#errands.begin(instance, make, context), {
        instance,
        isInstant,
        observed,
        begunAt: now,
      });
      if (!isInstant) this.#programs += 1;
    }
    for (const probe of this.#probes.values()) probe.wasPaused ||= context.isPaused;
  }

  #follow({ state, self, incarnation, now }: NodeContext): void {
    const { disarmed } = state;
    const round = disarmed?.phase === 'ending' ? disarmed.index + incarnation : undefined;
    const before = round === this.#round ? this.#observed : new Map<InstanceId, Observed>();
    this.#round = round;
    const wanted = new Map<InstanceId, Observed>();
    for (const { instance } of observedOn(state, self)) {
      const agent = workOf(state, instance, self)?.primitive.agent;
      if (agent === undefined) continue;
      const isInstant = kindOf(agent).isInstant === true;
      const dueAt = round === undefined ? addMs(now, isInstant ? ADDRESS_MS : PROBE_MS) : now;
      wanted.set(instance, { isInstant, dueAt, sighting: undefined });
    }
    // An old report must not overrule the order that follows.
    for (const instance of this.#observed.keys())
      if (!wanted.has(instance)) this.#proposals.drop(`seen ${instance}`);
    const staying = [...before].filter(([instance]) => wanted.has(instance));
    this.#observed = new Map([...staying, ...[...wanted].filter(([id]) => !before.has(id))]);
  }

  operationEnded(id: number, result: OperationResult, context: NodeContext): void {
    const probe = this.#probes.get(id);
    this.#probes.delete(id);
    if (probe?.isInstant === false) this.#programs -= 1;
    const observed = probe && this.#observed.get(probe.instance);
    if (probe === undefined || observed !== probe.observed) return;
    const { now } = context;
    const addressMs = Math.max(ADDRESS_MS, EACH_ADDRESS_MS * this.#observed.size);
    observed.dueAt = addMs(now, probe.isInstant ? addressMs : PROBE_MS);
    const restMs = Math.min(PROBE_MS, REST_FACTOR * msBetween(probe.begunAt, now));
    if (!probe.isInstant) this.#restUntil = addMs(now, restMs);
    if (result.status === 'cancelled') return;
    const found = sightingOf(probe.instance, result);
    // A3: what is missing or frozen in a pause returns with the lease.
    if (probe.wasPaused && (found.role === 'stopped' || found.failedWith !== undefined)) return;
    const { sighting: before } = observed;
    observed.sighting = found;
    // A report that waits keeps its age, by which other nodes know that the log lacks something.
    const isSame =
      before !== undefined && canonicalJson(before) === canonicalJson(observed.sighting);
    if (isSame && this.#proposals.has(`seen ${probe.instance}`)) return;
    this.#report(observed.sighting, context);
  }

  #report(sighting: Sighting, { state, self: node, incarnation, wallMs, now }: NodeContext): void {
    const { instance } = sighting;
    const isKnown = (known: ClusterState): boolean =>
      known.member(node)?.incarnation !== incarnation ||
      !isNews(known.instance(instance, node), sighting);
    this.#proposals.drop(`seen ${instance}`); // Only the newest report counts.
    if (isKnown(state)) return;
    const command = { kind: 'seen', node, incarnation, sighting, atMs: wallMs } as const;
    this.#proposals.add(`seen ${instance}`, command, isKnown, now);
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
  const wasOwn = state.runs.some(
    (it) => primitiveOf(it.instance) === primitive.id && it.custody !== 'foreign',
  );
  return wasOwn ? monitorsOf(primitive, shape, status.role).find(({ depth }) => !depth) : undefined;
}

function observedOn(state: ClusterState, self: NodeContext['self']): readonly InstanceStatus[] {
  const { actingConfig: config, level, hasOutside } = state;
  if (config === undefined || level < DISARM_LEVEL) return [];
  const stranded = new Set(state.strandedFor(self));
  if (!hasOutside && !hasMaintenance(config) && stranded.size === 0) return [];
  const { interrupted = [] } = state.facts();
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
  return state.instancesOn(self).filter((it) => isUnwatched(it) && isLeftAlone(it) && !isBusy(it));
}
