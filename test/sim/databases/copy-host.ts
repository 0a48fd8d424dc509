import type { Prng } from '../../../src/base/prng.ts';
import { isSameData } from '../../../src/base/same-data.ts';
import {
  type Clearance,
  copyProtocol,
  type Goal,
  type Look,
  type Step,
  type StepCall,
} from '../../../src/features/postgresql/model/replicas/protocol.ts';
import type { ReplicaSet } from '../../../src/features/postgresql/model/replicas/replica-set.ts';
import { type NodeId, primitiveOf } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import type { Surroundings } from '../host.ts';
import type { RunningThing } from '../kernel.ts';
import { Violation } from '../observer.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { PortHost, SimulatedPort } from '../simulated-feature.ts';
import { judgeReplacement } from './replacements.ts';
import { Replication, TICK_MS } from './replication.ts';
import { agreeUpTo, type Data, type Lead, newData, type Process, replicaOf } from './server.ts';

export const SERVER = 'pg-server';
/** No server accepts a setting with this value. */
export const BAD_VALUE = 'bad';
const RECORD_BYTES = 256 << 10;
/** As on a real host: a clearance is valid, a replica is stalled, and a commit hangs. */
const VALID_MS = 5000;
const STALL_MS = 5000;
const HANG_MS = 3500;

const replications = new WeakMap<Surroundings, Replication>();

/** The copy of the database on one host: it carries out the steps of its keeper and the operations on its unit. */
export class CopyHost implements SimulatedPort<StepCall> {
  readonly protocol: typeof copyProtocol = copyProtocol;
  readonly replication: Replication;
  readonly id: NodeId;
  readonly index: number;
  data: Data | undefined;
  process: Process | undefined;
  unit: RunningThing | undefined;
  goal: Goal | undefined;
  /** Faults: how fast it receives (0 to 1), a cut of the replication alone, and the usual times of its work. */
  speed = 1;
  isCut = false;
  /** This operation does not end. */
  hangsIn: Operation['action'] | undefined;
  reloadMs: number = TICK_MS;
  workMs = 500;
  /** Faults: a second copy does not fit, pg_rewind refuses the data, and the replay has much left to do. */
  hasRoom = true;
  resistsRewind = false;
  isReplaying = false;
  /** What the last check has found. */
  hadRoom = true;
  /** When it last was the primary, or a proven replica that the primary reached. */
  currentAtMs: number = -Infinity;
  readonly repairs: ('rewind' | 'copy')[] = [];
  readonly #host: PortHost;
  readonly #around: Surroundings;
  readonly #prng: Prng;
  #work:
    | { readonly kind: Look['work']; readonly agent: PortHost['agent']; readonly hadData: boolean }
    | undefined;
  #clearance: (Clearance & { readonly atMs: number }) | undefined;
  #unrewindableTo: number | undefined;
  #rejectedGoal: number | undefined;
  #beganIn: number | undefined;
  #openSteps = 0;

  constructor(host: PortHost, around: Surroundings) {
    [this.id, this.index] = [host.id, host.index];
    this.#host = host;
    this.#around = around;
    this.#prng = forkPrng(around.seed, `copy ${host.index}`);
    this.data = newData(host.id);
    this.replication = replications.get(around) ?? new Replication(around);
    replications.set(around, this.replication);
    this.replication.copies.push(this);
  }

  get isRunning(): boolean {
    const { world, queue } = this.#around;
    const isReady = queue.now >= (this.process?.readyAtMs ?? Infinity);
    return isReady && this.unit !== undefined && world.isActive(this.index, this.unit.instance);
  }

  /** As this node has applied it. */
  get set(): ReplicaSet | undefined {
    return this.#host.agent?.state?.facts().replicaSets?.[0];
  }

  get isReplacing(): boolean {
    const { kind, hadData, agent } = this.#work ?? {};
    return kind === 'copying' && hadData === true && agent === this.#host.agent;
  }

