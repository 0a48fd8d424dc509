import { FenceLeader } from '../../../src/core/fencing/fence-leader.ts';
import { Takeover, type TakeoverInput } from '../../../src/core/membership/takeover.ts';
import type { NodeEffect, NodeInput } from '../../../src/core/node/node-io.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type Bug, type Change, replaceMethod } from './bug.ts';

/** Mistakes about fencing: the report of a device is believed too early, or is not awaited. */
export const fenceBugs: readonly Bug[] = [
  {
    name: 'status-not-asked',
    rule: 'P1',
    what: 'a device that took the command counts as proof; it is not asked whether the power is off',
    seedsMax: 10,
    protection: 'fencing',
    kinds: ['freeze', 'isolated', 'bad devices'],
    node: () => alwaysOff,
  },
  {
    name: 'exit-code-as-proof',
    rule: 'P1',
    what: 'an agent that ends with 2, as it does for a wrong option as well, has shown that the power is off',
    seedsMax: 40,
    firstSeed: 20,
    protection: 'fencing',
    kinds: ['freeze', 'isolated', 'bad devices'],
    node: () => (input, step) => {
      const isCode = input.kind === 'fence-done' && input.result.exitCode === 2;
      return step(isCode ? { ...input, result: { ...input.result, power: 'off' } } : input);
    },
  },
  {
    name: 'time-as-proof',
    rule: 'P1',
    what: 'resources that need their former node fenced start elsewhere once time alone shows that it is down',
    seedsMax: 20,
    firstSeed: 4,
    protection: 'lease',
    kinds: ['freeze', 'isolated and stuck', 'bad devices'],
    methods: () => [
      replaceMethod(ClusterState, 'apply', (apply, [command, index]) => {
        const isByTime = command.kind === 'down' && command.proof === 'lease';
        return apply(isByTime ? { ...command, proof: 'fencing' } : command, index);
      }),
    ],
  },
  {
    name: 'word-of-a-device',
    rule: 'R7',
    what: 'a node that still stops by itself counts as down as soon as a device reports it as off',
    seedsMax: 80,
    firstSeed: 10,
    protection: 'fencing',
    kinds: ['isolated and stuck', 'bad devices'],
    methods: () => [changeLost((input) => ({ ...input, selfStopMs: undefined }))],
  },
  {
    name: 'watchdog-not-awaited',
    rule: 'R7',
    what: 'resources of a frozen host start elsewhere before its watchdog has certainly reset it',
    seedsMax: 8,
    protection: 'watchdog',
    kinds: ['freeze', 'long heart stall'],
    methods: () => [changeLost((input) => ({ ...input, selfStopMs: 500 }))],
  },
  {
    name: 'failed-stop-forgotten',
    rule: 'P4',
    what: 'a node is not fenced although something could not be stopped there',
    seedsMax: 20,
    protection: 'fencing',
    kinds: ['cannot be stopped'],
    methods: () => [
      replaceMethod(FenceLeader, 'step', (step, [input, now]) => {
        if (input.kind !== 'look') return step(input, now);
        return step({ kind: 'look', facts: { ...input.facts, failures: [] } }, now);
      }),
    ],
  },
];

/** Answers each question about the power of a node with `off`, without asking the device. */
export const alwaysOff: Change<NodeInput, NodeEffect> = (input, step) =>
  step(input).flatMap((effect) => {
    if (effect.kind !== 'fence-run' || effect.run.action !== 'status') return [effect];
    const result = { status: 'done', exitCode: 2, reason: 'off', power: 'off' } as const;
    return step({ kind: 'fence-done', run: effect.run.id, result });
  });

type Lost = Extract<TakeoverInput, { readonly kind: 'lost' }>;

/** Changes the facts that the leader gets about a loss. */
export function changeLost(change: (input: Lost, takeover: Takeover) => Lost): () => void {
  return replaceMethod(Takeover, 'step', (step, [input, now], self) =>
    step(input.kind === 'lost' ? change(input, self) : input, now),
  );
}
