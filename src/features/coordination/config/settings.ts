import { CLIENT_PORT_LEVEL, SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';

/** Settings of the coordination service: `coordination:` in the file. Without that section there is no service. */
export const coordinationSettings = {
  listen: {
    type: 'list',
    default: [],
    means:
      'where clients connect: IP addresses, networks such as `192.0.2.0/24`, or devices such as `eth1`. Each node uses those that it has. Programs on the node itself always reach the service at `127.0.0.1`',
  },
  port: { integer: [1, 65_535], default: 2181, means: 'TCP port for clients' },
  tls: {
    map: {
      port: { integer: [1, 65_535], default: 2281, means: 'TCP port for clients that use TLS' },
      certificate: {
        type: 'text',
        otherwise: 'the certificate of the node, which has no host name',
        means: 'path of the certificate (PEM) that clients see, on each node',
      },
      key: { type: 'text', means: 'path of its private key' },
      authority: {
        type: 'text',
        otherwise: 'the authority of the cluster',
        means:
          'path of the certificates of the authorities that sign clients. A client with such a certificate has the identity `x509`',
      },
    },
    means: 'a second port for clients, with TLS',
  },
  remoteWrites: {
    key: 'remote-writes',
    type: 'flag',
    default: false,
    omitted: true,
    since: SAFE_DEFAULTS_LEVEL as number,
    means:
      '`true`: other machines may change the tree without a certificate or a user of `sasl-users`, as far as ACLs allow it',
  },
  localWrites: {
    key: 'local-writes',
    type: 'flag',
    default: false,
    omitted: true,
    since: SAFE_DEFAULTS_LEVEL as number,
    means:
      '`true`: every user of a node may change the tree and use `holdfast lock`, not only root and those with the role `register`',
  },
  clearTextPasswords: {
    key: 'clear-text-passwords',
    type: 'flag',
    default: false,
    omitted: true,
    since: SAFE_DEFAULTS_LEVEL as number,
    means: '`true`: other machines may send passwords of the scheme `digest` without TLS',
  },
  watchPorts: {
    key: 'watch-ports',
    type: 'flag',
    default: true,
    omitted: true,
    since: CLIENT_PORT_LEVEL as number,
    means:
      "`false`: the servers do not [test each other's port for clients](../concepts/watched-ports.md#the-coordination-service), because a firewall admits only the clients",
  },
  adminPort: {
    key: 'admin-port',
    integer: [1, 65_535],
    otherwise: 'none',
    means: 'TCP port for the HTTP commands of ZooKeeper, which some monitoring tools read (8080)',
  },
  peerPort: {
    key: 'peer-port',
    integer: [1, 65_535],
    default: 2888,
    means: 'TCP port between the nodes that run the service, with TLS',
  },
  nodes: {
    type: 'list',
    minLength: 1,
    otherwise: 'the voters of the cluster',
    means: 'nodes that run the service. Three or five are best: a majority of them must run',
  },
  sessionMinMs: {
    key: 'session.min',
    duration: ['500ms', '10min'],
    default: '4s',
    means: 'shortest session timeout; a client that asks for less gets this one',
  },
  sessionMaxMs: {
    key: 'session.max',
    duration: ['1s', '1d'],
    default: '40s',
    means: 'longest session timeout',
  },
  connectionTimeoutMs: {
    key: 'connection-timeout',
    duration: ['500ms', '10min'],
    otherwise: 'the timeout of its session',
    means:
      'longest timeout in the answer to a new connection. The client leaves a server that is silent for two thirds of it, and has the rest of its session timeout to find another one',
  },
  readOnly: {
    key: 'read-only',
    type: 'flag',
    default: false,
    since: 7,
    means:
      'without a majority, clients that accept it (`readOnly`, `read_only`) can still read on each node, possibly old data',
  },
  connections: {
    integer: [1, 1_000_000],
    default: 20_000,
    means:
      'connections of clients to one node; further ones are refused. A tenth of them is kept for the node itself and the other servers',
  },
  connectionsPerAddress: {
    key: 'connections-per-address',
    integer: [1, 1_000_000],
    otherwise: 'half of `connections`, at most 2000',
    since: 11,
    means: 'connections from one other machine to one node, `maxClientCnxns` in ZooKeeper',
  },
  sessions: {
    integer: [1, 10_000_000],
    default: 100_000,
    means: 'sessions in the whole service; further ones are refused',
  },
  memoryMb: {
    key: 'memory',
    integer: [16, 2048],
    default: 512,
    means:
      'MiB of data; the process needs about twice as much memory. When it is full, clients can read and delete, and cannot add data',
  },
  requestKb: {
    key: 'request-size',
    integer: [64, 65_536],
    default: 1024,
    means: 'KiB of the largest request, `jute.maxbuffer` in ZooKeeper. Clients have the same limit',
  },
  superUser: {
    key: 'super-user',
    type: 'text',
    means:
      'path of a file with `NAME:PASSWORD` on each node. A client that authenticates with it may read and change everything',
  },
  saslUsers: {
    key: 'sasl-users',
    type: 'text',
    otherwise: 'SASL is refused',
    since: 7,
    means:
      'path of a file on each node with a line `NAME:PASSWORD` for each user. Clients authenticate as these by SASL (DIGEST-MD5), and have the identity `sasl`',
  },
  directory: {
    type: 'text',
    otherwise: '`/var/lib/holdfast-coordination`',
    means: 'directory of the data on each node, best on a disk of its own',
  },
} as const;
