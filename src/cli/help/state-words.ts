import type { NodeState, NodeView } from '../../api/view/node-view.ts';
import type { ResourceState } from '../../api/view/resource-view.ts';
import type { TurnPhase } from '../../model/updates/update-status.ts';
import type { TicketView } from '../screen/ticket-lines.ts';

type Words = Readonly<Record<string, string>>;

const nodes: Readonly<Record<NodeState, string>> = {
  online: 'it can run resources.',
  standby: 'it runs no resources and stays a member. To end it: `holdfast node online NODE`.',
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
  voter: 'its vote counts for the quorum. A cluster has at most seven voters.',
  learner:
    'it runs resources and has no vote. Above 16 nodes it has contact only with the voters, and is also called a worker.',
  witness: 'it votes and runs no resources, for example as a small third node beside two servers.',
};

const resources: Readonly<Record<ResourceState, string>> = {
  running: 'it runs, by the last monitor and all events since then.',
  starting: 'it is being started.',
  stopping: 'it is being stopped.',
  stopped: 'it runs on no node: on request, or for the reason that `holdfast why` shows.',
  failed: 'an operation failed, or its process died. The cluster is recovering it.',
  blocked:
    'it could not be stopped and may still be running, so it is started nowhere. Stop it by hand, then run `holdfast resource cleanup`.',
  unknown:
    'it may be running on a node of which this one has no news, or which has not probed it yet.',
};

const tickets: Readonly<Record<Exclude<TicketView['state'], 'standby'>, string>> = {
  granted: 'of a ticket: resources that need it may run in this cluster.',
  revoked: 'of a ticket: resources that need it must not run in this cluster.',
  'never granted': 'of a ticket: a rule names it, and it was never granted to this cluster.',
};

/** Words that no list of states holds. */
const others: Words = {
  up: 'of a link: packets arrive.',
  promoted: 'the active copy of a promotable clone, such as the primary of a database.',
  unpromoted: 'a passive copy of a promotable clone, such as a replica.',
  'primary lost': 'the node of the promoted copy is lost, and may still be running it.',
  'no primary': 'copies of a promotable clone run, and none of them is promoted.',
  managed: 'the cluster may start, stop and move it.',
  unmanaged: 'the cluster only monitors it. To end it: `holdfast resource manage NAME`.',
  finished:
    'it has done its work and has ended, as a container with `finish` may. It counts as started.',
  paused:
    'its processes are frozen, because its node has no lease. They continue if no other node takes over.',
  'paused here': 'it is paused on this node.',
  'removed here':
    'this node has no lease, and has removed the floating address. It sets the address again if no other node takes over.',
  'stopped here': 'it does not run on this node, which continues alone. The other node may run it.',
  'stopped by hand':
    'its unit was stopped with systemctl. To start it, run `systemctl start` on its node.',
  'stopped (on request)': 'a user has stopped it. To start it: `holdfast resource start NAME`.',
  'stopped here (on request)': 'a user has stopped it on this node, which continues alone.',
  worker: 'a learner in a cluster of more than 16 nodes.',
  degraded: 'it runs, and its agent reports a problem.',
  quorate: 'this node follows a leader that a majority of the voters follows.',
  settled: 'no action is in progress or pending.',
  away: 'in a timeline: it ran on no node.',
  heard: 'heartbeats of that node arrive here.',
  ok: 'of a fence device: it answered the last test.',
  fails: 'of a fence device: it failed the last test. `holdfast fence status` shows how.',
  'not asked yet': 'of a fence device: that node has not tested it yet.',
  held: 'of a fencing: it waits, because too many nodes were to be fenced at the same time, which suggests a network fault.',
  proven: 'of a fencing: the device confirmed that the power is off.',
};

const turns: Readonly<Record<TurnPhase, string>> = {
  switching: 'in an update: the address or the promoted role moves away from the next copy.',
  draining: 'in an update: the copy gets no new clients, and finishes its requests.',
  starting: 'in an update: the changed copy starts, and is not healthy yet.',
  settling:
    'in an update: the changed copy must stay healthy for a while before the next one follows.',
};

/** This layer must not import the types of features, so a test compares these words with them. */
const applications: Words = {
  up: 'of a back end: it works and gets clients.',
  down: 'of a back end: it fails its check and gets no clients.',
  drains: 'of a back end: it gets no new clients, and still has some.',
  drained: 'of a back end: it gets no new clients, and has none left.',
  leaves: 'of a back end: it was removed from its farm, and its last connections end.',
  passing: 'of an instance of a service: its checks pass.',
  warning: 'of a problem or a check: it needs attention, and is not critical.',
  critical: 'of a problem: it needs attention now. Of an instance of a service: a check fails.',
  note: 'of a problem: it is only for your information.',
  leads: 'of a coordination server: it is the leader of these servers.',
  follows: 'of a coordination server: it has a leader, and serves clients.',
  waits:
    'of a coordination server: it has no leader, or still loads its data, so it serves no clients.',
  silent: 'of a site or a coordination server: it does not answer.',
  connected: 'of a site: it answers.',
  'not joined': 'of a site: this cluster does not know its certificate yet.',
  'has other sites':
    'of a site: it answers, and `sites:` in its configuration differs from this one.',
  'has it': 'of a site: it has the ticket, so the resources that need the ticket may run there.',
  'had it last':
    'of a site: it does not answer, and may still be running the resources of the ticket.',
  'has lost it':
    'of a site: the lease of its ticket has ended, or another site has the ticket. Its resources stop.',
  'not fit':
    'of a site: it could not take over the resources of the ticket, for the reason that follows.',
  original: 'of a mirror: this site has the data that others copy.',
  'not complete yet': 'of a mirror: the first copy of its data has not ended.',
  'waiting for a node': 'of a mirror: no node of this site copies its data.',
  'blocked by own data':
    'of a mirror: a copy would delete data of this site. To allow that: `holdfast site overwrite MIRROR`.',
  ok: 'of an alert: no delivery is failing.',
  fails: 'of an alert: a delivery fails. `holdfast alert list` shows why.',
  runs: 'of a task: a run is in progress.',
  'is ending': 'of a task: its run is being stopped.',
  'waits for a node': 'of a task: it is due and has not begun. `holdfast why TASK` says more.',
  done: 'of a task: the run has succeeded.',
  failed: 'of a task: the run has ended with an error.',
  'timed out': 'of a task: the run took longer than its `timeout`, and was ended.',
  stopped: 'of a task: the run was stopped before its end.',
  'left out': 'of a task: a due time got no run. `holdfast task history TASK` shows why.',
  interrupted: 'of a task: its node has joined again, so the run there has ended.',
  missed: 'of a task: a due time has passed without a run.',
};

/** The words for states that screens print, by subject. The types demand a meaning for each new state. */
export const stateWords: readonly (readonly [subject: string, words: Words])[] = [
  ['Nodes', nodes],
  ['Resources', resources],
  ['Votes', votes],
  ['Updates', turns],
  ['Applications and sites', applications],
  ['Others', { ...others, ...tickets }],
];
