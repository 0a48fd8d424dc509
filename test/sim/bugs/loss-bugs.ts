import type { Instant } from '../../../src/base/instant.ts';
import { type LossEffect, type LossInput, LossRounds } from '../../../src/core/membership/loss.ts';
import { Takeover } from '../../../src/core/membership/takeover.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { Command } from '../../../src/model/command.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { acting, type Bug, replaceMethod } from './bug.ts';
import { changeLost } from './fence-bugs.ts';

type RoundStep = (input: LossInput, now: Instant) => readonly LossEffect[];

/** Mistakes of the leader that counts promises and waits (R4 to R7), and of the voter's disk. */
export const lossBugs: readonly Bug[] = [
  {
    name: 'single-promise',
    rule: 'R6',
    what: 'the promise of one voter counts as one of a majority',
    seedsMax: 8,
    firstSeed: 2,
    kinds: ['one way cut'],
    methods: () => [changeRounds(countForAll)],
  },
  {
    name: 'leader-counts-itself',
    rule: 'R4',
    what: 'the leader counts itself without a promise of its own heart',
    seedsMax: 8,
    nodes: 3,
    kinds: ['one way cut'],
    methods: () => [changeRounds(countSelf)],
  },
  {
    name: 'old-promises-count',
    rule: 'R6',
    what: 'promises of earlier rounds and terms count in the present round',
    seedsMax: 40,
    nodes: 3,
    kinds: ['one way cut', 'isolated'],
    methods: () => [changeRounds(countOld)],
  },
  {
    name: 'lost-by-silence',
    rule: 'R6',
    what: 'a member that the leader does not hear is lost, whatever the voters answer',
    seedsMax: 8,
    kinds: ['one way cut'],
    methods: () => [
      changeRounds((_rounds, step, input, now) => promisedBy(step(input, now), step, now)),
    ],
  },
  {
    name: 'everything-overlaps',
    rule: 'R7',
    what: 'exclusive resources start elsewhere as if they might overlap',
    seedsMax: 20,
    firstSeed: 2,
    kinds: ['isolated'],
    methods: () => [
      replaceMethod(ClusterState, 'apply', (apply, [command, index]) =>
        apply(withOverlap(command), index),
      ),
    ],
  },
  {
    name: 'exclusive-alone',
    rule: 'R7',
    what: 'of two nodes one continues alone with exclusive resources as well',
    seedsMax: 20,
    nodes: 2,
    kinds: ['isolated'],
    methods: () => [
      replaceMethod(ClusterState, 'apply', (apply, [command, index]) =>
        apply(withOverlap(command), index),
      ),
    ],
  },
  {
    name: 'no-wait-for-self-stop',
    rule: 'R7',
    what: 'the resources of a lost node start elsewhere immediately, without waiting for S',
    seedsMax: 20,
    // A freeze takes no time, so only a process that hangs needs S.
    kinds: ['isolated and stuck'],
    methods: () => [hurryTakeover(() => true)],
  },
  {
    name: 'new-leader-does-not-wait',
    rule: 'R7',
    what: 'a leader that did not gather the promises does not wait for S',
    seedsMax: 60,
    firstSeed: 31,
    kinds: ['isolated and stuck', 'power-off at a gathered round', 'power-off at a decision'],
    methods: () => {
      const gathered = new WeakMap<Takeover, Set<string>>();
      return [
        replaceMethod(Takeover, 'step', (step, [input, now], takeover) => {
          if (input.kind === 'gathered') {
            const own = gathered.get(takeover) ?? new Set();
            gathered.set(takeover, own.add(`${input.node} ${input.incarnation}`));
          }
          return step(input, now);
        }),
        hurryTakeover(
          (takeover, { node, incarnation }) =>
            gathered.get(takeover)?.has(`${node} ${incarnation}`) !== true,
        ),
      ];
    },
  },
];

/** Sets S to zero for the losses that `isMeant` selects. */
function hurryTakeover(
  isMeant: (takeover: Takeover, lost: Parameters<Parameters<typeof changeLost>[0]>[0]) => boolean,
): () => void {
  return changeLost((input, takeover) =>
    input.selfStopMs !== undefined && isMeant(takeover, input)
      ? { ...input, selfStopMs: 0 }
      : input,
  );
}

function changeRounds(
  change: (
    rounds: LossRounds,
    step: RoundStep,
    input: LossInput,
    now: Instant,
  ) => readonly LossEffect[],
): () => void {
  return replaceMethod(LossRounds, 'step', (step, args, rounds) => change(rounds, step, ...args));
}

const votersOf = new WeakMap<LossRounds, readonly NodeId[]>();

/** Each promise counts as a promise of every voter. */
function countForAll(
  rounds: LossRounds,
  step: RoundStep,
  input: LossInput,
  now: Instant,
): readonly LossEffect[] {
  if (input.kind === 'voters') votersOf.set(rounds, input.voters);
  if (input.kind !== 'response' || !input.response.promised) return step(input, now);
  return (votersOf.get(rounds) ?? []).flatMap((from) => step({ ...input, from }, now));
}

/** The leader promises itself without asking its own heart. */
function countSelf(
  _rounds: LossRounds,
  step: RoundStep,
  input: LossInput,
  now: Instant,
): readonly LossEffect[] {
  return promisedBy(step(input, now), step, now, acting.self).filter(
    (effect) =>
      effect.kind !== 'send' ||
      effect.to !== acting.self ||
      effect.message.kind !== 'promise-request',
  );
}

/** Each request counts as a promise; `only`: those to this node. */
function promisedBy(
  effects: readonly LossEffect[],
  step: RoundStep,
  now: Instant,
  only?: NodeId,
): readonly LossEffect[] {
  const more = effects.flatMap((effect) => {
    if (effect.kind !== 'send' || effect.message.kind !== 'promise-request') return [];
    if (only !== undefined && effect.to !== only) return [];
    const response = { ...effect.message, kind: 'promise-response', promised: true } as const;
    return step({ kind: 'response', from: effect.to, response }, now);
  });
  return [...effects, ...more];
}

/** By the round's machine and the node: the voters that have ever promised. */
const oldPromises = new WeakMap<LossRounds, Map<NodeId, Set<NodeId>>>();

/** A promise counts in every later round about the node. */
function countOld(
  rounds: LossRounds,
  step: RoundStep,
  input: LossInput,
  now: Instant,
): readonly LossEffect[] {
  const old = oldPromises.get(rounds) ?? new Map<NodeId, Set<NodeId>>();
  oldPromises.set(rounds, old);
  if (input.kind === 'response' && input.response.promised) {
    const { node } = input.response;
    old.set(node, (old.get(node) ?? new Set()).add(input.from));
  }
  const effects = step(input, now);
  const more = effects.flatMap((effect) => {
    if (effect.kind !== 'note' || effect.note.kind !== 'round-begun') return [];
    const { node, incarnation, term, round } = effect.note;
    const promise = { node, incarnation, term, round, promised: true };
    const response = { ...promise, kind: 'promise-response' } as const;
    return [...(old.get(node) ?? [])].flatMap((from) =>
      step({ kind: 'response', from, response }, now),
    );
  });
  return [...effects, ...more];
}

function withOverlap(command: Command): Command {
  if (command.kind !== 'bootstrap') return command;
  const { config } = command;
  const resources = config.resources.map((resource) => ({
    ...resource,
    meta: { ...resource.meta, overlap: 'allowed' as const },
  }));
  return { ...command, config: { ...config, resources } };
}
