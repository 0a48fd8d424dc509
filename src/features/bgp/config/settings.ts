/** Settings of a router to which nodes announce addresses: one entry of `bgp:` in the file. */
export const peerSettings = {
  at: {
    type: 'text',
    required: true,
    means: 'IP address of the router. It gets the addresses of the same family, IPv4 or IPv6',
  },
  as: { integer: [1, 4_294_967_294], required: true, means: 'AS number of the router' },
  localAs: {
    key: 'local-as',
    integer: [1, 4_294_967_294],
    required: true,
    means: 'AS number of the nodes; the same as `as` for iBGP',
  },
  nodes: {
    type: 'list',
    minLength: 1,
    otherwise: 'all',
    means: 'nodes that have a session with it, such as those of one rack',
  },
  password: {
    type: 'text',
    means: 'password of the sessions (TCP MD5), as `secret://NAME`',
  },
  bfdMs: {
    key: 'bfd',
    duration: ['20ms', '10s'],
    words: ['off'],
    default: '300ms',
    means: 'time between two BFD packets, or `off`. A session ends after three that are missing',
  },
  holdMs: {
    key: 'hold-time',
    duration: ['3s', '1h'],
    default: '9s',
    means: 'without BFD, the router keeps the routes of a dead node for this time',
  },
  multihop: {
    integer: [1, 255],
    otherwise: 'the router is in a network of the node',
    means: 'highest number of hops to the router',
  },
} as const;
