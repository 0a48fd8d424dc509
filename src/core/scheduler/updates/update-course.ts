/**
 * The rules of one update. It has no memory: each step follows from the facts.
 *
 *  - Only a copy in its turn gets another definition, and at most `at-once` copies have a turn.
 *  - Copies that do not work come first, those with an address or the promoted role last and alone.
 *  - A copy that runs is not taken before its node has prepared the next start.
 *  - A copy that works is not taken while another one starts or stops, nor if the guard objects.
 */

import type { HealthCheck } from '../../../model/health/health-checks.ts';
import { currentSightings, isFailing } from '../../../model/health/health-status.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { unfitText } from '../../../model/resources/fitness.ts';
import { isOutside, type RunRecord } from '../../../model/runs/run-record.ts';
import { healthSettings } from '../../../model/settings/health.ts';
import { usualValues } from '../../../model/settings/setting.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { spanText } from '../../../model/text/duration.ts';
import type { UpdateRule } from '../../../model/updates/update-rules.ts';
import {
  awaitsAnswer,
  goalOf,
  revisionOf,
  type Turn,
  turnOf,
  type UpdateStatus,
  type UpdateStep,
  type UpdateWait,
} from '../../../model/updates/update-status.ts';
import { harmText } from '../../../model/updates/update-text.ts';
import type { Guard } from '../faults/guard.ts';
import type { Situation } from '../situation.ts';
import {
  endsByItself,
  isBusy,
  isHolder,
  isReload,
  preparationWait,
  repairWait,
  type UpdateCopy,
} from './update-copies.ts';

/** Time for another copy to become promotable. After it the promoted copy restarts in place. */
const SWITCHOVER_MS = 30_000;
/** Time for the first answer of a copy that can go back, unless its `start-period` is written. */
const ANSWER_MS = 20_000;
/** Time for a copy to become fit: a replica has to catch up. */
const FIT_MS = 300_000;
/** A secret that has not arrived within this time needs help. */
const SECRET_MS = 30_000;
/** A forecast shows the order of this number of copies, and takes the rest together. */
const FORECAST_TURNS = 12;

export interface CourseInput {
  readonly situation: Situation;
  readonly update: UpdateStatus;
  readonly rule: UpdateRule;
  readonly copies: readonly UpdateCopy[];
  readonly guard: Guard;
  readonly checks: readonly HealthCheck[];
  /** All times have passed, and all checks pass. */
  readonly isForecast: boolean;
  /** Resources that are tied to it, or ordered with it, have actions or a turn. */
  readonly isAroundBusy: boolean;
  readonly isAroundInTurn: boolean;
}

export interface Course {
  readonly steps: readonly UpdateStep[];
  readonly wait: UpdateWait | undefined;
  readonly isActive: boolean;
  /** When a time of the update ends; wall clock, ms. */
  readonly times: readonly number[];
}

type PlainStep = Exclude<UpdateStep['kind'], 'begin' | 'fail' | 'release' | 'end'>;

export class UpdateCourse {
  readonly #input: CourseInput;
  readonly #update: UpdateStatus;
  readonly #steps: UpdateStep[] = [];
  readonly #times: number[] = [];
  #wait: UpdateWait | undefined;

  constructor(input: CourseInput) {
    this.#input = input;
    this.#update = input.update;
  }

