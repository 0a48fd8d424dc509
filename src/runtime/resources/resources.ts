import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionFacts, ConnectionNeeds } from '../../core/node/node-io.ts';
import type { AgentMetadata } from '../../model/agents/agent-metadata.ts';
import type { AgentSpec } from '../../model/agents/agent-spec.ts';
import type { InstanceId } from '../../model/ids.ts';
import { declaredMetadata, kindOf } from '../../model/kinds/kinds.ts';
import { staysInGate } from '../../model/lease/outside.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { Device } from '../gate/devices.ts';
import type { Cell, Gate } from '../gate/gate.ts';
import { isDying } from '../gate/harmless.ts';
import { Origins } from '../gate/origins.ts';
import { signalProcess } from '../gate/proc.ts';
import { isOverloaded } from '../is-overloaded.ts';
import { type GatedUnit, SystemdUnits, type UnitGuard } from '../systemd/systemd-units.ts';
import { HangingPathError, UserPaths } from '../user-paths/user-paths.ts';
import { AddressAgent, type HeartAddresses } from './address-agent.ts';
import { type CheckOptions, Checks } from './check.ts';
import { pause, tidyOutput } from './command.ts';
import { coreRunners, type KindRunner } from './core-runners.ts';
import type { AgentPlaces } from './find-agents.ts';
import type { HandOver } from './hand-over.ts';
import { KnownServices } from './known-services.ts';
import { LateRunner } from './late-runner.ts';
import { Launcher } from './launcher.ts';
import { type LifeEvent, LifeWatch } from './life-watch.ts';
import { LsbAgents } from './lsb.ts';
import { OcfAgents } from './ocf.ts';
import { OperationLog, type OperationTrace } from './operation-log.ts';
import { Processes } from './processes.ts';
import { ocf, result } from './result.ts';
import { featureRunners } from './runner.ts';

/** Something happened to a resource on this node without an order. */
export type ResourceEvent =
  | LifeEvent
  /** It has done its work and has ended: a monitor must confirm that. */
  | { readonly kind: 'finished'; readonly instance: InstanceId; readonly detail: string }
  /** It was stopped by hand, or started again: a monitor must report that. */
  | { readonly kind: 'by-hand'; readonly instance: InstanceId; readonly detail: string }
  | { readonly kind: 'address-gone'; readonly instance: InstanceId; readonly detail: string }
  /** The address was deleted, and has been set again. */
  | { readonly kind: 'address-restored'; readonly instance: InstanceId; readonly detail: string }
  /** Another host seems to have the address too, or no longer: a monitor must check it. */
  | { readonly kind: 'address-doubt'; readonly instance: InstanceId; readonly detail: string }
  /** The address could not start because this host lacked a network, which is there now. */
  | { readonly kind: 'address-possible'; readonly instance: InstanceId; readonly detail: string }
  /** This host has gained or lost a connection that floating addresses need. */
  | { readonly kind: 'connections'; readonly facts: ConnectionFacts }
  /** A systemd unit of the configuration runs, and this node has not started it. */
  | { readonly kind: 'unit-appeared'; readonly unit: string };

export interface ResourcesOptions {
  readonly gate: Gate;
  /** `/run/holdfast`: in memory, cleared at boot. */
  readonly runDirectory: string;
  readonly node: string;
  readonly heart: HeartAddresses;
  readonly unitGuard?: UnitGuard;
  readonly onEvent: (event: ResourceEvent) => void;
  readonly places?: AgentPlaces;
  /** Directory of stand-ins for Pacemaker's commands, in front of the agents' PATH. */
  readonly commandDirectory?: string;
  readonly onVerdict?: CheckOptions['onVerdict'];
  /** The longest life of a process that a start leaves running and that is not its service; for tests. */
  readonly helperMs?: number;
}

