/**
 * The leader's part of fencing: it requests the fencing of nodes that need it, and decides which device is tried next,
 * from which node, and when a try is given up. `FenceRunner` runs the devices, on every node.
 *
 * All progress is in the replicated state. These are the phases of a request; only log entries change them:
 *
 *   open    -> proven   all devices of one level have confirmed that the power is off
 *   proven  -> over     immediately with the action `off`; with `reboot` after one try for each device to switch the
 *                       power on again
 *   open    -> failed   all rounds have failed, or no device can be tried
 *   failed  -> open     `retryAfterMs` has passed, or the fencing was requested again
 *   open, failed -> void   no longer needed: the incarnation ended in another way, or the resource whose failure
 *                          caused the request was cleaned up
 *
 * One of two voters that has fenced its peer without a quorum (`PairRace`) logs the request as `proven` afterwards.
 *
 * Invariants:
 *  - Only committed results of devices prove that a node is off, never a timeout.
 *  - A request has at most one try in progress (the store refuses another one), and a node never runs a device
 *    against itself.
 *  - A try ends with the result of its runner, or when the runner has left the cluster, is silent, or is late.
 *  - This object remembers only when it saw something first. A new leader measures these times again, so a change of
 *    the leader may delay a step, but loses none.
 */

import { unreachable } from '../../base/assert.ts';
import { addMs, earliest, type Instant } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import type { Command } from '../../model/command.ts';
import type { FencedFailure } from '../../model/fencing/failure-fencing.ts';
import {
  type FenceDevice,
  type FenceRequest,
  type FencingConfig,
  type FencingStatus,
  isPending,
  isProofOf,
  levelsFor,
  tryUnderWay,
} from '../../model/fencing/fencing.ts';
import { certainEndMs } from '../../model/fencing/watchdog.ts';
import type { NodeId } from '../../model/ids.ts';
import type { MemberStatus } from '../../model/status.ts';
import { heldByStorm, nextStep } from './fence-step.ts';

/** Added to the timeout of a device, for the way of the order and its result through the log. */
const ANSWER_MS = 3000;
/** The try of a runner that is silent for this time is given up. */
const RUNNER_SILENT_MS = 1000;
/** Pause after a failed round; multiplied by the number of failed rounds. */
const ROUND_PAUSE_MS = 1000;
/** A command that has had no effect after this time is appended again. */
const REPEAT_MS = 1000;
/** How often a request that is held back is reconsidered. */
const HELD_LOOK_MS = 1000;

/** The facts from which the leader decides about fencing. */
export interface FenceFacts {
  readonly fencing: FencingConfig;
  readonly status: FencingStatus;
  readonly members: readonly MemberStatus[];
  /** In maintenance a lost node is fenced only on request. */
  readonly sparesLost?: boolean;
  /** Failures on working nodes that must be fenced because of them. */
  readonly failures: readonly FencedFailure[];
  readonly self: NodeId;
  readonly isHeard: (node: NodeId) => boolean;
  readonly wallMs: number;
}

export type FenceLeaderInput =
  | { readonly kind: 'lead' }
  | { readonly kind: 'follow' }
  | { readonly kind: 'look'; readonly facts: FenceFacts };

type Unstamped<C> = C extends unknown ? Omit<C, 'atMs'> : never;

export type FenceLeaderEffect =
  | { readonly kind: 'append'; readonly command: Unstamped<Command> }
  /** The committed facts prove that the incarnation has no power any more. */
  | { readonly kind: 'proven'; readonly node: NodeId; readonly incarnation: number };

export class FenceLeader implements Machine<FenceLeaderInput, FenceLeaderEffect> {
  #leads = false;
  #dueAt: Instant | undefined;
  /** When each thing was seen first: a try in progress, the end of a round, a failed request. */
  #firstSeen = new Map<string, Instant>();
  #said = new Map<string, Instant>();
  #seenNow = new Set<string>();

  deadline(): Instant | undefined {
    return this.#leads ? this.#dueAt : undefined;
  }

  step(input: FenceLeaderInput, now: Instant): readonly FenceLeaderEffect[] {
    switch (input.kind) {
      case 'lead':
      case 'follow':
        this.#leads = input.kind === 'lead';
        this.#dueAt = undefined;
        this.#firstSeen.clear();
        this.#said.clear();
        return [];
      case 'look':
        return this.#leads ? this.#look(input.facts, now) : [];
      default:
        return unreachable(input);
    }
  }

