import { unreachable } from '../../../base/assert.ts';
import { earliest, type Instant } from '../../../base/instant.ts';
import type { Prng } from '../../../base/prng.ts';
import { type FencedFailure, failuresToFence } from '../../../model/fencing/failure-fencing.ts';
import {
  type FenceRunResult,
  type FencingConfig,
  isBeingFenced,
  isProofOf,
  mayLookAt,
  noFencing,
} from '../../../model/fencing/fencing.ts';
import type { UnfencedMark } from '../../../model/fencing/unfencing.ts';
import type { NodeId } from '../../../model/ids.ts';
import { isHandsOff } from '../../../model/lease/released.ts';
import { FenceLeader, type FenceLeaderEffect } from '../../fencing/fence-leader.ts';
import { FenceRunner, type FenceRunnerEffect } from '../../fencing/fence-runner.ts';
import { RACE_REQUEST } from '../../fencing/pair-race.ts';
import { Unfencer, type UnfencerEffect } from '../../fencing/unfencer.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { isHeard, type NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodePart, Role } from '../node-part.ts';
import type { LossController } from './loss-controller.ts';
import type { PairController } from './pair-controller.ts';

/** Connects fencing with the applied state, the log, the fence agents and the rules about loss. */
export class FenceController implements NodePart {
  readonly #leader = new FenceLeader();
  readonly #runner: FenceRunner;
  readonly #unfencer: Unfencer;
  readonly #proposals: PendingProposals;
  readonly #loss: LossController;
  readonly #pair: Pick<PairController, 'raceRequest' | 'raceResult'>;
  #reported: readonly unknown[] = [];
  #report = 0;
  /** The newest incarnation that this process has worked under. */
  #lived = 0;
  /** The fencing request about which this node has complained. */
  #accused = 0;
  /** Computed once for each state: there may be thousands of instances. */
  #stops: {
    readonly of: readonly [state: ClusterState, changed: number] | undefined;
    readonly found: readonly FencedFailure[];
  } = { of: undefined, found: [] };

  constructor(
    { self, prng, firstRun }: Pick<NodeContext, 'self'> & { prng: Prng; firstRun: number },
    proposals: PendingProposals,
    loss: LossController,
    pair: Pick<PairController, 'raceRequest' | 'raceResult'>,
  ) {
    this.#pair = pair;
    this.#runner = new FenceRunner(self, prng, firstRun);
    this.#unfencer = new Unfencer(self);
    this.#proposals = proposals;
    this.#loss = loss;
  }

  deadline(): Instant | undefined {
    return earliest(this.#leader.deadline(), this.#runner.deadline(), this.#unfencer.deadline());
  }

  roleChanged({ isLeader }: Role, context: NodeContext): void {
    this.#leader.step({ kind: isLeader ? 'lead' : 'follow' }, context.now);
  }

  runDone(run: number, result: FenceRunResult, context: NodeContext): void {
    const { now } = context;
    this.#perform(this.#runner.step({ kind: 'run-done', run, result }, now), context);
    this.#perform(this.#unfencer.step({ kind: 'run-done', run, result }, now), context);
  }

  wake(context: NodeContext): void {
    this.#perform(this.#runner.step({ kind: 'wake' }, context.now), context);
    this.#perform(this.#unfencer.step({ kind: 'wake' }, context.now), context);
  }

  advance(context: NodeContext): void {
    this.#reportFacts(context);
    if (context.isLeading) this.#lead(context);
  }

  #reportFacts(context: NodeContext): void {
    const { state, wallMs, now, incarnation } = context;
    const { raceRequest: race } = this.#pair;
    const fencing = (race ? undefined : testedFencing(state, context.self)) ?? usedFencing(state);
    const members = state.members();
    const basis = [fencing, state.fencing, members, incarnation, race];
    if (basis.every((item, at) => item === this.#reported[at])) return;
    this.#reported = basis;
    const joined = members.filter((m) => m.presence === 'joined').map((m) => m.node);
    const { requests } = state.fencing;
    const own = race === undefined ? [] : [race];
    const status = { ...state.fencing, requests: [...requests, ...own] };
    const facts = { fencing, status, incarnation, joined, wallMs };
    this.#perform(this.#runner.step({ kind: 'facts', facts }, now), context);
    this.#unfence(context);
    this.#accuse(context);
  }

  /** A node that is about to be fenced is not unfenced on any device. */
  #unfence(context: NodeContext): void {
    const { state, self, now, incarnation } = context;
    const isFenced = isBeingFenced(state.fencing, self, incarnation);
    const facts = {
      fencing: usedFencing(state),
      incarnation: isFenced ? 0 : incarnation,
      attributes: state.member(self)?.attributes,
    };
    this.#perform(this.#unfencer.step({ kind: 'facts', facts }, now), context);
  }

  #unfenced({ name, value }: UnfencedMark, context: NodeContext): void {
    const { self: node, state, wallMs: atMs, now } = context;
    const incarnation = state.member(node)?.incarnation ?? 0;
    const command = { kind: 'attribute', node, incarnation, name, value, by: node, atMs } as const;
    const isSettled = (seen: typeof state): boolean => {
      const member = seen.member(node);
      return member?.incarnation !== incarnation || member.attributes?.[name] === value;
    };
    this.#proposals.drop(name); // Only the newest definition of the device counts.
    this.#proposals.add(name, command, isSettled, now);
  }

  /**
   * A node that reads that it was proven off knows that the proof was false. It reports that, so that the device is
   * not trusted again.
   */
  #accuse(context: NodeContext): void {
    const { self, state, incarnation } = context;
    if (incarnation !== 0) this.#lived = incarnation;
    for (const request of state.fencing.requests) {
      const { id, off } = request;
      if (!isProofOf(request, self, this.#lived) || this.#accused === id) continue;
      this.#accused = id;
      const reason = `said that ${self} was off while it went on running`;
      for (const device of off) {
        this.#checked({ kind: 'checked', device, succeeded: false, reason, asked: 0 }, context);
      }
    }
  }

  #lead(context: NodeContext): void {
    const { state, self, wallMs, now } = context;
    const facts = {
      fencing: state.config?.fencing ?? noFencing,
      status: state.fencing,
      members: state.members(),
      failures: this.#failures(context),
      sparesLost: isHandsOff(state),
      self,
      isHeard: (node: NodeId) => isHeard(context, node),
      wallMs,
    };
    for (const effect of this.#leader.step({ kind: 'look', facts }, now)) {
      this.#leaderEffect(effect, context);
    }
    for (const { node, incarnation, presence } of state.members()) {
      if (presence !== 'lost') continue;
      const { requests } = state.fencing;
      if (!requests.some((request) => isProofOf(request, node, incarnation))) continue;
      this.#loss.fenced(node, incarnation, context);
    }
  }

  #failures({ state }: NodeContext): readonly FencedFailure[] {
    const { actingConfig: config, changed } = state;
    const [known, at] = this.#stops.of ?? [];
    if (known !== state || at !== changed) {
      const found = config?.fencing === undefined ? [] : failuresToFence(config, state.facts());
      this.#stops = { of: [state, changed], found };
    }
    return this.#stops.found;
  }

  #leaderEffect(effect: FenceLeaderEffect, context: NodeContext): void {
    switch (effect.kind) {
      case 'append':
        context.append(effect.command);
        return;
      case 'proven':
        return this.#loss.fenced(effect.node, effect.incarnation, context);
      default:
        return unreachable(effect);
    }
  }

  #perform(effects: readonly (FenceRunnerEffect | UnfencerEffect)[], context: NodeContext): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case 'run':
          context.emit({ kind: 'fence-run', run: effect.run });
          break;
        case 'cancel':
          context.emit({ kind: 'fence-cancel', run: effect.run });
          break;
        case 'result':
          this.#result(effect, context);
          break;
        case 'checked':
          this.#checked(effect, context);
          break;
        case 'unfenced':
          this.#unfenced(effect.mark, context);
          break;
        default:
          unreachable(effect);
      }
    }
  }

  #result(
    {
      request,
      try: number,
      succeeded,
      reason,
    }: Extract<FenceRunnerEffect, { readonly kind: 'result' }>,
    context: NodeContext,
  ): void {
    if (request === RACE_REQUEST) {
      return this.#pair.raceResult(number, succeeded, reason, context);
    }
    this.#proposals.add(
      `fence-result ${request} ${number}`,
      { kind: 'fence-result', request, try: number, succeeded, reason, atMs: context.wallMs },
      ({ fencing }) => {
        const tried = fencing.requests
          .find((item) => item.id === request)
          ?.tries.find((item) => item.number === number);
        return tried === undefined || tried.end !== undefined;
      },
      context.now,
    );
  }

  #checked(
    { device, succeeded, reason, asked }: Extract<FenceRunnerEffect, { readonly kind: 'checked' }>,
    context: NodeContext,
  ): void {
    const { self: runner, wallMs: atMs } = context;
    this.#report = Math.max(this.#report + 1, atMs);
    const report = this.#report;
    this.#proposals.drop(`fence-checked ${device}`); // Only the newest check counts.
    this.#proposals.add(
      `fence-checked ${device}`,
      { kind: 'fence-checked', device, runner, succeeded, reason, asked, report, atMs },
      ({ fencing, config }) =>
        config?.fencing?.devices.every((item) => item.id !== device) !== false ||
        fencing.checks.some(
          (item) => item.device === device && item.runner === runner && item.report === report,
        ),
      context.now,
    );
  }
}

/** The devices of a disarmed cluster, until this node has answered `fence test`. It has no request that they could carry out. */
function testedFencing(
  { config, disarmed, fencing }: ClusterState,
  self: NodeId,
): FencingConfig | undefined {
  const { checks, checkAsked } = fencing;
  if (disarmed?.phase !== 'on' || checkAsked <= disarmed.index) return undefined;
  const { devices = [] } = config?.fencing ?? {};
  // No node reads its slot now.
  if (devices.some(({ disks }) => disks !== undefined)) return undefined;
  const isOpen = devices.some(
    (device) =>
      device.checkEveryMs !== undefined &&
      mayLookAt(device, self) &&
      !checks.some((it) => it.device === device.id && it.runner === self && it.asked >= checkAsked),
  );
  return isOpen ? config?.fencing : undefined;
}

/** A disarmed cluster runs no fence agent by itself, not even for a check. */
function usedFencing({ config, disarmed }: ClusterState): FencingConfig {
  return (disarmed?.phase === 'on' ? undefined : config?.fencing) ?? noFencing;
}
