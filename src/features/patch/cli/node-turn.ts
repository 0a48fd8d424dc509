import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../../api/requests.ts';
import { viewOf } from '../../../api/view/cluster-view.ts';
import { defined } from '../../../base/assert.ts';
import { type Asked, askGuard, guarded, withoutNode } from '../../../cli/changes/guarded.ts';
import { reconnectObstacle } from '../../../cli/nodes/check-reconnect.ts';
import { switchNode } from '../../../cli/nodes/switch-node.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { PATCH_WARNINGS_LEVEL, SOFT_STANDBY_LEVEL } from '../../../model/levels.ts';
import { type Baseline, type Patch, type PatchStop, stepTexts, workingNode } from '../model.ts';
import type { StepReport } from '../state.ts';
import { updateHost } from './host-update.ts';
import { newestPatch, PATCH_POLL_MS, patiently } from './patch-client.ts';
import {
  baselineOf,
  failureSince,
  isToBlame,
  missingNode,
  patchObstacle,
  resourcesOn,
  unhealthy,
  unsettled,
} from './patch-plan.ts';
import { bootId, runHere } from './this-host.ts';

/** Time for an obstacle to pass by itself, as in `cluster upgrade`. */
const CALM_MS = 60_000;
/** Time for the agent to answer, and for a quorum, after a boot. */
const AGENT_MS = 300_000;

type Next = Omit<StepReport, 'serial'>;

/**
 * Performs the steps of this node from where the log says it is. It ends after the command, which may have replaced the
 * files of holdfast; the agent then starts it again.
 */
export async function takeTurn(client: ControlClient): Promise<void> {
  for (;;) {
    const patch = await patiently(() => newestPatch(client), AGENT_MS);
    const { self, wallMs } = await patiently(() => client.status(), AGENT_MS);
    if (patch === undefined || workingNode(patch, wallMs) !== self) return;
    await new Step(client, patch, self).perform();
    if (patch.step === 'hand-over') return;
  }
}

/** One step of this node. Each can be repeated after a crash, except the command. */
class Step {
  readonly #client: ControlClient;
  readonly #patch: Patch;
  readonly #node: NodeId;
  readonly #endsAt: number;
  #serial: number;
  /** The log entry of the newest change that this step has made. */
  #index = 0;
  #hasRunCommand = false;
  #hasFailedCheck = false;

  constructor(client: ControlClient, patch: Patch, node: NodeId) {
    this.#client = client;
    this.#patch = patch;
    this.#node = node;
    this.#serial = patch.serial;
    this.#endsAt = performance.now() + patch.order.timeoutMs;
  }