  #look(facts: FenceFacts, now: Instant): readonly FenceLeaderEffect[] {
    this.#dueAt = undefined;
    this.#seenNow = new Set();
    const { status, fencing, members, wallMs } = facts;
    const held = heldByStorm(status.requests, fencing, members, wallMs);
    const effects = [
      ...(facts.sparesLost ? [] : this.#missing(facts, now)),
      ...this.#failed(facts, now),
      ...status.requests.flatMap((request) => {
        if (!held.includes(request)) return this.#request(request, facts, now);
        this.#wakeAt(addMs(now, HELD_LOOK_MS));
        return [];
      }),
    ];
    for (const key of this.#firstSeen.keys()) {
      if (!this.#seenNow.has(key)) this.#firstSeen.delete(key);
    }
    for (const [key, at] of this.#said) if (addMs(at, REPEAT_MS) < now) this.#said.delete(key);
    return effects;
  }

  /** Requests the fencing of nodes that were lost before the configuration had a device for them. */
  #missing({ fencing, status, members }: FenceFacts, now: Instant): readonly FenceLeaderEffect[] {
    return members.flatMap(({ node, incarnation, presence }) => {
      if (presence !== 'lost' || levelsFor(fencing, node).length === 0) return [];
      if (status.requests.some((item) => item.node === node && item.incarnation === incarnation)) {
        return [];
      }
      const cause = { kind: 'lost' } as const;
      const { action } = fencing;
      return this.#say(
        `want ${node} ${incarnation}`,
        { kind: 'fence', node, incarnation, action, cause, by: 'cluster' },
        now,
      );
    });
  }

