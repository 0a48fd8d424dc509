import type { BusSignal, BusSocket } from '../dbus/bus-client.ts';
import {
  managerInterface,
  managerPath,
  NoAnswer,
  type Patience,
  patienceOf,
  propertiesInterface,
  SystemdConnection,
  signalsOf,
  systemdService,
} from './systemd-connection.ts';

const unitInterface = 'org.freedesktop.systemd1.Unit';
const jobInterface = 'org.freedesktop.systemd1.Job';
const serviceInterface = 'org.freedesktop.systemd1.Service';

/** A service has some hundred properties: to get all takes four times as long as to get these. */
const serviceProperties = ['RemainAfterExit', 'ControlGroup', 'Slice', 'Result', 'ExecMainStatus'];

/** The unit of this node: those that the cluster runs are ordered before it. */
const ownUnit = 'holdfast.service';

/**
 * How a job of systemd ended: `done`, `failed`, `assert`, `dependency`, `timeout`, `canceled`,
 * `skipped`…; `unseen` where systemd was away at that moment, and only the unit says.
 */
export type JobResult = string;

export interface UnitState {
  /** The unit's real name, whatever alias was asked for. */
  readonly id: string;
  /** Units that are part of it (`PartOf=`): systemd stops them with it. */
  readonly parts: readonly string[];
  /** Timers, sockets and paths that start it. */
  readonly triggers: readonly string[];
  /** The unit counts as active when its command has ended (`RemainAfterExit=`). */
  readonly remains: boolean;
  /** `loaded`, `not-found`, `masked`, `error`… */
  readonly loadState: string;
  /** `active`, `reloading`, `refreshing`, `inactive`, `failed`, `activating`, `deactivating`, `maintenance`. */
  readonly activeState: string;
  readonly subState: string;
  /** Below the root of control groups; empty while nothing runs. */
  readonly controlGroup: string;
  readonly slice: string;
  /** Why a service failed: `exit-code`, `signal`, `timeout`… */
  readonly result: string;
  readonly exitStatus: number;
  readonly needsReload: boolean;
  /** `enabled`, `disabled`, `static`…: what systemd would do with it at boot. */
  readonly fileState: string;
  /** The id of its newest run, which its lines in the journal have; empty where there was none. */
  readonly invocation: string;
  /** The job of systemd for it at that moment, or the last one: `start`, `stop`, `restart`… */
  readonly job: string | undefined;
}

export function isDown({ activeState }: Pick<UnitState, 'activeState'>): boolean {
  return activeState === 'inactive' || activeState === 'failed';
}

export interface SystemdBusEvents {
  readonly onUnit: (path: string) => void;
  /** A start of this unit has ended at one of its assertions. */
  readonly onAssertion?: ((unit: string) => void) | undefined;
  /** systemd is there, for the first time or again: events may have been missed. */
  readonly onConnected: () => void;
}

const jobRule = `${signalsOf(systemdService)},interface='${managerInterface}',member='JobRemoved'`;
const jobLookMs = 10_000;
const rememberedMax = 64;

/** The requests to systemd. Each call waits for an answer as long as its patience says. */
export class SystemdBus {
  readonly #events: SystemdBusEvents;
  readonly #connection: SystemdConnection;
  /** The callers that wait, each with its job. systemd merges equal jobs of one unit, so several may have the same. */
  readonly #jobs = new Map<(result: JobResult) => void, string>();
  /**
   * Jobs that ended before their caller waited for them, because a signal can arrive before the answer of the call.
   */
  readonly #ended = new Map<string, JobResult>();
  readonly #followed = new Set<string>();
  /** Object paths of the units that this connection keeps loaded. */
  readonly #kept = new Set<string>();

  constructor(events: SystemdBusEvents, sockets?: readonly BusSocket[]) {
    this.#events = events;
    this.#connection = new SystemdConnection(
      {
        onSignal: (signal) => this.#read(signal),
        onConnected: () => {
          this.#kept.clear();
          for (const job of this.#jobs.values()) void this.#lookForJob(job);
          events.onConnected();
        },
      },
      sockets,
    );
  }

