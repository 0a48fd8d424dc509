import type { TrialState } from '../model/fencing/watchdog-trial.ts';
import type { NodeId, ResourceId } from '../model/ids.ts';
import { REPLACEMENT_LEVEL, TRIAL_LEVEL } from '../model/levels.ts';
import type { Lack } from '../model/readiness/lacks.ts';
import type { Need } from '../model/readiness/needs.ts';
import type { HostCheckUp } from './host-check-up.ts';
import type { HostCommandQuestion, HostCommandState } from './host-commands.ts';

/** What any node can be asked about itself; its own agent answers, whichever node was asked. */
export type HostQuestion = HostQuestions[keyof HostQuestions];

/** A feature with questions of its own adds a field with their type. */
export interface HostQuestions {
  readonly core: CoreQuestion;
}

type CoreQuestion =
  | HostCommandQuestion
  /** The output of a run of a task on that node. */
  | {
      readonly kind: 'task-output';
      readonly task: ResourceId;
      readonly run: number;
      /** The part of a task with `instances`. */
      readonly part?: number | undefined;
    }
  /** The parts of a run that failed on that node. */
  | { readonly kind: 'task-failures'; readonly task: ResourceId; readonly run: number }
  /** For the leader: the ballot of another site, and the question of a node for the lease of a ticket. */
  | { readonly kind: 'site-ballot' | 'site-lease'; readonly question: unknown }
  /** Waits until the node has applied this entry of the log, up to a time. */
  | { readonly kind: 'applied'; readonly index: number; readonly waitMs: number }
  | { readonly kind: 'journal'; readonly query: JournalQuery }
  /** Ends the node's unit, or the host with it; its resources move away first. */
  | { readonly kind: 'power'; readonly action: PowerAction; readonly by: string }
  /** How the measurement of the watchdog stands. With `beginFor` one begins, for that user. Since feature level 15. */
  | { readonly kind: 'watchdog-trial'; readonly beginFor?: string | undefined }
  /** Which of these needs the host does not meet. Since feature level 11. */
  | { readonly kind: 'lacks'; readonly needs: readonly Need[] }
  /** Measures the host and its ways to the others; takes some seconds. */
  | { readonly kind: 'check-up' }
  /** A piece of what a report holds, as text without secrets. `after`: where the piece before it ended. */
  | {
      readonly kind: 'report';
      readonly part: ReportPart;
      readonly sinceMs: number;
      readonly after: string | undefined;
    };

/** The feature level from which every program can answer a question. An older one would report a bug. */
export const questionLevels: Readonly<Record<HostQuestion['kind'], number>> = {
  journal: 2,
  'files-check': 16,
  'files-texts': 16,
  'files-tree': 16,
  'files-pieces': 16,
  'check-up': 2,
  report: 2,
  power: 5,
  applied: 7,
  'begin-command': 7,
  'command-state': 7,
  'end-command': 7,
  'task-output': 7,
  'task-failures': 9,
  lacks: 11,
  'site-ballot': 12,
  'site-lease': 12,
  'secret-offer': 12,
  'secret-value': 12,
  'watchdog-trial': TRIAL_LEVEL,
  'provider-test': 16,
  'volume-check': 29,
  'data-check': 30,
  'database-check': REPLACEMENT_LEVEL,
};

export const powerActions = ['leave', 'reboot', 'poweroff'] as const;

export type PowerAction = (typeof powerActions)[number];

/** A feature with answers of its own adds a field with their type. */
export interface HostAnswers {
  readonly core: CoreAnswer;
}

export type HostAnswer = HostAnswers[keyof HostAnswers];

type CoreAnswer =
  | { readonly kind: 'command'; readonly state: HostCommandState }
  /** The newest entry that the node has applied. */
  | { readonly kind: 'applied'; readonly index: number }
  /** The change of power has begun. */
  | { readonly kind: 'power' }
  | { readonly kind: 'watchdog-trial'; readonly state: TrialState }
  | ({ readonly kind: 'journal' } & JournalPage)
  | { readonly kind: 'lacks'; readonly lacks: readonly Lack[] }
  | { readonly kind: 'check-up'; readonly checkUp: HostCheckUp }
  /** `next`: how to ask for the rest; undefined where this is all. */
  | { readonly kind: 'report'; readonly text: string; readonly next: string | undefined };

/** Each becomes a file of the node in the archive. */
export const reportParts = [
  'status',
  'events',
  'configuration',
  'decisions',
  'journal',
  'host',
  'network',
  'versions',
] as const;

export type ReportPart = (typeof reportParts)[number];

export interface JournalQuery {
  /** Only entries from then on, oldest first (ms since 1970); undefined, as `after` is: the newest ones. */
  readonly sinceMs: number | undefined;
  /** The answer has only entries behind that place, as a page before it gave it. */
  readonly after: string | undefined;
  /** The answer has entries as urgent as this number of syslog, or more: 0 to 7. */
  readonly priority: number;
  /** The answer has only what is about a resource, group or clone. */
  readonly resource: ResourceId | undefined;
  readonly limit: number;
  /** How long the request waits for a first entry if there is none. */
  readonly waitMs: number;
}

export interface JournalLine {
  readonly atMs: number;
  /** The priority as syslog numbers it: 3 is an error, 4 a warning, 6 ordinary. */
  readonly priority: number;
  /** The program that said it, such as `holdfast` or `nginx`. */
  readonly source: string;
  readonly text: string;
}

export interface JournalPage {
  readonly lines: readonly JournalLine[];
  /** What to ask for next, as `after`. */
  readonly cursor: string;
  /** The end of the data had been reached. */
  readonly isEnd: boolean;
}

/** How far the wall clock of another node is ahead of the asked one's, and how uncertain that is. */
export interface ClockDifference {
  readonly aheadMs: number;
  readonly uncertainMs: number;
}

export interface HostResponse {
  readonly kind: 'host';
  readonly node: NodeId;
  readonly answer: HostAnswer;
  /** Undefined: the asked node itself has answered. */
  readonly clock: ClockDifference | undefined;
}

/** Bounds of one page of a journal. */
export const JOURNAL_LINES_MAX = 2000;
export const JOURNAL_WAIT_MAX_MS = 20_000;
