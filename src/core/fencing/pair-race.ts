import { unreachable } from '../../base/assert.ts';
import { addMs, type Instant } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import {
  type FenceDevice,
  type FenceRequest,
  type FencingConfig,
  tryUnderWay,
  withTry,
  withTryEnd,
} from '../../model/fencing/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import { nextStep } from './fence-step.ts';

/** Id of the request, which is not in the log. Ids in the log begin with 1. */
export const RACE_REQUEST = -1;
/** Pause after a failed round; multiplied by the number of failed rounds. */
const ROUND_PAUSE_MS = 1000;
/** Pause after all rounds have failed. It is short, because all resources wait for the fencing. */
const SERIES_PAUSE_MS = 15_000;

export interface RaceFacts {
  readonly fencing: FencingConfig;
  readonly self: NodeId;
  readonly incarnation: number;
  readonly peer: NodeId;
  /** The peer's incarnation according to the log. */
  readonly peerIncarnation: number;
  /** This node may continue alone once the peer is off, and has not heard it for long enough. */
  readonly mayFence: boolean;
  /** Delay before this node fences: the peer runs more, and should win. */
  readonly delayMs: number;
  readonly wallMs: number;
}

export type RaceInput =
  | { readonly kind: 'look'; readonly facts: RaceFacts }
  | {
      readonly kind: 'result';
      readonly try: number;
      readonly succeeded: boolean;
      readonly reason: string;
    }
  /** T3: results of tries that have begun no longer prove anything. */
  | { readonly kind: 'void' };

/** The devices confirm that the peer is off, in a fencing that was not voided. */
export type RaceEffect = { readonly kind: 'proven'; readonly request: FenceRequest };

/**
 * In a cluster of two voters that do not hear each other, neither has a quorum, so each fences the other without the
 * log (docs/dev/model, T3 and T4). The node that is off first loses. A delay lets the node win that runs more.
 *
 *   idle --peer is silent--> delays --`delayMs`--> fences --all devices of a level say "off"--> proven
 *
 * It returns to `idle` when `mayFence` ends or the fencing is voided.
 */
export class PairRace implements Machine<RaceInput, RaceEffect> {
  #facts: RaceFacts | undefined;
  #beginAt: Instant | undefined;
  #request: FenceRequest | undefined;
  /** Counts over all requests, so that the result of a voided try is never taken for that of another one. */
  #tries = 0;
  #waitUntil: Instant | undefined;
  #said: string | undefined;

  /** The request that this node's `FenceRunner` carries out; it is not in the log. */
  get request(): FenceRequest | undefined {
    return this.#request;
  }

  /** delays: it gives the peer an advantage. fences: devices are tried, or will be tried again. */
  get stage(): 'idle' | 'delays' | 'fences' {
    if (this.#request !== undefined || this.#waitUntil !== undefined) return 'fences';
    return this.#beginAt === undefined ? 'idle' : 'delays';
  }

  /** The latest failure of a device. */
  get said(): string | undefined {
    return this.#said;
  }

  deadline(): Instant | undefined {
    if (this.#waitUntil !== undefined) return this.#waitUntil;
    return this.#request === undefined ? this.#beginAt : undefined;
  }

  step(input: RaceInput, now: Instant): readonly RaceEffect[] {
    switch (input.kind) {
      case 'look':
        this.#facts = input.facts;
        return this.#look(input.facts, now);
      case 'result': {
        const open = this.#request === undefined ? undefined : tryUnderWay(this.#request);
        if (this.#request === undefined || open?.number !== input.try) return [];
        const { succeeded, reason } = input;
        if (!succeeded) this.#said = `${open.device} said: ${reason}`;
        const atMs = this.#facts?.wallMs ?? open.atMs;
        this.#request = withTryEnd(this.#request, open, { succeeded, reason, atMs });
        return this.#facts === undefined ? [] : this.#look(this.#facts, now);
      }
      case 'void':
        this.#end();
        return [];
      default:
        return unreachable(input);
    }
  }

  #end(): void {
    this.#beginAt = undefined;
    this.#request = undefined;
    this.#waitUntil = undefined;
    this.#said = undefined;
  }

  #look(facts: RaceFacts, now: Instant): readonly RaceEffect[] {
    if (!facts.mayFence || (this.#request !== undefined && this.#request.node !== facts.peer)) {
      this.#end();
      return [];
    }
    this.#beginAt ??= addMs(now, facts.delayMs);
    if (now < this.#beginAt) return [];
    if (this.#waitUntil !== undefined && now < this.#waitUntil) return [];
    this.#waitUntil = undefined;
    this.#request ??= requestOf(facts);
    return this.#goOn(this.#request, facts, now);
  }

  #goOn(request: FenceRequest, facts: RaceFacts, now: Instant): readonly RaceEffect[] {
    if (request.phase === 'proven') return [{ kind: 'proven', request }];
    const canRun = ({ runners }: FenceDevice): boolean =>
      runners === undefined || runners.includes(facts.self);
    const step = nextStep(request, facts.fencing, canRun);
    switch (step.kind) {
      case 'under-way':
      case 'nothing':
      case 'over':
        return [];
      case 'proven':
        this.#request = { ...request, phase: 'proven', sinceMs: facts.wallMs };
        return [{ kind: 'proven', request: this.#request }];
      case 'failed':
        this.#request = undefined;
        this.#waitUntil = addMs(now, SERIES_PAUSE_MS);
        return [];
      case 'try':
        if (step.rounds > request.rounds) {
          const { rounds, level } = step;
          this.#request = { ...request, rounds, level, levelFailed: false, off: [] };
          this.#waitUntil = addMs(now, ROUND_PAUSE_MS * rounds);
          return [];
        }
        this.#tries += 1;
        this.#request = withTry(request, step, {
          number: this.#tries,
          device: step.device.id,
          action: 'off',
          runner: facts.self,
          runnerIncarnation: facts.incarnation,
          atMs: facts.wallMs,
          end: undefined,
        });
        return [];
      default:
        return unreachable(step);
    }
  }
}

function requestOf({ peer, peerIncarnation, fencing, wallMs }: RaceFacts): FenceRequest {
  return {
    id: RACE_REQUEST,
    node: peer,
    incarnation: peerIncarnation,
    action: fencing.action,
    cause: { kind: 'lost' },
    by: 'cluster',
    atMs: wallMs,
    phase: 'open',
    sinceMs: wallMs,
    rounds: 0,
    level: 0,
    levelFailed: false,
    off: [],
    on: [],
    tries: [],
  };
}
