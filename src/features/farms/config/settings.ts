import { CHECK_KEYS_LEVEL, FARM_PORT_LEVEL } from '../../../model/levels.ts';
import { listCheckSettings } from '../../../model/settings/health.ts';

/** Settings of a load balancer farm: `farms:` in the file. */
export const farmSettings = {
  on: {
    type: 'list',
    required: true,
    minLength: 1,
    maxLength: 32,
    means: 'nodes with a balancer. Each has one of the addresses, and the others take it over',
  },
  listen: {
    type: 'list',
    required: true,
    minLength: 1,
    maxLength: 64,
    means:
      'floating addresses for clients, each with its port: `192.0.2.101/24:80`, `[2001:db8::101]/64:80`',
  },
  ownAddresses: {
    key: 'own-addresses',
    type: 'flag',
    default: true,
    omitted: true,
    since: 16,
    means:
      '`false`: the farm only listens, and [other resources set its addresses](../applications/farms.md#several-farms-on-one-address)',
  },
  to: {
    type: 'list',
    required: true,
    minLength: 1,
    maxLength: 1000,
    means:
      'the back ends: a service, a list of addresses such as `192.0.2.11:8080`, or both in one list. A service may come later',
  },
  mode: {
    choice: ['http', 'tcp', 'udp'],
    default: 'http',
    means:
      '`http`: each request goes to the best back end. `tcp`: each connection does, whatever it contains. `udp`: the datagrams from each address and port of a client do',
  },
  alsoTcp: {
    key: 'also-tcp',
    type: 'flag',
    default: false,
    omitted: true,
    since: 12,
    means:
      'for `mode: udp`. `true`: connections to the same ports are passed on too, as DNS needs it',
  },
  algorithm: {
    choice: ['leastconn', 'roundrobin', 'random', 'first', 'hash'],
    default: 'leastconn',
    means:
      'how a back end is chosen: the one with the fewest connections, in turn, by chance, the first one that is not full, or always the same one for the address of a client. With `mode: udp`, `leastconn` means in turn',
  },
  sticky: {
    choice: ['cookie', 'address'],
    otherwise: 'off',
    means:
      'a client stays with its back end, also when another balancer takes over. `cookie`: for browsers. `address`: by its IP address, also with `mode: tcp`',
  },
  stickyMs: {
    key: 'sticky-for',
    duration: ['1s', '7d'],
    default: '30min',
    omitted: true,
    since: 16,
    means: 'for `sticky: address`: how long a client is remembered after its last new connection',
  },
  stickyPort: {
    key: 'sticky-port',
    integer: [1, 65_535],
    default: 7410,
    omitted: true,
    since: 16,
    means:
      'for `sticky: address`: TCP port on the first link of the nodes at which the balancers share their clients',
  },
  check: {
    short: 'check',
    map: {
      check: listCheckSettings.check as typeof listCheckSettings.check,
      http: {
        type: 'text',
        otherwise: 'a TCP connection is enough',
        means:
          'path such as `/health`, which must answer an HTTP request with a status of 200 to 399',
      },
      https: {
        type: 'text',
        since: 16,
        means: 'the same with TLS. Without `ca` each certificate is accepted',
      },
      status: {
        type: 'word',
        otherwise: '200-399',
        since: 16,
        means: 'the statuses that count as success: `200`, `"200-299, 401"`',
      },
      host: {
        type: 'text',
        means: 'host name in that request and for TLS, for back ends that need one',
      },
      ca: {
        type: 'text',
        since: CHECK_KEYS_LEVEL as number,
        means:
          'file on each balancer with the CA that has signed the certificates of the back ends, which must be valid for `host`',
      },
      port: {
        integer: [1, 65_535],
        otherwise: 'that of the back end',
        since: 12,
        means: 'TCP port at which the back ends are checked',
      },
      dns: {
        type: 'text',
        since: 12,
        means:
          'for `mode: udp`: a domain such as `example.org`, for which they must answer a question without SERVFAIL or REFUSED',
      },
      smtp: {
        type: 'text',
        since: 16,
        means: 'for mail servers: the host name in a `HELO` that they must accept',
      },
      timeoutMs: {
        key: 'timeout',
        duration: ['10ms', '10min'],
        otherwise: '`every`; `timeout.connect` for `mode: udp`',
        since: 16,
        means: 'time for the answer to a check',
      },
      everyMs: {
        key: 'every',
        duration: ['100ms', '10min'],
        default: '1s',
        means:
          'time between two checks of a back end. A failed connection of a client counts as well',
      },
      fall: listCheckSettings.fall as typeof listCheckSettings.fall,
      rise: listCheckSettings.rise as typeof listCheckSettings.rise,
    },
    default: {},
    means: 'how the balancers check the back ends',
  },
  shares: {
    key: 'weights',
    type: 'amounts',
    default: {},
    means:
      'share of the clients for single addresses of `to`, compared with the others, which have 1: `{ "192.0.2.11:8080": 3 }`',
  },
  drained: {
    type: 'list',
    default: [],
    means:
      'addresses of back ends that get no new clients. Sticky clients and open connections stay (`holdfast farm drain`)',
  },
  drainMs: {
    key: 'drain',
    duration: ['0ms', '1d'],
    default: '30s',
    means:
      'time that open connections have when a back end leaves the farm, and in a [planned move](../guides/planned-moves.md) of its addresses',
  },
  fallback: {
    type: 'list',
    default: [],
    maxLength: 16,
    means: 'addresses of servers that get the clients while no back end works',
  },
  page: {
    type: 'text',
    means:
      'path of an HTML file on each node that clients see while no back end works, at most 14 KiB',
  },
  tls: {
    map: {
      certificate: {
        type: 'text',
        required: true,
        means:
          'path of a PEM file with the certificates and their private key, on each node; or a directory of such files',
      },
      port: {
        integer: [1, 65_535],
        default: 443,
        means: 'port of `listen` at which clients use TLS',
      },
      redirect: {
        type: 'flag',
        default: false,
        means: '`true`: clients of the other ports are sent to this one',
      },
    },
    means: 'encrypted connections of clients',
  },
  clientAddress: {
    key: 'client-address',
    choice: ['header', 'proxy-protocol', 'source', 'off'],
    otherwise: '`header` for `mode: http`, `off` for the others',
    means:
      'how back ends learn the address of a client: from the header `X-Forwarded-For`, or by the PROXY protocol, which they must support. `source`, for `mode: udp`: packets keep it, and answers must be routed through the balancer',
  },
  connectMs: {
    key: 'timeout.connect',
    duration: ['10ms', '1min'],
    default: '1s',
    means: 'time for a connection to a back end. After it, another one is tried',
  },
  answerMs: {
    key: 'timeout.answer',
    duration: ['100ms', '1d'],
    default: '30s',
    means: 'time for each part of an answer, and for each part of a request',
  },
  idleMs: {
    key: 'timeout.idle',
    duration: ['1s', '30d'],
    default: '1h',
    means: 'silence after which a websocket or TCP connection is closed',
  },
  connections: {
    integer: [1, 1_000_000],
    default: 20_000,
    means: 'connections of clients to one balancer; further ones wait',
  },
  overlap: {
    choice: ['allowed', 'never'],
    default: 'never',
    omitted: true,
    since: 16,
    means:
      '`allowed`: two nodes may have its addresses for a moment, so [one node of a pair](../guides/two-nodes.md#stateless-services) continues alone',
  },
  watchPorts: {
    key: 'watch-ports',
    type: 'flag',
    default: true,
    omitted: true,
    since: FARM_PORT_LEVEL as number,
    means:
      '`false`: other nodes do not [test its ports](../concepts/watched-ports.md#farms), because a firewall admits only the clients',
  },
  stopped: { type: 'flag', default: false, omitted: true, means: '`true`: it does not run' },
  managed: {
    type: 'flag',
    default: true,
    omitted: true,
    means: '`false`: the cluster monitors balancers and addresses, and never starts or stops them',
  },
  maintenance: {
    type: 'flag',
    default: false,
    omitted: true,
    means:
      'the cluster [keeps its hands off](../guides/maintenance.md), even if the node is cut off',
  },
} as const;
