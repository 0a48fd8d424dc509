import { featureStatuses } from '../../api/feature-status.ts';
import type { CoreProblemCode } from '../../api/status-problem.ts';
import type { NodeState, NodeView } from '../../screen/node-view.ts';
import type { ResourceState } from '../../screen/resource-view.ts';
import type { TicketView } from '../render/ticket-lines.ts';

// Each new state of a node, resource or ticket, and each new problem code, needs an explanation here: the types
// ask for it.

const nodes: Readonly<Record<NodeState, string>> = {
  online: 'it can run resources.',
  standby: 'it runs no resources and stays a member. To end it: holdfast node online NODE.',
  maintenance: 'the cluster starts and stops nothing there, and monitors what runs.',
  leaving: 'it is shutting down: its resources move away first.',
  silent: 'this node receives no heartbeats from it; other nodes may.',
  lost: 'a majority of the voters receives no heartbeats from it; its resources may still be running.',
  down: 'it was lost, and its resources have certainly stopped. Of a link: no packets arrive.',
  left: 'it was shut down in order. It joins again when its agent starts.',
  absent: 'it was added to the cluster and has never joined.',
};

const votes: Readonly<Record<Exclude<NodeView['vote'], '-'>, string>> = {
  leader: 'the voter that makes the decisions. If it fails, another one is elected.',
  voter: 'its vote counts for the quorum.',
  learner: 'it runs resources and has no vote.',
  witness: 'it votes and runs no resources.',
};

const resources: Readonly<Record<ResourceState, string>> = {
  running: 'it runs, by the last monitor and all events since then.',
  starting: 'it is being started.',
  stopping: 'it is being stopped.',
  stopped: 'it runs on no node: on request, or for the reason that holdfast why shows.',
  failed: 'an operation failed, or its process died. The cluster is recovering it.',
  blocked:
    'it could not be stopped and may still be running, so it is started nowhere. Stop it by hand, then run holdfast resource cleanup.',
  unknown: 'it may be running on a node of which this one has no news.',
};

const tickets: Readonly<Record<Exclude<TicketView['state'], 'standby'>, string>> = {
  granted: 'of a ticket: resources that need it may run in this cluster.',
  revoked: 'of a ticket: resources that need it must not run in this cluster.',
  'never granted': 'of a ticket: a rule names it, and it was never granted to this cluster.',
};

/** Words that no list of states holds. */
const others: Readonly<Record<string, string>> = {
  up: 'of a link: packets arrive.',
  promoted: 'the active copy of a promotable clone, such as the primary of a database.',
  unpromoted: 'a passive copy of a promotable clone, such as a replica.',
  'primary lost': 'the node of the promoted copy is lost, and may still be running it.',
  'no primary': 'copies of a promotable clone run, and none of them is promoted.',
  managed: 'the cluster may start, stop and move it.',
  unmanaged: 'the cluster only monitors it. To end it: holdfast resource manage NAME.',
  finished:
    'it has done its work and has ended, as a container with `finish` may. It counts as started.',
  paused:
    'its processes are frozen, because its node has no lease. They continue if no other node takes over.',
  patience: 'how long the cluster waits for a fault to pass, if a restart would cost more.',
  degraded: 'it runs, and its agent reports a problem.',
  quorate: 'this node follows a leader that a majority of the voters follows.',
  quorum: 'a majority of the voters. Without it nothing is started or changed.',
  lease:
    'the right of a node to run resources that must run only once. A majority of the voters renews it with each heartbeat.',
  heart:
    'the main process of a node: it sends heartbeats, holds the lease, and pauses resources when the lease ends.',
  gate: 'the control group in which a node runs exclusive resources. When the lease ends, its processes are frozen.',
  incarnation: 'the number of one membership of a node. It gets a new one each time it joins.',
  settled: 'no action is in progress or pending.',
  away: 'in a timeline: it ran on no node.',
  heard: 'heartbeats of that node arrive here.',
  ok: 'of a fence device: it answered the last test.',
  fails: 'of a fence device: it failed the last test. holdfast fence status shows how.',
  held: 'of a fencing: it waits, because too many nodes were to be fenced at the same time, which suggests a network fault.',
  proven: 'of a fencing: the device confirmed that the power is off.',
};

/** The problem codes in the JSON output of status and check. */
const problems: Readonly<Record<CoreProblemCode, string>> = {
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
  'resource-blocked': 'a resource could not be stopped and may still be running.',
  'resource-failed': 'a resource failed and is being recovered.',
  'resource-started-outside':
    'a resource runs on a node where the cluster has not started it, perhaps a second time.',
  'node-barred': 'a resource failed repeatedly on a node and is not started there for a while.',
  'needs-floating-address':
    'a server of a warm standby listens on an address that its node does not have.',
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
  'link-down': 'a network path to a node is down; other paths work.',
  'not-connected':
    'a node lacks a connection that floating addresses need; they run on other nodes if these have it.',
  'node-not-ready':
    'a node lacks something that a resource needs: a program, unit, port, path or device.',
  'last-node': 'all other nodes of a resource have a fault, so none could take it over.',
  'not-evicted': 'a node is behind, and keeps its lease because no other node could take over.',
  'guard-held': 'a command is beginning a voluntary stop, and others wait for it.',
  'links-differ': 'a node has other addresses than the configuration.',
  'node-unsteady': 'a node was lost several times and gets no resources for a while.',
  'node-reset': 'a host has reset itself within the last day.',
  'times-too-short':
    'the times of `profile: fastest` are in use where a short pause of a node stops resources.',
  'host-weaker': 'a host does not allow a protection, such as real-time priority in a container.',
  maintenance: nodes.maintenance,
  disarmed: 'no node stops its resources when it is cut off, and no node takes them over.',
  'node-unarmed':
    'a node that is away may run resources that the end of its lease has not stopped.',
  'maintenance-late':
    'a maintenance has exceeded its planned time, and failures are still not recovered.',
  'node-maintenance': 'a node is in maintenance.',
  'resource-unmanaged': 'a resource is monitored only.',
  standby: nodes.standby,
  'resource-stopped': 'a resource was stopped on request.',
  'data-on-one-node': 'a container writes to a volume of one node, so no other node takes it over.',
  'data-left-behind':
    'a container from before the upgrade writes to a volume of one node, and begins without it on another one.',
  'unit-shared': 'two resources are the same systemd unit or init script, so it may run twice.',
  unprotected:
    'no fence device or watchdog protects against a host that freezes and wakes up: holdfast help protection.',
  unstoppable:
    'the end of the lease cannot stop a resource: after a network partition two nodes may run it.',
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

/** Every word for a state that any output uses, and what it means. */
export const helpWords: ReadonlyMap<string, string> = new Map([
  ...Object.entries(problems),
  ...featureStatuses.flatMap(({ meanings }) => Object.entries<string>(meanings)),
  ...Object.entries({ ...others, ...tickets, ...resources, ...votes, ...nodes }),
]);

/** The same by subject, for one page. */
export const wordSections: readonly (readonly [subject: string, words: Words])[] = [
  ['Nodes', nodes],
  ['Resources', resources],
  ['Votes', votes],
  ['Others', { ...others, ...tickets }],
];

type Words = Readonly<Record<string, string>>;

/** The words as a topic of help: a word a line. */
export const wordsTopic: readonly string[] = [
  ...wordSections.flatMap(([subject, words]) => [
    `${subject}:`,
    ...Object.entries(words).map(([word, meaning]) => `${word}: ${meaning}`),
    '',
  ]),
  'holdfast help WORD explains one of them, or a problem code from --json.',
];
