/** The long form of `update:`. */
export const updateSettings = {
  copiesMax: {
    key: 'at-once',
    integer: [1, 10_000],
    words: ['all'],
    default: 1,
    means:
      'copies that restart at the same time. `all`: all together, without any of the other settings. `update: VALUE` is short for it ([more](../guides/rolling-updates.md))',
  },
  drainMs: {
    key: 'drain',
    duration: ['0s', '1h'],
    default: '1s',
    means: 'time for the open requests of a copy, after it has left the list of its service',
  },
  timeoutMs: {
    key: 'timeout',
    duration: ['1s', '1d'],
    otherwise: '[20s to 5min](../guides/rolling-updates.md#when-a-copy-is-healthy)',
    means: 'time after its start in which a copy must pass `health` and `fit`',
  },
  settleMs: {
    key: 'settle',
    duration: ['0s', '1d'],
    default: '5s',
    means: 'a copy must stay healthy for this time, with clients, before the next one begins',
  },
  onFail: {
    key: 'on-fail',
    choice: ['back', 'stop'],
    otherwise: '`back` for plain clones and warm standbys, otherwise `stop`',
    means:
      'if a changed copy fails: `back` (the changed copies get their former definition) or `stop` (all stay as they are)',
  },
  onSecret: {
    key: 'on-secret',
    choice: ['restart', 'ignore'],
    otherwise: '`restart` for copies, otherwise `ignore`',
    means: 'if a secret in its parameters gets a new value: `restart` or `ignore`',
  },
} as const;
