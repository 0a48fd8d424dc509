/** Settings for fencing as a whole. */
export const fencingSettings = {
  action: {
    choice: ['reboot', 'off'],
    default: 'reboot',
    means: 'a lost node is switched off, and on again when that is confirmed. `off`: it stays off',
  },
  attempts: {
    integer: [1, 100],
    default: 3,
    means: 'rounds through all levels before the next pause',
  },
  retryAfterMs: {
    key: 'retry-after',
    duration: ['10s', '30d'],
    default: '5min',
    means: 'pause after all devices have failed',
  },
  stormLimit: {
    key: 'storm-limit',
    integer: [1, 1000],
    otherwise: 'a minority of the nodes',
    means:
      'most nodes that the cluster fences within a minute, without those that have come back. A failed switch must not shut down everything',
  },
} as const;

/** Settings of a fence device, beside its agent and its nodes. */
export const fenceDeviceSettings = {
  disks: {
    key: 'disk',
    type: 'list',
    minLength: 1,
    since: 12,
    means: 'in place of `agent`: one to three shared disks, which fence a node with its watchdog',
  },
  parameters: { key: 'with', type: 'texts', default: {}, means: 'parameters of the program' },
  secrets: {
    type: 'files',
    default: {},
    means:
      'parameter: the name of a secret (`holdfast secret set`), or a file with its value on each node',
  },
  runners: {
    key: 'run-on',
    type: 'list',
    minLength: 1,
    otherwise: 'all',
    means: 'nodes that may run it; never the one that is fenced',
  },
  unfences: {
    key: 'unfence',
    type: 'flag',
    default: false,
    omitted: true,
    means: 'the device cuts off storage: each node unfences itself when it joins',
  },
  timeoutMs: {
    key: 'timeout',
    duration: ['1s', '10min'],
    otherwise: '60s; 20s if another device follows',
    means: 'time to switch a node off and confirm it',
  },
  checkEveryMs: {
    key: 'check',
    duration: ['10s', '30d'],
    default: '1h',
    means: 'interval between two tests by each node; `off`: never',
  },
} as const;
