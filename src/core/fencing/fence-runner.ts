import { unreachable } from '../../base/assert.ts';
import { addMs, earliest, type Instant, msBetween } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import type { Prng } from '../../base/prng.ts';
import {
  type FenceDevice,
  type FenceRun,
  type FenceRunResult,
  type FenceTry,
  type FencingConfig,
  type FencingStatus,
  mayLookAt,
  plugOf,
  tryUnderWay,
} from '../../model/fencing/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import { RACE_REQUEST } from './pair-race.ts';

/** Time between two queries of the power status. */
const ASK_AGAIN_MS = 250;
/** Timeout of one status query, so that a device that hangs can be asked again within its total timeout. */
const ASK_MS = 10_000;
/** The first check of a device begins at a random moment within this time, so that nodes do not check together. */
const SPREAD_MS = 2000;
/** A device whose check failed is checked again after this time at the latest. */
const FAILED_LOOK_MS = 60_000;
/** A read costs little, so disks are checked this often. Only news go into the log before the device's own interval. */
const DISK_LOOK_MS = 5000;
/**
 * The exit code of a fence agent for `status` if the power is off. Python and the library of the agents end with the
 * same code if they cannot even begin, so the code alone proves nothing.
 */
const STATUS_OFF = 2;

export interface FenceRunnerFacts {
  readonly fencing: FencingConfig;
  readonly status: FencingStatus;
  /** This node's incarnation; 0: it is not a member, and runs no device. */
  readonly incarnation: number;
  /** Members that are certainly on: if a device reports one of them as off, its plug is configured wrongly. */
  readonly joined: readonly NodeId[];
  readonly wallMs: number;
}

export type FenceRunnerInput =
  | { readonly kind: 'wake' }
  | { readonly kind: 'facts'; readonly facts: FenceRunnerFacts }
  | { readonly kind: 'run-done'; readonly run: number; readonly result: FenceRunResult };

export type FenceRunnerEffect =
  | { readonly kind: 'run'; readonly run: FenceRun }
  | { readonly kind: 'cancel'; readonly run: number }
  | {
      readonly kind: 'result';
      readonly request: number;
      readonly try: number;
      readonly succeeded: boolean;
      readonly reason: string;
    }
  | {
      readonly kind: 'checked';
      readonly device: string;
      readonly succeeded: boolean;
      readonly reason: string;
      readonly asked: number;
    };

/** A try on this node: it switches the power, then queries the status until it is the expected one. */
interface Work {
  readonly key: string;
  readonly request: number;
  readonly try: FenceTry;
  readonly device: FenceDevice;
  readonly target: NodeId;
  readonly dueAt: Instant;
  stage: 'switching' | 'asking' | 'waiting' | 'over';
  /** Whether the device accepted the command. */
  isSwitched: boolean;
  /** Whether the device has reported "on" since. */
  isSeenOn: boolean;
  /** Whether the agent has printed a power status. If it did once, it does so each time. */
  printsPower: boolean;
  /** The explanation for the result. */
  said: string;
  run: number | undefined;
  askAt: Instant | undefined;
}

/** A check of a device: does it answer, and does it know the power status of each of its nodes? */
interface Look {
  readonly device: FenceDevice;
  readonly asked: number;
  /** Nodes whose status is yet to be queried. */
  readonly left: NodeId[];
  about: NodeId | undefined;
  run: number;
  /** The device's agent ended with the exit code for "off" already in the check of the device itself. */
  isOff: boolean;
}

interface Schedule {
  readonly definition: FenceDevice;
  dueAt: Instant;
  asked: number;
  /** The last result that was reported. */
  reported?: { readonly reason: string; readonly asked: number; readonly at: Instant };
}

/**
 * Runs fence devices on one node: the tries that the leader ordered from it, and regular checks of each device that it
 * may have to run. A try succeeds only if the device, asked again after the command, reports that the power is off.
 *
 *   switching --done or failed--> asking --off--> result: success
 *                                  ↑  \--on, or no answer--> waiting --timeout of the device--> result: failure
 *                                  \----------------------------/
 *
 * If the device did not accept the command, the first status other than "off" ends the try: waiting would not help.
 * A device without a status (a shared disk, `fence_kdump`) is not asked again: its own result counts.
 */
