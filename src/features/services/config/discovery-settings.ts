/** Settings of service discovery: `discovery:` in the file. Without that section no node answers questions about services. */
export const discoverySettings = {
  listen: {
    type: 'list',
    default: [],
    means:
      'where clients on other machines ask: IP addresses, networks such as `192.0.2.0/24`, or devices such as `eth1`. Each node uses those that it has. It opens everything that `listen-for` can open. Programs on the node itself always ask `127.0.0.1`',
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
      'path of a file on each node with a line `TOKEN ROLE` for each token. A client that sends the token as `X-Consul-Token` has that [role](roles.md)',
  },
  page: {
    type: 'flag',
    default: true,
    means: 'whether browsers get a page with the status of the cluster',
  },
} as const;
