import { type InstanceId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { pause } from '../resources/command.ts';
import type { Footprint, Footprints } from './footprints.ts';
import type { ManualStops } from './manual-stops.ts';
import { type Patience, patienceOf } from './patience.ts';
import { isOnItsWayUp, isRecovering, isWorking } from './unit.ts';
import { deathText } from './unit-failure.ts';
import { type Family, isWrapper } from './unit-family.ts';
import { faultOf, serverOfStoppedSocket, serversIn } from './unit-faults.ts';
import type { UnitTable } from './unit-table.ts';
import type { UnitTies } from './unit-ties.ts';

export interface UnitRunsOptions {
  readonly table: UnitTable;
  readonly footprints: Footprints;
  readonly ties: UnitTies;
  readonly stops: ManualStops;
  readonly onExited: (instance: InstanceId, detail: string, isByHand: boolean) => void;
  readonly onHold: (instance: InstanceId) => void;
}

interface Run {
  instance: InstanceId;
  /** The id of the main unit's run at the last look, and the same of all units that do the work. */
  invocation: string;
  invocations?: string;
  /** When a restart without an order has ended; infinite while it lasts. */
  restartedAtMs?: number;
  servers: ReadonlySet<string>;
  /** A fault is being confirmed. */
  isDoubted?: boolean;
  /** It was stopped by hand, as of the last call of `onHold`. */
  isHeld?: boolean;
}

/** Docker has no jobs, so only time separates `docker restart` and the replacement of a container from its death. */
const CONTAINER_RESTART_MS = 2000;
const answerMs = 20_000;

/** The units that the cluster runs on this node. Reports once when one of them no longer works. */
export class UnitRuns {
  readonly #options: UnitRunsOptions;
  readonly #runs = new Map<string, Run>();
  /** The units that this agent has followed at some time, so that it has seen how they ended. */
  readonly #seen = new Set<string>();
  /** The units whose last operation had `isServer`. */
  readonly #knownServers = new Set<string>();

  constructor(options: UnitRunsOptions) {
    this.#options = options;
  }

  has(name: string): boolean {
    return this.#runs.has(name);
  }

  nameOf(instance: InstanceId): string | undefined {
    return this.#runs.entries().find(([, run]) => run.instance === instance)?.[0];
  }

  heldUnitsOf(resource: ResourceId): readonly string[] {
    return [...this.#runs].flatMap(([name, { isHeld, instance, servers }]) =>
      isHeld && primitiveOf(instance) === resource
        ? [name, ...[...servers].filter((id) => this.#options.ties.wholesOf(id).includes(name))]
        : [],
    );
  }

  restartedAtMs(instance: InstanceId): number | undefined {
    const atMs = this.#runs.get(this.nameOf(instance) ?? '')?.restartedAtMs;
    return atMs && Math.min(atMs, performance.now());
  }

  follow(footprint: Footprint, instance: InstanceId): void {
    const { name, main } = footprint.family;
    const servers = this.#servers(footprint.family);
    const run = this.#runs.get(name) ?? { instance, invocation: main.invocation, servers };
    this.#runs.set(name, Object.assign(run, { instance }));
    this.#seen.add(name);
    this.#options.ties.noteStarted(name);
    this.look(footprint);
  }

  forget(name: string): void {
    this.#runs.delete(name);
  }

  noteServer(name: string, isServer: boolean): void {
    if (isServer) this.#knownServers.add(name);
    else this.#knownServers.delete(name);
  }

  /** Why a resource whose main unit is active does not work. */
  faultOf(footprint: Footprint): string | undefined {
    const { name, main } = footprint.family;
    const servers = this.#servers(footprint.family);
    // An init script may report success although its server has exited before the first look.
    const isDue = main.type === 'forking' && this.#knownServers.has(name);
    return faultOf(footprint, isDue ? new Set([...servers, main.id]) : servers);
  }

  /** The same, if a second look agrees. The members are read one after the other, so a restart can look like a death. */
  async confirmedFault(footprint: Footprint, patience: Patience): Promise<string | undefined> {
    if (this.faultOf(footprint) === undefined) return undefined;
    if (footprint.handed.some((work) => work.containers)) await pause(CONTAINER_RESTART_MS);
    const { table, footprints } = this.#options;
    const family = await table.read(footprint.family.name, patience, 0);
    if (await this.isStoppedByHand(family, patience)) return undefined;
    return isWorking(family.main) ? this.faultOf(await footprints.fresh(family)) : undefined;
  }

  /** The table or Docker has news of a family. */
  look(footprint: Footprint): void {
    const { family } = footprint;
    const { stops, onHold } = this.#options;
    const run = this.#runs.get(family.name);
    if (run === undefined) return;
    this.#note(run, footprint);
    const isHeld = stops.isHeld(family);
    if (isHeld !== (run.isHeld ?? false)) queueMicrotask(() => onHold(run.instance));
    run.isHeld = isHeld;
    if (!isHeld && stops.suspects(family, run.servers).length === 0)
      return this.#lookForEnd(run, footprint);
    // Health checks must excuse the server until the log has the hold.
    run.restartedAtMs = Infinity;
    if (!isHeld) void this.#judgeStop(run, footprint);
  }

  async isStoppedByHand(family: Family, patience: Patience): Promise<boolean> {
    const { stops } = this.#options;
    if (stops.isHeld(family)) return true;
    const servers = this.#servers(family);
    const suspects = stops.suspects(family, servers);
    if (suspects.length === 0 && !this.#seen.has(family.name))
      return await stops.holdUnseen(family, servers, patience);
    return await stops.hold(family, suspects, patience);
  }

  async #judgeStop(run: Run, footprint: Footprint): Promise<void> {
    const { table, footprints } = this.#options;
    const { family } = footprint;
    // Without an answer of systemd, the next monitor decides.
    const isByHand = await this.isStoppedByHand(family, patienceOf(answerMs)).catch(
      () => undefined,
    );
    if (isByHand === undefined || this.#runs.get(family.name) !== run) return;
    const present = footprints.of(table.last(family.name) ?? family);
    if (isByHand) this.look(present);
    else this.#lookForEnd(run, present);
  }

  #lookForEnd(run: Run, footprint: Footprint): void {
    const { name, main } = footprint.family;
    // An upgrade or `systemctl restart` restarts the unit: only the end of that job says whether it runs.
    if (isOnItsWayUp(main) || isRecovering(main) || serverOfStoppedSocket(footprint.family)) return;
    if (isWorking(main)) return void this.#confirm(run, footprint);
    this.#runs.delete(name);
    void this.#reportEnd(run, footprint.family, deathText(name, main));
  }

  async #confirm(run: Run, footprint: Footprint): Promise<void> {
    if (run.isDoubted || this.faultOf(footprint) === undefined) return;
    run.isDoubted = true;
    // Without an answer of systemd, the next monitor decides.
    const fault = await this.confirmedFault(footprint, patienceOf(answerMs)).catch(() => undefined);
    run.isDoubted = false;
    if (fault === undefined || this.#runs.get(footprint.family.name) !== run) return;
    this.#runs.delete(footprint.family.name);
    await this.#reportEnd(run, footprint.family, fault);
  }

  async #reportEnd(run: Run, family: Family, text: string | Promise<string>): Promise<void> {
    const { stops, onExited } = this.#options;
    const [detail, isByHand] = await Promise.all([
      text,
      stops.hasEnded(family, run.servers, patienceOf(answerMs)).catch(() => false),
    ]);
    if (!this.#runs.has(family.name)) onExited(run.instance, detail, isByHand);
  }

  #note(run: Run, footprint: Footprint): void {
    const { family } = footprint;
    const { name, main, members } = family;
    const before = this.#servers(family);
    const present = isWorking(main) ? serversIn(footprint) : [];
    run.servers = new Set([...before, ...present]);
    run.invocation = main.invocation;
    if (run.servers.size > before.size)
      this.#options.ties.noteServers(name, main.invocation, run.servers);
    const workers = members.flatMap(({ unit, role }) =>
      role === 'main' || (role === 'part' && isWrapper(family)) ? unit : [],
    );
    // A quick restart may be over before the first look, which then finds another run.
    const invocations = workers.map(({ invocation }) => invocation).join();
    const isOtherRun = (run.invocations ?? invocations) !== invocations;
    run.invocations = invocations;
    if (workers.some(isOnItsWayUp)) run.restartedAtMs = Infinity;
    else if (isOtherRun || run.restartedAtMs === Infinity) run.restartedAtMs = performance.now();
  }

  /** What has done the work in the present run of the main unit, also under an earlier agent. */
  #servers({ name, main }: Family): ReadonlySet<string> {
    const run = this.#runs.get(name);
    return run?.invocation === main.invocation
      ? run.servers
      : this.#options.ties.serversOf(name, main.invocation);
  }
}
