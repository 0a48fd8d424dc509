/** Settings of a clone, beside those that it shares with other resources. */
export const cloneSettings = {
  max: {
    integer: [0, 10_000],
    otherwise: 'one for each node',
    pacemaker: 'clone-max',
    means: 'number of copies',
  },
  maxPerNode: {
    key: 'max-per-node',
    integer: [0, 1000],
    default: 1,
    pacemaker: 'clone-node-max',
    means: 'copies on one node; if there are several, they are `unique`',
  },
  min: {
    integer: [0, 10_000],
    otherwise: 'all',
    pacemaker: 'clone-min',
    means: 'copies that must run before resources that depend on the clone start',
  },
  replaceAfterMs: {
    key: 'replace-after',
    duration: ['1s', '366d'],
    otherwise: 'immediately',
    since: 9,
    means:
      'for copies with [data of their own](#copies-with-data): another node gets a new copy when one has been missing this long. Needs `max`',
  },
  interleave: {
    type: 'flag',
    default: true,
    pacemaker: 'interleave',
    means: 'a dependent copy waits only for the copy on its own node',
  },
  promotable: {
    type: 'flag',
    default: false,
    omitted: true,
    pacemaker: 'promotable',
    means: 'some of the copies are promoted',
  },
  promotedMax: {
    key: 'promoted-max',
    integer: [0, 10_000],
    default: 1,
    pacemaker: 'promoted-max',
    means: 'number of promoted copies',
  },
  promotedMaxPerNode: {
    key: 'promoted-max-per-node',
    integer: [0, 1000],
    default: 1,
    pacemaker: 'promoted-node-max',
    means: 'promoted copies on one node',
  },
  unique: {
    type: 'flag',
    otherwise: '`false`',
    pacemaker: 'globally-unique',
    means: 'copies differ, and keep their numbers when they move',
  },
  ordered: {
    type: 'flag',
    default: false,
    omitted: true,
    pacemaker: 'ordered',
    means: 'copies start one after the other',
  },
  notify: {
    type: 'flag',
    default: false,
    omitted: true,
    pacemaker: 'notify',
    means: 'agents are notified before and after each change of another copy',
  },
} as const;

/** Settings of a bundle, beside those that it shares with other resources. */
export const bundleSettings = {
  image: { type: 'text', minLength: 1, required: true, means: 'image of the containers' },
  engine: {
    choice: ['podman', 'docker'],
    default: 'podman',
    means: 'container engine: `podman` or `docker`',
  },
  replicas: {
    integer: [1, 10_000],
    default: 1,
    otherwise: '`promoted-max`, at least 1',
    means: 'number of containers',
  },
  maxPerNode: {
    key: 'max-per-node',
    integer: [1, 1000],
    default: 1,
    means: 'containers on one node',
  },
  promotedMax: {
    key: 'promoted-max',
    integer: [0, 10_000],
    default: 0,
    means: 'promoted copies of the resource inside; `0`: it is not promotable',
  },
  interleave: {
    type: 'flag',
    default: true,
    means: 'a dependent copy waits only for the copy on its own node',
  },
  notify: {
    type: 'flag',
    default: false,
    means: 'agents are notified before and after each change of another copy',
  },
  network: {
    default: {},
    means: 'network of the containers',
    map: {
      mode: { type: 'text', means: 'network mode of the container engine' },
      firstAddress: {
        key: 'first-address',
        type: 'text',
        means: 'address of the first replica; each next one has the next address',
      },
      controlPort: {
        key: 'control-port',
        integer: [1, 65_535],
        means: 'TCP port of the agent inside',
      },
      interface: { type: 'text', means: 'device of the host that has the addresses' },
      netmask: { type: 'text', means: 'prefix length of the addresses' },
      ports: {
        type: 'list',
        default: [],
        means: 'ports that are forwarded: `80`, `8080:80`, `9000-9010`',
      },
    },
  },
  storage: {
    default: [],
    means: 'directories and files of the host in the containers: a list',
    maps: {
      source: { type: 'text', required: true, means: 'path on the host' },
      target: { type: 'text', required: true, means: 'path in the container' },
      perReplica: {
        key: 'per-replica',
        type: 'flag',
        default: false,
        means: 'each replica has a directory of its own below the source',
      },
      options: { type: 'text', means: 'mount options' },
    },
  },
  options: { type: 'text', means: 'options for the container engine' },
  command: {
    type: 'text',
    means: 'program that runs in the container instead of that of the image',
  },
} as const;

/** Settings of a group, beside those that it shares with other resources. */
export const groupSettings = {
  warmStandby: {
    key: 'warm-standby',
    type: 'flag',
    default: false,
    omitted: true,
    since: 12,
    means:
      '`true`: all members except the floating addresses run on every node, so that a failover only moves the addresses ([more](../guides/two-nodes.md#warm-standby)). Only for services that write no shared data',
  },
} as const;