  /** Whether that node has been a working member, as this node sees it, ever since its copy began. */
  seesWorking(other: CopyHost): boolean {
    const member = this.#host.agent?.state?.member(other.id);
    return member?.presence === 'joined' && !member.behind && member.incarnation === other.#beganIn;
  }

  perform({ resource, step }: StepCall): void {
    const { agent } = this.#host;
    this.#openSteps += 1;
    this.#after(10, () => {
      this.#openSteps -= 1;
      if (this.#host.agent !== agent) return;
      this.followUnit();
      if (this.#work === undefined) this.#take(step);
      const look = this.look();
      this.#after(10, () => {
        if (this.#host.agent === agent) agent?.deliver(copyProtocol.answer({ resource, look }));
      });
    });
  }

  holdsBack({ agent, action }: Operation): boolean {
    if (agent.kind !== 'postgresql') return false;
    this.followUnit();
    if (action === this.hangsIn) return true;
    if (action === 'promote') return this.unit?.isPromoted === false;
    return action !== 'monitor' && this.#openSteps > 0;
  }

  operates({ agent, action }: Operation): void {
    if (agent.kind !== 'postgresql' || (action !== 'stop' && action !== 'demote')) return;
    this.shutDown();
    if (action === 'demote') this.#startSealed();
  }

  poweredOff(): void {
    this.#openSteps = 0;
    [this.#work, this.unit, this.process] = [undefined, undefined, undefined];
    this.#crash();
  }

  /** The server ends and begins with its unit, and work ends with the agent. */
  followUnit(): void {
    const { things } = this.#around.world.kernel(this.index);
    const unit = things.values().find(({ instance }) => primitiveOf(instance) === SERVER);
    if (this.#work !== undefined && this.#work.agent !== this.#host.agent) {
      this.#work = undefined;
      // The cluster finds the server of an interrupted copy stopped, and starts it.
      if (this.process === undefined) this.#startSealed();
    }
    if (unit === this.unit) return;
    this.#crash();
    this.unit = unit;
    this.#startSealed();
  }

  /** systemd restarts it in its role. */
  killServer(): void {
    if (!this.isRunning) return;
    this.#crash();
    this.#start();
  }

  shutDown(): void {
    const { data, replication } = this;
    if (data !== undefined && this.isRunning) {
      if (data.mode === 'primary' && data.label) data.records.push({ isConfirmed: false });
      data.flushed = data.records.length;
      data.isShutDown = true;
      for (const it of replication.replicasOf(this))
        replication.receive(it, it.speed > 0 ? Infinity : 0);
    }
    this.#crash();
  }

  /** The running server forgets its list of replicas, as after `ALTER SYSTEM`. */
  loseList(): void {
    if (this.process?.loaded !== undefined) this.process.hasLostList = true;
  }

  promoteByHand(): void {
    const { data, unit } = this;
    if (data === undefined || unit === undefined) return;
    data.strayedAt = data.records.length;
    this.#promote(data);
    this.#around.world.setPromoted(this.index, unit.instance, true);
  }

  look(): Look {
    const { data, process } = this;
    const common = {
      work: this.#work?.kind,
      goal: this.goal?.id,
      rejectedGoal: this.#rejectedGoal,
    };
    if (data === undefined) return { ...common, data: 'none', server: 'stopped' };
    if (common.work === 'copying') return { ...common, data: 'unknown', server: 'stopped' };
    const { identity, label, isProven, strayedAt, mode, flushed, source, lapsedIn } = data;
    const { now } = this.#around.queue;
    const answers = this.isRunning && flushed >= data.consistentAt;
    const server = answers ? mode : process ? 'starting' : 'stopped';
    const isCut = server === 'replica' && source === undefined && flushed === data.records.length;
    const isSealed =
      server === 'stopped' ? mode === 'primary' && data.isShutDown : isCut && !this.isReplaying;
    const { loaded, followers = [] } = process ?? {};
    const own = Number(this.goal?.settings.max_connections ?? 100);
    const limits = { max_connections: Math.max(own, this.goal?.limits?.max_connections ?? 0) };
    return {
      ...common,
      identity,
      label,
      isProven,
      strayedAt,
      server,
      isSealed,
      data: data.isEmpty ? 'empty' : 'some',
      isOrigin: mode === 'primary',
      position: answers || isSealed ? flushed : undefined,
      source: source && { node: source.node, key: source.key },
      isStreaming: process?.link !== undefined,
      isLost: process?.isLost,
      end: isCut && !isSealed ? flushed : undefined,
      resistsRewind: this.#unrewindableTo === this.set?.lineage.at(-1)?.term,
      clearance: this.#clearance && {
        ...this.#clearance,
        isStale: now - this.#clearance.atMs > VALID_MS,
      },
      facts: answers ? { port: 5432, limits, traits: {}, pendingRestart: [] } : undefined,
      ...(server === 'primary' && {
        lapsedIn,
        commitsHang: now - (process?.waitingSinceMs ?? now) > HANG_MS,
        inForce: loaded && { version: loaded.lead.version, position: loaded.position },
        followers: [...followers].map(([node, { position, movedAtMs }]) => ({
          isStalled: now - movedAtMs > STALL_MS,
          node,
          position,
          lag: flushed - position < 10 ? 0 : (flushed - position) * RECORD_BYTES,
        })),
      }),
    };
  }

  #take(step: Step): void {
    const { data } = this;
    if (step.kind === 'copy' || step.kind === 'rewind') return this.#repair(step);
    if (data === undefined) return;
    switch (step.kind) {
      case 'check': {
        const { repair, source } = step;
        const lack =
          repair === 'copy' && !this.hasRoom ? 'that needs 2 GiB, and 1 GiB is free' : undefined;
        this.hadRoom = this.hasRoom;
        this.#clearance = this.replication.reach(this, source) && {
          repair,
          source,
          lack,
          atMs: this.#around.queue.now,
        };
        return;
      }
      case 'seal':
        data.offer = step.offer;
        return this.#setSource(data, undefined);
      case 'follow':
        if (data.mode === 'primary' || data.strayedAt !== undefined) return;
        [data.offer, data.lapsedIn] = [undefined, undefined];
        if (data.label?.set === step.label.set) data.label = step.label;
        return this.#setSource(data, { ...step.source, label: step.label });
      case 'found':
        return void Object.assign(data, {
          label: step.label,
          isProven: true,
          strayedAt: undefined,
        });
      case 'lead':
        return this.#lead(data, step);
      case 'configure':
        return this.#configure(step.goal);
    }
  }

  #setSource(data: Data, source: Data['source']): void {
    if (isSameData(data.source, source)) return;
    this.#tell(source ? `follows ${source.node} with key ${source.key}` : 'takes no more records');
    this.replication.disconnect(this);
    data.source = source;
    if (this.process) this.process.isLost = false;
  }

  #lead(data: Data, lead: Lead): void {
    const { process, unit } = this;
    if (process === undefined || unit === undefined || !this.isRunning) return;
    Object.assign(data, {
      label: lead.label,
      offer: lead.offer,
      isProven: true,
      strayedAt: undefined,
    });
    if (!isSameData([data.lead?.version, data.lead?.waitsFor], [lead.version, lead.waitsFor]))
      data.lead = lead;
    if (process.hasLostList && lead.waitsFor !== undefined) data.lapsedIn = lead.version;
    else if (lead.members.length === 1 && lead.version > (data.lapsedIn ?? Infinity))
      data.lapsedIn = undefined;
    if (process.hasLostList && process.loaded)
      process.loaded = { lead: process.loaded.lead, position: data.records.length };
    process.hasLostList = false;
    if (process.loaded !== undefined) return;
    data.lapsedIn = undefined;
    this.#promote(data);
    process.loaded = { lead, position: data.records.length };
    this.replication.ledger.promoted(this.id, data, lead.label);
    this.#around.world.setPromoted(this.index, unit.instance, true);
  }

  #promote(data: Data): void {
    this.#setSource(data, undefined);
    data.mode = 'primary';
    data.records.push({ isConfirmed: false });
  }

  /** A repair that is interrupted leaves no data, unless it holds the old one. */
  #repair(step: Extract<Step, { readonly kind: 'copy' | 'rewind' }>): void {
    const { data: old, replication, id } = this;
    const theirs = replication.reach(this, step.source)?.data;
    this.#clearance = undefined;
    if (theirs === undefined) return;
    if (step.kind === 'rewind' && this.resistsRewind) {
      this.#unrewindableTo = step.source.key;
      return;
    }
    if (step.kind === 'copy') judgeReplacement(this, step, theirs, this.#around.queue.now);
    const isAsked = this.set?.replaced?.includes(id);
    if (old && (step.kind === 'rewind' || !isAsked)) replication.ledger.discards(id, old, theirs);
    if (old && step.kind === 'rewind' && !agreeUpTo(old, theirs, step.fork))
      throw new Violation('safety', 'false-label', `${id} has diverged before ${step.fork}`);
    const data: Data = {
      ...replicaOf(theirs, step.kind === 'rewind' ? step.fork : theirs.flushed),
      consistentAt: theirs.flushed,
      label: step.label,
      source: { ...step.source, label: step.label },
    };
    data.oldest = data.flushed;
    this.#tell(`begins a ${step.kind}`);
    this.repairs.push(step.kind);
    this.#crash();
    this.#beganIn = this.#host.agent?.state?.member(id)?.incarnation;
    this.#begin(step.kind === 'copy' ? 'copying' : 'rewinding', () => {
      if (replication.reach(this, step.source) === undefined) return this.#startSealed();
      [this.data, this.#unrewindableTo] = [data, undefined];
      this.#start();
    });
    if (step.kind === 'rewind' || step.old !== 'hold' || isAsked) this.data = undefined;
  }

  #configure(goal: Goal): void {
    if (Object.values(goal.settings).includes(BAD_VALUE)) {
      this.#rejectedGoal = goal.id;
      return;
    }
    if (goal.settings.max_connections === this.goal?.settings.max_connections) {
      this.goal = goal;
      return;
    }
    this.#begin('configuring', () => {
      if (!this.isRunning) return;
      this.#tell('restarts for its settings');
      this.goal = goal;
      this.shutDown();
      this.#start();
    });
  }

  #begin(kind: Look['work'], finish: () => void): void {
    const work = { kind, agent: this.#host.agent, hadData: this.data?.label !== undefined };
    this.#work = work;
    this.#after(this.workMs, () => {
      this.followUnit();
      if (this.#work !== work) return;
      this.#work = undefined;
      finish();
    });
  }

  #startSealed(): void {
    if (this.unit !== undefined && this.data?.label !== undefined)
      Object.assign(this.data, {
        mode: 'replica',
        source: undefined,
        offer: undefined,
        lead: undefined,
      });
    this.#start();
  }

  #start(): void {
    const { data } = this;
    if (data === undefined || this.unit === undefined || this.#work?.kind === 'copying') return;
    data.isShutDown = false;
    this.process = {
      readyAtMs: this.#around.queue.now + between(this.#prng, 0, 200),
      waiting: [],
      followers: new Map(),
      ...(data.lead && { loaded: { lead: data.lead, position: data.flushed } }),
    };
  }

  #crash(): void {
    const { data, replication } = this;
    for (const it of [this, ...replication.replicasOf(this)]) replication.disconnect(it);
    this.process = undefined;
    if (data === undefined) return;
    data.flushed = this.#prng.integer(data.flushed, data.records.length);
    data.records.length = data.flushed;
  }

  #after(meanMs: number, action: () => void): void {
    this.#around.world.onHost(this.index, meanMs * between(this.#prng, 0.2, 1.8), action);
  }

  #tell(text: string): void {
    this.replication.tell(`${this.id} at ${this.data?.records.length} ${text}`);
  }
}
