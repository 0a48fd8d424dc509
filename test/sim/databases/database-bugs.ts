import {
  copyProtocol,
  type Label,
  type Look,
} from '../../../src/features/postgresql/model/replicas/protocol.ts';
import { Candidacy } from '../../../src/features/postgresql/node/candidacy.ts';
import { Grouping } from '../../../src/features/postgresql/node/grouping.ts';
import { type Bug, replaceMethod } from '../bugs/bug.ts';

/* Each of these needs several faults in a certain order, so scenarios/databases.test.ts has a story for it. */

export const noComparison: Bug = {
  name: 'tips-not-compared',
  rule: 'D3',
  what: 'each seal counts for each candidate',
  seedsMax: 1,
  methods: () => [
    replaceMethod(Candidacy, 'move', (move, args) => {
      const { step, change } = move(...args);
      return {
        step,
        change: change?.kind === 'seal' ? { ...change, tip: { term: 0, position: 0 } } : change,
      };
    }),
  ],
};

export const earlySettling: Bug = {
  name: 'settled-too-early',
  rule: 'D7',
  what: 'the members change before the server waits for them and one of them has caught up',
  seedsMax: 1,
  methods: () => [
    replaceMethod(Grouping, 'change', (change, [view, look, now]) =>
      change(view, { ...look, inForce: { version: view.set.version, position: 0 } }, now),
    ),
  ],
};

export const noProof: Bug = {
  name: 'counts-without-proof',
  rule: 'D8',
  what: 'a replaced copy counts as soon as it follows',
  seedsMax: 1,
  node: () => {
    let label: Label | undefined;
    return (input, step) => {
      const answer = copyProtocol.answerIn(input);
      const effects = step(
        answer && label
          ? copyProtocol.answer({
              ...answer,
              look: { ...answer.look, label: answer.look.label ?? label, isProven: true },
            })
          : input,
      );
      for (const call of effects.map((it) => copyProtocol.callIn(it)))
        if (call?.step.kind === 'follow') label = call.step.label;
      return effects;
    };
  },
};

/** Changes each look before the keeper gets it. */
function withLooks(change: (look: Look) => Partial<Look>): Pick<Bug, 'node'> {
  return {
    node: () => (input, step) => {
      const answer = copyProtocol.answerIn(input);
      return step(
        answer
          ? copyProtocol.answer({ ...answer, look: { ...answer.look, ...change(answer.look) } })
          : input,
      );
    },
  };
}

export const lostByGuess: Bug = {
  name: 'lost-by-guess',
  rule: 'D9',
  what: 'a replica that is not connected counts as lost',
  seedsMax: 1,
  ...withLooks(({ source, isStreaming, isProven }) => ({
    isLost: source !== undefined && isProven && !isStreaming,
  })),
};

export const unloggedLapse: Bug = {
  name: 'lapse-not-logged',
  rule: 'D10',
  what: 'the list of replicas is restored, and the log keeps counting on them',
  seedsMax: 1,
  ...withLooks(() => ({ lapsedIn: undefined })),
};
