import { taskProtocol } from '../../../src/features/tasks/model/protocol.ts';
import { TaskBook } from '../../../src/features/tasks/state/task-book.ts';
import { TaskHost } from '../features/tasks.ts';
import { type Bug, replaceMethod } from './bug.ts';

/** Mistakes about tasks: two runs at the same time, or due times that are handled twice or never. */
export const taskBugs: readonly Bug[] = [
  {
    name: 'task-outside-gate',
    rule: 'R11',
    what: 'a task runs outside the gate of its incarnation, and continues after the end of the lease',
    seedsMax: 40,
    firstSeed: 18,
    hasTasks: true,
    kinds: ['isolated'],
    node: () => (input, step) =>
      step(input).map((effect) => {
        const call = taskProtocol.callIn(effect);
        if (call?.kind !== 'start') return effect;
        return taskProtocol.call({ ...call, run: { ...call.run, incarnation: 0 } });
      }),
  },
  {
    name: 'lost-is-over',
    rule: 'R7',
    what: 'the next run begins as soon as the node of the last one is lost, before that must have stopped it',
    seedsMax: 60,
    firstSeed: 2,
    hasTasks: true,
    kinds: ['isolated', 'isolated and stuck'],
    methods: () => [
      replaceMethod(TaskBook, 'isOver', (isOver, [run, members]) =>
        isOver(
          run,
          members.map((member) =>
            member.presence === 'lost' ? { ...member, presence: 'down' } : member,
          ),
        ),
      ),
    ],
  },
  {
    name: 'run-begun-twice',
    rule: 'R13',
    what: 'an agent that was restarted begins the runs again that it finds in the log',
    seedsMax: 20,
    hasTasks: true,
    kinds: ['agent killed'],
    methods: () => [replaceMethod(TaskHost, 'knows', () => false)],
  },
  {
    name: 'killed-part-is-done',
    rule: 'P2',
    what: 'a part of a run whose processes were killed counts as done',
    firstSeed: 9,
    seedsMax: 40,
    hasTasks: true,
    kinds: ['flapping', 'heavy loss', 'partition'],
    // With a short pause, parts are killed on nodes that are not lost.
    heart: () => (input, step) =>
      step(
        input.kind === 'agent' && input.message.kind === 'configure'
          ? { ...input, message: { ...input.message, pauseMaxMs: 1 } }
          : input,
      ),
    node: () => (input, step) => {
      const answer = taskProtocol.answerIn(input);
      if (answer?.kind !== 'ended' || answer.end.outcome !== 'interrupted') return step(input);
      return step(taskProtocol.answer({ ...answer, end: { ...answer.end, outcome: 'done' } }));
    },
  },
  {
    name: 'due-times-skipped',
    rule: 'P2',
    what: 'a new leader begins with the present time, and forgets what was due during the election',
    seedsMax: 60,
    firstSeed: 2,
    hasTasks: true,
    kinds: ['all power-off', 'two power-offs'],
    node: () => (input, step) => {
      const answer = taskProtocol.answerIn(input);
      if (answer?.kind !== 'dues') return step(input);
      const dues = answer.dues.map((due) => ({ ...due, past: [] }));
      return step(taskProtocol.answer({ kind: 'dues', dues }));
    },
  },
];
