import { existsSync } from 'node:fs';
import { nearestWord } from '../../base/nearest-word.ts';
import { missingAgentText } from '../../model/agents/missing-agent.ts';
import { unitName } from '../../model/agents/unit-name.ts';
import type { InstanceId } from '../../model/ids.ts';
import { type GateNumber, gateOf } from '../../model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { BusSocket } from '../dbus/bus-client.ts';
import type { Gate } from '../gate/gate.ts';
import { type AgentPlaces, agentPlaces, findUnits } from './find-agents.ts';
import { causeInJournal, causeOfDeath, sinceArgument } from './last-words.ts';
import { leaseEnded, ocf, result } from './result.ts';
import { isDown, type JobResult, SystemdBus, type UnitState } from './systemd-bus.ts';
import { NoAnswer, type Patience, patienceOf } from './systemd-connection.ts';
import { UnitGroups } from './unit-groups.ts';
import { UnitProtection } from './unit-protection.ts';
import { RecentUnits } from './unit-recent.ts';
import { UnitTies } from './unit-ties.ts';

export interface SystemdOptions {
  readonly gate: Gate;
  readonly onExited: (instance: InstanceId, detail: string) => void;
  /** A unit of the configuration runs, and this node has not started it. */
  readonly onAppeared: (unit: string) => void;
  /** A directory in memory, cleared at boot: for the permits of units. */
  readonly permitDirectory: string;
  readonly places?: AgentPlaces;
  /** Ways to systemd, the best first. */
  readonly sockets?: readonly BusSocket[];
  /** Where units of this boot get their additions. */
  readonly unitDirectory?: string;
  /** Where the second version of control groups is mounted. */
  readonly groupMount?: string;
}

/** A unit of the configuration, and the gate that has to be open when it starts; undefined: none. */
export interface GatedUnit {
  readonly unit: string;
  readonly gate: GateNumber | undefined;
}

interface Followed {
  readonly instance: InstanceId;
  readonly unit: string;
  /** The run of the unit at the last look. */
  invocation?: string;
  /** When a restart without an order has ended; infinite while it lasts. */
  restartedAtMs?: number;
}

/** How long systemd may take to answer where no operation says so. */
const answerMs = 20_000;
/** … and after the end of one. */
const lastLookMs = 5_000;
/** A unit that is in one of these works (systemd, unit-def.h); `refreshing` since version 257. */
const working: readonly string[] = ['active', 'reloading', 'refreshing'];

/** The class `systemd`: units that systemd runs and holdfast decides about. */
export class SystemdUnits {
  readonly #options: SystemdOptions;
  readonly #bus: SystemdBus;
  readonly #unitDirectory: string;
  readonly #groups: UnitGroups;
  readonly #ties: UnitTies;
  readonly #protection: UnitProtection;
  readonly #followed = new Map<string, Followed>();
  /** Units of the configuration, by their object paths. */
  readonly #watched = new Map<string, string>();
  /** Object paths of units that this node is stopping: until then they run without having appeared. */
  readonly #stopping = new Set<string>();
  /** Object paths of units with a start job of this node. */
  readonly #starting = new Set<string>();
  /** Object paths of units whose change is being looked at, each with whether it has changed again since. */
  readonly #changing = new Map<string, boolean>();
  readonly #recent = new RecentUnits();

  constructor(options: SystemdOptions) {
    this.#options = options;
    this.#unitDirectory = options.unitDirectory ?? '/run/systemd/system';
    this.#groups = new UnitGroups(options.groupMount);
    const { gate, permitDirectory } = options;
    this.#ties = new UnitTies({ gate, permitDirectory, unitDirectory: this.#unitDirectory });
    const events = {
      onUnit: (path: string) => void this.#changed(path),
      onAssertion: (unit: string) => this.#protection.explainRefusal(unit),
      onConnected: () => {
        const paths = new Set([...this.#watched.keys(), ...this.#followed.keys()]);
        for (const path of paths) void this.#look(path);
      },
    };
    this.#bus = new SystemdBus(events, options.sockets);
    this.#protection = new UnitProtection({
      bus: this.#bus,
      ties: this.#ties,
      isFollowed: (path) => this.#followed.has(path),
      watch: (unit, path) => this.#watch(unit, path),
      unwatch: (path) => this.#unwatch(path),
    });
  }

  async perform(
    operation: Operation,
    name: string,
    signal?: AbortSignal,
  ): Promise<OperationResult> {
    const begun = performance.now();
    const [exitCode, reason, status] = await this.#answer(operation, unitName(name), signal);
    return result(status ?? 'done', exitCode, reason, performance.now() - begun);
  }

