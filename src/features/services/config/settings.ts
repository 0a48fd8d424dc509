import { CHECK_LINE_LEVEL } from '../../../model/levels.ts';
import { healthSettings, listCheckSettings } from '../../../model/settings/health.ts';

const since = CHECK_LINE_LEVEL;

/** Settings of a service that clients find: `services:` in the file. */
export const serviceSettings = {
  of: {
    type: 'text',
    means:
      'the resource, group or clone behind it. `promoted postgres`: only the promoted copies of that clone',
  },
  at: {
    type: 'list',
    minLength: 1,
    maxLength: 256,
    means:
      'instead of `of`: addresses outside the cluster, such as `192.0.2.31:389`, which nodes check',
  },
  open: {
    type: 'flag',
    since: 11,
    otherwise: 'only if programs had joined it before',
    means: 'whether programs on the nodes may register instances beside those in `at`',
  },
  port: {
    integer: [1, 65_535],
    means: 'port at which the service answers. Only a name with a port can be looked up with it',
  },
  tags: {
    type: 'list',
    default: [],
    maxLength: 32,
    means: 'words by which clients choose among the instances',
  },
  meta: {
    type: 'texts',
    default: {},
    means: 'metadata for clients, such as `{ version: "2" }`',
  },
  weight: {
    integer: [1, 65_535],
    default: 1,
    means: 'share of the clients for each instance, compared with the others',
  },
  elsewhere: {
    choice: ['nearest'],
    since: 12,
    otherwise: 'clients get no instance',
    means:
      '`nearest`: while no instance is left here, clients get those of the nearest [other site](../applications/across-sites.md) that has one',
  },
  leaveFirstMs: {
    key: 'leave-first',
    duration: ['0ms', '1min'],
    default: '200ms',
    means:
      'before a planned stop, an instance leaves the list, and is stopped after this time: clients have gone elsewhere by then',
  },
  check: {
    short: 'check',
    map: {
      check: listCheckSettings.check as typeof listCheckSettings.check,
      tcp: {
        type: 'flag',
        default: true,
        means:
          'the address must accept a TCP connection. `false` without `http`: it is not checked, and always listed',
      },
      http: {
        type: 'text',
        means:
          'path such as `/health`, which must answer an HTTP request with a status of 200 to 299',
      },
      everyMs: {
        key: 'every',
        duration: ['500ms', '1h'],
        default: '5s',
        means: 'time between two checks',
      },
      timeoutMs: {
        key: 'timeout',
        duration: ['100ms', '1min'],
        default: '2s',
        means: 'a check that takes longer has failed',
      },
      fall: listCheckSettings.fall as typeof listCheckSettings.fall,
      rise: listCheckSettings.rise as typeof listCheckSettings.rise,
      status: { ...healthSettings.status, since } as typeof healthSettings.status,
      text: { ...healthSettings.text, since } as typeof healthSettings.text,
      host: { ...healthSettings.host, since } as typeof healthSettings.host,
      ca: { ...healthSettings.ca, since } as typeof healthSettings.ca,
      verify: { ...healthSettings.verify, since } as typeof healthSettings.verify,
      from: {
        integer: [1, 7],
        default: 2,
        means: 'number of nodes that check it. They must agree before the list changes',
      },
    },
    means: 'how nodes check the addresses in `at`',
  },
} as const;

/** Settings of a check of addresses outside the cluster. */
export const addressCheckSettings: typeof serviceSettings.check.map = serviceSettings.check.map;
