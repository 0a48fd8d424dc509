import type { Prng } from '../../../src/base/prng.ts';
import {
  type Duty,
  type DutyChanges,
  type HostAnswer,
  handoverProtocol,
} from '../../../src/features/handover/model/protocol.ts';
import type { AgentProcess } from '../agent-process.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import type { World } from '../world.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world, seed }) =>
    new HandoverKernel(host, world, forkPrng(seed, `handover ${host.index}`)),
};

const COUNT_MS = 100;

/** The duties of one host, which end with its agent. Packets are the subject of `test/e2e/handover`. */
export class HandoverKernel implements SimulatedPort<DutyChanges> {
  readonly protocol: typeof handoverProtocol = handoverProtocol;
  /** Number of its connections. Undefined: each departure has one, which ends within 300 ms, or none. */
  connections: number | undefined;
  /** What the host does about a new duty. */
  manner: 'works' | 'fails' | 'hangs' = 'works';
  readonly resets: number[] = [];
  readonly #host: PortHost;
  readonly #world: World;
  readonly #prng: Prng;
  #plan: { readonly agent: AgentProcess | undefined; readonly duties: readonly Duty[] } | undefined;

  constructor(host: PortHost, world: World, prng: Prng) {
    this.#host = host;
    this.#world = world;
    this.#prng = prng;
  }

  get duties(): readonly Duty[] {
    return this.#plan !== undefined && this.#plan.agent === this.#host.agent
      ? this.#plan.duties
      : [];
  }

  perform({ duties, ended, resets }: DutyChanges): void {
    const before = this.duties;
    const all = new Map([...before, ...duties].map((it) => [it.id, it]));
    for (const id of ended) all.delete(id);
    this.#plan = { agent: this.#host.agent, duties: [...all.values()] };
    this.resets.push(...resets);
    for (const { id } of duties.filter((it) => before.every((old) => old.id !== it.id))) {
      if (this.manner === 'hangs') continue;
      this.#after(between(this.#prng, 5, 30), id, () => {
        if (this.manner === 'fails') return this.#answer({ kind: 'failed', id });
        this.#answer({ kind: 'ready', id, mac: this.#host.id });
        this.#count(id, Math.floor(between(this.#prng, -4, 4)));
      });
    }
  }

  #count(id: number, rounds: number, reported?: string): void {
    const duty = this.duties.find((it) => it.id === id);
    if (duty === undefined || !('round' in duty)) return;
    const left = this.connections ?? Number(rounds > 0);
    if (duty.kind === 'close' && this.connections === undefined && rounds < -1)
      return this.#answer({ kind: 'deserted', id });
    const count = `${duty.round} ${left}`;
    if (count !== reported) this.#answer({ kind: 'counted', id, round: duty.round, left });
    this.#after(left === 0 ? 10 : COUNT_MS, id, () => this.#count(id, rounds - 1, count));
  }

  #after(ms: number, id: number, act: () => void): void {
    const { agent } = this.#host;
    this.#world.onHost(this.#host.index, ms, () => {
      if (this.#host.agent === agent && this.duties.some((it) => it.id === id)) act();
    });
  }

  #answer(answer: HostAnswer): void {
    this.#host.agent?.deliver(handoverProtocol.answer(answer));
  }
}
