import { type Instant, instant } from '../../../src/base/instant.ts';
import { FenceLeader, type FenceLeaderEffect } from '../../../src/core/fencing/fence-leader.ts';
import type { Command } from '../../../src/model/command.ts';
import type { OnFail } from '../../../src/model/config.ts';
import { failuresToFence } from '../../../src/model/fencing/failure-fencing.ts';
import {
  type FenceDevice,
  type FenceRequest,
  type FencingConfig,
  noFencing,
} from '../../../src/model/fencing/fencing.ts';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import { alpha, beta, configOf, gamma, primitive, StoreWorld } from '../store/store-world.ts';

export const delta: NodeId = nodeId('delta');

export function device(id: string, ...nodes: readonly NodeId[]): FenceDevice {
  return {
    id,
    agent: 'fence_test',
    parameters: {},
    secrets: {},
    targets: nodes.map((node) => ({ node, plug: node })),
    runners: undefined,
    timeoutMs: 10_000,
    checkEveryMs: 60_000,
  };
}

/** A leader that fences, with the replicated state that its commands change immediately. */
export class FenceWorld {
  readonly store: StoreWorld;
  readonly fencing: FencingConfig;
  leader: FenceLeader = new FenceLeader();
  now: Instant = instant(0);
  silent: Set<NodeId> = new Set();
  /** What was appended, in words. */
  readonly said: string[] = [];
  readonly proven: NodeId[] = [];

  /** `onFail`: what a failed stop of the resource `web` shall lead to. */
  constructor(fencing: Partial<FencingConfig>, onFail?: OnFail) {
    this.fencing = { ...noFencing, ...fencing };
    const web = primitive('web');
    const operations = {
      ...web.operations,
      ...(onFail === undefined ? {} : { onFail: { stop: onFail } }),
    };
    const config = configOf({ ...web, operations });
    this.store = new StoreWorld({ ...config, fencing: this.fencing });
    this.store.join(alpha, beta, gamma, delta);
    this.leader.step({ kind: 'lead' }, this.now);
  }

  get request(): FenceRequest {
    const request = this.store.state.fencing.requests.at(-1);
    if (request === undefined) throw new Error('no request');
    return request;
  }

  lose(node: NodeId): void {
    const incarnation = this.store.state.member(node)?.incarnation ?? 0;
    this.store.apply({ kind: 'lost', node, incarnation });
    this.silent.add(node);
    this.look();
  }

  /** The runner of the try that is under way answers. */
  answer(succeeded: boolean, reason: string = succeeded ? 'off' : 'refused'): void {
    const { id, tries } = this.request;
    const number = tries.at(-1)?.number ?? 0;
    this.store.apply({ kind: 'fence-result', request: id, try: number, succeeded, reason });
    this.look();
  }

  pass(ms: number): void {
    const end = this.now + ms;
    for (let at = this.leader.deadline(); at !== undefined && at <= end; ) {
      this.now = at;
      this.look();
      const next = this.leader.deadline();
      at = next !== undefined && next > at ? next : undefined;
    }
    this.now = instant(end);
    this.look();
  }

  /** Until nothing more follows. */
  look(): void {
    for (let round = 0; round < 10; round += 1) {
      const effects = this.#step();
      for (const effect of effects) this.#take(effect);
      if (effects.every(({ kind }) => kind !== 'append')) return;
    }
    throw new Error('it never settles');
  }

  #step(): readonly FenceLeaderEffect[] {
    const { state } = this.store;
    const facts = {
      fencing: this.fencing,
      status: state.fencing,
      members: state.members(),
      failures: state.config === undefined ? [] : failuresToFence(state.config, state.facts()),
      self: alpha,
      isHeard: (node: NodeId) => !this.silent.has(node),
      wallMs: this.store.atMs + this.now,
    };
    return this.leader.step({ kind: 'look', facts }, this.now);
  }

  #take(effect: FenceLeaderEffect): void {
    if (effect.kind === 'proven') {
      this.proven.push(effect.node);
      return;
    }
    const { command } = effect;
    this.said.push(wordsOf(command as Command));
    const { store } = this;
    const before = store.atMs;
    store.atMs = before + this.now;
    store.apply(command);
    store.atMs = before;
  }
}

function wordsOf(command: Command): string {
  switch (command.kind) {
    case 'fence-try':
      return `${command.action} by ${command.device} on ${command.runner}`;
    case 'fence-phase':
      return command.reason === '' ? command.phase : `${command.phase}: ${command.reason}`;
    case 'fence-result':
      return `given up: ${command.reason}`;
    case 'fence':
      return `want ${command.node}`;
    default:
      return command.kind;
  }
}