  /** The object path of a unit, which is loaded. */
  async loadUnit(unit: string, patience: Patience): Promise<string> {
    return String(await this.#call('LoadUnit', [unit], patience));
  }

  async unitState(path: string, patience: Patience): Promise<UnitState> {
    const [[unit, job], main] = await Promise.all([
      this.#unitAndJob(path, patience),
      this.#serviceProperties(path, patience),
    ]);
    const all: Readonly<Record<string, unknown>> = { ...unit, ...main };
    const text = (name: string): string => String(all[name] ?? '');
    return {
      id: text('Id'),
      parts: Array.isArray(all.ConsistsOf) ? all.ConsistsOf.map(String) : [],
      triggers: Array.isArray(all.TriggeredBy) ? all.TriggeredBy.map(String) : [],
      remains: all.RemainAfterExit === true,
      loadState: text('LoadState'),
      activeState: text('ActiveState'),
      subState: text('SubState'),
      controlGroup: text('ControlGroup'),
      slice: text('Slice'),
      result: text('Result'),
      exitStatus: Number(all.ExecMainStatus ?? 0),
      needsReload: all.NeedDaemonReload === true,
      fileState: text('UnitFileState'),
      invocation: Buffer.from((all.InvocationID ?? []) as Uint8Array).toString('hex'),
      job,
    };
  }

  /**
   * All units that systemd stops together with a unit, because they are part of it. For example, `postgresql.service`
   * of Debian runs nothing itself; its servers are units such as `postgresql@15-main.service`.
   */
  async partsOf(whole: UnitState, patience: Patience): Promise<readonly UnitState[]> {
    const found = new Map<string, UnitState>([[whole.id, whole]]);
    for (const { parts } of found.values()) {
      for (const name of parts) {
        if (found.has(name)) continue;
        const path = await this.loadUnit(name, patience);
        found.set(name, await this.unitState(path, patience));
      }
    }
    found.delete(whole.id);
    return [...found.values()];
  }

  /**
   * Begins a job and waits for its end. The job goes on in systemd if the wait is given up.
   * @param renew gives new patience while systemd has the job, so that the limits of the unit end it. No property shows
   *   that moment: each step of a service has the whole time, and `EXTEND_TIMEOUT_USEC` only moves a timer (service.c).
   */
  async runJob(
    method: 'StartUnit' | 'StopUnit',
    unit: string,
    patience: Patience,
    renew?: () => Patience,
  ): Promise<JobResult | 'timed-out' | 'cancelled'> {
    const isHeldBack = method === 'StopUnit' && (await this.#isHeldBack(unit, patience));
    const mode = isHeldBack ? 'ignore-dependencies' : 'replace';
    await this.#connection.listen(jobRule);
    const job = String(await this.#call(method, [unit, mode], patience));
    let end = await this.#endOf(job, patience);
    while (end === 'timed-out' && renew !== undefined) {
      const found = await this.#propertiesIfAny(job, jobInterface, renew());
      if (found === undefined) return this.#ended.get(job) ?? 'unseen';
      // A node that shuts down waits for no start, and a job that has not begun may be waiting for this node.
      const isInTheWay = method === 'StartUnit' || found.State === 'waiting';
      if (isInTheWay && (await this.#isHeldBack(ownUnit, renew()))) break;
      end = await this.#endOf(job, renew());
    }
    return end;
  }

  async #endOf(job: string, patience: Patience): Promise<JobResult> {
    const { promise, resolve } = Promise.withResolvers<JobResult>();
    const { signal } = patience;
    const cancel = (): void => resolve('cancelled');
    const timer = setTimeout(
      () => resolve('timed-out'),
      Math.max(0, patience.untilMs - performance.now()),
    );
    signal?.addEventListener('abort', cancel);
    if (signal?.aborted) cancel();
    this.#jobs.set(resolve, job);
    const ended = this.#ended.get(job);
    if (ended !== undefined) resolve(ended);
    const result = await promise;
    clearTimeout(timer);
    signal?.removeEventListener('abort', cancel);
    this.#jobs.delete(resolve);
    return result;
  }

  /**
   * Whether systemd holds back the stop of a unit that is ordered before ours until we have stopped, as it does in a
   * shutdown, an isolate, and where only we are stopped: it would wait for this node, which waits for it.
   */
  async #isHeldBack(unit: string, patience: Patience): Promise<boolean> {
    const paths = await Promise.all([unit, ownUnit].map((name) => this.loadUnit(name, patience)));
    const units = await Promise.all(paths.map((path) => this.#unitAndJob(path, patience)));
    return units.some(([, job]) => job === 'stop' || job === 'restart');
  }

  /** Makes systemd read its unit files again. */
  async reload(patience: Patience): Promise<void> {
    await this.#call('Reload', [], patience);
  }

  async resetFailed(unit: string, patience: Patience): Promise<void> {
    await this.#call('ResetFailedUnit', [unit], patience);
  }

  /** From now on changes of this unit are reported, and starts that end at an assertion. */
  async follow(path: string): Promise<void> {
    this.#followed.add(path);
    await Promise.all([this.#connection.listen(ruleOf(path)), this.#connection.listen(jobRule)]);
  }

  /**
   * systemd forgets a stopped unit, and reads its files and those of its dependencies again for each question about it: a
   * start would wait for a dozen of these. A reference prevents that, until `unfollow` or the end of the connection.
   */
  keepLoaded(path: string): void {
    if (this.#kept.has(path)) return;
    this.#kept.add(path);
    this.#refer(path, 'Ref');
  }

  /** Without a bus systemd refuses it, which costs only time. */
  #refer(path: string, member: 'Ref' | 'Unref'): void {
    const call = { path, interface: unitInterface, member };
    this.#connection.invoke(call, patienceOf(jobLookMs)).catch(() => {});
  }

  async unfollow(path: string): Promise<void> {
    if (this.#kept.delete(path)) this.#refer(path, 'Unref');
    this.#followed.delete(path);
    await this.#connection.ignore(ruleOf(path));
  }

  close(): void {
    this.#connection.close();
  }

  /**
   * The properties of a unit and its job, from one moment: a unit that was down in a restart which is over when one asks
   * for the job would seem to have ended.
   */
  async #unitAndJob(
    path: string,
    patience: Patience,
  ): Promise<readonly [Record<string, unknown>, string | undefined]> {
    for (;;) {
      const unit = await this.#properties(path, unitInterface, patience);
      const [id, jobPath] = Array.isArray(unit.Job) ? unit.Job : [];
      if (typeof jobPath !== 'string' || Number(id) === 0) return [unit, undefined];
      const job = await this.#propertiesIfAny(jobPath, jobInterface, patience);
      if (job !== undefined) return [unit, String(job.JobType)];
      // It ended meanwhile, and left the unit in another state.
    }
  }

  /** Undefined: the unit is no service. */
  async #serviceProperties(
    path: string,
    patience: Patience,
  ): Promise<Record<string, unknown> | undefined> {
    const entries = serviceProperties.map(async (name) => {
      const call = {
        path,
        interface: propertiesInterface,
        member: 'Get',
        args: [serviceInterface, name],
      };
      return [name, await this.#connection.invoke(call, patience)] as const;
    });
    return await ifAny(Promise.all(entries).then(Object.fromEntries), patience);
  }

  #propertiesIfAny(
    path: string,
    interfaceName: string,
    patience: Patience,
  ): Promise<Record<string, unknown> | undefined> {
    return ifAny(this.#properties(path, interfaceName, patience), patience);
  }

  async #properties(
    path: string,
    interfaceName: string,
    patience: Patience,
  ): Promise<Record<string, unknown>> {
    const call = { path, interface: propertiesInterface, member: 'GetAll', args: [interfaceName] };
    return (await this.#connection.invoke(call, patience)) as Record<string, unknown>;
  }

  #call(member: string, args: readonly string[], patience: Patience): Promise<unknown> {
    const call = { path: managerPath, interface: managerInterface, member, args };
    return this.#connection.invoke(call, patience);
  }

  /** The signal of its end may have been missed. */
  async #lookForJob(path: string): Promise<void> {
    const patience = patienceOf(jobLookMs);
    const job = await this.#propertiesIfAny(path, jobInterface, patience).catch(() => 'unknown');
    if (job === undefined) this.#finish(path, 'unseen');
  }

  #read({ member, path, body }: BusSignal): void {
    if (member === 'JobRemoved' && path === managerPath) {
      const [, job, unit, result] = body;
      if (result === 'assert') this.#events.onAssertion?.(String(unit));
      this.#finish(String(job), String(result));
    } else if (member === 'PropertiesChanged' && this.#followed.has(path)) {
      // Each change is signalled twice: for the type of the unit, then for the unit.
      if (body[0] === unitInterface) this.#events.onUnit(path);
    }
  }

  #finish(job: string, result: JobResult): void {
    for (const [resolve, awaited] of this.#jobs) if (awaited === job) resolve(result);
    this.#ended.set(job, result);
    const [oldest] = this.#ended.keys();
    if (this.#ended.size > rememberedMax && oldest !== undefined) this.#ended.delete(oldest);
  }
}

/** Undefined: systemd has no such object, or none of this type. */
async function ifAny<T>(answer: Promise<T>, { signal }: Patience): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof NoAnswer || signal?.aborted === true) throw error;
    return undefined;
  }
}

function ruleOf(path: string): string {
  return `${signalsOf(systemdService)},path='${path}',interface='${propertiesInterface}'`;
}
