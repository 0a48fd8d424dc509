import { addMs, type Instant } from '../../../src/base/instant.ts';
import type { Prng } from '../../../src/base/prng.ts';
import { applied, type Outcome, unchanged } from '../../../src/model/outcome.ts';
import type { SectionMetric } from '../../../src/model/section-metric.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import type {
  LeaderAround,
  Section,
  SectionEffect,
  SectionLeader,
  SectionWorkload,
} from '../../../src/sections/section.ts';
import { readRequest, writeRequest } from '../../../src/sections/section-request.ts';
import { CounterWorkload } from './counter-workload.ts';

/** A counter rests if nobody adds to it or touches it for so long. */
export const REST_MS = 30_000;

interface Counter {
  sum: number;
  isResting: boolean;
  /** Each with the text that came with it, which only its own reader may see. */
  readonly additions: Map<number, Addition>;
}

interface Addition {
  readonly amount: number;
  readonly secret: string;
}

type Command =
  | { readonly kind: 'add'; readonly amount: number; readonly secret: string }
  | { readonly kind: 'rest' };

type Item = readonly [index: number, addition: Addition] | 'resting';

/** When the counter was last used; only the leader knows. */
class LastUse implements SectionLeader<Counter, Command> {
  #restAt: Instant;
  #isTouched = false;
  #isResting = false;

  constructor(now: Instant) {
    this.#restAt = addMs(now, REST_MS);
  }

  touch(): void {
    this.#isTouched = true;
  }

  deadline(): Instant | undefined {
    return this.#isResting ? undefined : this.#restAt;
  }

  advance({ isResting }: Counter, { now }: LeaderAround): readonly SectionEffect<Command>[] {
    if (this.#isTouched) this.#restAt = addMs(now, REST_MS);
    this.#isTouched = false;
    this.#isResting = isResting;
    return isResting || now < this.#restAt ? [] : [{ kind: 'append', command: { kind: 'rest' } }];
  }
}

/** An example of a section: a sum to which clients add. */
export const counter: Section<Counter, Command, Item, LastUse> = {
  name: 'counter',
  level: FEATURE_LEVEL,
  requests: {
    sum: readRequest({ role: 'view', read: ({ sum, isResting }) => ({ sum, isResting }) }),
    add: writeRequest({
      role: 'operate',
      args: { amount: { type: 'number' }, secret: { type: 'text', default: '' } },
      text: ({ amount }) => `add ${amount} to the counter`,
      write: (_state, { amount, secret }, { leader }) => {
        leader?.touch();
        return { kind: 'append', command: { kind: 'add', amount, secret } };
      },
    }),
    touch: writeRequest({
      role: 'operate',
      text: () => 'keep the counter awake',
      write: (_state, _args, { leader }) => {
        leader?.touch();
        return { kind: 'unchanged' };
      },
    }),
  },
  commandLines: [
    {
      words: 'counter add',
      summary: 'Add to the counter.',
      examples: ['counter add 3'],
      args: [{ name: 'amount', description: 'whole number', required: true }],
      request: 'add',
      text: ({ amount }) => `added ${amount}`,
    },
    {
      words: 'counter show',
      summary: 'Show the counter.',
      examples: ['counter show'],
      args: [],
      request: 'sum',
      text: (_args, value) => `${(value as { readonly sum: number }).sum}`,
    },
  ],
  backup: { isItem: (value) => value === 'resting' || Array.isArray(value) },

  empty: () => ({ sum: 0, isResting: false, additions: new Map() }),
  apply(state, command, { index }): Outcome {
    if (command.kind === 'rest') {
      if (state.isResting) return unchanged;
      state.isResting = true;
      return applied;
    }
    const { amount, secret } = command;
    state.isResting = false;
    add(state, index, { amount, secret });
    return applied;
  },
  save: ({ additions, isResting }) => [...additions, ...(isResting ? ['resting' as const] : [])],
  load(state, items): void {
    for (const item of items) {
      if (item === 'resting') state.isResting = true;
      else add(state, ...item);
    }
  },
  lead: ({ now }) => new LastUse(now),
  metrics: ({ sum }): readonly SectionMetric[] => [
    { name: 'counter_sum', help: 'the sum of the counter', value: sum },
  ],
  workload: (prng: Prng): SectionWorkload => new CounterWorkload(prng),
};

function add(state: Counter, index: number, item: Addition): void {
  state.additions.set(index, item);
  state.sum += item.amount;
}
