import { CHECK_KEYS_LEVEL, CHECK_LINE_LEVEL } from '../levels.ts';

/** The long form of `health:`. */
export const healthSettings = {
  check: {
    type: 'word',
    required: true,
    means:
      'the question: a port (`80`), a path (`/healthz`), a URL (`http://:8080/healthz`, `https://shop.example/`, `dns://example.org`), a line for `/bin/sh`, or `off`. `health: VALUE` is short for it ([more](../concepts/checks.md))',
  },
  everyMs: {
    key: 'every',
    duration: ['100ms', '1h'],
    otherwise: '500ms; HTTPS 1s; a command 2s',
    means: 'time between two checks',
  },
  timeoutMs: {
    key: 'timeout',
    duration: ['50ms', '5min'],
    otherwise: '500ms; a command 5s',
    means:
      'a later answer is a failure. If this is not written, it is still [a sign of life](../concepts/health.md#patience)',
  },
  fall: {
    integer: [1, 1000],
    default: 2,
    means: 'failures in a row after which the service counts as not answering',
  },
  rise: {
    integer: [1, 100],
    default: 1,
    omitted: true,
    since: CHECK_KEYS_LEVEL as number,
    means: 'answers in a row after which it counts as answering again. After a start one is enough',
  },
  startPeriodMs: {
    key: 'start-period',
    duration: ['0s', '1d'],
    default: '1min',
    means:
      'time after a start or a `systemctl restart` in which failures do not count, until the first answer',
  },
  status: {
    type: 'word',
    otherwise: '200-399',
    means: 'the expected HTTP status: `200`, `200-299`, or `"200, 401"`',
  },
  text: {
    type: 'word',
    means: 'the first 64 KiB of the body must contain this text',
  },
  host: {
    type: 'text',
    otherwise: 'the name in the URL',
    means: 'the name for the header `Host` and for the certificate. It is never looked up in DNS',
  },
  ca: {
    type: 'text',
    otherwise: 'the CAs of the node',
    means: 'file on each node with the CA that has signed the certificate of the service',
  },
  verify: {
    type: 'flag',
    default: true,
    omitted: true,
    means: '`false`: any certificate is accepted, also one that has expired',
  },
  connectOnly: {
    key: 'connect-only',
    type: 'flag',
    default: false,
    omitted: true,
    means: '`true`: a port passes as soon as the connection stands, also if the server hangs',
  },
} as const;

/** What the `check` of a service and that of a farm have in common. */
export const listCheckSettings = {
  check: {
    type: 'word',
    since: CHECK_LINE_LEVEL as number,
    means:
      'the question: a port, a path or a URL. `check: VALUE` is short for it ([more](../concepts/checks.md))',
  },
  fall: {
    integer: [1, 100],
    default: 2,
    means: 'failures in a row after which it gets no clients',
  },
  rise: {
    integer: [1, 100],
    default: 2,
    means: 'successes in a row after which it gets them again',
  },
} as const;
