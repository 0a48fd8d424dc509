import type { BusSignal } from '../dbus/bus-client.ts';
import { JobStops } from './job-stops.ts';
import { atEndOf, type Patience, patienceOf } from './patience.ts';
import {
  managerInterface,
  managerPath,
  NoAnswer,
  propertiesInterface,
  SystemdConnection,
  signalsOf,
  systemdService,
} from './systemd-connection.ts';
import {
  listIn,
  type Properties,
  settingsIn,
  stateIn,
  typeOf,
  type UnitSettings,
  type UnitState,
} from './unit.ts';

const unitInterface = 'org.freedesktop.systemd1.Unit';
const jobInterface = 'org.freedesktop.systemd1.Job';
const serviceInterface = 'org.freedesktop.systemd1.Service';

/** A service has some hundred properties: to get all takes four times as long as to get these. */
const serviceProperties = ['Result', 'ExecMainStatus'];

/** The unit of this node: those that the cluster runs are ordered before it. */
const ownUnit = 'holdfast.service';

/**
 * How a job of systemd ended: `done`, `failed`, `assert`, `dependency`, `timeout`, `canceled`,
 * `skipped`…; `unseen` where systemd was away at that moment, and only the unit says.
 */
export type JobResult = string;

export interface SystemdBusEvents {
  /** The unit with this object path has changed. */
  readonly onUnit: (path: string) => void;
  /** A job for a unit has ended, even one of another program. */
  readonly onJob: (unit: string, end: JobResult) => void;
  /** systemd has read its files again, or signals may have been missed. */
  readonly onReloaded: () => void;
}

