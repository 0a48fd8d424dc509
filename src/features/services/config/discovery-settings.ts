import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';

/** Settings of service discovery: `discovery:` in the file. Without that section no node answers questions about services. */
export const discoverySettings = {
  listen: {
    type: 'list',
    default: [],
    means:
      'where clients on other machines ask: IP addresses, networks such as `192.0.2.0/24`, or devices such as `eth1`. Each node uses those that it has. It opens everything that `listen-for` can open, except the keys. Programs on the node itself always ask `127.0.0.1`',
  },
  listenFor: {
    key: 'listen-for',
    since: 11,
    map: {
      dns: { type: 'list', default: [], means: 'where other machines ask by DNS' },
      services: {
        type: 'list',
        default: [],
        means: 'where they read services and nodes by HTTP, also for Prometheus',
      },
      keys: { type: 'list', default: [], means: 'where they read all keys and sessions' },
      page: { type: 'list', default: [], means: 'where they see the status page' },
    },
    means: 'like `listen`, but each list opens only one part for clients without a token',
  },
  httpPort: {
    key: 'http-port',
    integer: [1, 65_535],
    default: 8500,
    means: "TCP port for the clients of Consul's HTTP API, for Prometheus and for browsers",
  },
  dnsPort: {
    key: 'dns-port',
    integer: [1, 65_535],
    default: 8600,
    means: 'UDP and TCP port for DNS',
  },
  domain: {
    type: 'text',
    default: 'consul',
    means: 'domain of the names in DNS, such as `web.service.consul`',
  },
  tokens: {
    type: 'text',
    otherwise: 'other machines can only read',
    means:
      'path of a file on each node with a line `TOKEN ROLE` for each token. A client that sends the token as `X-Consul-Token` has that [role](../guides/roles.md)',
  },
  tls: {
    since: SAFE_DEFAULTS_LEVEL as number,
    map: {
      port: { integer: [1, 65_535], default: 8501, means: 'TCP port for HTTPS' },
      certificate: {
        type: 'text',
        means: 'path of the certificate (PEM) that clients see, on each node',
      },
      key: { type: 'text', means: 'path of its private key' },
    },
    means: 'a second port for the same HTTP API, with TLS. Other machines send their tokens there',
  },
  localWrites: {
    key: 'local-writes',
    type: 'flag',
    default: false,
    omitted: true,
    since: SAFE_DEFAULTS_LEVEL as number,
    means:
      '`true`: every user of a node may register services and change keys without a token or password, not only root and those with the role `register`',
  },
  clearTextPasswords: {
    key: 'clear-text-passwords',
    type: 'flag',
    default: false,
    omitted: true,
    since: SAFE_DEFAULTS_LEVEL as number,
    means: '`true`: other machines may send tokens, and the passwords of `etcd.users`, without TLS',
  },
  page: {
    type: 'flag',
    default: true,
    means: 'whether browsers get a page with the status of the cluster',
  },
  etcd: {
    since: 12,
    map: {
      port: { integer: [1, 65_535], default: 2379, means: 'TCP port for clients of etcd' },
      listen: {
        type: 'list',
        default: [],
        means:
          'where other machines reach this port: IP addresses, networks or devices. `listen` of `discovery:` does not open it',
      },
      remoteWrites: {
        key: 'remote-writes',
        type: 'flag',
        default: false,
        means: '`true`: other machines may also change keys without a password or a certificate',
      },
      users: {
        type: 'text',
        otherwise: 'clients need no password',
        means:
          'path of a file on each node with a line `NAME:PASSWORD` for each user. Every client must log in, and may then read and change all keys',
      },
      tls: {
        map: {
          certificate: {
            type: 'text',
            means: 'path of the certificate (PEM) that clients see, on each node',
          },
          key: { type: 'text', means: 'path of its private key' },
          authority: {
            type: 'text',
            otherwise: 'clients need no certificate',
            means:
              'path of the certificates of the authorities that sign clients. Every client needs such a certificate, and may then read and change all keys',
          },
        },
        means: 'the port speaks only TLS',
      },
      advertise: {
        type: 'list',
        default: [],
        means:
          'URLs of the nodes for the list of members, such as `https://alpha.example.org:2379`. Without it the list has their addresses in the cluster',
      },
    },
    means: 'a port with the [JSON interface of etcd 3](../applications/etcd.md), for Patroni',
  },
} as const;
