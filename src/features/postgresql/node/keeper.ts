import { canonicalJson } from '../../../base/canonical-json.ts';
import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { isJoined } from '../../copies/model/hosts.ts';
import { servingNode } from '../model/replicas/candidates.ts';
import { goalOf, nextToConfigure } from '../model/replicas/goal.ts';
import { lastTerm } from '../model/replicas/lineage.ts';
import { copyProtocol, type Look, type Step } from '../model/replicas/protocol.ts';
import { turnOf } from '../model/replicas/replacement.ts';
import type { SetChange } from '../model/replicas/replica-set.ts';
import { Candidacy } from './candidacy.ts';
import { Grouping } from './grouping.ts';
import { idle, type Move } from './move.ts';
import { replicaMove } from './replica-steps.ts';
import { Reporter } from './reporter.ts';
import { lineageIn, offerOf, type View } from './view.ts';

/** The time between two equal steps. It is short for a while after each change of the set. */
const CALM_MS = 1000;
const EAGER_MS = 100;
const EAGER_FOR_MS = 3000;

/** Keeps this node's copy of one database in line with the log. It decides only between two steps, so its look is never outdated by them. */
export class Keeper {
  readonly #around: Pick<PartAround, 'proposals'>;
  readonly #candidacy = new Candidacy();
  readonly #grouping = new Grouping();
  readonly #reporter = new Reporter();
  #look: Look | undefined;
  #step: Step | undefined;
  #isAsking = false;
  #dueAt: Instant | undefined;
  #changed: { readonly version: number; readonly at: Instant } | undefined;
  readonly #proposed = new Map<string, SetChange>();

  constructor(around: Pick<PartAround, 'proposals'>) {
    this.#around = around;
  }

  deadline(): Instant | undefined {
    return this.#dueAt;
  }

  veto(view: View): Veto | undefined {
    return this.#candidacy.veto(view);
  }

  answered(look: Look, now: Instant): void {
    const isEager = this.#changed !== undefined && msBetween(this.#changed.at, now) < EAGER_FOR_MS;
    this.#isAsking = false;
    this.#look = this.#step && look;
    this.#dueAt = addMs(now, isEager ? EAGER_MS : CALM_MS);
    this.#grouping.see(look, now);
  }

  /** An operation has changed the server, perhaps after the look that is on its way. */
  forgetLook(): void {
    this.#look = undefined;
    this.#step = undefined;
  }

