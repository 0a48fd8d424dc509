/** Settings of an alert. One of the first four names its channel. */
export const alertSettings = {
  mail: { type: 'list', minLength: 1, means: 'mail addresses; sent by the local `sendmail`' },
  webhook: {
    type: 'text',
    means: 'address that gets JSON by POST, or the path of a file that contains the address',
  },
  script: {
    type: 'text',
    means: 'path of a program, run as root with the environment of Pacemaker alert agents',
  },
  syslog: { type: 'text', means: 'facility, such as `daemon` or `local0`' },
  to: {
    type: 'list',
    minLength: 1,
    means: 'recipients of a script, which runs once for each; hosts for syslog, as `HOST:PORT`',
  },
  timeFormat: {
    key: 'time-format',
    type: 'text',
    default: '%H:%M:%S.%06N',
    means: 'format of `CRM_alert_timestamp` for a script, as in date(1)',
  },
  on: {
    choices: ['node', 'fencing', 'resource', 'change', 'cluster', 'alert'],
    default: ['node', 'fencing', 'resource'],
    means: 'kinds of events',
  },
  nodes: {
    type: 'list',
    minLength: 1,
    otherwise: 'all',
    means: 'of the events about nodes, only those about these',
  },
  resources: {
    type: 'list',
    minLength: 1,
    otherwise: 'all',
    means:
      'of the events about resources, only those about these; a group or clone includes its members',
  },
  parameters: {
    key: 'with',
    type: 'texts',
    default: {},
    means: 'variables for a script, headers for a webhook',
  },
  secrets: {
    type: 'files',
    default: {},
    means:
      'the same from secrets (`holdfast secret set`), or from files that only root can read: `{ authorization: chat-token }`',
  },
  timeoutMs: {
    key: 'timeout',
    duration: ['1s', '10min'],
    default: '30s',
    means: 'time for one attempt',
  },
  giveUpMs: {
    key: 'give-up-after',
    duration: ['10s', '30d'],
    default: '1h',
    means: 'older events are not sent any more',
  },
} as const;
