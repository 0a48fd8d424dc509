import { instant } from '../../../../src/base/instant.ts';
import type { Prng } from '../../../../src/base/prng.ts';
import type { ApiAnswer, ApiCall } from '../../../../src/features/providers/model/protocol.ts';
import {
  Assigner,
  type AssignerInput,
  type Duty,
} from '../../../../src/features/providers/node/assigner.ts';

/** What goes wrong between the nodes and the API. Shares are of all calls. */
export interface Weather {
  /** The request, and separately its answer, is lost. */
  readonly lost: number;
  /** The same takes up to `lateMs`, so calls overtake each other. */
  readonly late: number;
  readonly lateMs: number;
  readonly refused: number;
  readonly throttled: number;
  readonly failedActions: number;
  /** A read answers what was true before the last assignment. */
  readonly stale: number;
  /** The API accepts an assignment while another one runs, and the two end in any order. */
  readonly isUnlocked: boolean;
}

export const fair: Weather = {
  lost: 0,
  late: 0,
  lateMs: 0,
  refused: 0,
  throttled: 0,
  failedActions: 0,
  stale: 0,
  isUnlocked: false,
};

export const ONE_WAY_MS = 50;
const PORT_LIMIT_MS = 10_000;

interface WorldNode {
  assigner: Assigner;
  duty: Duty['kind'] | 'off';
  assignment: number;
  /** No call may leave before then: the API has asked for that. */
  pausedUntil: number;
}

/** Nodes with one `Assigner` each, and the API of a provider, in virtual time. */
export class AssignerWorld {
  now = 0;
  weather: Weather = fair;
  actionMs = 2000;
  /** The node to which the provider sends the address. */
  holder: number | undefined;
  readonly nodes: WorldNode[];
  readonly calls: { readonly atMs: number; readonly node: number; readonly call: ApiCall }[] = [];
  readonly moves: number[] = [];
  readonly #prng: Prng;
  readonly #actions: ('running' | 'done' | 'failed')[] = [];
  #events: { readonly atMs: number; readonly run: () => void }[] = [];
  #formerHolder: number | undefined;
  #lastId = 0;

  constructor(prng: Prng, count: number) {
    this.#prng = prng;
    this.nodes = Array.from({ length: count }, () => ({
      assigner: this.#newAssigner(),
      duty: 'off',
      assignment: 0,
      pausedUntil: 0,
    }));
    for (const node of this.nodes.keys()) this.setDuty(node, 'standby');
  }

  node(index: number): WorldNode {
    const node = this.nodes[index];
    if (node === undefined) throw new RangeError(`no node ${index}`);
    return node;
  }

  /** The calls of a node that is switched off stay on their way. */
  setDuty(index: number, kind: WorldNode['duty']): void {
    const node = this.node(index);
    const had = node.duty === 'assign' || node.duty === 'watch';
    node.assignment = kind === 'standby' ? 0 : had ? node.assignment : this.#nextId();
    node.duty = kind;
    if (kind === 'off') Object.assign(node, { assigner: this.#newAssigner(), pausedUntil: 0 });
    else
      this.#step(index, {
        kind: 'duty',
        duty: { kind, assignment: node.assignment, addresses: 1 },
      });
  }

  membersChanged(): void {
    for (const index of this.nodes.keys()) this.#step(index, { kind: 'members-changed' });
  }

  run(forMs: number): void {
    const endMs = this.now + forMs;
    for (;;) {
      const deadlines = this.nodes.map(({ assigner }) => assigner.deadline() ?? Infinity);
      const atMs = Math.min(...deadlines, ...this.#events.map((event) => event.atMs));
      if (atMs > endMs) break;
      this.now = Math.max(this.now, atMs);
      const due = this.#events.find((event) => event.atMs === atMs);
      this.#events = this.#events.filter((event) => event !== due);
      if (due !== undefined) due.run();
      else this.#step(deadlines.indexOf(atMs), { kind: 'wake' });
    }
    this.now = endMs;
  }

  move(to: number): void {
    if (to !== this.holder) this.moves.push(this.now);
    this.#formerHolder = this.holder;
    this.holder = to;
  }

  #step(index: number, input: AssignerInput): void {
    const node = this.node(index);
    for (const { id, call } of node.assigner.step(input, instant(this.now))) {
      if (call.kind === 'assign' && node.duty !== 'assign') throw new Error(`${node.duty} assigns`);
      if (this.now < node.pausedUntil) throw new Error('a call in spite of retry-after');
      this.calls.push({ atMs: this.now, node: index, call });
      this.#send(index, id, call);
    }
  }

  #send(index: number, id: number, call: ApiCall): void {
    const node = this.node(index);
    const { assigner } = node;
    let isAnswered = false;
    const deliver = (answer: ApiAnswer): void => {
      if (isAnswered || node.assigner !== assigner) return;
      isAnswered = true;
      if (answer.kind === 'failed') {
        node.pausedUntil = Math.max(node.pausedUntil, this.now + (answer.retryAfterMs ?? 0));
      }
      this.#step(index, { kind: 'answer', id, answer });
    };
    this.#travel(() => {
      const answer = this.#answer(index, call);
      this.#travel(() => deliver(answer));
    });
    // Sometimes not even the port answers.
    if (this.#prng.chance(this.weather.lost / 4)) return;
    this.#after(PORT_LIMIT_MS, () => deliver({ kind: 'failed', text: 'it does not answer' }));
  }

  #travel(arrive: () => void): void {
    const { lost, late, lateMs } = this.weather;
    if (this.#prng.chance(lost)) return;
    this.#after(this.#prng.chance(late) ? this.#prng.integer(0, lateMs) : ONE_WAY_MS, arrive);
  }

  #answer(index: number, call: ApiCall): ApiAnswer {
    const { refused, throttled, stale, isUnlocked, failedActions } = this.weather;
    const prng = this.#prng;
    if (prng.chance(refused)) return { kind: 'failed', text: 'HTTP status 503' };
    if (prng.chance(throttled)) {
      return { kind: 'failed', text: 'HTTP status 429', retryAfterMs: prng.integer(0, 30_000) };
    }
    if (call.kind === 'read') {
      const holder = prng.chance(stale) ? this.#formerHolder : this.holder;
      const elsewhere = { kind: 'elsewhere', server: holder?.toString() } as const;
      return { kind: 'read', destination: holder === index ? { kind: 'here' } : elsewhere };
    }
    if (call.kind === 'progress') {
      const state = this.#actions[Number(call.action)];
      if (state === 'failed') return { kind: 'failed', text: 'the assignment has failed' };
      return state === 'done' ? { kind: 'done' } : { kind: 'running', action: call.action };
    }
    if (!isUnlocked && this.#actions.includes('running')) return { kind: 'failed', text: 'locked' };
    const action = this.#actions.push('running') - 1;
    const fails = prng.chance(failedActions);
    this.#after(isUnlocked ? prng.integer(0, 2 * this.actionMs) : this.actionMs, () => {
      this.#actions[action] = fails ? 'failed' : 'done';
      if (!fails) this.move(index);
    });
    return { kind: 'running', action: String(action) };
  }

  #after(ms: number, run: () => void): void {
    this.#events.push({ atMs: this.now + ms, run });
  }

  #newAssigner(): Assigner {
    return new Assigner(() => this.#nextId());
  }

  #nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }
}