export class FenceRunner implements Machine<FenceRunnerInput, FenceRunnerEffect> {
  readonly #self: NodeId;
  readonly #prng: Prng;
  #nextRun: number;
  #facts: FenceRunnerFacts | undefined;
  readonly #work = new Map<string, Work>();
  #look: Look | undefined;
  readonly #schedules = new Map<string, Schedule>();
  #effects: FenceRunnerEffect[] = [];

  /** `firstRun`: the id of the first run. */
  constructor(self: NodeId, prng: Prng, firstRun: number) {
    this.#self = self;
    this.#prng = prng;
    this.#nextRun = firstRun;
  }

  deadline(): Instant | undefined {
    let due: Instant | undefined;
    for (const { stage, askAt, dueAt } of this.#work.values()) {
      if (stage === 'waiting') due = earliest(due, earliest(askAt, dueAt));
    }
    if (this.#look === undefined) {
      for (const { dueAt } of this.#schedules.values()) due = earliest(due, dueAt);
    }
    return due;
  }

  step(input: FenceRunnerInput, now: Instant): readonly FenceRunnerEffect[] {
    switch (input.kind) {
      case 'wake':
        break;
      case 'facts':
        this.#facts = input.facts;
        this.#takeTries(input.facts, now);
        this.#plan(input.facts, now);
        break;
      case 'run-done':
        this.#runDone(input.run, input.result, now);
        break;
      default:
        unreachable(input);
    }
    for (const work of this.#work.values()) this.#goOn(work, now);
    this.#lookIfDue(now);
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  // --- Tries -----------------------------------------------------------------------------------------------------

  /** Begins new tries, and cancels those that the log no longer has: a late one must not hit a node that is back. */
  #takeTries({ fencing, status, incarnation }: FenceRunnerFacts, now: Instant): void {
    const wanted = new Set<string>();
    for (const request of status.requests) {
      const open = tryUnderWay(request);
      if (open?.runner !== this.#self || open.runnerIncarnation !== incarnation) continue;
      if (request.phase !== 'open' && request.phase !== 'proven') continue;
      const key = `${request.id} ${open.number}`;
      wanted.add(key);
      if (this.#work.has(key)) continue;
      const device = fencing.devices.find((item) => item.id === open.device);
      const target = device?.targets.find((item) => item.node === request.node);
      if (device === undefined || target === undefined) {
        const reason = `${open.device} is no longer a device for ${request.node}`;
        this.#say(request.id, open.number, false, reason);
        continue;
      }
      const work: Work = {
        key,
        request: request.id,
        try: open,
        device,
        target: target.node,
        dueAt: addMs(now, device.timeoutMs),
        stage: 'switching',
        isSwitched: false,
        isSeenOn: false,
        printsPower: false,
        said: '',
        run: undefined,
        askAt: undefined,
      };
      this.#work.set(key, work);
      const { id, incarnation: meant } = request;
      const disk = { incarnation: meant, isWithoutLog: id === RACE_REQUEST };
      work.run = this.#run(device, open.action, target.node, device.timeoutMs, disk);
    }
    for (const [key, work] of this.#work) {
      if (wanted.has(key)) continue;
      if (work.run !== undefined) this.#effects.push({ kind: 'cancel', run: work.run });
      this.#work.delete(key);
    }
  }

  #goOn(work: Work, now: Instant): void {
    if (work.stage !== 'waiting') return;
    if (now >= work.dueAt) return this.#end(work, false, work.said);
    if (work.askAt !== undefined && now < work.askAt) return;
    work.stage = 'asking';
    const leftMs = msBetween(now, work.dueAt);
    work.run = this.#run(work.device, 'status', work.target, Math.min(ASK_MS, leftMs));
  }

  #switched(work: Work, result: FenceRunResult, now: Instant): void {
    const succeeded = result.status === 'done' && result.exitCode === 0;
    if (work.try.action === 'on' || result.hasNoStatus === true) {
      return this.#end(work, succeeded, result.reason);
    }
    // Agents may fail if the power is off already, so only the status counts.
    work.isSwitched = succeeded;
    work.said = succeeded ? 'the device accepted the command' : result.reason;
    if (result.status === 'refused') return this.#end(work, false, result.reason);
    work.stage = 'waiting';
    work.askAt = now;
  }

  #answered(work: Work, result: FenceRunResult, now: Instant): void {
    const isOffCode = result.status === 'done' && result.exitCode === STATUS_OFF;
    // The exit code of an agent that prints no status counts only if the device has accepted the command.
    if (isOffCode && (result.power === 'off' || (work.isSwitched && !work.printsPower))) {
      return this.#end(work, true, 'the device confirms that the power is off');
    }
    work.printsPower ||= result.power !== undefined;
    if (result.status === 'refused') return this.#end(work, false, result.reason);
    const isOn = result.status === 'done' && result.exitCode === 0;
    const reason = isOffCode ? unprovenReason(result) : result.reason;
    const seen = isOn
      ? 'the device reports that the power is still on'
      : `the power status is unknown: ${reason}`;
    const before = work.said.split('; but ')[0] ?? '';
    const isSame = !isOn && before === reason;
    // A reported "on" is kept when a later query has no answer: the last query may have too little time.
    if (isOn || !work.isSeenOn) work.said = isSame ? before : `${before}; but ${seen}`;
    work.isSeenOn ||= isOn;
    // A device that did not accept the command will not do it later: let the leader try the next one.
    if (!work.isSwitched) return this.#end(work, false, work.said);
    work.stage = 'waiting';
    work.askAt = addMs(now, ASK_AGAIN_MS);
  }

  #end(work: Work, succeeded: boolean, reason: string): void {
    work.stage = 'over';
    work.run = undefined;
    this.#say(work.request, work.try.number, succeeded, reason);
  }

