import type { Values } from '../../model/arguments/argument.ts';
import type { NodeId } from '../../model/ids.ts';
import { isNeeds, type Need, needKinds } from '../../model/readiness/needs.ts';
import {
  type HostQuestion,
  JOURNAL_LINES_MAX,
  JOURNAL_WAIT_MAX_MS,
  type JournalQuery,
  type PowerAction,
  powerActions,
  type ReportPart,
  reportParts,
} from '../host-questions.ts';

/** Requests that the host of a node answers, whichever node is asked. */
export const hostRequests = {
  journal: {
    route: 'GET /v1/nodes/{node}/journal',
    role: 'operate',
    args: {
      node: { type: 'node' },
      since: { type: 'number', optional: true, means: 'without it and `after`: the newest lines' },
      after: { type: 'place', optional: true, means: '`cursor` of the page before' },
      priority: { whole: [0, 7], default: 6, means: 'as in syslog' },
      resource: { type: 'resource', optional: true },
      limit: { whole: [1, JOURNAL_LINES_MAX as number], default: 100 },
      wait: {
        whole: [0, JOURNAL_WAIT_MAX_MS as number],
        default: 0,
        means: 'how long to wait for the next line',
      },
    },
    request: ({ node, since, wait, ...query }: JournalWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'journal', query: { ...query, sinceMs: since, waitMs: wait } },
    }),
    answer: 'host',
    means: '`host`: `lines`, `cursor` (for the next `after`), `isEnd`',
  },
  applied: {
    route: 'GET /v1/nodes/{node}/applied',
    role: 'view',
    args: {
      node: { type: 'node' },
      index: { type: 'number', means: 'an entry of the log' },
      wait: {
        whole: [0, JOURNAL_WAIT_MAX_MS as number],
        default: 0,
        means: 'how long to wait until the node has applied it',
      },
    },
    request: ({ node, index, wait }: AppliedWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'applied', index, waitMs: wait },
    }),
    answer: 'host',
    means: '`host`: `index` of the newest entry that the node has applied',
  },
  'check-up': {
    route: 'GET /v1/nodes/{node}/check-up',
    role: 'view',
    args: { node: { type: 'node' } },
    request: ({ node }: OfNode): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'check-up' },
    }),
    answer: 'host',
    means: '`host`: measurements of `holdfast doctor`',
  },
  lacks: {
    route: 'POST /v1/nodes/{node}/lacks',
    role: 'configure',
    args: {
      node: { type: 'node' },
      needs: { type: 'list', means: 'each with `resource`, `kind` and `what`' },
    },
    check: ({ needs }: Values): string | undefined =>
      isNeeds(needs)
        ? undefined
        : `each need has resource, what, and a kind of ${needKinds.join(', ')}`,
    request: ({ node, needs }: LacksWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'lacks', needs },
    }),
    answer: 'host',
    means: '`host`: `lacks`, the needs that the host does not meet; changes nothing',
  },
  report: {
    route: 'GET /v1/nodes/{node}/report/{part}',
    role: 'operate',
    args: {
      node: { type: 'node' },
      // The assertions give constants a type that declarations of types may contain.
      part: { choice: reportParts as typeof reportParts },
      since: { type: 'number', default: 0 },
      after: { type: 'place', optional: true, means: '`next` of the piece before' },
    },
    request: ({ node, part, since, after }: ReportWish): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'report', part, sinceMs: since, after },
    }),
    answer: 'host',
    means: '`host`: a part of `holdfast report`',
  },
  power: {
    route: 'POST /v1/nodes/{node}/power',
    role: 'admin',
    args: { node: { type: 'node' }, action: { choice: powerActions as typeof powerActions } },
    text: ({ node, action }: Values): string =>
      action === 'leave' ? `shut down ${node}` : `${action} ${node}`,
    request: ({ node, action }: PowerWish, by: string): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'power', action, by },
    }),
    answer: 'host',
    means: '`host`: it has begun',
  },
  'measure-watchdog': {
    route: 'POST /v1/nodes/{node}/watchdog-trial',
    role: 'admin',
    args: { node: { type: 'node' } },
    text: ({ node }: Values): string => `reset ${node} to measure its watchdog`,
    request: ({ node }: OfNode, by: string): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'watchdog-trial', beginFor: by },
    }),
    answer: 'host',
    means:
      '`host`: `state`. The watchdog resets the node, which joins again with `watchdogResetMs`',
  },
  'watchdog-trial': {
    route: 'GET /v1/nodes/{node}/watchdog-trial',
    role: 'view',
    args: { node: { type: 'node' } },
    request: ({ node }: OfNode): AskHost => ({
      kind: 'ask-host',
      node,
      question: { kind: 'watchdog-trial' },
    }),
    answer: 'host',
    means: '`host`: `state`, whose `phase` is `none`, `running`, or `called-off` with a `reason`',
  },
} as const;

interface OfNode {
  readonly node: NodeId;
}

export interface AskHost extends OfNode {
  readonly kind: 'ask-host';
  readonly question: HostQuestion;
}

interface JournalWish extends OfNode, Omit<JournalQuery, 'sinceMs' | 'waitMs'> {
  readonly since: number | undefined;
  readonly wait: number;
}

interface AppliedWish extends OfNode {
  readonly index: number;
  readonly wait: number;
}

interface LacksWish extends OfNode {
  readonly needs: readonly Need[];
}

interface ReportWish extends OfNode {
  readonly part: ReportPart;
  readonly since: number;
  readonly after: string | undefined;
}

interface PowerWish extends OfNode {
  readonly action: PowerAction;
}