  /** Requests the fencing of nodes with a failed stop or `on-fail: fence`, so that the resource can run elsewhere. */
  #failed(facts: FenceFacts, now: Instant): readonly FenceLeaderEffect[] {
    const { fencing, status, failures } = facts;
    return failures.flatMap(({ node, incarnation, cause }) => {
      const isWanted = status.requests.some(
        (item) =>
          item.node === node &&
          item.incarnation === incarnation &&
          (isPending(item) || isProofOf(item, node, incarnation)),
      );
      if (isWanted) return [];
      const { action } = fencing;
      // One request for each node, whatever the number of its failures.
      return this.#say(
        `want ${node} ${incarnation}`,
        { kind: 'fence', node, incarnation, action, cause, by: 'cluster' },
        now,
      );
    });
  }

  #request(request: FenceRequest, facts: FenceFacts, now: Instant): readonly FenceLeaderEffect[] {
    const { id, node, incarnation, phase } = request;
    const late = this.#proveLate(request, facts, now);
    if (late !== undefined) return late;
    if (phase === 'failed') return this.#retry(request, facts, now);
    const canRun = (device: FenceDevice): boolean => runnersOf(device, node, facts).length > 0;
    const step = nextStep(request, facts.fencing, canRun);
    switch (step.kind) {
      case 'nothing':
        return [];
      case 'under-way':
        return this.#watch(request, facts, now);
      case 'proven':
        return [
          ...this.#say(`${id} proven`, toPhase(id, 'proven', ''), now),
          { kind: 'proven', node, incarnation },
        ];
      case 'over':
        return this.#say(`${id} over`, toPhase(id, 'over', ''), now);
      case 'failed':
        return this.#say(`${id} failed`, toPhase(id, 'failed', step.reason), now);
      case 'try': {
        const { device, rounds, level, action } = step;
        if (action === 'off' && rounds > request.rounds) {
          const seen = this.#seen(`${id} round ${rounds}`, now);
          const at = addMs(seen, ROUND_PAUSE_MS * rounds);
          if (now < at) return this.#wakeAt(at);
        }
        const runners = runnersOf(device, node, facts);
        const runner = runners[rounds % runners.length];
        if (runner === undefined) return [];
        const command = {
          kind: 'fence-try',
          request: id,
          rounds,
          level,
          device: device.id,
          action,
          runner: runner.node,
          runnerIncarnation: runner.incarnation,
        } as const;
        const number = (request.tries.at(-1)?.number ?? 0) + 1;
        return this.#say(`${id} try ${number}`, command, now);
      }
      default:
        return unreachable(step);
    }
  }

  /** The node is `down` because its lease has ended, and has been fenced since. That is a stronger proof: log it. */
  #proveLate(
    request: FenceRequest,
    { members }: FenceFacts,
    now: Instant,
  ): readonly FenceLeaderEffect[] | undefined {
    const { id, node, incarnation } = request;
    const member = members.find((item) => item.node === node);
    if (member?.presence !== 'down' || member.proof !== 'lease') return undefined;
    if (!isProofOf(request, node, member.incarnation)) return undefined;
    return this.#say(`${id} down`, { kind: 'down', node, incarnation, proof: 'fencing' }, now);
  }

  /** Ends the try in progress if its runner has left the cluster, is silent, or is late. */
  #watch(request: FenceRequest, facts: FenceFacts, now: Instant): readonly FenceLeaderEffect[] {
    const open = tryUnderWay(request);
    if (open === undefined) return [];
    const key = `${request.id} run ${open.number}`;
    const device = facts.fencing.devices.find((item) => item.id === open.device);
    const target = facts.members.find((item) => item.node === request.node);
    // The timeout of a disk leaves out the wait for the watchdog.
    const waitMs = device?.disks === undefined || target === undefined ? 0 : certainEndMs(target);
    const lateAt = addMs(this.#seen(key, now), (device?.timeoutMs ?? 0) + waitMs + ANSWER_MS);
    const member = facts.members.find((item) => item.node === open.runner);
    const isMember = member?.presence === 'joined' && member.incarnation === open.runnerIncarnation;
    if (!isMember) return this.#endTry(request.id, open.number, `${open.runner} is gone`, now);
    let at = lateAt;
    if (!facts.isHeard(open.runner)) {
      at = earliest(at, addMs(this.#seen(`${key} silent`, now), RUNNER_SILENT_MS)) ?? at;
    }
    if (now < at) return this.#wakeAt(at);
    const why = at === lateAt ? 'no answer in time' : `no contact with ${open.runner}`;
    return this.#endTry(request.id, open.number, why, now);
  }

  #endTry(id: number, number: number, reason: string, now: Instant): readonly FenceLeaderEffect[] {
    const command = {
      kind: 'fence-result',
      request: id,
      try: number,
      succeeded: false,
      reason,
    } as const;
    return this.#say(`${id} end ${number}`, command, now);
  }

  #retry(request: FenceRequest, facts: FenceFacts, now: Instant): readonly FenceLeaderEffect[] {
    const { id, sinceMs } = request;
    const at = addMs(this.#seen(`${id} failed ${sinceMs}`, now), facts.fencing.retryAfterMs);
    if (now < at) return this.#wakeAt(at);
    return this.#say(`${id} open ${sinceMs}`, toPhase(id, 'open', ''), now);
  }

  #seen(key: string, now: Instant): Instant {
    this.#seenNow.add(key);
    const first = this.#firstSeen.get(key) ?? now;
    this.#firstSeen.set(key, first);
    return first;
  }

  /** Appends a command, and again after `REPEAT_MS` if it has had no effect. */
  #say(key: string, command: Unstamped<Command>, now: Instant): readonly FenceLeaderEffect[] {
    const before = this.#said.get(key);
    if (before !== undefined && now < addMs(before, REPEAT_MS)) {
      return this.#wakeAt(addMs(before, REPEAT_MS));
    }
    this.#said.set(key, now);
    this.#wakeAt(addMs(now, REPEAT_MS));
    return [{ kind: 'append', command }];
  }

  #wakeAt(at: Instant): readonly FenceLeaderEffect[] {
    this.#dueAt = earliest(this.#dueAt, at);
    return [];
  }
}

/**
 * Members that can run the device, best first: those whose last check of it succeeded, then those without a check, then
 * those whose last check failed; among equals this node first. Never the target itself, and one that is behind only if there is
 * no other.
 */
export function runnersOf(
  device: FenceDevice,
  target: NodeId,
  { members, status, self, isHeard }: FenceFacts,
): readonly MemberStatus[] {
  const rank = (node: NodeId): number => {
    const check = status.checks.find((item) => item.device === device.id && item.runner === node);
    const trust = check === undefined ? 1 : check.succeeded ? 0 : 2;
    return trust * 2 + (node === self ? 0 : 1);
  };
  const runners = members
    .filter(({ node, presence }) => presence === 'joined' && node !== target && isHeard(node))
    .filter(({ isSharedWitness }) => isSharedWitness !== true)
    .filter(({ node }) => device.runners === undefined || device.runners.includes(node))
    .toSorted((a, b) => rank(a.node) - rank(b.node));
  const working = runners.filter(({ behind }) => behind === undefined);
  return working.length > 0 ? working : runners;
}

function toPhase(
  request: number,
  phase: 'open' | 'proven' | 'failed' | 'over',
  reason: string,
): Unstamped<Extract<Command, { kind: 'fence-phase' }>> {
  return { kind: 'fence-phase', request, phase, reason };
}