  #say(request: number, number: number, succeeded: boolean, reason: string): void {
    this.#effects.push({ kind: 'result', request, try: number, succeeded, reason });
  }

  // --- Checks ----------------------------------------------------------------------------------------------------

  /** Plans the next check of each device that this node may run. */
  #plan(facts: FenceRunnerFacts, now: Instant): void {
    const devices =
      facts.incarnation === 0
        ? []
        : facts.fencing.devices.filter((device) => mayLookAt(device, this.#self));
    for (const id of this.#schedules.keys()) {
      if (!devices.some((device) => device.id === id)) this.#schedules.delete(id);
    }
    for (const device of devices) {
      const known = this.#schedules.get(device.id);
      const asked = facts.status.checkAsked;
      if (known === undefined || known.definition !== device) {
        const dueAt = this.#firstLook(device, facts, now);
        if (dueAt === undefined) this.#schedules.delete(device.id);
        else this.#schedules.set(device.id, { definition: device, dueAt, asked: 0 });
      } else if (asked > known.asked && this.#askedOf(device.id) < asked) {
        known.asked = asked;
        known.dueAt = now;
      }
    }
  }

  #firstLook(device: FenceDevice, facts: FenceRunnerFacts, now: Instant): Instant | undefined {
    if (device.checkEveryMs === undefined) return undefined;
    const soon = addMs(now, this.#prng.integer(0, SPREAD_MS));
    const check = this.#checkOf(device.id);
    if (check === undefined || device.disks !== undefined) return soon;
    if (check.asked < facts.status.checkAsked) return soon;
    // After a restart of the agent the interval continues from the last check in the log.
    const everyMs = check.succeeded ? device.checkEveryMs : FAILED_LOOK_MS;
    const leftMs = check.atMs + everyMs - facts.wallMs;
    return leftMs > 0 && leftMs <= everyMs ? addMs(now, leftMs) : soon;
  }

  #checkOf(device: string): FencingStatus['checks'][number] | undefined {
    return this.#facts?.status.checks.find(
      (item) => item.device === device && item.runner === this.#self,
    );
  }

  #askedOf(device: string): number {
    return this.#checkOf(device)?.asked ?? 0;
  }

  #lookIfDue(now: Instant): void {
    const facts = this.#facts;
    if (this.#look !== undefined || facts === undefined) return;
    for (const { definition: device, dueAt } of this.#schedules.values()) {
      if (now < dueAt) continue;
      const run = this.#run(device, 'monitor', undefined, device.timeoutMs);
      const left = device.targets.map(({ node }) => node).filter((node) => node !== this.#self);
      const asked = facts.status.checkAsked;
      this.#look = { device, asked, left, about: undefined, run, isOff: false };
      return;
    }
  }

  #looked(look: Look, result: FenceRunResult, now: Instant): void {
    if (result.hasNoStatus === true) {
      const succeeded = result.status === 'done' && result.exitCode === 0;
      return this.#endLook(look, succeeded, result.reason, now);
    }
    const problem = this.#problemOf(look, result);
    if (problem !== undefined) return this.#endLook(look, false, problem, now);
    const next = look.left.shift();
    if (next === undefined) {
      const nodes = look.device.targets.map(({ node }) => node).filter((n) => n !== this.#self);
      return this.#endLook(look, true, `answers for ${nodes.join(', ')}`, now);
    }
    look.about = next;
    look.run = this.#run(look.device, 'status', next, look.device.timeoutMs);
  }

  #problemOf(look: Look, result: FenceRunResult): string | undefined {
    const { about, device } = look;
    const { status, exitCode, reason, power } = result;
    if (about === undefined) {
      // A device with one plug may report "off" here, and a program that cannot begin has the same exit code. The
      // queries of the power status decide.
      look.isOff = status === 'done' && exitCode === STATUS_OFF;
      return look.isOff || (status === 'done' && exitCode === 0) ? undefined : reason;
    }
    const isWorking = this.#facts?.joined.includes(about) === true;
    if (status !== 'done' || (exitCode !== 0 && exitCode !== STATUS_OFF)) {
      return `no power status of ${about}: ${reason}`;
    }
    // If the device unfences nodes, a node that has just joined may still be blocked.
    const isLetIn = isWorking && device.unfences !== true;
    if (exitCode === STATUS_OFF && power === undefined && (isLetIn || look.isOff)) {
      return `no power status of ${about}: ${unprovenReason(result)}`;
    }
    if (exitCode === STATUS_OFF && isLetIn) {
      return `reports that ${about} is off, although it is online: is this the right plug?`;
    }
    return undefined;
  }

  #endLook({ device, asked }: Look, succeeded: boolean, reason: string, now: Instant): void {
    this.#look = undefined;
    const schedule = this.#schedules.get(device.id);
    const everyMs = device.checkEveryMs ?? Number.POSITIVE_INFINITY;
    const isDisk = device.disks !== undefined;
    const last = isDisk ? schedule?.reported : undefined;
    if (last?.reason !== reason || last.asked !== asked || now >= addMs(last.at, everyMs)) {
      this.#effects.push({ kind: 'checked', device: device.id, succeeded, reason, asked });
      if (schedule !== undefined) schedule.reported = { reason, asked, at: now };
    }
    // A request or a new definition that came during the check has scheduled the next one.
    if (schedule?.definition !== device || schedule.asked > asked) return;
    const usualMs = succeeded ? everyMs : Math.min(everyMs, FAILED_LOOK_MS);
    const nextMs = isDisk ? DISK_LOOK_MS : usualMs;
    if (nextMs === Number.POSITIVE_INFINITY) this.#schedules.delete(device.id);
    else schedule.dueAt = addMs(now, nextMs);
  }

  // --- Runs ------------------------------------------------------------------------------------------------------

  #runDone(run: number, result: FenceRunResult, now: Instant): void {
    if (this.#look?.run === run) return this.#looked(this.#look, result, now);
    for (const work of this.#work.values()) {
      if (work.run !== run) continue;
      work.run = undefined;
      if (work.stage === 'switching') this.#switched(work, result, now);
      else if (work.stage === 'asking') this.#answered(work, result, now);
      return;
    }
  }

  #run(
    of: FenceDevice,
    action: FenceRun['action'],
    target: NodeId | undefined,
    timeoutMs: number,
    disk: NonNullable<FenceRun['disk']> = { incarnation: 0, isWithoutLog: false },
  ): number {
    const { id: device, agent, parameters, secrets } = of;
    const plug = target === undefined ? undefined : plugOf(of, target);
    const id = this.#nextRun;
    this.#nextRun += 1;
    const run = { id, device, agent, action, parameters, secrets, target, plug, timeoutMs };
    this.#effects.push({ kind: 'run', run: of.disks === undefined ? run : { ...run, disk } });
    return id;
  }
}

function unprovenReason({ reason }: FenceRunResult): string {
  return `the agent ended with exit code ${STATUS_OFF} without 'Status: OFF': ${reason}`;
}