  advance(view: View, context: NodeContext): void {
    const { now } = context;
    const { resource, version } = view.set;
    const veto = this.veto(view)?.kind;
    const isDue = this.#dueAt === undefined || now >= this.#dueAt;
    if (isDue) this.#dueAt = addMs(now, CALM_MS);
    if (this.#changed?.version !== version) this.#changed = { version, at: now };
    this.#candidacy.review(view, now);
    const step = this.#isAsking ? undefined : this.#decide(view, context);
    if (veto !== this.veto(view)?.kind) context.changed();
    if (step === undefined || (!isDue && isSameData(step, this.#step))) return;
    [this.#step, this.#isAsking] = [step, true];
    context.emit(copyProtocol.call({ resource, step }));
  }

  #decide(view: View, context: NodeContext): Step {
    const look = this.#look;
    if (look === undefined) return idle.step;
    const move = look.work === undefined ? this.#move(view, look, context.now) : idle;
    const report = this.#reporter.news(view, look, move, context.now);
    if (report !== undefined) this.#propose('report', { kind: 'report', report }, view, context);
    this.#propose('change', move.change, view, context);
    this.#propose('turn', look.work ? undefined : turnChange(view, move), view, context);
    return move.step;
  }

  #move(view: View, look: Look, now: Instant): Move {
    const { set, self, own, primary } = view;
    const lineage = lineageIn(view, look);
    if (look.strayedAt !== undefined && lineage && own?.role === 'promoted') {
      const isAdopted = own.assignment !== undefined;
      const isGranted =
        primary === self &&
        set.primary?.order === 0 &&
        set.lineage.at(-1)?.start === look.strayedAt;
      const change = {
        kind: 'claim',
        version: set.version,
        lineage,
        position: look.strayedAt,
      } as const;
      if (!isGranted) return isAdopted ? { ...idle, change } : idle;
    }
    const isFounder = set.primary?.node === self && set.origin?.isPending;
    if (isFounder && set.origin && lineage === undefined && look.identity === set.origin.identity)
      return { step: { kind: 'found', label: { set: set.origin.id, lineage: set.lineage } } };
    if (set.election !== undefined) return this.#candidacy.move(view, look);
    if (primary === undefined)
      return look.source && !view.isLeftAlone ? { step: { kind: 'seal' } } : idle;
    if (primary === self) return this.#lead(view, look, now);
    const move = replicaMove(view, look, primary);
    const { step } = move;
    const follows = step.kind === 'follow' && isSameData(step.source, look.source);
    return { ...move, step: (follows ? configureStep(view, look) : undefined) ?? step };
  }

  #lead(view: View, look: Look, now: Instant): Move {
    const { set, self, own, order, database } = view;
    const { lineage, version, members, wanted, origin } = set;
    const isOrdered =
      order !== undefined &&
      order.id === set.primary?.order &&
      !this.#candidacy.isGivenBack(order.id);
    const isPromoted = own?.role === 'promoted' && order === undefined;
    const isAtStart =
      lineage.length === 1 || (look.isSealed && look.position === lineage.at(-1)?.start);
    const may =
      look.server === 'primary'
        ? isOrdered || isPromoted
        : look.server === 'replica' && isOrdered && isAtStart;
    if (!may || origin === undefined || origin.isPending || lineageIn(view, look) === undefined)
      return idle;
    const isAlone = wanted.length === 1 && database.withoutReplica === 'continue';
    const step: Step = {
      kind: 'lead',
      label: { set: origin.id, lineage },
      offer: offerOf(view, lastTerm(lineage)),
      waitsFor: isAlone ? undefined : wanted.filter((node) => node !== self),
      members,
      version,
    };
    const change = this.#grouping.change(view, look, now);
    const isCalm = change === undefined && look.inForce?.version === version;
    return { step: (isCalm ? configureStep(view, look) : undefined) ?? step, change };
  }

  /** Only the newest proposal of each sort is repeated. */
  #propose(
    sort: string,
    change: SetChange | undefined,
    { set: { resource } }: View,
    context: NodeContext,
  ): void {
    const { self: node, incarnation, wallMs: atMs, now } = context;
    const { proposals } = this.#around;
    const key = `replica-set ${resource} ${sort}`;
    if (proposals.has(key) && isSameData(this.#proposed.get(sort), change)) return;
    proposals.drop(key);
    if (change === undefined || !isJoined(node, { status: context.state.facts() })) return;
    this.#proposed.set(sort, change);
    const isSettled = (state: ClusterState): boolean => {
      const set = state.facts().replicaSets?.find((it) => it.resource === resource);
      if (set === undefined || state.member(node)?.incarnation !== incarnation) return true;
      if ('version' in change) return set.version !== change.version;
      if (change.kind === 'turn') return turnOf(set, node) === change.repair;
      return (
        change.kind === 'report' &&
        canonicalJson(set.copies[node] ?? {}) === canonicalJson(change.report)
      );
    };
    proposals.add(
      key,
      { kind: 'replica-set', resource, node, incarnation, change, atMs },
      isSettled,
      now,
    );
  }
}

/** A turn is asked for only while it is free, and is given back as soon as the repair is over or has to wait. */
function turnChange({ set, self, hasTurns }: View, { turn }: Move): SetChange | undefined {
  const repair = turn && (set.turns?.[turn] ?? self) === self ? turn : undefined;
  return hasTurns && turnOf(set, self) !== repair ? { kind: 'turn', repair } : undefined;
}

function configureStep(view: View, look: Look): Step | undefined {
  const { database, set, self, order, isLeftAlone } = view;
  const goal = goalOf(database, set, self);
  const isDone = look.goal === goal.id || look.rejectedGoal === goal.id;
  if (isDone || isLeftAlone || order !== undefined || look.server === 'starting') return undefined;
  const isTurn =
    servingNode(set, view) !== undefined && nextToConfigure(database, set, view) === self;
  return isTurn ? { kind: 'configure', goal } : undefined;
}
