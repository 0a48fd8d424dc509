/** The options of a cluster: `options:` in the file, and what `holdfast set` changes. */
export const clusterSettings = {
  profile: {
    choice: ['default', 'fast', 'fastest'],
    newer: ['fastest'],
    wordsSince: 16,
    default: 'default',
    means:
      'preset of the times; `fast` means `detect.min: 150ms` and `self-stop: 150ms`; [`fastest`](../reference/special-cases-two-nodes.md#the-fastest-pair), for a stateless pair, has `detect.min: 40ms`. Times that are written beside it take precedence',
  },
  detectMinMs: {
    key: 'detect.min',
    duration: ['40ms', '1min'],
    default: '500ms',
    means:
      'a silent node is lost after this time at the earliest (40ms to 60s; below 100ms only for [the fastest pair](../reference/special-cases-two-nodes.md#the-fastest-pair))',
  },
  detectMaxMs: {
    key: 'detect.max',
    duration: ['100ms', '1min'],
    default: '5s',
    means:
      'and at the latest, on a bad link (100ms to 60s). In between, the measured jitter decides',
  },
  selfStopMs: {
    key: 'self-stop',
    duration: ['100ms', '1min'],
    default: '500ms',
    means:
      'after a lost lease, a node pauses or stops all exclusive resources within this time (100ms to 60s). A longer time counts for a node from its next join, such as after a reboot',
  },
  agentGraceMs: {
    key: 'agent-grace',
    duration: ['500ms', '5min'],
    default: '5s',
    means:
      'how long a node stays a member while its agent restarts, or while work waits for it and it is behind (500ms to 5min)',
  },
  takeover: {
    choice: ['lease', 'fencing'],
    default: 'lease',
    otherwise: '`fencing` with `two-node`, else `lease`',
    means:
      'condition for a takeover: the end of the lease, or with `fencing` also the proof of a [fence device](../guides/fencing.md) that the node is off',
  },
  onLeaseLost: {
    key: 'on-lease-lost',
    choice: ['pause', 'stop', 'demote', 'keep'],
    newer: ['pause'],
    wordsSince: 18,
    default: 'stop',
    otherwise: '`keep` with `two-node`, else `pause`',
    means:
      'effect of a lost lease on resources: [`pause`](../concepts/hiccups.md#the-pause), `stop`, `demote` (promoted copies are demoted, their replicas continue) or `keep`, which needs `takeover: fencing` ([more](../reference/special-cases-fencing.md#what-a-lost-lease-does))',
  },
  pauseMaxMs: {
    key: 'pause-max',
    duration: ['1s', '1d'],
    otherwise: '`2min`',
    since: 18,
    means:
      'a node without a lease kills its [paused](../concepts/hiccups.md#the-pause) resources after this time',
  },
  twoNode: {
    key: 'two-node',
    type: 'flag',
    default: false,
    otherwise: '`true` if each of two nodes has a fence device, else `false`',
    means:
      'for a cluster of [two nodes](../guides/two-nodes.md#fence-devices): both vote, and one continues alone when a fence device confirms that the other is off. Clusters that had their devices before they were upgraded from 0.1.0 keep the former defaults (`false`, `lease`, `stop`) until the file has this key',
  },
  twoNodeDelayMs: {
    key: 'two-node-delay',
    duration: ['1s', '2min'],
    default: '5s',
    means: 'head start in fencing for the node that runs more resources (1s to 2min)',
  },
  acceptOutage: {
    key: 'accept-outage',
    type: 'flag',
    default: false,
    omitted: true,
    since: 6,
    means:
      '`true`: hide the warning that one failed node stops all services ([more](../guides/two-nodes.md#accept-the-risk))',
  },
  lossLimit: {
    key: 'loss-limit',
    integer: [0, 10],
    default: 3,
    means:
      'a node that is lost this often within an hour gets no resources except replicas for a while; `0`: no limit',
  },
  reach: {
    type: 'text',
    since: 6,
    means:
      'IP addresses that a node must reach, such as the gateway: `192.0.2.1` is pinged, `192.0.2.7:443` must accept TCP connections. If none of them answers a node, [floating addresses move](../concepts/placement.md#lost-connections) to one that reaches them',
  },
  wakeClients: {
    key: 'wake-clients',
    type: 'flag',
    default: true,
    omitted: true,
    since: 14,
    means:
      '`false`: after a takeover, [clients that wait](../guides/waiting-clients.md) on a connection to the former holder of a floating address are not woken',
  },
  watchPorts: {
    key: 'watch-ports',
    type: 'flag',
    default: true,
    omitted: true,
    since: 14,
    means:
      '`false`: the cluster does not [watch the ports](../concepts/watched-ports.md) of resources without `health`',
  },
  disks: {
    type: 'text',
    since: 8,
    means:
      'directories with commas between them, such as `/srv, /var/lib/postgresql`: their file systems count for the attribute [`load-disk`](#conditions), beside that of `/var/lib/holdfast`. A node ignores those that it does not have',
  },
  httpNames: {
    key: 'http-names',
    type: 'text',
    maxLength: 10_000,
    otherwise: 'addresses and the names of the nodes',
    since: 11,
    means:
      'further host names under which clients ask the HTTP ports of the nodes, with commas between them: `status.example.org, *.dc1.example.org` ([more](../applications/services.md#web-pages))',
  },
  legacyHttp: {
    key: 'legacy-http',
    type: 'flag',
    otherwise:
      'what the release before the upgrade accepted, except unknown host names; `false` in a new cluster',
    since: 13,
    means:
      '`true`: the HTTP ports answer reads under every host name, and other requests [as 0.1.0 did](../applications/services.md#clients-of-010)',
  },
  leaderSite: {
    key: 'leader-site',
    type: 'text',
    maxLength: 200,
    otherwise: 'where a majority of the voters is nearest',
    since: 12,
    means:
      'the site of the leader, while a voter there works ([more](../guides/sites.md#the-leader))',
  },
  withoutQuorum: {
    key: 'without-quorum',
    noEffect:
      'a node without a quorum loses its lease, and `on-lease-lost` and `overlap` decide about its resources',
    choice: ['stop', 'freeze', 'ignore', 'demote', 'fence'],
    default: 'stop',
    means:
      'what a partition without quorum does with its resources: `stop`, `freeze`, `demote`, `fence` or `ignore`',
  },
  stickiness: {
    integer: [0, 1_000_000],
    default: 1,
    means: 'score for staying on a node; 1 means no failback after a repair',
  },
  placement: {
    choice: ['default', 'minimal', 'utilization', 'balanced'],
    default: 'default',
    otherwise: '`utilization` if a resource or task `uses` something, else `default`',
    means:
      '`default`: the same number of resources on each node; `utilization`, `balanced` and `minimal` respect [capacity](#capacity)',
  },
  maintenance: {
    type: 'flag',
    default: false,
    means: 'the cluster monitors its resources, and changes nothing',
  },
  maintenanceReason: {
    key: 'maintenance-reason',
    type: 'text',
    maxLength: 200,
    means: 'the reason, which `status` shows',
  },
  maintenanceUntilMs: {
    key: 'maintenance-until',
    type: 'time',
    means:
      'the planned end, such as `2026-11-20T14:00:00Z`: `status` shows it, and warns when it has passed. The maintenance does not end automatically',
  },
  symmetric: {
    type: 'flag',
    default: true,
    means: '`false`: a resource runs only where a rule prefers it',
  },
  probes: {
    type: 'flag',
    default: true,
    means: '`false`: resources are started without a check whether they already run somewhere',
  },
  health: {
    default: {},
    means: 'effect of node attributes with names such as `#health-disk`',
    map: {
      strategy: {
        choice: ['none', 'migrate-on-red', 'only-green', 'progressive', 'custom'],
        default: 'none',
        means:
          'effect of node attributes named `#health…` with the values `red`, `yellow` and `green`: `none`, `migrate-on-red`, `only-green`, `progressive` or `custom`',
      },
      base: {
        integer: [-1_000_000, 1_000_000],
        default: 0,
        means: 'with `progressive`: score that each node has at first',
      },
      red: {
        integer: [-1_000_000, 1_000_000],
        default: -1_000_000,
        means: 'score for `red`, with `progressive` and `custom`',
      },
      yellow: {
        integer: [-1_000_000, 1_000_000],
        default: 0,
        means: 'score for `yellow`',
      },
      green: {
        integer: [-1_000_000, 1_000_000],
        default: 0,
        means: 'score for `green`',
      },
    },
  },
  shutdownLockMs: {
    key: 'shutdown-lock',
    duration: ['1s', '366d'],
    words: ['off', 'forever'],
    wordsSince: 5,
    default: 'off',
    means:
      'how long a resource that runs once waits for its node after a clean shutdown (`holdfast leave`): a duration, or `forever`; `holdfast resource cleanup NAME` ends the wait',
  },
  startFailure: {
    key: 'start-failure',
    choice: ['restart', 'ban'],
    default: 'restart',
    means: 'a failed start counts like any failure; `ban`: it bans the node immediately',
  },
  operationsAtOnce: {
    key: 'operations-at-once',
    integer: [1, 1000],
    otherwise: '4 per processor, at least 8',
    means:
      'number of agent operations that begin simultaneously on a node. An operation that takes longer than 2 s no longer counts; stops, demotions and floating addresses never wait',
  },
  migrationsMax: {
    key: 'migrations-at-once',
    integer: [1, 1000],
    otherwise: '2',
    since: 12,
    means:
      'number of [live migrations](../../examples/virtual-machine/README.md) in which a node takes part simultaneously, as source or target. The others wait, and keep running',
  },
  stopAll: { key: 'stop-all', type: 'flag', default: false, means: 'no resource runs' },
  stopRemoved: {
    key: 'stop-removed',
    type: 'flag',
    default: true,
    means: '`false`: resources that are removed from the configuration continue to run',
  },
  fenceUnseen: {
    key: 'fence-unseen',
    noEffect: 'only a node that has joined and is then lost is fenced automatically',
    type: 'flag',
    default: true,
    means: '`false`: nodes that were never seen count as down',
  },
  fenceTogether: {
    key: 'fence-together',
    noEffect: 'the fencing of one node does not wait for that of another',
    type: 'flag',
    default: true,
    means: '`false`: nodes are fenced one after the other',
  },
  fenceByWatchdog: {
    key: 'fence-by-watchdog',
    noEffect: '`takeover` and the watchdog of each host decide when a lost node counts as down',
    type: 'flag',
    default: false,
    means: 'every node has a watchdog that counts as a fence device',
  },
} as const;
