/** Requests that read the state of the cluster and its history. */
export const statusRequests = {
  status: {
    route: 'GET /v1/status',
    role: 'view',
    answer: 'status',
    means: '`status`; without secrets for `view`',
  },
  screen: {
    route: 'GET /v1/status/screen',
    role: 'view',
    args: {
      width: {
        whole: [40, 10_000],
        optional: true,
        means: 'in columns; without it, lines are not wrapped',
      },
      colour: { type: 'switch', default: false },
    },
    answer: 'screen',
    means: 'the text that `holdfast status` prints',
  },
  /** Why a resource, group or clone runs where it runs, or why it does not run. */
  why: {
    route: 'GET /v1/resources/{resource}/why',
    role: 'view',
    args: { resource: { type: 'resource' } },
    answer: 'why',
    means:
      '`explanation` (`sentence`, `state`, `reason`, `causes`, `command`); `placements`: each instance with its `candidates`; `patience`: the waits for its `node`, `health` and `connection`, each with `ms`, `resource` and `why`; `leaseClasses`: for each running primitive its `resource`, `kind` and `reason`',
  },
  /** Events with a number above `after`, oldest first. */
  events: {
    route: 'GET /v1/events',
    role: 'view',
    args: {
      after: { type: 'number', default: 0, means: 'number of an event' },
      limit: { whole: [1, 10_000], default: 100 },
      wait: { whole: [0, 60_000], default: 0, means: 'how long to wait for the next event' },
    },
    request: ({ after, limit }: Omit<EventsQuestion, 'kind'>): EventsQuestion => ({
      kind: 'events',
      after,
      limit,
    }),
    watch: 'events',
    answer: 'events',
    means:
      '`events`, `last`; `unreported`: those of this node that wait for a quorum; `earlier`: the last older ones of each instance and node, if `after` is 0 and `limit` leaves room',
  },
  links: {
    route: 'GET /v1/links',
    role: 'view',
    request: (): LinksQuestion => ({ kind: 'links', of: 'all' }),
    answer: 'links',
    means:
      '`nodes`, each with its `links` (`peer`, `link`, `up`, `forMs`, `rttMs`, `lossPercent`), or with `silent`: why it did not answer',
  },
  /** The newest changes and refusals. */
  audit: {
    route: 'GET /v1/audit',
    role: 'view',
    args: { limit: { whole: [1, 10_000], default: 100 } },
    answer: 'audit',
    means: '`records` of all nodes, oldest first; `silent`: nodes that did not answer',
  },
  state: {
    route: 'GET /v1/state',
    role: 'view',
    answer: 'state',
    means:
      '`state`: the replicated state without keys and tokens, for [simulations](../guides/simulation.md)',
  },
  decisions: {
    route: 'GET /v1/decisions',
    role: 'view',
    args: {
      here: {
        type: 'switch',
        default: false,
        means: 'those of the asked node instead of the leader',
      },
    },
    answer: 'decisions',
    means: '`node`, and its `decisions` with number, time and first actions',
  },
  /** Kept by the asked node, else by the leader. */
  decision: {
    route: 'GET /v1/decisions/{decision}',
    role: 'operate',
    args: { decision: { type: 'number' } },
    answer: 'decision',
    means:
      '`packed`: the decision with its input as JSON, compressed with gzip, in base64. It contains parameters that may be secret',
  },
} as const;

interface EventsQuestion {
  readonly kind: 'events';
  readonly after: number;
  readonly limit: number;
}

/** The paths of all nodes, each as that node sees them; or only those of the asked one. */
interface LinksQuestion {
  readonly kind: 'links';
  readonly of: 'all' | 'this-node';
}