/** Carries out operations on the resources of this node, and reports their failures. */
export class Resources {
  readonly #gate: Gate;
  readonly #launcher: Launcher;
  readonly #outputDirectory: string;
  readonly #processes: Processes;
  readonly #runners: ReadonlyMap<string, KindRunner>;
  readonly #addresses: AddressAgent;
  readonly #systemd: SystemdUnits;
  readonly #life: LifeWatch;
  /** Instances of which no main process is known. */
  readonly #unnamed = new Set<InstanceId>();
  readonly #services: KnownServices;
  readonly #log = new OperationLog();
  readonly #underWay = new Map<number, AbortController>();
  readonly #turns = new Turns();
  readonly #runDirectory: string;
  readonly #origins: Origins;
  #loadedHandOver: Promise<HandOver> | undefined;

  constructor(options: ResourcesOptions) {
    const { gate, runDirectory, node, places, onEvent } = options;
    const outputDirectory = join(runDirectory, 'output');
    mkdirSync(outputDirectory, { recursive: true, mode: 0o700 });
    const found = places === undefined ? {} : { places };
    const commands =
      options.commandDirectory === undefined ? {} : { commandDirectory: options.commandDirectory };
    const launcher = new Launcher();
    this.#launcher = launcher;
    this.#gate = gate;
    this.#outputDirectory = outputDirectory;
    this.#runDirectory = runDirectory;
    this.#origins = new Origins(runDirectory);
    removeStaleOutput(outputDirectory, gate);
    const ocfAgents = new OcfAgents({
      gate,
      launcher,
      outputDirectory,
      node,
      ...found,
      ...commands,
    });
    const scripts = new LsbAgents({ gate, launcher, outputDirectory, ...found });
    const stateDirectory = join(runDirectory, 'checks');
    const { onVerdict = () => {} } = options;
    const checks = new Checks({
      gate,
      launcher,
      outputDirectory,
      stateDirectory,
      onVerdict,
      ...found,
    });
    const recordDirectory = join(runDirectory, 'resources');
    this.#processes = new Processes({ gate, launcher, recordDirectory, outputDirectory });
    const onExited = (instance: InstanceId, detail: string, isByHand = false): void =>
      onEvent({ kind: 'exited', instance, detail, ...(isByHand && { isByHand }) });
    const onFinished = (instance: InstanceId): void =>
      onEvent({ kind: 'finished', instance, detail: 'it has finished' });
    this.#addresses = new AddressAgent({
      node,
      runDirectory,
      heart: options.heart,
      onGone: (instance, detail) => onEvent({ kind: 'address-gone', instance, detail }),
      onRestored: (instance, detail) => onEvent({ kind: 'address-restored', instance, detail }),
      onDoubt: (instance, detail) => onEvent({ kind: 'address-doubt', instance, detail }),
      onPossible: (instance, detail) => onEvent({ kind: 'address-possible', instance, detail }),
      onConnections: (facts) => onEvent({ kind: 'connections', facts }),
    });
    this.#systemd = new SystemdUnits({
      gate,
      onExited,
      onHold: (instance) => onEvent({ kind: 'by-hand', instance, detail: 'changed by hand' }),
      onAppeared: (unit) => onEvent({ kind: 'unit-appeared', unit }),
      guard: options.unitGuard,
      permitDirectory: join(runDirectory, 'units'),
      ...found,
    });
    const core = coreRunners({
      addresses: this.#addresses,
      checks,
      scripts,
      ocfAgents,
      processes: this.#processes,
      units: this.#systemd,
      hasLeftovers: (instance) => this.#hasLeftovers(instance),
    });
    const around = { gate, launcher, node, runDirectory, outputDirectory, onExited, onFinished };
    this.#runners = new Map<string, KindRunner>([
      ...featureRunners.map((it) => [it.kind, new LateRunner(it, around)] as const),
      ...Object.entries(core),
    ]);
    this.#services = new KnownServices(options.helperMs);
    this.#life = new LifeWatch((event, ageMs) => {
      this.#services.ended(event.instance, ageMs);
      const judged = this.#judged(event);
      void this.#processes.deathText(event.instance).then((text) => {
        // If it was started again meanwhile, the news would fail the new process.
        if (this.#life.isWatched(event.instance)) return;
        onEvent({ ...judged, detail: judged.detail.replace(/(?=; left: )|$/, () => text) });
      });
    });
  }

  get units(): SystemdUnits {
    return this.#systemd;
  }

  get launcher(): Launcher {
    return this.#launcher;
  }

  /** Begins an operation; `done` is called once, later. One at a time for each instance. */
  perform(operation: Operation, done: (result: OperationResult) => void): void {
    const abort = new AbortController();
    this.#underWay.set(operation.id, abort);
    // Addresses need no process, and a hundred of them should be set immediately. Units have a queue of their own.
    const { isInstant, unit } = kindOf(operation.agent);
    if (isInstant || unit !== undefined) this.#begin(operation, abort.signal, done);
    else this.#turns.add(() => this.#begin(operation, abort.signal, done));
  }

  #begin(operation: Operation, signal: AbortSignal, done: (result: OperationResult) => void): void {
    this.#perform(operation, signal)
      .catch((error: unknown) => resultOfError(error, signal))
      .then((answer) => {
        this.#underWay.delete(operation.id);
        this.#remember(operation, answer);
        const isMeasured = operation.action === 'start' || operation.action === 'stop';
        done(isMeasured && isOverloaded() ? { ...answer, isOverloaded: true } : answer);
      });
  }

  /** An operation will follow soon: begins slow preparations that change nothing. */
  prepare(operation: Operation): void {
    this.#runnerOf(operation.agent).prepare?.(operation);
  }

  /** The newest operation of that kind that this process has carried out for an instance. */
  lastOf(instance: InstanceId, action: string): OperationTrace | undefined {
    return this.#log.last(instance, action);
  }

  #remember(operation: Operation, result: OperationResult): void {
    const { instance, action, agent } = operation;
    const runner = this.#runnerOf(agent);
    const environment = runner.environment?.(operation, agent) ?? {};
    this.#log.add({ instance, action, atMs: Date.now(), environment, result });
    runner.ended?.(operation, result);
  }

  /** Where a traced operation writes its steps; only root can read them, because they contain each secret. */
  stepsFile(operation: number): string {
    return join(this.#outputDirectory, `${stepsPrefix}${operation}`);
  }

  /** Ends an operation that is under way; its `done` is still called. */
  cancel(id: number): void {
    this.#underWay.get(id)?.abort();
  }

  /**
   * Begins to report the end of the processes of an instance. Happens automatically after a successful start or
   * monitor.
   */
  async #watch(operation: Operation): Promise<void> {
    const { instance, agent } = operation;
    if (this.#runnerOf(agent).reportsEnds) return;
    const main = await this.#mainProcess(operation);
    const cells = this.#gate.cellsOf(instance).filter((cell) => cell.name.startsWith('start-'));
    const isInside = cells.some((cell) => cell.processes().length > 0);
    const escaped = isInside ? undefined : this.#gate.escaped(instance);
    this.#services.watched(operation, escaped !== undefined && this.#gate.hasUnits(instance));
    if (main === undefined) this.#unnamed.add(instance);
    else this.#unnamed.delete(instance);
    const ended = main === undefined ? undefined : this.#processes.endOf(instance);
    this.#life.watch(instance, escaped === undefined ? cells : [escaped], main, ended);
  }

  /**
   * The process that an agent has left running may be the service, or a helper that ends after a moment (the
   * announcements of `IPaddr2`): if no main process is known, its end only triggers a monitor.
   */
  #judged(event: LifeEvent): LifeEvent {
    if (event.kind !== 'exited' || !this.#unnamed.has(event.instance)) return event;
    return { ...event, kind: 'main-exited', certain: false };
  }

  unwatch(instance: InstanceId): void {
    this.#life.unwatch(instance);
    for (const runner of this.#runners.values()) runner.unwatch?.(instance);
  }

  /** Reports from now on whether this host has the connections that floating addresses need. */
  followConnections(needs: ConnectionNeeds): void {
    this.#addresses.followConnections(needs);
  }

  followGate(...change: Parameters<AddressAgent['followGate']>): void {
    this.#addresses.followGate(...change);
  }

  /** Only some instances of a paused gate continue. `units`: those of the others. */
  narrowGate(continues: (instance: InstanceId) => boolean, units: readonly GatedUnit[]): void {
    this.#addresses.narrowGate(continues);
    for (const item of units) if (item.gate !== undefined) this.#systemd.revoke(item.unit);
  }

  announceAddresses(forMs: number): void {
    this.#addresses.announceFor(forMs);
  }

  devices(): Promise<readonly Device[]> {
    return this.#addresses.devices();
  }

  /** Instances of which something runs, also from an earlier run of the agent. */
  running(): readonly InstanceId[] {
    return this.#gate.instances().filter((instance) => this.#hasProcesses(instance));
  }

  /** The processes in the cells of an instance, or in its unit. */
  processesOf(instance: InstanceId): readonly number[] {
    const own = this.#gate.cellsOf(instance).flatMap((cell) => cell.processes());
    return [...own, ...this.#systemd.processesOf(instance)];
  }

  /** When systemd has last restarted an instance without an order, by `performance.now()`; the present time while it does. */
  restartedAtMs(instance: InstanceId): number | undefined {
    return this.#systemd.restartedAtMs(instance);
  }

  #hasProcesses(instance: InstanceId, isMeant: (cell: Cell) => boolean = () => true): boolean {
    return this.#gate
      .cellsOf(instance)
      .some((cell) => isMeant(cell) && cell.processes().length > 0);
  }

  #hasLeftovers(instance: InstanceId): boolean {
    const escaped = this.#gate.escaped(instance)?.processes() ?? [];
    return this.#hasProcesses(instance) || escaped.length > 0 || this.#gate.hasUnits(instance);
  }

  /** Parameters and advice of an agent, or why they cannot be known. */
  async metadata(agent: AgentSpec): Promise<AgentMetadata | OperationResult> {
    const own = await this.#runnerOf(agent).metadata?.(agent);
    return own ?? declaredMetadata(agent) ?? result('done', ocf.error, 'unknown agent');
  }

  /** The instance has left the configuration, and runs no longer. */
  forget(instance: InstanceId): void {
    this.#services.forget(instance);
  }

  close(): void {
    for (const abort of this.#underWay.values()) abort.abort();
    this.#life.close();
    for (const runner of this.#runners.values()) runner.close?.();
    this.#launcher.close();
  }

  async #perform(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    const { action, instance, agent } = operation;
    if (action === 'stop' || action === 'kill' || action === 'release') this.unwatch(instance);
    if (action === 'kill') return await this.#kill(operation);
    const runner = this.#runnerOf(agent);
    if ((action === 'adopt' || action === 'release') && !runner.handsOver) {
      const moved = await (await this.#handOver())[action](operation);
      if (action === 'adopt' && moved.exitCode === ocf.ok) await this.#watch(operation);
      return moved;
    }
    if (action === 'start') this.#noteOrigin(operation, 'own');
    const answer = await runner.perform(operation, signal, agent);
    const { exitCode, status } = answer;
    const works = status === 'done' && working.includes(exitCode);
    if (works && action === 'monitor' && this.#isOutside(operation)) {
      const outside = runner.handsOver ? {} : await (await this.#handOver()).examine(operation);
      const { isStoppedByHand } = answer;
      return { ...answer, outside: { ...outside, ...(isStoppedByHand && { isStoppedByHand }) } };
    }
    if (answer.outside !== undefined) return answer;
    if (action === 'monitor' && exitCode === ocf.notRunning) this.#noteOrigin(operation, undefined);
    // Before its node has joined, a probe may find what the boot has started.
    if (works && action === 'monitor' && !operation.seeks && operation.incarnation !== 0)
      this.#noteOrigin(operation, 'own');
    if (works && action === 'release') this.#noteOrigin(operation, undefined);
    if (action === 'start' && !works) return runner.startFailed?.(instance, answer) ?? answer;
    // These answers count as a stop, but an agent that has been removed has stopped nothing.
    const isAbsent =
      status === 'not-installed' || (status === 'done' && exitCode === ocf.notRunning);
    if (action === 'stop' && isAbsent && this.#hasLeftovers(instance))
      return result('done', ocf.error, `${answer.reason}, but its processes still run`);
    if (action === 'stop' && works) {
      this.#noteOrigin(operation, undefined);
      this.#systemd.abandon(this.#gate.releaseUnits(instance));
      return await this.#confirmed(operation, await this.#endLeftovers(operation, answer), signal);
    }
    const watches = action === 'start' || (action === 'monitor' && !this.#life.isWatched(instance));
    if (works && watches) await this.#watch(operation);
    if (works && action === 'reload') this.#services.reloaded(operation);
    if (action === 'monitor' && !kindOf(operation.agent).isInstant) this.#tidy(instance);
    return works && this.#isOutOfReach(operation)
      ? { ...answer, exitCode: ocf.error, reason: outOfReach }
      : answer;
  }

  /** What something else has started is in none of our cgroups, so only a probe shows whether its agent has really stopped it. */
  async #confirmed(
    stop: Operation,
    answer: OperationResult,
    signal: AbortSignal,
  ): Promise<OperationResult> {
    const { agent, seeks } = stop;
    const runner = this.#runnerOf(agent);
    if (seeks === undefined || !runner.mayMisreportStop) return answer;
    const meta = { ...stop.meta, name: 'monitor', interval: '0' };
    const found = await runner.perform(
      { ...stop, action: 'monitor', meta, exclusive: false },
      signal,
      agent,
    );
    if (found.status !== 'done' || !working.includes(found.exitCode)) return answer;
    return {
      ...answer,
      exitCode: ocf.error,
      reason: 'its agent reports a successful stop, but it still runs',
    };
  }

  /** An address shows by its lifetime who has set it. */
  #noteOrigin({ instance, agent }: Operation, origin: 'own' | undefined): void {
    if (!kindOf(agent).setsAddresses) this.#origins.set(instance, origin);
  }

  /** Whether what a probe has found running is not the cluster's. What a former membership has left running is restarted. */
  #isOutside(operation: Operation): boolean {
    const { instance, agent, seeks } = operation;
    if (seeks === undefined || kindOf(agent).setsAddresses || staysInGate(operation)) return false;
    return (
      seeks.isDisarmed || (this.#origins.of(instance) !== 'own' && !this.#hasLeftovers(instance))
    );
  }

  #handOver(): Promise<HandOver> {
    this.#loadedHandOver ??= import('./hand-over.ts').then(
      ({ HandOver }) =>
        new HandOver({
          gate: this.#gate,
          runDirectory: this.#runDirectory,
          origins: this.#origins,
          metadata: (agent) => this.metadata(agent),
          abandon: (units) => this.#systemd.abandon(units),
        }),
    );
    return this.#loadedHandOver;
  }

  /**
   * Whether a service that must end with the lease runs where the heart does not look. After a restart by hand it lives
   * in a login session, and only a start by the cluster brings it back.
   */
  #isOutOfReach(operation: Operation): boolean {
    const { instance, endsWithLease } = operation;
    if (endsWithLease !== true || this.#life.isWatched(instance)) return false;
    // A monitor may leave a helper for a moment: `podman exec` does.
    const isService = ({ name }: Cell): boolean => !name.startsWith('monitor-');
    return this.#services.has(operation) && !this.#hasProcesses(instance, isService);
  }

  /** Kills the processes of an instance. Only its agent knows its other parts. */
  #kill(operation: Operation): Promise<OperationResult> {
    const { agent } = operation;
    return (
      this.#runnerOf(agent).kill?.(operation, agent) ??
      this.#endLeftovers(operation, result('done', ocf.ok, 'killed'))
    );
  }

  #runnerOf(agent: AgentSpec): KindRunner {
    const { name, unit } = kindOf(agent);
    return this.#runners.get(unit === undefined ? name : 'systemd') ?? noRunner;
  }

  /**
   * Processes that an agent left running after a stop that it calls good would run beside their successors
   * elsewhere: they end.
   */
  async #endLeftovers(operation: Operation, answer: OperationResult): Promise<OperationResult> {
    const { instance, seeks } = operation;
    const released = seeks === undefined ? [] : (await this.#handOver()).released(instance);
    for (const pid of released) signalProcess(pid, 'SIGKILL');
    const escaped = this.#gate.escaped(instance);
    const cells = [...this.#gate.cellsOf(instance), ...(escaped === undefined ? [] : [escaped])];
    const filled = cells.filter((cell) => !cell.remove());
    for (const cell of filled) cell.kill();
    const until = performance.now() + leftoverMs;
    while (filled.some((cell) => !cell.remove())) {
      if (performance.now() > until) {
        const acting = filled.flatMap((cell) => cell.processes()).filter((pid) => !isDying(pid));
        return {
          ...answer,
          exitCode: ocf.error,
          reason: 'processes are left that cannot be killed',
          ...(acting.length > 0 && { hasSurvivors: true }),
        };
      }
      await pause(leftoverPollMs);
    }
    for (const cell of cells) tidyOutput(this.#outputDirectory, cell, true);
    return answer;
  }

  #tidy(instance: InstanceId): void {
    for (const cell of this.#gate.cellsOf(instance)) {
      tidyOutput(this.#outputDirectory, cell, false);
    }
  }

  async #mainProcess({ instance, agent, parameters }: Operation): Promise<number | undefined> {
    const runner = this.#runnerOf(agent);
    if (runner.mainProcess !== undefined) return await runner.mainProcess(instance);
    const file = parameters.pidfile ?? parameters.pid_file ?? parameters.pid;
    if (!file?.startsWith('/')) return undefined;
    const text = (await new UserPaths(pidFileMs).read(file).then(String, () => '')).trim();
    return /^\d+$/.test(text) ? Number(text) : undefined;
  }
}