  async perform(): Promise<void> {
    process.stdout.write(`${this.#node} ${stepTexts[this.#patch.step]}\n`);
    const next = await this.#work().catch((error: unknown) => {
      if (!(error instanceof UserError || error instanceof ClusterError)) throw error;
      return stop({ reason: error.message });
    });
    const isUntouched = ['wait', 'hand-over'].includes(this.#patch.step) && !this.#hasRunCommand;
    if (next.next === 'stop' && !isUntouched) await this.#afterStop();
    await this.#report(next);
  }

  /** A node that is not healthy stays on standby, but that must never keep a resource from its last node. */
  async #afterStop(): Promise<void> {
    const { step, sinceMs } = this.#patch;
    const status = await this.#ask(() => this.#client.status());
    const isSuspect =
      step === 'check'
        ? this.#hasFailedCheck || isToBlame(status, this.#baseline, sinceMs)
        : status.nodes[this.#node]?.standby === true;
    if (!isSuspect || this.#baseline.wasStandby) return;
    const isSafe = (status.facts.level ?? 1) >= SOFT_STANDBY_LEVEL || !missingNode(status);
    await this.#standby(isSafe && 'soft');
  }

  async #work(): Promise<Next> {
    switch (this.#patch.step) {
      case 'wait':
        return this.#wait();
      case 'hand-over':
        await this.#handOver();
        await this.#report({ next: 'update' });
        return this.#update();
      case 'update':
        return stop({ reason: 'the command was interrupted, and its result is unknown' });
      case 'reboot':
        return this.#reboot();
      case 'check':
        return this.#check();
    }
  }

  async #wait(): Promise<Next> {
    const { baseline, beganMs } = this.#patch;
    if (baseline !== undefined) await this.#clearFailures(beganMs);
    if (this.#patch.order.reboot !== 'never') await this.#refuseClosedPort();
    const status = await this.#untilCalm();
    await this.#ask(() => askGuard(this.#client, this.#asked));
    return { next: 'hand-over', baseline: baseline ?? baselineOf(status) };
  }

  get #asked(): Asked {
    const stop = this.#patch.order.allowStop ? undefined : withoutNode(this.#node, 'standby');
    return { what: `cluster patch on ${this.#node}`, stop };
  }

  #guarded(begin: () => Promise<void>): Promise<void> {
    return this.#ask(() => guarded(this.#client, this.#asked, begin));
  }

  /** Rejects if this node could not join again after a reboot. */
  async #refuseClosedPort(): Promise<void> {
    const status = await this.#ask(() => this.#client.status());
    const obstacle = await reconnectObstacle(this.#client, status, [this.#node]);
    if (obstacle !== undefined) throw new UserError('unsafe', obstacle);
  }

  /** After a repair, the failures of the former attempt must not keep resources off this node. */
  async #clearFailures(sinceMs: number): Promise<void> {
    const node = this.#node;
    const { facts } = await this.#ask(() => this.#client.status());
    const own = facts.failures.filter((it) => it.node === node && it.atMs >= sinceMs);
    for (const resource of new Set(own.map(({ instance }) => primitiveOf(instance)))) {
      this.#index = (await this.#ask(() => this.#client.ask('cleanup', { resource, node }))).index;
    }
  }

  async #handOver(): Promise<void> {
    const { done, order } = this.#patch;
    const refuseTrouble = (status: StatusReport): undefined => {
      this.#refuseFailure(status);
      const missing = missingNode(status);
      if (missing !== undefined) throw new UserError('unsafe', missing);
    };
    try {
      // On a patched node they show a broken update before this node gets it too.
      for (const [i, resource] of done.length === 0 ? [] : this.#baseline.resources.entries()) {
        const to = defined(done[i % done.length], 'a patched node');
        await this.#guarded(() => this.#move(resource, to));
        await this.#until((status) => refuseTrouble(status) ?? unsettled(status));
      }
      // A soft standby would keep the resources that are allowed to stop.
      if (!this.#baseline.wasStandby)
        await this.#guarded(() => this.#standby(order.allowStop || 'soft'));
      await this.#until((status) => {
        refuseTrouble(status);
        const left = viewOf(status).instances.find(
          ({ node, last }) => node === this.#node && last !== 'stopped',
        );
        return left === undefined ? unsettled(status) : `${left.instance} still runs there`;
      });
      if (!order.allowStop) await this.#untilCalm();
    } catch (error) {
      // Nothing was changed on this node, and it may be the only one on which a resource works.
      if (!this.#baseline.wasStandby) await this.#standby(false);
      throw error;
    }
  }

  async #update(): Promise<Next> {
    this.#hasRunCommand = true;
    const update = await updateHost(this.#patch.order, this.#node);
    if (update.kind === 'failed') {
      return stop({ reason: `the command ${update.end.text}`, output: update.end.output });
    }
    const { reboots, warning } = update;
    if (reboots) return { next: 'reboot', boot: bootId() };
    if (warning === undefined) return { next: 'check' };
    process.stdout.write(`warning: ${warning}\n`);
    const { facts } = await this.#ask(() => this.#client.status());
    return { next: 'check', ...((facts.level ?? 1) >= PATCH_WARNINGS_LEVEL && { warning }) };
  }

  async #reboot(): Promise<Next> {
    if (bootId() !== this.#patch.boot) return { next: 'check' };
    // The command may have changed the firewall, and another node may have failed while it ran.
    await this.#refuseClosedPort();
    await this.#untilCalm();
    await this.#ask(() => askGuard(this.#client, this.#asked));
    await this.#ask(() => this.#client.ask('power', { node: this.#node, action: 'reboot' }));
    await pause(this.#patch.order.timeoutMs);
    return stop({ reason: 'the host has not begun its reboot' });
  }

  async #check(): Promise<Next> {
    const { stay, settleMs, check } = this.#patch.order;
    const baseline = this.#baseline;
    const trouble = (status: StatusReport): string | undefined => {
      this.#refuseFailure(status);
      return unhealthy(status, baseline);
    };
    if (!baseline.wasStandby) await this.#standby(false);
    await this.#until(trouble);
    for (const resource of stay ? [] : baseline.resources) {
      await this.#move(resource, this.#node);
      await this.#until(trouble);
    }
    await this.#until(trouble, settleMs);
    if (check === undefined) return { next: 'done' };
    const { exitCode, text, output } = await runHere([check], this.#node);
    this.#hasFailedCheck = exitCode !== 0;
    return exitCode === 0 ? { next: 'done' } : stop({ reason: `the check ${text}`, output });
  }

  async #move(resource: string, to: NodeId): Promise<void> {
    const status = await this.#ask(() => this.#client.status());
    if (resourcesOn(status, to).includes(resource)) return;
    try {
      const move = () => this.#client.ask('move', { resource, to });
      this.#index = (await this.#ask(move)).index;
    } catch (error) {
      // A rule may bind it to another resource, or it was deleted meanwhile.
      if (!(error instanceof ClusterError)) throw error;
      process.stdout.write(`${resource} does not move to ${to}: ${error.message}\n`);
    }
  }

  get #baseline(): Baseline {
    return defined(this.#patch.baseline, 'the baseline of a node that has begun');
  }

  #refuseFailure(status: StatusReport): undefined {
    const failure = failureSince(status, this.#patch.sinceMs);
    if (failure !== undefined) throw new UserError('unsatisfied', failure);
  }

  async #standby(standby: boolean | 'soft'): Promise<void> {
    const verb = standby ? 'standby' : 'online';
    const options = { waitMs: undefined, dryRun: false };
    const change = () => switchNode(this.#client, this.#node, verb, { standby }, options);
    this.#index = (await this.#ask(change)).index;
  }

  #untilCalm(): Promise<StatusReport> {
    const endsAt = Math.min(this.#endsAt, performance.now() + CALM_MS);
    const mayWait = this.#patch.order.allowStop && this.#patch.step === 'reboot';
    const obstacle = (status: StatusReport) =>
      patchObstacle(status, this.#node, mayWait) ?? unsettled(status);
    return this.#until(obstacle, 0, endsAt);
  }

  /** Waits until there has been no obstacle for `holdMs`. Rejects with the one that is left at `endsAt`. */
  async #until(
    obstacleIn: (status: StatusReport) => string | undefined,
    holdMs = 0,
    endsAt: number = this.#endsAt,
  ): Promise<StatusReport> {
    for (let freeSince: number | undefined; ; await pause(PATCH_POLL_MS)) {
      const status = await this.#ask(() => this.#client.status());
      const isBehind = status.raft.appliedIndex < this.#index;
      const obstacle = isBehind ? 'this node is behind the log' : obstacleIn(status);
      const now = performance.now();
      freeSince = obstacle === undefined ? (freeSince ?? now) : undefined;
      if (freeSince !== undefined && now - freeSince >= holdMs) return status;
      if (obstacle !== undefined && now > endsAt) throw new UserError('timeout', obstacle);
    }
  }

  async #report(next: Next): Promise<void> {
    const body = { ...next, serial: this.#serial };
    await this.#ask(() => this.#client.changeSection('patch', 'report', body));
    this.#serial += 1;
  }

  #ask<T>(request: () => Promise<T>): Promise<T> {
    return patiently(request, this.#patch.order.timeoutMs);
  }
}

function stop(why: PatchStop): Next {
  return { next: 'stop', ...why };
}