/** One rule serves all units, because the bus allows only 512. */
const rules = [
  `interface='${managerInterface}',member='JobRemoved'`,
  `interface='${managerInterface}',member='Reloading'`,
  `interface='${propertiesInterface}',arg0='${unitInterface}'`,
].map((rule) => `${signalsOf(systemdService)},${rule}`);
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
  /** Object paths of the units that this connection keeps loaded. */
  readonly #kept = new Set<string>();
  readonly #stops = new JobStops();
  #reloads = 0;

  constructor(events: SystemdBusEvents) {
    this.#events = events;
    this.#connection = new SystemdConnection(
      {
        onSignal: (signal) => this.#read(signal),
        onConnected: () => {
          for (const path of this.#kept) this.#stops.forget(path);
          this.#kept.clear();
          for (const job of this.#jobs.values()) void this.#lookForJob(job);
          events.onReloaded();
        },
      },
      rules,
    );
  }

  /** The object path of a unit, which is loaded. */
  async loadUnit(unit: string, patience: Patience): Promise<string> {
    return String(await this.#call('LoadUnit', [unit], patience));
  }

  /** The real names of all units that systemd has in memory. Any other unit is down. */
  async loadedUnits(patience: Patience): Promise<ReadonlySet<string>> {
    const rows = listIn(await this.#call('ListUnits', [], patience));
    return new Set(rows.map((row) => String(listIn(row)[0])));
  }

  /** As in `UnitState`. systemd reads no file for this answer. */
  async changedAtUs(path: string, patience: Patience): Promise<number> {
    const name = 'StateChangeTimestampMonotonic';
    return Number((await this.#someProperties(path, unitInterface, [name], patience))?.[name]);
  }

  /** The conditions that have kept the last start of a unit from running, as its file has them. */
  async failedConditions(unit: string, patience: Patience): Promise<readonly string[]> {
    const path = await this.loadUnit(unit, patience);
    const found = await this.#someProperties(path, unitInterface, ['Conditions'], patience);
    return listIn(found?.Conditions)
      .map(listIn)
      .filter((fields) => Number(fields[4]) < 0)
      .map(
        ([name, isTrigger, isNegated, value]) =>
          `${name}=${isTrigger ? '|' : ''}${isNegated ? '!' : ''}${value}`,
      );
  }

  async unitState(path: string, patience: Patience): Promise<UnitState> {
    const isService = path.endsWith('_2eservice');
    const [[unit, job], service] = await Promise.all([
      this.#unitAndJob(path, patience),
      isService ? this.#someProperties(path, serviceInterface, serviceProperties, patience) : {},
    ]);
    return stateIn({ ...unit, ...service }, job, this.#stops.wasStopped(path, job));
  }

  async unitSettings(path: string, id: string, patience: Patience): Promise<UnitSettings> {
    const type = typeOf(id).replace(/^./, (letter) => letter.toUpperCase());
    return settingsIn(
      (await this.#propertiesIfAny(path, `${systemdService}.${type}`, patience)) ?? {},
    );
  }

  /** The units with which systemd stops a unit. Throws if it is no longer loaded. */
  async wholesOf(unit: string, patience: Patience): Promise<readonly string[]> {
    const path = String(await this.#call('GetUnit', [unit], patience));
    const found = await this.#someProperties(path, unitInterface, ['PartOf', 'BindsTo'], patience);
    return Object.values(found ?? {})
      .flatMap(listIn)
      .map(String);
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

  /** Stops a unit without waiting for any other, and stops no other: those may be frozen. */
  async stopAlone(unit: string, patience: Patience): Promise<void> {
    const job = await ifAny(
      this.#call('StopUnit', [unit, 'ignore-dependencies'], patience),
      patience,
    );
    if (job !== undefined) await this.#endOf(String(job), patience);
  }

  async #endOf(job: string, patience: Patience): Promise<JobResult> {
    const { promise, resolve } = Promise.withResolvers<JobResult>();
    const { signal } = patience;
    const cancel = (): void => resolve('cancelled');
    const endWait = atEndOf(patience, () => resolve('timed-out'));
    signal?.addEventListener('abort', cancel);
    if (signal?.aborted) cancel();
    this.#jobs.set(resolve, job);
    const ended = this.#ended.get(job);
    if (ended !== undefined) resolve(ended);
    const result = await promise;
    endWait();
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
    const jobs = await Promise.all(paths.map((path) => this.#jobOf(path, patience)));
    return jobs.some((job) => job === 'stop' || job === 'restart');
  }

  /** Most units have no job, and that one property costs systemd far less than all of them. */
  async #jobOf(path: string, patience: Patience): Promise<string | undefined> {
    const { Job } = (await this.#someProperties(path, unitInterface, ['Job'], patience)) ?? {};
    return Number(listIn(Job)[0]) === 0 ? undefined : (await this.#unitAndJob(path, patience))[1];
  }

  /** Makes systemd read its unit files again. */
  async reload(patience: Patience): Promise<void> {
    const before = this.#reloads;
    await this.#call('Reload', [], patience);
    // The answer comes before the signal, and the caller must not see the old units.
    if (this.#reloads === before) this.#events.onReloaded();
  }

  async resetFailed(unit: string, patience: Patience): Promise<void> {
    await this.#call('ResetFailedUnit', [unit], patience);
  }

  /**
   * systemd forgets a stopped unit, and reads its files and those of its dependencies again for each question about it: a
   * start would wait for a dozen of these. A reference prevents that, until `letUnload` or the end of the connection.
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

  letUnload(path: string): void {
    this.#stops.forget(path);
    if (this.#kept.delete(path)) this.#refer(path, 'Unref');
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

  async #someProperties(
    path: string,
    interfaceName: string,
    names: readonly string[],
    patience: Patience,
  ): Promise<Record<string, unknown> | undefined> {
    const entries = names.map(async (name) => {
      const call = {
        path,
        interface: propertiesInterface,
        member: 'Get',
        args: [interfaceName, name],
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
      const [id, job, unit, result] = body;
      if (result !== 'done') this.#stops.jobFailed(Number(id));
      this.#events.onJob(String(unit), String(result));
      this.#finish(String(job), String(result));
    } else if (member === 'Reloading' && body[0] === false) {
      this.#reloads += 1;
      this.#events.onReloaded();
    } else if (member === 'PropertiesChanged') {
      // Each change is signalled twice: for the type of the unit, then for the unit.
      if (body[0] !== unitInterface) return;
      if (this.#kept.has(path)) this.#stops.changed(path, body[1] as Properties);
      this.#events.onUnit(path);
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