  decide(): Course {
    const { turns, halt } = this.#update;
    const isStopped = this.#input.situation.facts.halt !== undefined || halt?.isPaused === true;
    if (!isStopped) {
      for (const turn of turns) this.#follow(turn);
      if (this.#steps.length === 0) this.#giveTurns();
    }
    const wait = this.#wait;
    const isWaiting = wait === undefined ? turns.length > 0 && !isStopped : endsByItself(wait);
    const isActive = isWaiting || this.#steps.length + this.#times.length > 0;
    return { steps: this.#steps, wait, isActive, times: this.#times };
  }

  #follow(turn: Turn): void {
    const copy = this.#input.copies.find(({ number }) => number === turn.copy);
    const hasBegun = turn.phase === 'starting' || turn.phase === 'settling';
    const blocked = copy?.active.find((status) => status.blocked)?.blocked;
    if (blocked !== undefined && hasBegun) return this.#fail(turn, harmText(blocked));
    const hold =
      copy?.hold ?? this.#input.situation.nodes.find(({ id }) => id === turn.node)?.behind;
    // A node that is behind starts nothing and reports late, so its copy is still missing or unproven.
    if (hasBegun && hold?.rule === 'node-behind') {
      this.#wait = { kind: 'held', reason: hold };
      return;
    }
    if (copy === undefined || hold !== undefined) return this.#abandon('drop', turn);
    if (!hasBegun) return this.#leave(turn, copy);
    const hasOtherAim = revisionOf(this.#update, turn.copy) !== goalOf(this.#update, turn.copy);
    if (turn.phase === 'starting') {
      return hasOtherAim ? this.#step('start', turn) : this.#awaitHealth(turn, copy);
    }
    if (copy.due.length > 0) this.#repeat(turn, copy);
    else if (hasOtherAim || !this.#isUp(copy)) this.#step('start', turn);
    else this.#settle(turn);
  }

  /** A copy gets another change in its turn. After a late failure more copies have a turn than may restart together. */
  #repeat(turn: Turn, copy: UpdateCopy): void {
    const { copies, rule } = this.#input;
    const { former, skipped } = this.#update;
    const isCasualty = ({ number, isBroken, revision, due, hold }: UpdateCopy): boolean =>
      isBroken &&
      revision !== former &&
      due.length > 0 &&
      !hold &&
      !skipped.includes(number) &&
      !turnOf(this.#update, number);
    // A copy that an earlier change has broken comes first.
    if (copy.serves && copies.some(isCasualty)) return this.#step('drop', turn);
    const isOnTrial = ({ copy: number, phase }: Turn): boolean =>
      phase !== 'settling' ||
      this.#steps.some((step) => step.kind === 'drain' && step.copy === number) ||
      !copies.some((it) => it.number === number && it.serves && it.due.length > 0);
    if (copy.serves && this.#update.turns.filter(isOnTrial).length >= rule.copiesMax) return;
    const wait = this.#unprepared(copy) ?? (copy.serves ? this.#refusal(copy) : undefined);
    if (wait === undefined) this.#step('drain', turn);
    else this.#wait = wait;
  }

  #settle(turn: Turn): void {
    const { rule, isForecast } = this.#input;
    const { resource, settleMs, timeoutMs = ANSWER_MS } = rule;
    const { sinceMs, doubt, node } = turn;
    if (doubt === undefined || isForecast) {
      if (this.#isOver(sinceMs + settleMs)) this.#step('pass', turn);
    } else if (this.#isOver(sinceMs + timeoutMs))
      this.#fail(
        turn,
        `${resource} gets no clients on ${node} ${spanText(timeoutMs)} after its start: ${doubt}`,
      );
  }

  /** Ends a turn without a result. Without the way back, a second copy must not get a definition that the first has not proven. */
  #abandon(kind: 'drop' | 'skip', turn: Turn): void {
    const { situation, rule } = this.#input;
    const { isNew, passed, halt, revision } = this.#update;
    const isUnproven = isNew && passed.length === 0 && !halt?.isBack && !rule.goesBack;
    const mayReturn = situation.nodeIndex.has(turn.node) && !this.#isSurplus(turn);
    if (isUnproven && mayReturn && revisionOf(this.#update, turn.copy) === revision)
      this.#wait = { kind: 'first-copy', node: turn.node };
    else this.#step(kind, turn);
  }

  /** Whether a copy without a failure is gone from a working node, and the clone has its `max` without it. */
  #isSurplus({ copy, node }: Turn): boolean {
    const { situation, copies } = this.#input;
    const max = situation.spans.get(this.#update.resource)?.unit.clone?.max;
    if (typeof max !== 'number' || copies.some(({ number }) => number === copy)) return false;
    const isWorking = situation.nodes.some((it) => it.id === node && it.worker);
    return isWorking && copies.filter(({ serves }) => serves).length >= max;
  }

  /** The phases before the restart. */
  #leave(turn: Turn, copy: UpdateCopy): void {
    const { copies, rule, isAroundBusy } = this.#input;
    if (copy.due.length === 0 && turn.from === revisionOf(this.#update, turn.copy))
      return this.#step('drop', turn);
    if (turn.phase === 'switching') {
      if (isAroundBusy || copies.some((it) => this.#isInMotion(it) || (it === copy && isBusy(it))))
        return;
      if (!copy.isPromoted || this.#isOver(turn.sinceMs + SWITCHOVER_MS)) this.#step('drain', turn);
      return;
    }
    const isUsed = copy.serves && turn.from === revisionOf(this.#update, turn.copy);
    if (isUsed && this.#hindrance(copy) !== undefined) return this.#step('drop', turn);
    const drains =
      copy.serves && !isReload(copy) && !isHolder(copy) && this.#spares(copy).length > 0;
    const unprepared = this.#unprepared(copy);
    // A copy that has restarted keeps its turn, because it has not proven its definition.
    if (unprepared !== undefined && !isUsed) this.#wait = unprepared;
    else if (unprepared !== undefined || copy.due.some(({ lacks }) => lacks))
      this.#step('drop', turn);
    else if (!drains || this.#isOver(turn.sinceMs + rule.drainMs)) this.#step('start', turn);
  }

  #awaitHealth(turn: Turn, copy: UpdateCopy): void {
    if (isBusy(copy)) return;
    const [reason] = copy.actions.flatMap(({ blockedBy }) => blockedBy ?? []);
    if (reason !== undefined) {
      this.#wait = reason.rule === 'backs-off' ? { kind: 'busy' } : { kind: 'held', reason };
      return;
    }
    // A forecast cannot know whether a restart helps a copy that does not answer.
    const isUp = this.#input.isForecast ? copy.serves : copy.runs;
    if (!isUp || copy.due.length > 0) return this.#abandon('skip', turn);
    const lacks = this.#input.isForecast ? [] : copy.active.flatMap((it) => this.#lack(turn, it));
    if (lacks.length === 0 && copy.serves) return this.#step('settle', turn);
    if (lacks.length === 0) {
      const { resource, timeoutMs: withinMs = ANSWER_MS } = this.#input.rule;
      lacks.push({
        withinMs,
        text: `${resource} on ${turn.node} does not answer other nodes ${spanText(withinMs)} after its start`,
      });
    }
    const sinceMs = Math.max(turn.sinceMs, ...copy.active.map((status) => status.sinceMs));
    const late = lacks.find(({ withinMs }) => this.#isOver(sinceMs + withinMs));
    if (late !== undefined) this.#fail(turn, late.text);
  }

  /** What a running instance has not shown yet, with its time for that. */
  #lack(turn: Turn, status: InstanceStatus): readonly { withinMs: number; text: string }[] {
    const { situation, rule } = this.#input;
    const { instance, node, assignment = 0, unfit } = status;
    const server = primitiveOf(instance);
    const after = (ms: number): string => `on ${node} ${spanText(ms)} after its start`;
    const check = this.#input.checks.find((it) => it.server === server);
    if (check !== undefined && awaitsAnswer(situation.facts, instance, assignment)) {
      const { isNew, halt } = this.#update;
      const isUsual = check.startPeriodMs === usualValues(healthSettings).startPeriodMs;
      const isShort = isUsual && isNew && rule.goesBack && halt === undefined;
      const withinMs =
        rule.timeoutMs ?? (isShort ? ANSWER_MS : Math.max(ANSWER_MS, check.startPeriodMs));
      const health = situation.facts.health?.find((it) => it.server === server);
      const own = currentSightings(health, situation.facts).find(
        (it) => it.by === node && it.node === node && isFailing(it),
      );
      const text = `${server} does not answer ${after(withinMs)}${own ? `: ${own.text}` : ''}`;
      return [{ withinMs, text }];
    }
    if (unfit === undefined) return [];
    const withinMs = rule.timeoutMs ?? (turn.wasWorking ? FIT_MS : ANSWER_MS);
    return [{ withinMs, text: `${server} is not fit ${after(withinMs)}: ${unfitText(unfit)}` }];
  }

  #giveTurns(): void {
    const { copies, rule, isForecast, isAroundInTurn } = this.#input;
    const { turns, passed, skipped } = this.#update;
    const due = copies.filter(
      (copy) =>
        copy.due.length > 0 &&
        turnOf(this.#update, copy.number) === undefined &&
        (copy.serves || !skipped.includes(copy.number)),
    );
    if (due.length === 0) return this.#end();
    const repair = repairWait(copies);
    if (repair !== undefined) {
      this.#wait = repair;
      return;
    }
    const copiesMax =
      isForecast && passed.length >= FORECAST_TURNS ? copies.length : rule.copiesMax;
    const taken = new Set(turns.map(({ copy }) => copy));
    const waits: UpdateWait[] = [];
    for (const copy of due.toSorted((a, b) => rankOf(a) - rankOf(b))) {
      if (taken.size >= copiesMax || turns.some(({ isSwitched }) => isSwitched)) break;
      const wait = this.#holdOf(copy) ?? (isAroundInTurn ? busy : this.#hindrance(copy, taken));
      if (wait !== undefined) waits.push(wait);
      else if (this.#begin(copy, taken).isAlone) break;
      // The order of the copies does not depend on which node reports first.
      if (wait?.kind === 'preparing') break;
    }
    if (taken.size === 0)
      this.#wait =
        waits.find(endsByItself) ?? waits.find(({ kind }) => kind !== 'held') ?? waits[0];
  }

  #begin(copy: UpdateCopy, taken: Set<number>): { readonly isAlone: boolean } {
    const { number, node, serves, isPromoted, addresses } = copy;
    const others = this.#input.copies.filter((it) => it !== copy && it.serves && !it.hold);
    const hasSuccessor = isPromoted
      ? others.some((other) => !other.isPromoted)
      : addresses === 'movable' && others.length > 0;
    const isSwitched = hasSuccessor && !isReload(copy);
    taken.add(number);
    this.#steps.push({
      kind: 'begin',
      copy: number,
      node: node.id,
      wasWorking: serves,
      isSwitched,
    });
    return { isAlone: isHolder(copy) };
  }

  #end(): void {
    const { copies } = this.#input;
    const { turns, halt, primitives } = this.#update;
    if (turns.length > 0 || halt !== undefined) return;
    const isSeen = ({ node, isUnprobed }: RunRecord): boolean =>
      !isUnprobed && this.#input.situation.nodes.some((it) => it.id === node && it.worker);
    const lost = copies.some(({ serves }) => serves) ? undefined : this.#lostNode();
    // A copy outside the lease may be due although its node is away, or has not probed it yet.
    const unseen = this.#input.situation.facts.runs?.find(
      (run) => isOutside(run) && primitives.includes(primitiveOf(run.instance)) && !isSeen(run),
    );
    if (copies.some((copy) => this.#isInMotion(copy))) this.#wait = busy;
    else if (unseen !== undefined) this.#wait = { kind: 'held', reason: unprobed(unseen) };
    else if (lost !== undefined) this.#wait = { kind: 'last-copy', node: lost };
    else this.#steps.push({ kind: 'end' });
  }

  /** Why the copy itself cannot have a turn now. */
  #holdOf(copy: UpdateCopy): UpdateWait | undefined {
    if (copy.hold !== undefined) return { kind: 'held', reason: copy.hold };
    const [secret] = copy.due.flatMap(({ lacks }) => lacks ?? []);
    if (secret !== undefined) {
      this.#isOver(this.#update.sinceMs + SECRET_MS);
      return { kind: 'secret', secret, node: copy.node.id };
    }
    if (isBusy(copy)) return busy;
    const [reason] = copy.actions.flatMap(({ blockedBy }) => blockedBy ?? []);
    return reason === undefined || copy.isBroken
      ? this.#unprepared(copy)
      : { kind: 'held', reason };
  }

  #unprepared(copy: UpdateCopy): UpdateWait | undefined {
    return copy.runs ? preparationWait(this.#update, copy, this.#input.isForecast) : undefined;
  }

  /** Why the clients cannot do without the copy now. `taken`: the copies with a turn. */
  #hindrance(copy: UpdateCopy, taken?: ReadonlySet<number>): UpdateWait | undefined {
    const { copies, isAroundBusy } = this.#input;
    if (!copy.serves) return undefined;
    const harm = taken && this.#input.guard.whileHeld();
    if (harm !== undefined) return { kind: 'busy', harm };
    const others = copies.filter((it) => it !== copy);
    if (others.some((other) => this.#isInMotion(other))) return busy;
    if (taken !== undefined && taken.size === 0 && isAroundBusy) return busy;
    const isAmongOthers = taken ? taken.size > 0 : this.#update.turns.length > 1;
    if (isHolder(copy) && taken !== undefined) {
      if (isAmongOthers) return busy;
      const [wait] = others
        .filter((other) => other.due.length > 0 && other.serves)
        .flatMap((other) => this.#holdOf(other) ?? [])
        .filter((it) => it.kind !== 'held' || it.reason.rule === 'node-behind');
      if (wait !== undefined) return wait.kind === 'held' ? (this.#refusal(copy) ?? wait) : wait;
    }
    const spares = this.#spares(copy, taken);
    if (spares.length === 0 && isAmongOthers) return busy;
    if (taken !== undefined && spares.length > 0 && spares.every((it) => this.#isUntried(it)))
      return busy;
    return this.#refusal(copy);
  }

  /** A single resource has no copy to wait for, and its preparation has shown that it can start. */
  #refusal({ node: { id: node }, due: [first] }: UpdateCopy): UpdateWait | undefined {
    const { guard, rule } = this.#input;
    if (rule.isSingle || first === undefined || this.#isAskedAlone) return undefined;
    const harm = guard.againstRestart({
      resource: primitiveOf(first.instance),
      node,
      isProven: false,
    });
    const [missing = node] =
      harm?.causes.flatMap((it) => ('node' in it ? (it.node ?? []) : [])) ?? [];
    return harm && { kind: 'last-copy', node: missing, harm };
  }

  /** A person has asked for the restart on the one node that is left of a pair. It is prepared, as for a single resource. */
  get #isAskedAlone(): boolean {
    const { isNew, restarts, sinceMs } = this.#update;
    const { members } = this.#input.situation.facts;
    if (isNew || members.length !== 2 || !restarts.every(({ kind }) => kind === 'asked'))
      return false;
    return members.some((it) => it.presence === 'down' && it.sinceMs <= sinceMs);
  }

  /** The other copies that serve clients, and have no turn. */
  #spares(copy: UpdateCopy, taken?: ReadonlySet<number>): readonly UpdateCopy[] {
    const hasTurn = (number: number): boolean =>
      taken?.has(number) ?? turnOf(this.#update, number) !== undefined;
    return this.#input.copies.filter((it) => it !== copy && it.serves && !hasTurn(it.number));
  }

  /** A copy that has just started without a turn has the new files and secrets, and may be about to fail with them. */
  #isUntried({ number, active }: UpdateCopy): boolean {
    const { passed, sinceMs } = this.#update;
    const startedMs = Math.max(...active.map((status) => status.sinceMs));
    if (startedMs < sinceMs || passed.some(({ copy }) => copy === number)) return false;
    return !this.#isOver(startedMs + this.#input.rule.settleMs);
  }

  /** Whether a copy without a turn is about to start or stop. One that fails all the time has pauses. */
  #isInMotion(copy: UpdateCopy): boolean {
    return (
      isBusy(copy) && copy.hold === undefined && turnOf(this.#update, copy.number) === undefined
    );
  }

  /** A node that was lost with a copy since the update began. */
  #lostNode(): NodeId | undefined {
    const { instances } = this.#input.situation.facts;
    const { primitives, sinceMs } = this.#update;
    return instances.find(
      ({ instance, node, assignment }) =>
        assignment !== undefined &&
        primitives.includes(primitiveOf(instance)) &&
        this.#isLost(node, sinceMs),
    )?.node;
  }

  #isLost(node: NodeId, afterMs: number): boolean {
    const member = this.#input.situation.facts.members.find((it) => it.node === node);
    const isGone = member?.presence === 'lost' || member?.presence === 'down';
    return isGone && member.sinceMs >= afterMs;
  }

  /** A promotion or a probe does not interrupt a copy. */
  #isUp({ serves, actions, active }: UpdateCopy): boolean {
    const isHarmless = actions.every(({ action }) => action !== 'start' && action !== 'stop');
    return serves || (actions.length > 0 && isHarmless && active.length > 0);
  }

  /** If the time has not come, the plan is made again then. */
  #isOver(endMs: number): boolean {
    if (this.#input.isForecast || endMs <= this.#input.situation.wallMs) return true;
    this.#times.push(endMs);
    return false;
  }

  #step(kind: PlainStep, { copy }: Turn): void {
    this.#steps.push({ kind, copy });
  }

  #fail({ copy }: Turn, text: string): void {
    this.#steps.push({ kind: 'fail', copy, text });
  }
}

const busy: UpdateWait = { kind: 'busy' };

function unprobed({ instance, node }: RunRecord): Reason {
  return { rule: 'not-probed', resource: primitiveOf(instance), node };
}

function rankOf(copy: UpdateCopy): number {
  if (copy.isPromoted) return 3;
  if (isHolder(copy)) return 2;
  return Number(copy.serves);
}
