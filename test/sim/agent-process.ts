import { apiError } from '../../src/api/api-error.ts';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { unreachable } from '../../src/base/assert.ts';
import type { AgentToHeart } from '../../src/core/membership/heart-protocol.ts';
import type { DiskWrite, NodeEffect, NodeInput, PeerAddress } from '../../src/core/node/node-io.ts';
import type { PeerMessage } from '../../src/core/node/peer-message.ts';
import { setResourceSwitch } from '../../src/model/config-file/edits/edit-config.ts';
import type { FenceRun } from '../../src/model/fencing/fencing.ts';
import type { NodeId } from '../../src/model/ids.ts';
import { gateNameOf } from '../../src/model/lease/gate-number.ts';
import type { HostClock } from './host-clock.ts';
import type { AgentMachine } from './machines.ts';
import type { ResourceRunner } from './resource-runner.ts';
import type { HostPorts } from './simulated-feature.ts';
import { type ProcessSurroundings, SimulatedProcess } from './simulated-process.ts';

/** Inputs within this time share a turn of the event loop. */
const TURN_MS = 0.2;

export interface AgentOutlets {
  readonly self: NodeId;
  readonly runner: ResourceRunner;
  readonly ports: HostPorts;
  send(to: NodeId, message: PeerMessage): void;
  persist(ticket: number, write: DiskWrite): void;
  checkDisk(): void;
  soon(action: () => void): void;
  toHeart(message: AgentToHeart): void;
  peers(peers: readonly PeerAddress[]): void;
  respond(id: number, response: ApiResponse): void;
  end(reason: string): void;
  fence(run: FenceRun): void;
  cancelFence(run: number): void;
  onInput(input: NodeInput): void;
  onEffect(effect: NodeEffect): void;
}

export class AgentProcess extends SimulatedProcess<NodeInput, NodeEffect> {
  invitedUnits: readonly string[] = [];
  readonly #machine: AgentMachine;
  readonly #clock: HostClock;
  readonly #queue: ProcessSurroundings['queue'];
  readonly #outlets: AgentOutlets;
  /** The incarnation in which the heart has paused the gate. */
  #pausedIn: number | undefined;

  constructor(machine: AgentMachine, surroundings: ProcessSurroundings, outlets: AgentOutlets) {
    super(machine, surroundings);
    this.#machine = machine;
    this.#clock = surroundings.clock;
    this.#outlets = outlets;
    this.#queue = surroundings.queue;
  }

  /** What a client that asks now would get; undefined: no answer. */
  peek(request: ApiRequest): ApiResponse | undefined {
    return this.stalled ? undefined : this.#machine.peek?.(request, this.#clock.now());
  }

  get state(): AgentMachine['state'] {
    return this.#machine.state;
  }

  get runner(): ResourceRunner {
    return this.#outlets.runner;
  }

  /** Answers about addresses are for the part of the agent that asked, not for the machine. */
  override deliver(input: NodeInput): void {
    if (this.alive && !this.stalled && input.kind === 'heart') {
      const { message } = input;
      if (message.kind === 'address-done') {
        this.#outlets.runner.addressDone(message.request, message.error);
        return;
      }
    }
    super.deliver(input);
  }

  protected override wakeInput(): NodeInput {
    return { kind: 'wake' };
  }

  protected override beforeStep(input: NodeInput): void {
    this.#outlets.onInput(input);
  }

  /** The watch of addresses follows the gate, as in `src/daemon/agent.ts`. */
  protected override afterStep(input: NodeInput): void {
    if (input.kind !== 'heart') return;
    const { message } = input;
    const change = message.kind === 'hello' ? message.shut : message.kind === 'gate' && message;
    if (!change) return;
    const { incarnation, pause } = change;
    this.#pausedIn = pause === 'begins' ? incarnation : undefined;
    const gate = gateNameOf(this.state?.member(this.#outlets.self), incarnation);
    this.runner.addressWatch.followGate(gate, pause === 'begins');
  }

  #prepareResume(message: AgentToHeart): void {
    if (message.kind !== 'applied' || this.#pausedIn === undefined) return;
    const { resumes, incarnation } = message.members.find((fact) => fact.resumes) ?? {};
    if (resumes !== undefined && incarnation !== this.#pausedIn)
      this.runner.addressWatch.keepOnly(resumes.instances);
  }

  protected override perform(effect: NodeEffect): void {
    this.#outlets.onEffect(effect);
    switch (effect.kind) {
      case 'send':
        this.#outlets.send(effect.to, effect.message);
        break;
      case 'await-turn':
        this.#queue.after(TURN_MS, () => this.deliver({ kind: 'turn-ended' }));
        break;
      case 'check-disk':
        this.#outlets.checkDisk();
        break;
      case 'persist':
        this.#outlets.persist(effect.ticket, effect.write);
        break;
      case 'heart':
        this.#prepareResume(effect.message);
        this.#outlets.toHeart(effect.message);
        break;
      case 'operate': {
        const seeks = this.#machine.seekingOf?.(effect.operation);
        this.#outlets.runner.operate({ ...effect.operation, seeks });
        break;
      }
      case 'cancel':
        this.#outlets.runner.cancel(effect.operation);
        break;
      case 'prepare':
        this.#outlets.runner.prepare(effect.operation);
        break;
      case 'prepare-update':
        this.#outlets.runner.prepareUpdate(effect.attempt, (lack) =>
          this.deliver({ kind: 'update-prepared', id: effect.attempt.id, lack }),
        );
        break;
      case 'invite-units':
        this.invitedUnits = effect.units;
        break;
      case 'watch':
        this.#outlets.runner.watch(
          effect.instance,
          effect.on,
          effect.primitive?.agent.kind === 'volume',
        );
        break;
      case 'connections':
        this.#outlets.runner.followConnections(effect.needs);
        break;
      case 'respond':
        this.#outlets.respond(effect.id, effect.response);
        break;
      case 'peers':
        this.#outlets.peers(effect.peers);
        break;
      case 'end':
        this.#outlets.end(effect.reason);
        break;
      case 'unfit':
        this.#outlets.end(effect.reason);
        break;
      case 'fence-run':
        this.#outlets.fence(effect.run);
        break;
      case 'port-call':
        this.#outlets.ports.perform(effect);
        break;
      case 'fence-cancel':
        this.#outlets.cancelFence(effect.run);
        break;
      case 'edit-text': {
        const { resource, stopped } = effect.change;
        const text = setResourceSwitch(effect.text, resource, 'stopped', stopped);
        this.#outlets.soon(() => this.deliver({ kind: 'text-edited', text }));
        break;
      }
      case 'look-up':
        // Nothing is kept here.
        this.deliver({
          kind: 'looked-up',
          id: effect.id,
          response: apiError('not-found', 'nothing is kept here'),
        });
        break;
      case 'cancel-preparation':
      case 'links':
      case 'decided':
      case 'changed':
      case 'note':
        break;
      default:
        unreachable(effect);
    }
  }
}