/** For a kind that only a newer version has. */
const noRunner: KindRunner = { perform: () => Promise.reject(new Error('unknown agent')) };

/** The codes of an instance that works, also with something to complain of. */
const working: readonly number[] = [ocf.ok, ocf.promoted, ocf.degraded, ocf.degradedPromoted];

const outOfReach =
  'it was started outside the cluster, where the end of the lease cannot stop it, so the cluster must start it again';

/** The result of an operation waits this long for a PID file. Without it the service is watched as a whole. */
const pidFileMs = 500;
const leftoverMs = 1_000;
const leftoverPollMs = 10;

const stepsPrefix = 'steps-';

/** Output of an earlier run of this agent, of cells that are gone. */
function removeStaleOutput(outputDirectory: string, gate: Gate): void {
  const cells = gate.instances().flatMap((instance) => gate.cellsOf(instance));
  const kept = new Set(cells.map((cell) => cell.fileName));
  for (const name of readdirSync(outputDirectory)) {
    const cell = /^(.*)\.(?:out|err)$/.exec(name)?.[1];
    const isStale = cell === undefined ? name.startsWith(stepsPrefix) : !kept.has(cell);
    if (isStale) rmSync(join(outputDirectory, name), { force: true });
  }
}

function resultOfError(error: unknown, signal: AbortSignal): OperationResult {
  const words = error instanceof Error ? error.message : String(error);
  if (!(error instanceof HangingPathError))
    return result('done', ocf.error, `cannot be run: ${words}`);
  return result(signal.aborted ? 'cancelled' : 'timed-out', ocf.error, words);
}

/**
 * Begins one thing in each turn of the event loop. Each of dozens of operations reads and makes files before its command is
 * started: all in one turn would keep this process from hearing its heart and its peers.
 */
class Turns {
  readonly #waiting: (() => void)[] = [];

  add(begin: () => void): void {
    this.#waiting.push(begin);
    if (this.#waiting.length === 1) setImmediate(() => this.#next());
  }

  #next(): void {
    const [begin] = this.#waiting;
    begin?.();
    this.#waiting.shift();
    if (this.#waiting.length > 0) setImmediate(() => this.#next());
  }
}