  /**
   * Ties units to their gates before they are started, so that only the cluster starts them, and no start has to wait until
   * systemd has read its files again (0.1 s and more). To be called when the gates of an incarnation have opened, and when
   * the configuration changes.
   * @param units all of the configuration: others are the administrator's again
   */
  async prepare(units: readonly GatedUnit[]): Promise<void> {
    await this.#protection.prepare(new Map(units.map(({ unit, gate }) => [unitName(unit), gate])));
  }

  /** From now on exactly these units may be started by others, which is reported. */
  invite(units: readonly string[]): void {
    this.#protection.invite(units);
  }

  /** Units that resource agents have started and left running for others. */
  abandon(units: readonly string[]): void {
    this.#protection.abandon(units);
  }

  /** From now on starts by others are reported. */
  async #watch(unit: string, path: string): Promise<void> {
    if (this.#watched.has(path)) return;
    this.#watched.set(path, unit);
    await this.#bus.follow(path);
    await this.#look(path);
  }

  async #unwatch(path: string): Promise<void> {
    this.#watched.delete(path);
    await this.#bus.unfollow(path);
  }

  /**
   * The control groups that the heart must kill to put a unit down, as directories. Known before
   * the unit runs.
   */
  async controlGroups(name: string): Promise<readonly string[]> {
    const patience = patienceOf(answerMs);
    const path = await this.#bus.loadUnit(unitName(name), patience);
    const unit = await this.#bus.unitState(path, patience);
    const units = [unit, ...(await this.#bus.partsOf(unit, patience))];
    return units.flatMap((one) => this.#groups.of(one) ?? []);
  }

  /** The unit may no longer start on this node. */
  revoke(unit: string): void {
    this.#ties.revoke(unitName(unit));
  }

  processesOf(instance: InstanceId): readonly number[] {
    const followed = this.#followed.values().find((it) => it.instance === instance);
    return followed === undefined ? [] : this.#groups.pids(followed.unit);
  }

  restartedAtMs(instance: InstanceId): number | undefined {
    const atMs = this.#followed.values().find((it) => it.instance === instance)?.restartedAtMs;
    return atMs && Math.min(atMs, performance.now());
  }

  close(): void {
    this.#protection.close();
    this.#bus.close();
  }

  async #answer(
    operation: Operation,
    unit: string,
    signal: AbortSignal | undefined,
  ): Promise<Answer> {
    if (!existsSync(this.#unitDirectory)) {
      return [ocf.notInstalled, 'systemd does not run on this host', 'refused'];
    }
    const patience = patienceOf(operation.timeoutMs, signal);
    try {
      const recent = this.#recent.take(unit);
      const path = recent?.path ?? (await this.#bus.loadUnit(unit, patience));
      switch (operation.action) {
        case 'start':
          return await this.#start(operation, unit, path, patience, recent?.stopped);
        case 'stop':
          return await this.#stop(operation, unit, path, patience, recent !== undefined);
        case 'kill': {
          const state = await this.#bus.unitState(path, patience);
          const left = await this.#endAll([state, ...(await this.#bus.partsOf(state, patience))]);
          return left === undefined ? [ocf.ok, 'killed'] : [ocf.error, left];
        }
        case 'monitor':
          return await this.#monitor(operation, unit, path, patience);
        case 'adopt':
          return await this.#adopt(operation, unit, path, patience);
        case 'release': {
          this.#followed.delete(path);
          await this.#unwatch(path);
          const parts = await this.#bus.partsOf(
            await this.#bus.unitState(path, patience),
            patience,
          );
          await this.#protection.free(unit, parts, patience);
          return [ocf.ok, `${unit} is released`];
        }
        case 'validate-all':
          return (await this.#doubt(unit, path, patience)) ?? [ocf.ok, 'valid'];
        default:
          return [ocf.unimplemented, `class systemd has no operation ${operation.action}`];
      }
    } catch (error) {
      if (signal?.aborted === true) return [ocf.error, 'cancelled', 'cancelled'];
      const words = error instanceof Error ? error.message : String(error);
      if (!(error instanceof NoAnswer)) return [ocf.error, `systemd: ${words}`];
      return this.#withoutAnswer(operation, unit, words);
    }
  }

  /** If systemd hangs (its process stops for ever after a crash), the kernel still shows what runs. */
  async #withoutAnswer({ action }: Operation, unit: string, words: string): Promise<Answer> {
    const silence = `systemd does not answer (${words})`;
    const runs = this.#groups.runs(unit);
    if (runs !== undefined && action === 'kill') {
      const left = await this.#groups.endKnown(unit);
      return left === undefined ? [ocf.ok, 'killed'] : [ocf.error, left];
    }
    if (runs !== undefined && action === 'monitor') {
      return runs
        ? [ocf.degraded, `${silence}; the processes of ${unit} run`]
        : [ocf.notRunning, `${silence}; no process of ${unit} is left`];
    }
    return [ocf.error, silence, 'timed-out'];
  }

  async #start(
    operation: Operation,
    unit: string,
    path: string,
    patience: Patience,
    stopped: UnitState | undefined,
  ): Promise<Answer> {
    const before = stopped ?? (await this.#bus.unitState(path, patience));
    const unusable = this.#unusable(unit, before);
    if (unusable !== undefined) return unusable;
    const parts = await this.#bus.partsOf(before, patience);
    await this.#protection.permit(unit, before, parts, gateOf(operation), patience);
    if (before.activeState !== 'active') {
      const problem = await this.#endAll([before, ...parts]);
      if (problem !== undefined) return [ocf.error, problem];
    }
    const startedMs = Date.now();
    this.#starting.add(path);
    const end = await this.#bus
      .runJob('StartUnit', unit, patience, renewal(operation, patience))
      .finally(() => this.#starting.delete(path));
    if (end === 'cancelled') return [ocf.error, 'cancelled', 'cancelled'];
    const state = await this.#bus.unitState(path, patienceOf(lastLookMs));
    if (end === 'timed-out') return givenUp(operation, state);
    if (end === 'assert') return [ocf.error, leaseEnded, 'refused'];
    if (state.activeState !== 'active') {
      // Where it did not even begin, for something that it needs, the rest is known of a former run.
      const hasRun = state.invocation !== before.invocation;
      const known = hasRun ? state : { ...state, result: '', exitStatus: 0, invocation: '' };
      const words = await unitWords(unit, known.invocation, startedMs);
      return [ocf.error, failureOf(unit, end, known, words)];
    }
    this.#groups.note(unit, state);
    await this.#follow(path, operation.instance, unit);
    return [ocf.ok, `${unit} is active`];
  }

  /** The heart knows its control group by now. If the unit has ended meanwhile, the next monitor reports that. */
  async #adopt(
    operation: Operation,
    unit: string,
    path: string,
    patience: Patience,
  ): Promise<Answer> {
    const state = await this.#bus.unitState(path, patience);
    const parts = await this.#bus.partsOf(state, patience);
    await this.#protection.permit(unit, state, parts, gateOf(operation), patience);
    return [ocf.ok, `${unit} is under the lease`];
  }

  async #stop(
    operation: Operation,
    unit: string,
    path: string,
    patience: Patience,
    hasDied: boolean,
  ): Promise<Answer> {
    this.#stopping.add(path);
    try {
      return await this.#stopUnit(operation, unit, path, patience, hasDied);
    } finally {
      this.#stopping.delete(path);
    }
  }

  async #stopUnit(
    operation: Operation,
    unit: string,
    path: string,
    patience: Patience,
    hasDied: boolean,
  ): Promise<Answer> {
    this.#followed.delete(path);
    this.#protection.revoke(unit);
    const before = await this.#bus.unitState(path, patience);
    if (before.loadState === 'not-found') return [ocf.ok, `there is no unit ${unit}`];
    // A unit that has died is started faster without a stop job that does nothing.
    const isOver = isDown(before) && before.job === undefined;
    const end = isOver ? 'done' : await this.#stopJobs(operation, unit, before, patience);
    if (end === 'cancelled') return [ocf.error, 'cancelled', 'cancelled'];
    const last = patienceOf(lastLookMs);
    const state = isOver ? before : await this.#bus.unitState(path, last);
    if (end === 'timed-out') return givenUp(operation, state);
    const parts = await this.#bus.partsOf(before, last);
    const problem = await this.#endAll([before, ...parts]);
    if (problem !== undefined) return [ocf.error, problem];
    // systemd takes calls in their order, so a start need not wait for this answer.
    if (state.activeState === 'failed') this.#bus.resetFailed(unit, last).catch(() => {});
    const down = isDown(state);
    if (down) await this.#protection.stopped(unit, parts, last);
    if (down && hasDied) this.#recent.note(unit, { path, stopped: state });
    return down ? [ocf.ok, `${unit} is stopped`] : [ocf.error, failureOf(unit, end, state)];
  }

  /** The job of a unit does not wait for those of its parts, which need their own time to stop. */
  async #stopJobs(
    operation: Operation,
    unit: string,
    state: UnitState,
    patience: Patience,
  ): Promise<JobResult> {
    const renew = renewal(operation, patience);
    const parts = (await this.#bus.partsOf(state, patience)).filter((part) => !isDown(part));
    let end = await this.#bus.runJob('StopUnit', unit, patience, renew);
    for (const { id } of parts) {
      if (end !== 'done') break;
      // systemd refuses it for a part with `RefuseManualStop=`, which is killed then.
      end = await this.#bus.runJob('StopUnit', id, renew?.() ?? patience, renew).catch(() => end);
    }
    return end;
  }

  async #monitor(
    operation: Operation,
    unit: string,
    path: string,
    patience: Patience,
  ): Promise<Answer> {
    const state = await this.#bus.unitState(path, patience);
    if (isOnItsWayUp(state) && !this.#followed.has(path) && this.#ties.hasStarted(unit)) {
      // It is restarted together with holdfast.
      await this.#follow(path, operation.instance, unit);
    }
    if (this.#isRestarted(path, state)) return [ocf.ok, `${unit} is being restarted`];
    const { activeState, subState } = state;
    if (working.includes(activeState)) {
      this.#groups.note(unit, state);
      if (!operation.seeks?.isDisarmed) await this.#follow(path, operation.instance, unit);
      return [ocf.ok, `${unit} is active (${subState})`];
    }
    if (!isDown(state)) return [ocf.error, `${unit} is ${activeState} (${subState})`];
    const left = this.#groups.processes(state);
    if (left.length === 0) {
      // A probe, or a check of what may have ended: only an order starts it from here on.
      if (operation.meta.interval === '0') this.#protection.revoke(unit);
      return [ocf.notRunning, `${unit} is ${activeState}`];
    }
    const names = left.slice(0, 3).join(', ');
    return [ocf.error, `${unit} is ${activeState}, but its processes are left: ${names}`];
  }

  /**
   * Kills all processes of these units.
   * @returns a description of processes that cannot be killed
   */
  async #endAll(units: readonly UnitState[]): Promise<string | undefined> {
    const left = await Promise.all(units.map((one) => this.#groups.end(one)));
    return left.find((words) => words !== undefined);
  }

  /** A problem that an administrator should fix before the cluster runs the unit. */
  async #doubt(unit: string, path: string, patience: Patience): Promise<Answer | undefined> {
    const state = await this.#bus.unitState(path, patience);
    const unusable = this.#unusable(unit, state);
    if (unusable !== undefined) return unusable;
    if (state.remains && state.parts.length === 0) {
      const text = `${unit} counts as active without a process (RemainAfterExit=yes)`;
      const way = 'the end of the lease cannot stop it; name the unit that runs the service';
      return [ocf.notConfigured, `${text}: ${way}`];
    }
    if (state.fileState === 'enabled') {
      const text = `${unit} is enabled: systemd starts it at boot whatever the cluster wants`;
      return [ocf.notConfigured, `${text}; run: systemctl disable ${unit}`];
    }
    for (const timer of state.triggers.filter((name) => name.endsWith('.timer'))) {
      const timerPath = await this.#bus.loadUnit(timer, patience);
      const { fileState, activeState } = await this.#bus.unitState(timerPath, patience);
      if (fileState !== 'enabled' && activeState !== 'active') continue;
      const text = `${timer} starts ${unit} as well, on each node where it is enabled`;
      return [ocf.notConfigured, `${text}; run there: systemctl disable --now ${timer}`];
    }
    return undefined;
  }

  #unusable(unit: string, { loadState }: UnitState): Answer | undefined {
    if (loadState === 'not-found') {
      const known = findUnits(this.#options.places ?? agentPlaces);
      const near = nearestWord(unit.replace(/\.service$/, ''), known);
      return [ocf.notInstalled, missingAgentText('unit', unit, near), 'not-installed'];
    }
    if (loadState === 'loaded') return undefined;
    return [ocf.notConfigured, `${unit} cannot be started: its load state is ${loadState}`];
  }

  async #follow(path: string, instance: InstanceId, unit: string): Promise<void> {
    this.#followed.set(path, { ...this.#followed.get(path), instance, unit });
    this.#ties.noteStarted(unit);
    await this.#bus.follow(path);
    await this.#look(path); // It may have ended before it was followed.
  }

  /**
   * One start or stop sends a dozen signals, and systemd answers questions in the thread that does the work. So there is one
   * question at a time, and none during an operation of this node, which reads the state at its end.
   */
  async #changed(path: string): Promise<void> {
    if (this.#starting.has(path) || this.#stopping.has(path)) return;
    const isLooking = this.#changing.has(path);
    this.#changing.set(path, true);
    if (isLooking) return;
    while (this.#changing.get(path) === true) {
      this.#changing.set(path, false);
      await this.#look(path);
    }
    this.#changing.delete(path);
  }

  /** Reports once if a unit that should run does not, and whenever one runs that should not. */
  async #look(path: string): Promise<void> {
    const followed = this.#followed.get(path);
    const unit = followed?.unit ?? this.#watched.get(path);
    if (unit === undefined) return;
    let state: UnitState;
    try {
      state = await this.#bus.unitState(path, patienceOf(answerMs));
    } catch {
      return; // No answer: it is looked at again when systemd is back.
    }
    if (state.loadState === 'loaded' && this.#watched.has(path)) this.#bus.keepLoaded(path);
    if (this.#followed.get(path) !== followed) return;
    if (followed !== undefined) noteRestart(followed, state);
    if (working.includes(state.activeState)) {
      const isExpected = this.#stopping.has(path) || this.#ties.isPermitted(unit);
      if (followed === undefined && !isExpected) this.#options.onAppeared(unit);
      return;
    }
    if (followed === undefined || this.#isRestarted(path, state)) return; // Its end is reported, too.
    this.#followed.delete(path);
    // A unit that was stopped or killed from outside has no last words, so its recovery does not wait for them.
    const hasWords = ['exit-code', 'core-dump'].includes(state.result) && state.invocation !== '';
    const words = hasWords
      ? await causeOfDeath(`_SYSTEMD_INVOCATION_ID=${state.invocation}`)
      : undefined;
    if (this.#followed.has(path)) return; // It was started again meanwhile.
    // Its stop asks for the state again.
    if (this.#changing.has(path)) this.#changing.set(path, false);
    this.#recent.note(unit, { path });
    this.#options.onExited(followed.instance, failureOf(followed.unit, 'ended', state, words));
  }

  /** An upgrade or `systemctl restart` restarts the unit: only the end of that job says whether it runs. */
  #isRestarted(path: string, state: UnitState): boolean {
    return this.#followed.has(path) && isOnItsWayUp(state);
  }
}

function renewal(operation: Operation, { signal }: Patience): (() => Patience) | undefined {
  return operation.isUnitLimited && (() => patienceOf(operation.timeoutMs, signal));
}

/** A quick restart may be over before the first look, which then finds another run. */
function noteRestart(followed: Followed, state: UnitState): void {
  const isOtherRun = (followed.invocation ?? state.invocation) !== state.invocation;
  followed.invocation = state.invocation;
  if (isOnItsWayUp(state)) followed.restartedAtMs = Infinity;
  else if (isOtherRun || followed.restartedAtMs === Infinity)
    followed.restartedAtMs = performance.now();
}

function isOnItsWayUp({ activeState, job }: UnitState): boolean {
  return activeState !== 'active' && (job === 'restart' || job === 'start');
}

type Answer = readonly [exitCode: number, reason: string, status?: OperationResult['status']];

function givenUp(operation: Operation, state: UnitState): Answer {
  const at = `${state.activeState} (${state.subState})`;
  return [
    ocf.error,
    `no end within ${operation.timeoutMs / 1000} s; the unit is ${at}`,
    'timed-out',
  ];
}

function failureOf(unit: string, end: string, state: UnitState, words?: string): string {
  const why = state.result === '' || state.result === 'success' ? end : state.result;
  const status = state.exitStatus === 0 ? '' : `, status ${state.exitStatus}`;
  const what = `${unit} is ${state.activeState}`;
  return words === undefined ? `${what}: ${why}${status}` : `${what} (${why}${status}): ${words}`;
}

/**
 * Why a unit has failed, from the journal. Lines that a busy journal takes up after the end of the unit have only its name.
 * @param invocation the id of that run (systemd.exec(5), `INVOCATION_ID`)
 */
async function unitWords(
  unit: string,
  invocation: string,
  startedMs: number,
): Promise<string | undefined> {
  if (invocation === '') return undefined;
  const matches = [`_SYSTEMD_INVOCATION_ID=${invocation}`, '+', `_SYSTEMD_UNIT=${unit}`];
  return await causeInJournal(['--boot', sinceArgument(startedMs), ...matches]);
}
