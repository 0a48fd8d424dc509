import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { canonicalJson } from '../../src/base/canonical-json.ts';
import type { Prng } from '../../src/base/prng.ts';
import { registry } from '../../src/sections/registry.ts';
import type { Section, SectionCall, SectionWorkload } from '../../src/sections/section.ts';
import { exponential, forkPrng } from './random-streams.ts';
import type { Simulation } from './simulation.ts';
import type { Acknowledged } from './workload.ts';

/** Mean time between two requests to a section. */
const PAUSE_MS = 700;
/** Time in which every node of a healed cluster answers a read. */
const ANSWER_MS = 5000;

interface Loaded {
  readonly section: Section;
  readonly workload: SectionWorkload;
}

/** The clients of sections: each section brings its own, and knows what their answers must be. */
export class SectionLoad {
  readonly #simulation: Simulation;
  readonly #prng: Prng;
  readonly #loaded: readonly Loaded[];
  /** Answers by section, version and question: the same version has the same answer on every node. */
  readonly #answers = new Map<string, string>();
  readonly acknowledged: Acknowledged[] = [];
  #asked = 0;
  /** Grows with each `end`, so that the clients of an earlier `begin` stop. */
  #round = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#prng = forkPrng(simulation.seed, 'sections');
    this.#loaded = registry.flatMap((section) => {
      const workload = section.workload?.(forkPrng(simulation.seed, `section ${section.name}`));
      return workload === undefined ? [] : [{ section, workload }];
    });
  }

  begin(): void {
    for (const loaded of this.#loaded) this.#goOn(loaded);
  }

  end(): void {
    this.#round += 1;
  }

  /** Whether every node answers, and rightly. */
  readEverywhere(): boolean {
    const simulation = this.#simulation;
    for (const loaded of this.#loaded) {
      for (const host of simulation.hosts.keys()) {
        let isAnswered = false;
        this.#read(loaded, host, loaded.workload.last, () => {
          isAnswered = true;
        });
        if (simulation.waitFor(ANSWER_MS, () => isAnswered)) continue;
        const text = `${simulation.names[host]} does not answer ${loaded.section.name}`;
        simulation.fail('liveness', 'section-read', text);
        return false;
      }
    }
    return simulation.failure === undefined;
  }

  #goOn(loaded: Loaded): void {
    const round = this.#round;
    this.#simulation.queue.after(exponential(this.#prng, PAUSE_MS), () => {
      if (this.#round !== round) return;
      const host = this.#prng.integer(0, this.#simulation.hosts.length - 1);
      const call = loaded.workload.next();
      const isRead = loaded.section.requests[call.request]?.kind === 'read';
      if (isRead) this.#read(loaded, host, call, () => {});
      else this.#write(loaded, host, call);
      this.#goOn(loaded);
    });
  }

  #read({ section, workload }: Loaded, host: number, call: SectionCall, done: () => void): void {
    const isRight = workload.expect(call);
    const asked = {
      kind: 'read-section',
      section: section.name,
      ...call,
      after: undefined,
    } as const;
    this.#ask(host, asked, (answer) => {
      if (answer.kind !== 'section') return;
      const text = canonicalJson(answer.value) ?? '';
      const key = canonicalJson([section.name, answer.version, call]);
      const other = this.#answers.get(key) ?? text;
      this.#answers.set(key, text);
      const fault =
        other === text ? isRight(answer.value) : `${text}, and ${other} in the same version`;
      if (fault !== undefined) {
        const where = `${section.name} ${call.request} on ${this.#simulation.names[host]}`;
        this.#simulation.fail('safety', 'section', `${where}: ${fault}`);
      }
      done();
    });
  }

  #write({ section, workload }: Loaded, host: number, call: SectionCall): void {
    this.#asked += 1;
    const by = `client-of-${section.name}-${this.#asked}`;
    workload.asked(call);
    const change = {
      kind: 'change-section',
      section: section.name,
      ...call,
      what: '',
      by,
    } as const;
    this.#ask(host, change, (answer) => {
      if (answer.kind !== 'done') return;
      workload.acknowledged(call);
      if (!answer.changed) return;
      this.acknowledged.push({ by, index: answer.index, atMs: this.#simulation.now });
    });
  }

  #ask(host: number, request: ApiRequest, answered: (answer: ApiResponse) => void): void {
    this.#simulation.request(host, request, answered);
  }
}
