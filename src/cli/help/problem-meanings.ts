import { featureStatuses } from '../../api/feature-status.ts';
import type { CoreProblemCode } from '../../api/status-problem.ts';

const core: Readonly<Record<CoreProblemCode, string>> = {
  'no-quorum': 'too few voters are reachable, or able to write: nothing can be started or changed.',
  'two-node': 'of two voters, the loss of the other one would stop this one too.',
  'no-leader': 'the voters are electing a leader, which takes about a second.',
  outdated: 'this node has a leader, but its copy of the log is some seconds old.',
  'peer-back': 'this node has continued alone, and the other one has just returned.',
  'own-trouble': 'this node itself has a problem, such as a full disk.',
  'lease-awaited': 'this node has just joined and holds no lease yet.',
  'lease-lost': 'this node holds no lease and has paused or stopped its exclusive resources.',
  'node-lost': 'a node is lost or down, or has restarted and not joined again.',
  'disk-trouble': 'a node cannot write to its disk, so it does not vote.',
  'log-damaged':
    'the log of a node is damaged or in an older state; it does not vote until it is repaired.',
  'entries-refused': 'the leader repeats a log entry that the cluster refuses.',
  'log-differs': 'the log of a node has another history than that of other nodes.',
  'node-silent': 'this node receives no heartbeats from another one.',
  'reports-late': 'the reports of a node do not reach the log, so its resources are unknown.',
  'node-behind': 'a node sends heartbeats, but cannot work: its disk or its TCP connection fails.',
  'slow-disk': 'the disk of a node needs a second or more for each write.',
  'resource-blocked': 'a resource could not be stopped and may still be running.',
  'resource-failed': 'a resource failed and is being recovered.',
  'resource-started-outside':
    'a resource runs on a node where the cluster has not started it, perhaps a second time.',
  'node-barred': 'a resource failed repeatedly on a node and is not started there for a while.',
  'needs-floating-address':
    'a server of a warm standby listens on an address that its node does not have.',
  'stopped-by-hand': 'a unit was stopped with systemctl, and stays down until it is started again.',
  'resource-degraded': 'a resource runs, and its agent reports a problem.',
  'resource-unfit': 'a copy does not meet its conditions (fit).',
  'resource-not-running': 'a resource should run and does not.',
  'not-promoted':
    'copies of a promotable clone run, and none is promoted: a database without a primary.',
  'copies-differ': 'a clone with data has more or fewer copies than it should have.',
  'update-running': 'the copies of a resource get a change or a restart, one after the other.',
  'update-waits': 'a change cannot reach the next copy now, for example the last one that works.',
  'update-stopped': 'a copy has failed after a change or a restart, so the others do not get it.',
  'agent-down': 'the agent of a node does not answer, or restarts; its resources keep running.',
  'link-down': 'a network path to a node is down.',
  'not-connected':
    'a node lacks a connection that floating addresses need; they run on other nodes if these have it.',
  'node-not-ready':
    'a node lacks something that a resource needs: a program, unit, port, path or device.',
  'last-node': 'all other nodes of a resource have a fault, so none could take it over.',
  'not-evicted': 'a node is behind, and keeps its resources because no other node could take over.',
  'guard-held': 'a command is beginning a voluntary stop, and others wait for it.',
  'links-differ': 'a node has other addresses than the configuration.',
  'node-unsteady': 'a node was lost several times and gets no resources for a while.',
  'node-reset': 'a host has reset itself within the last day.',
  'times-too-short':
    'the times of `profile: fastest` are in use where a short pause of a node stops resources.',
  'host-weaker': 'a host does not allow a protection, such as real-time priority in a container.',
  maintenance: 'the whole cluster is in maintenance, so failures are not recovered.',
  disarmed: 'no node stops its resources when it is cut off, and no node takes them over.',
  'node-unarmed':
    'a node that is away may run resources that the end of its lease has not stopped.',
  'maintenance-late':
    'a maintenance has exceeded its planned time, and failures are still not recovered.',
  'node-maintenance': 'a node is in maintenance.',
  'resource-unmanaged': 'a resource is monitored only.',
  standby: 'a node is on standby.',
  'resource-stopped': 'a resource was stopped on request.',
  'data-on-one-node': 'a service has its data on one node, so no other node takes it over.',
  'data-left-behind':
    'a service has its data on one node, and until the upgrade is finished it starts without that data on another one.',
  'unit-shared': 'two resources are the same systemd unit or init script, so it may run twice.',
  unprotected:
    'no fence device or watchdog protects against a host that freezes and wakes up: holdfast help protection.',
  unstoppable:
    'the end of the lease cannot stop a resource, so it fails over only when its node is confirmed to be off.',
  'single-path': 'a node is connected by a single network path.',
  'even-voters': 'an even number of voters protects no better than one less.',
  'single-node': 'the cluster has one node, and no failover.',
  'single-point-of-failure': 'the failure of one node stops services until it is back.',
  'ca-key': 'the key that admits new nodes is lost, exposed, or on one node only.',
  'version-skew': 'the nodes run different versions.',
  'upgrade-unfinished': 'all nodes know a higher feature level than the cluster has.',
  'clocks-differ': 'the wall clock of a node differs from those of the other nodes.',
  'node-absent': 'a node was added and has never joined.',
  'node-left': 'a node was shut down or stopped in order, and has not come back.',
  'node-leaving': 'a node is shutting down: its resources move away first.',
  'quorum-at-risk': 'nodes are missing, and the loss of one more voter would stop the cluster.',
  'cluster-stopped': 'the whole cluster was stopped: holdfast cluster start.',
  'fence-failed': 'no device could switch a node off.',
  'fence-held': 'too many nodes were to be fenced at the same time; some of them wait.',
  fencing: 'a node is being fenced.',
  'fence-device': 'a fence device does not answer.',
  'fence-order': 'a node will reset itself when it can read its fence disk again.',
  unfenceable: 'no fence device can switch a node off.',
};

/** Each problem code in the JSON output of `status` and `check`. The types demand a meaning for each new one. */
export const problemMeanings: Readonly<Record<string, string>> = Object.fromEntries([
  ...Object.entries(core),
  ...featureStatuses.flatMap(({ meanings }) => Object.entries<string>(meanings)),
]);
