import { assert } from '../base/assert.ts';
import { assumeAdoption } from '../core/store/armed-copy.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import { nextOrders } from '../core/transition/next-orders.ts';
import type { Command, NewOrder } from '../model/command.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { Outcome } from '../model/outcome.ts';
import type { Plan, Snapshot } from '../model/plan.ts';
import { type MemberStatus, NOT_RUNNING, type Order } from '../model/status.ts';
import { updateOf } from '../model/updates/update-status.ts';
import { type DownProof, downProofOf } from './down-proof.ts';
import type { StepLog } from './steps.ts';

/** A command of the log without the leader's time. */
export type Unstamped<C> = C extends unknown ? Omit<C, 'atMs'> : never;

/** A copy of the replicated state on which commands are tried out. */
export class DryRun {
  readonly state: ClusterState;
  readonly wallMs: number;
  readonly #mayOrder: (order: NewOrder) => boolean;

  constructor(
    state: ClusterState,
    wallMs: number,
    mayOrder: (order: NewOrder) => boolean = () => true,
  ) {
    this.#mayOrder = mayOrder;
    this.state = state;
    this.wallMs = wallMs;
  }

  get config(): ClusterConfig {
    return this.input().config;
  }

  input(): Snapshot {
    const input = this.state.schedulerInput(this.wallMs);
    assert(input !== undefined, 'forecast: an image has a configuration');
    return input.status.updates === undefined ? input : { ...input, isForecast: true };
  }

  apply(command: Unstamped<Command>): Outcome {
    const stamped = { ...command, atMs: this.wallMs } as Command;
    const mayAdopt = command.kind === 'configure' || command.kind === 'refresh';
    const outcome = this.state.assume(stamped);
    if (mayAdopt && this.state.hasOutside) assumeAdoption(this.state, this.wallMs);
    return outcome;
  }

  /** Whether anything follows from a plan, or is under way. */
  hasNews(plan: Plan): boolean {
    return (
      plan.wishesDone.length > 0 ||
      plan.updateCommands !== undefined ||
      this.#provable().length > 0 ||
      !this.state.orders().next().done ||
      this.#orders(plan).length > 0
    );
  }

  /** Ends what is under way, does all that the plan allows now, and proves lost nodes down. */
  doRound(plan: Plan, round: number, log: StepLog): void {
    const { state } = this;
    for (const order of [...state.orders()]) this.#finish(order, true, round, log);
    for (const command of plan.updateCommands ?? []) this.apply(command);
    const orders = this.#orders(plan);
    if (orders.length > 0) this.apply({ kind: 'order', decision: round, orders });
    for (const order of [...state.orders()]) this.#finish(order, false, round, log);
    for (const { id, fulfilled } of plan.wishesDone) {
      this.apply({ kind: 'wish-done', id, fulfilled });
    }
    for (const { lost, proof } of this.#provable()) {
      const { node, incarnation } = lost;
      this.apply({ kind: 'down', node, incarnation, proof });
      const reason = { rule: 'node-lost', node } as const;
      const step = { action: 'node-down', node, instance: undefined, underWay: false } as const;
      log.done({ ...step, proof, reason }, round);
    }
  }

  /** Equal texts: nothing has changed that the scheduler could see. */
  situation(): string {
    const { members, instances, updates } = this.state.facts();
    return JSON.stringify([
      members.map(({ node, presence }) => [node, presence]),
      instances.map(({ instance, node, role, failed, blocked }) => [
        instance,
        node,
        role,
        failed !== undefined,
        blocked !== undefined,
      ]),
      this.state.changes(),
      this.input().unprobed,
      updates?.map(({ turns, passed, skipped, isReleased }) => [
        turns,
        passed,
        skipped,
        isReleased,
      ]),
      this.state.leaving,
      this.state.wishes.map(({ id }) => id),
    ]);
  }

  #orders(plan: Plan): readonly NewOrder[] {
    const limits = { perNodeMax: Number.POSITIVE_INFINITY };
    return nextOrders(plan, this.state.facts(), limits).filter(this.#mayOrder);
  }

  /** Lost nodes of which it will be proven that they are down. */
  #provable(): readonly { readonly lost: MemberStatus; readonly proof: DownProof }[] {
    const members = this.state.members();
    return members.flatMap((lost) => {
      if (lost.presence !== 'lost') return [];
      const proof = downProofOf(lost, members, this.config);
      return proof === undefined ? [] : [{ lost, proof }];
    });
  }

  /** Every operation succeeds, and probes find only the instances that are known to run. */
  #finish(order: Order, underWay: boolean, round: number, log: StepLog): void {
    const { id, node, incarnation, action, instance, reason } = order;
    const isKnown = this.state.instance(instance, node)?.assignment !== undefined;
    this.apply({
      kind: 'result',
      order: id,
      node,
      incarnation,
      status: 'done',
      exitCode: action === 'probe' && !isKnown ? NOT_RUNNING : 0,
      reason: '',
      durationMs: 0,
    });
    const nodes = this.state.order(id)?.untold ?? [];
    if (nodes.length > 0)
      this.apply({ kind: 'told', type: 'post', orders: [id], nodes, late: false });
    const { unfit, assignment } = this.state.instance(instance, node) ?? {};
    // An update goes on only when its copy is fit.
    if (unfit && assignment !== undefined && updateOf(this.state.facts(), instance))
      this.apply({ kind: 'fitness', node, incarnation, instance, assignment, unfit: undefined });
    log.done({ action, node, instance, underWay, proof: undefined, reason }, round);
  }
}
