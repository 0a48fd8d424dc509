/** Settings of a node. */
export const nodeSettings = {
  kind: {
    choice: ['member', 'remote', 'ping'],
    default: 'member',
    omitted: true,
    means:
      '`remote` (reached through the resource of its name) and `ping`: in simulated Pacemaker clusters',
  },
  standby: { type: 'flag', default: false, means: 'it runs no resources, and stays a member' },
  softStandby: {
    key: 'soft-standby',
    type: 'flag',
    default: false,
    omitted: true,
    since: 13,
    means:
      'with `standby`: it still runs the resources that no other node can run. [`cluster patch`](../guides/patching.md) and `drill` set it',
  },
  maintenance: { type: 'flag', default: false, means: 'the cluster changes nothing on this node' },
  role: {
    choice: ['auto', 'voter', 'learner', 'witness'],
    default: 'auto',
    means: '`voter`, `learner` (runs resources, has no vote) or `witness` (votes, runs nothing)',
  },
  probes: {
    type: 'flag',
    default: true,
    omitted: true,
    means: '`false`: the cluster does not look there for resources that others started',
  },
  links: {
    type: 'links',
    otherwise: 'as it joined',
    means:
      'all its addresses, by link: `{ net0: 192.0.2.1, net1: 198.51.100.1 }`. Change them with `holdfast link set` ([more](../guides/nodes.md#other-addresses))',
  },
  attributes: {
    type: 'texts',
    default: {},
    means: 'named values, for [conditions](#conditions)',
  },
  capacity: {
    type: 'amounts',
    means: 'what resources and tasks may [use](#capacity) of it: `{ cpu: 8, memory: 32000 }`',
  },
} as const;
