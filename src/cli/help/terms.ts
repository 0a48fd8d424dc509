export interface Term {
  /** Commands and settings stand in backticks. */
  readonly means: string;
  /** Other names under which users look for it. */
  readonly also?: readonly string[];
  /** The page that explains it, below `docs/`. */
  readonly page?: string;
}

/** The terms in messages and in the manual, in alphabetical order. */
export const terms: Readonly<Record<string, Term>> = {
  'active/active': { means: 'a service runs on several nodes at the same time: a clone.' },
  'active/passive': {
    means:
      'a service runs on one node, and another one takes over if it fails. This is the default.',
  },
  affinity: { means: 'a resource runs on the node of another one: rule `together`.' },
  agent: { means: 'the process of holdfast on each node.' },
  alone: {
    means:
      'of a node of a pair: it has no quorum, and runs the resources with `overlap: allowed` all the same.',
    page: 'guides/two-nodes.md',
  },
  'anti-affinity': { means: 'two resources run on different nodes: rule `apart`.' },
  application: {
    means:
      'several servers with their data, such as nginx, PHP, MariaDB and the uploads of a site. With `replicate` on their group, the data follows them to a second node.',
    also: ['data', 'MariaDB', 'MySQL', 'uploads', 'DRBD'],
    page: 'start/application.md',
  },
  arbiter: {
    means:
      'a small process at a third place. It votes on which of two clusters holds a ticket, and runs no resources. Within one cluster, a witness has that job.',
    page: 'guides/tickets.md',
  },
  attribute: {
    means: 'a named value of a node, such as `rack=r1`, that rules can test.',
    page: 'concepts/placement.md',
  },
  'back end': {
    means: 'one of the servers to which a farm sends clients.',
    also: ['backend'],
    page: 'applications/farms.md',
  },
  balancer: {
    means: 'a node that distributes the clients of a farm.',
    page: 'applications/farms.md',
  },
  ban: {
    means:
      'a rule that keeps a resource away from a node. To end it: `holdfast resource unban NAME`.',
    page: 'concepts/placement.md',
  },
  behind: {
    means:
      'a node sends heartbeats and has a lease, but cannot work, for example because its disk hangs or its TCP port is blocked. New work goes to other nodes. Of a replica or mirror: it lacks the newest data.',
    page: 'guides/troubleshooting.md#a-node-is-behind',
  },
  brake: {
    means:
      'a service that fails its health check gets one restart on each node, and one move. If these do not help, the brake is on: it keeps running where it is. `holdfast resource cleanup NAME` releases the brake.',
    also: ['braked'],
    page: 'concepts/health.md#the-brake',
  },
  CA: {
    means: 'the certificate authority of the cluster. Its key admits new nodes.',
    page: 'reference/security.md',
  },
  capacity: { means: 'memory, processors and the like that a node offers and resources use.' },
  carrier: {
    means: 'a network device has a link to its switch. Floating addresses leave a node without it.',
    page: 'concepts/placement.md#lost-connections',
  },
  cleanup: {
    means:
      '`holdfast resource cleanup NAME` clears the failures of a resource, so that the cluster tries again.',
    page: 'guides/troubleshooting.md#a-resource-flaps',
  },
  clone: { means: 'copies of a resource on several nodes.' },
  'coordination service': {
    means: 'a tree of data for applications: locks, leader election, shared configuration.',
    page: 'applications/coordination.md',
  },
  copy: {
    means: 'one of the instances of a clone or of a warm standby, such as the nginx on bravo.',
    also: ['copies'],
  },
  disarmed: {
    means: 'the resources run outside the lease: no node stops them, and none takes them over.',
    also: ['disarm'],
    page: 'reference/special-cases-units.md#a-disarmed-cluster',
  },
  drain: {
    means:
      'before a planned stop, a server gets no new clients and finishes its open connections. The setting `drain` limits that time.',
    page: 'guides/planned-moves.md',
  },
  'ephemeral node': {
    means: 'data in the coordination service that disappears with the session of its client.',
  },
  eviction: {
    means:
      'the cluster ends the lease of a node that is behind, because work waits for it. Other nodes then take its resources over.',
    also: ['evicted'],
    page: 'reference/special-cases-placement.md#when-work-waits-for-it',
  },
  exclusive: {
    means:
      'a resource that must run only once, such as a database on a shared disk. A node may run it only while it holds a lease.',
    page: 'concepts/lease.md',
  },
  failback: {
    means:
      'a service returns to its first node after the repair. It stays where it is unless a rule prefers the first node with a higher score than its `stickiness` (1): `holdfast rule prefer web alpha`. `return-after` delays it.',
    also: ['preemption', 'return-after'],
    page: 'concepts/placement.md#a-delay-before-a-failback',
  },
  failover: {
    means: 'another node takes over the service of a node that failed.',
    also: ['takeover'],
  },
  farm: {
    means:
      'several servers behind one or more addresses, with load balancers that take over from each other.',
    also: ['load balancer'],
    page: 'applications/farms.md',
  },
  fault: {
    means:
      'a defect that makes a node a worse place for a resource, such as a missing program. Failovers prefer nodes without one.',
    page: 'concepts/placement.md',
  },
  'feature level': {
    means:
      'a number that says which features the cluster may use. It can rise only when all nodes have a version that knows them: `holdfast cluster upgrade --finish`.',
    also: ['level'],
    page: 'guides/upgrade.md',
  },
  'fence device': {
    means: 'hardware or API that switches a node off: IPMI, PDU, hypervisor.',
    page: 'guides/fencing.md',
  },
  fencing: {
    means: 'a node that cannot be reached is switched off, so that it certainly writes no more.',
    also: ['fenced'],
    page: 'guides/fencing.md',
  },
  'fencing token': {
    means:
      'a number that grows with each holder of a lock. Storage that refuses older numbers is safe from a former holder.',
  },
  fit: {
    means:
      'a copy meets the conditions in its setting `fit`, such as a limit for the lag of a replica. Such copies get clients and may be promoted. Of a site: it could take a ticket over.',
    also: ['unfit', 'not fit'],
    page: 'concepts/fit.md',
  },
  'floating IP address': {
    means: 'an address that moves with the service: the agent `address`.',
    also: ['VIP', 'virtual IP', 'floating address'],
  },
  gate: {
    means:
      'the control group in which a node runs exclusive resources. When the lease ends, its processes are frozen.',
    page: 'concepts/lease.md',
  },
  'gratuitous ARP': {
    means:
      'after a failover the new node announces the floating IP address, so that switches and neighbours find it.',
  },
  group: { means: 'resources that run on one node and start in order.' },
  guard: {
    means:
      'the check that refuses a voluntary stop, such as `node reboot`, if a service would then work on no node. Also the process that ends the lease of a node when no heart runs.',
    page: 'reference/special-cases-placement.md#the-guard',
  },
  handover: {
    means:
      'a planned move of a floating address in which the former node finishes its open connections, so that they do not break.',
    page: 'guides/planned-moves.md',
  },
  health: {
    means:
      'a check that asks whether a service answers, such as `health: http`. If it does not, the cluster restarts or moves it. Of a node: attributes that report its condition, see the cluster option `health`.',
    also: ['health check', 'liveness'],
    page: 'concepts/health.md',
  },
  heart: {
    means:
      'the main process of a node: it sends heartbeats, holds the lease, and pauses resources when the lease ends.',
  },
  heartbeat: { means: 'a packet that says that a node is alive.' },
  hiccup: {
    means:
      'a short fault, such as the restart of a switch. It usually ends no process: the cluster waits, or a node pauses its resources.',
    page: 'concepts/hiccups.md',
  },
  idempotent: { means: 'a command has the same result when it is repeated.' },
  incarnation: { means: 'the number of one membership: each time a node joins it gets a new one.' },
  instance: {
    means:
      'a resource, or one copy of it, on a node. Of a service: one address that clients can use.',
  },
  lease: {
    means:
      'the permission to run exclusive resources. A majority of the voters renews it with each heartbeat; when it ends, the node pauses these resources by itself.',
    page: 'concepts/lease.md',
  },
  log: {
    means:
      'the list of all changes of the cluster, which nodes keep in /var/lib/holdfast. For messages see `holdfast logs`.',
  },
  maintenance: {
    means: 'the cluster starts and stops nothing, so that you can work on the services.',
    page: 'guides/maintenance.md',
  },
  mirror: {
    means: 'a read-only copy of data from the coordination service of another site.',
    page: 'applications/across-sites.md',
  },
  monitor: {
    means:
      'the regular check whether a resource still runs. Whether it answers is the question of a health check.',
  },
  need: {
    means:
      'a kernel setting, firewall rule or program that a resource requires on its host. The setting `needs` is another matter: what must hold before a start, such as `fencing`.',
    also: ['needs'],
    page: 'guides/host-needs.md',
  },
  node: { means: 'a server of the cluster.' },
  orphan: {
    means: 'a resource that runs and is no longer in the configuration: it is stopped.',
    page: 'reference/special-cases-placement.md#removed-and-renamed-resources',
  },
  overlap: {
    means:
      'with `overlap: allowed` a resource may run on two nodes while they have no contact, so one of two nodes can continue alone. Use it only for services that write no shared data.',
    page: 'guides/two-nodes.md',
  },
  pair: { means: 'a cluster of two nodes.', page: 'guides/two-nodes.md' },
  path: { means: 'a network between the nodes. Use two.', also: ['link'] },
  patience: {
    means:
      'how long the cluster waits for a fault to pass before it restarts or moves a resource, if a restart would cost more.',
    page: 'concepts/hiccups.md#patience',
  },
  probe: {
    means: 'a check whether a resource runs on a node, before the cluster starts it anywhere.',
  },
  push: {
    means:
      '`holdfast files push NAME` copies the files of a resource to one node after the other. Each tests them and reloads the service.',
    page: 'guides/files.md',
  },
  quorum: {
    means: 'a majority of the voters. Without it nothing is started or changed.',
    page: 'concepts/lease.md',
  },
  ready: {
    means:
      'a node has all that a resource needs for a start: its program or unit, paths, devices and free ports.',
    also: ['not ready'],
    page: 'guides/troubleshooting.md#a-node-is-not-ready-for-a-resource',
  },
  resource: {
    means: 'anything that the cluster starts and stops: a service, an address, a file system.',
  },
  'resource agent': { means: 'the program that starts, stops and monitors a resource.' },
  revision: {
    means:
      'a numbered version of the configuration. `holdfast config rollback` restores an earlier one.',
  },
  'rolling update': {
    means:
      'the copies of a resource get a change one after the other. It stops if a changed copy fails.',
    also: ['update'],
    page: 'guides/rolling-updates.md',
  },
  score: {
    means:
      'a number that says how much a resource prefers a node: the sum of rules and stickiness. Of equally healthy nodes the one with the highest score wins. `holdfast why NAME --scores` shows them.',
    page: 'concepts/placement.md',
  },
  'self-fencing': { means: 'a node that cannot stop its resources in time resets itself.' },
  service: {
    means: 'in `services:`, a name by which clients find the working instances of a program.',
    page: 'applications/services.md',
  },
  session: {
    means:
      'what connects a client with its ephemeral nodes and locks in the coordination service. It ends when the client is silent for too long.',
  },
  site: {
    means:
      'a place with nodes, such as a data centre. One cluster can span several sites, or each site has its own cluster, and they share tickets.',
    page: 'guides/sites.md',
  },
  'split brain': {
    means: 'two parts of a cluster run the same service at the same time.',
    page: 'guides/troubleshooting.md#split-brain-a-resource-runs-on-two-nodes',
  },
  stickiness: { means: 'how strongly a resource stays on its node.' },
  switchover: {
    means:
      'a planned change of the promoted copy, such as the primary of a database. `holdfast resource move` makes one.',
  },
  task: {
    means: 'a command that the cluster runs by a schedule or on request, as cron does on one host.',
    page: 'applications/tasks.md',
  },
  ticket: { means: 'permits a service at one site of several.', page: 'guides/tickets.md' },
  'warm standby': {
    means:
      'the servers of a group already run on the other nodes, so a failover moves only the address: `warm-standby: true`.',
    page: 'guides/two-nodes.md',
  },
  watchdog: {
    means: 'hardware that resets a host that no longer reacts.',
    page: 'guides/fencing.md',
  },
};
