import { TaskBook } from '../../../src/features/tasks/state/task-book.ts';
import { TaskHost } from '../task-host.ts';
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
      step(input).map((effect) =>
        effect.kind === 'task' && effect.wish.kind === 'start'
          ? { kind: 'task', wish: { ...effect.wish, run: { ...effect.wish.run, incarnation: 0 } } }
          : effect,
      ),
  },
  {
    name: 'lost-is-over',
    rule: 'R7',
    what: 'the next run begins as soon as the node of the last one is lost, before that must have stopped it',
    seedsMax: 60,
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
    firstSeed: 28,
    seedsMax: 40,
    hasTasks: true,
    kinds: ['isolated'],
    node: () => (input, step) =>
      step(
        input.kind === 'task-ended' && input.end.outcome === 'interrupted'
          ? { ...input, end: { ...input.end, outcome: 'done' } }
          : input,
      ),
  },
  {
    name: 'due-times-skipped',
    rule: 'P2',
    what: 'a new leader begins with the present time, and forgets what was due during the election',
    seedsMax: 60,
    hasTasks: true,
    kinds: ['all power-off', 'two power-offs'],
    node: () => (input, step) =>
      step(
        input.kind === 'dues-found'
          ? { ...input, answers: input.answers.map((answer) => ({ ...answer, past: [] })) }
          : input,
      ),
  },
];
