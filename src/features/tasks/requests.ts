import type { AskHost } from '../../api/declared/hosts.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import type { PartEnd } from './model.ts';

declare module '../../api/host-questions.ts' {
  interface HostAnswers {
    readonly tasks: TaskAnswer;
  }
}

/** What a node has kept of a run. `text` is undefined if it has none of its output. */
type TaskAnswer =
  | { readonly kind: 'task-output'; readonly text: string | undefined }
  | { readonly kind: 'task-failures'; readonly parts: readonly PartEnd[] };

/** Requests for what a node has kept of the runs of tasks. */
export const requests = {
  'task-output': {
    route: 'GET /v1/nodes/{node}/tasks/{task}/{run}',
    role: 'operate',
    args: {
      node: { type: 'node' },
      task: { type: 'resource' },
      run: { type: 'number' },
      part: { type: 'number', optional: true, means: 'of a task with `instances`' },
    },
    request: ({ node, task, run, part }: OutputWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'task-output', task, run, part },
    }),
    answer: 'host',
    means: '`host`: `text`, what the run has printed so far; without it the node has kept nothing',
  },
  'task-failures': {
    route: 'GET /v1/nodes/{node}/tasks/{task}/{run}/failures',
    role: 'operate',
    args: { node: { type: 'node' }, task: { type: 'resource' }, run: { type: 'number' } },
    request: ({ node, task, run }: RunWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'task-failures', task, run },
    }),
    answer: 'host',
    means: '`host`: `parts` of a task with `instances` that failed on that node',
  },
} as const;

interface RunWish {
  readonly node: NodeId;
  readonly task: ResourceId;
  readonly run: number;
}

interface OutputWish extends RunWish {
  readonly part: number | undefined;
}
