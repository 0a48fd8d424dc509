import './with-counter.ts';
import { afterEach, describe, expect, it } from 'vitest';
import { realMachines } from '../sim/real-machines.ts';
import { type RunResult, runSeed } from '../sim/run-seed.ts';
import { counter } from './counter/counter.ts';

const { apply } = counter;
afterEach(() => {
  counter.apply = apply;
});

function run(seed: number): RunResult {
  const common = { nodes: undefined, kinds: undefined, trace: undefined, freeze: true };
  return runSeed({ ...common, seed, profile: 'storm', machines: realMachines });
}

describe('a section in storms', () => {
  it.each([1, 2, 3, 4, 5, 6])(
    'keeps what it acknowledged, and every node reads the newest value (seed %i)',
    (seed) => {
      expect(run(seed).failure).toBeUndefined();
    },
  );

  it('that loses a write is found by its checker', () => {
    counter.apply = (state, command, entry) =>
      entry.index % 5 === 0 ? { kind: 'applied', changed: true } : apply(state, command, entry);
    expect(run(1).failure).toMatchObject({ kind: 'safety', rule: 'section' });
  });
});
