import { sortedTexts } from '../base/order.ts';
import { inCauseOrder } from './cause-order.ts';
import { INFINITY_SCORE } from './config.ts';
import { type NodeId, primitiveOf } from './ids.ts';
import { ENDED_WITH_LEASE } from './lease/hiccup.ts';
import { markText } from './nodes/behind.ts';
import type { OrderedAction, Reason, ReasonOf } from './reason.ts';
import { shownFailure } from './stored-texts.ts';
import { durationText } from './text/duration.ts';

type Texts = { readonly [R in Reason['rule']]: (reason: ReasonOf<R>) => string };
type TextOf = (reason: Reason) => string;

/** A reason as text: a fragment in lower case that follows "because". All reason texts are made here. */
export function reasonText(reason: Reason): string {
  // The table has one entry for each rule, for reasons of that rule. Only a newer leader may know more of them.
  const text = texts[reason.rule] as TextOf | undefined;
  return text === undefined ? reason.rule : text(reason);
}

const texts: Texts = {
  'new-member': ({ node }) => `${node} has no probe results yet`,
  'not-probed': ({ resource, node }) => `${resource} has not been probed on ${node} yet`,
  'probe-again': ({ resource, node }) => `a new probe of ${resource} on ${node} was requested`,
  'should-run': ({ resource, isRestored }) =>
    isRestored ? `${resource} was interrupted by the end of a lease` : `${resource} should run`,
  'intended-stop': ({ resource }) => `${resource} is set to stopped`,
  'intended-role': ({ resource }) => `${resource} is set to run unpromoted`,
  'stop-all': () => 'all resources are set to stopped (stop-all)',
  removed: ({ resource }) => `${resource} is no longer in the configuration`,
  'restart-asked': ({ resource, secret }) =>
    secret === undefined
      ? `a restart of ${resource} was requested`
      : `the secret ${secret} of ${resource} has a new value`,
  update: ({ resource, node }) => `${resource} is being updated on ${node}`,
  'moved-by-hand': ({ resource, to }) => `a move of ${resource} to ${to} was requested`,
  'config-changed': ({ resource }) => `the configuration of ${resource} has changed`,
  balance: ({ node }) => `${node} has the lowest load`,
  stickiness: ({ node }) => `it was on ${node} before`,
  'better-node': betterNodeText,
  'no-rest': ({ resource }) =>
    `the rules would keep moving ${resource}, so the cluster holds it on one node`,
  migrates: ({ resource, from, to }) => `${resource} moves from ${from} to ${to} by live migration`,
  promotion: ({ instance, node, score }) =>
    `the agent gives ${instance} on ${node} a promotion score of ${scoreText(score)}`,

  'no-quorum': noQuorumText,
  'needs-fencing': ({ node, resource }) =>
    `${node} must be fenced before ${resource ?? 'it'} may start elsewhere`,
  'cannot-be-fenced': ({ node }) => `no fence device can fence ${node}`,
  'needs-unfencing': ({ node }) => `${node} must be unfenced before it may run resources`,
  'fence-asked': ({ node }) => `fencing of ${node} was requested`,
  'waits-for-lost-node': ({ node, resource, needsProof }) =>
    `${node} is lost and may still be running ${resource}${needsProof ? ' until fencing is confirmed' : ''}`,

  'node-lost': ({ node }) => `${node} is lost`,
  'node-left': ({ node }) => `${node} has left the cluster`,
  'node-standby': ({ node }) => `${node} is on standby`,
  'node-behind': ({ node, cause, score }) =>
    `${markText(node, cause)}${score === undefined ? '' : ' and keeps its resources'}`,
  'node-unsteady': ({ node, losses }) =>
    `${node} was lost ${losses} times within an hour, too often to get resources now`,
  'node-leaving': ({ node }) => `${node} is leaving the cluster`,
  'node-maintenance': ({ node }) => `${node} is in maintenance`,
  'node-health': ({ node, attribute, value }) => `the health of ${node} is ${value} (${attribute})`,
  'not-connected': ({ node, device, what }) => {
    if (what !== undefined) return `${node} has no ${what}`;
    return device === undefined
      ? `${node} does not reach the addresses in reach`
      : `no carrier on ${device} of ${node}`;
  },
  disruption: ({ what, by }) => `${by} has just begun "${what}"`,
  'return-after': ({ node, afterMs }) =>
    `${node} has not been back for ${durationText(afterMs)} yet (return-after)`,
  unanswered: ({ resource, node, text }) => `${resource} did not answer on ${node} (${text})`,
  'not-ready': ({ node, resource, text }) => `${node} is not ready for ${resource} (${text})`,
  'not-joined': ({ node }) => `${node} is not online`,
  'remote-offline': ({ node, connection }) =>
    `${connection}, the connection to ${node}, does not run`,
  witness: ({ node }) => `${node} is configured as a witness`,
  'cluster-maintenance': () => 'the cluster is in maintenance',
  'resource-maintenance': ({ resource }) => `${resource} is in maintenance`,
  unmanaged: ({ resource }) => `${resource} is not managed by the cluster`,
  ticket: ticketText,
  'shutdown-lock': ({ resource, node }) =>
    `${resource} waits for ${node} to come back from its shutdown (shutdown lock)`,

  location: locationText,
  'not-allowed': ({ resource, node }) => `no rule allows ${resource} on ${node}`,
  'not-searched': ({ id, resource, node }) => `rule ${id} forbids probes of ${resource} on ${node}`,
  'runs-everywhere': ({ resource }) => `${resource} is a clone: its copies stay on their nodes`,
  'copy-awaited': ({ resource, nodes, afterMs }) =>
    afterMs === undefined
      ? `no copy of ${resource} runs from which a new one could get its data: ${listText(nodes)} ${nodes.length === 1 ? 'has' : 'have'} it`
      : `${resource} gets another copy when the one on ${listText(nodes)} has been missing for ${spanText(afterMs)}`,
  'copy-replaced': ({ resource, node }) =>
    `it replaces the copy of ${resource} on ${node}, which has been missing for too long`,
  'clone-limit': ({ resource, max }) =>
    max === 0
      ? `${resource} may have no copy now`
      : `${resource} may have at most ${counted(max, 'copy', 'copies')}`,
  'copies-per-node': ({ resource, node, max }) =>
    `${node} has the maximum of ${counted(max, 'copy', 'copies')} of ${resource}`,
  'promoted-limit': ({ resource, max }) =>
    `${resource} may have at most ${counted(max, 'promoted copy', 'promoted copies')}`,
  'not-promotable': ({ instance, node, score }) =>
    score === undefined
      ? `the agent has set no promotion score for ${primitiveOf(instance)} on ${node}`
      : `the agent does not allow ${primitiveOf(instance)} to be promoted on ${node} (promotion score ${scoreText(score)})`,
  'data-elsewhere': tieText,
  'data-unchosen': ({ resource }) => `it is not decided yet which node has the data of ${resource}`,
  'files-outdated': ({ resource, node }) => `${node} has missed a push of the files of ${resource}`,
  'no-copy': ({ resource, node }) => `${node} has no copy of the data of ${resource}`,
  'data-moving': ({ resource, node }) =>
    `the directories of ${resource} are being copied on ${node}`,
  'no-fit-replica': ({ resource, node }) => `${node} has no fit replica of ${resource}`,
  'data-outdated': ({ resource, node, current }) =>
    `${resource} has written on ${current.length > 0 ? listText(current) : 'another node'} without ${node}, which may have old data`,
  'stopped-by-hand': ({ instance, node }) => `${instance} was stopped by hand on ${node}`,
  unfit: ({ instance, node, text }) => `${instance} on ${node} is not fit: ${text}`,

  failed: failureText,
  'too-many-failures': tooManyFailuresText,
  unusable: ({ resource, node, exitCode, text }) =>
    `${resource} cannot run on ${node} (${withText(exitText(exitCode), text)})`,
  blocked: ({ instance, node, text }) =>
    `${instance} could not be stopped on ${node} and may still be running there${text === '' ? '' : ` (${text})`}`,
  'failure-fences': (reason) =>
    `${failureText(reason)}, so ${reason.node} must be fenced (on-fail)`,
  'failure-blocks': (reason) => `${failureText(reason)}, and is not recovered (on-fail: block)`,
  'failure-stops': (reason) =>
    `${failureText(reason)}, and stays stopped until a cleanup (on-fail: stop)`,
  'failure-standby': (reason) =>
    `${failureText(reason)}, which put ${reason.node} on standby (on-fail: standby)`,
  'backs-off': ({ resource, node, failures, last }) =>
    `${resource} failed ${counted(failures, 'time', 'times')} on ${node} recently${lastText(last)} and is retried after increasing delays`,
  'active-twice': ({ instance, nodes }) =>
    `${instance} was found running on ${listText(nodes)} at the same time`,

  colocation: colocationText,
  group: ({ group, member, waitsFor }) => `${member} needs ${waitsFor} in group ${group}`,
  'warm-standby': ({ group, member, node }) =>
    `${member} of group ${group} does not work on ${node}`,
  order: orderText,
  'order-cycle': ({ resource }) => `the order rules of ${resource} form a cycle`,
  serialized: ({ id, first, then }) =>
    `rule ${id} does not let ${first} and ${then} start or stop at the same time`,
  'waits-for': waitsForText,
  'waits-for-behind-node': ({ resource, node, cause, isAboutRole }) =>
    `${markText(node, cause)} and cannot report whether ${resource} ${isAboutRole ? 'is promoted' : 'runs'} there`,
  'waits-for-former-name': ({ resource, instance, node }) =>
    `${resource} replaces ${instance}, which may still be running on ${node}`,
  'waits-for-probe': ({ resource, nodes }) =>
    `the probe of ${resource} on ${listText(nodes)} has not finished yet`,
  capacity: ({ resource, node, attribute, needed, free }) =>
    `${resource} needs ${needed} ${attribute}, but only ${free} are free on ${node}`,
  'no-node': noNodeText,
};

function betterNodeText(reason: ReasonOf<'better-node'>): string {
  const text = `${reason.to} is preferred over ${reason.from}`;
  return reason.because === undefined ? text : `${text}: ${reasonText(reason.because)}`;
}

function noQuorumText({ policy }: ReasonOf<'no-quorum'>): string {
  const what = {
    stop: 'all resources must stop here',
    demote: 'no resource may be promoted here',
    freeze: 'no more resources may be started here',
    fence: 'the nodes here must be fenced',
  }[policy];
  return `there is no quorum, and without quorum ${what}`;
}

function ticketText({ resource, ticket, state, elsewhere }: ReasonOf<'ticket'>): string {
  if (elsewhere !== undefined) {
    const where = elsewhere.site === undefined ? 'not on this site' : `on site ${elsewhere.site}`;
    return `${resource} needs ticket ${ticket}, which is ${where}`;
  }
  const how = { revoked: 'is revoked', standby: 'is on standby', unknown: 'was never granted' };
  return `${resource} needs ticket ${ticket}, which ${how[state]}`;
}

function locationText(reason: ReasonOf<'location'>): string {
  const { id, node, score, condition } = reason;
  const role = reason.role === undefined || reason.role === 'started' ? '' : `${reason.role} on `;
  const where = condition === undefined ? node : `${node} (${condition})`;
  if (score <= -INFINITY_SCORE) return `rule ${id} forbids ${role}${where}`;
  return `rule ${id} ${score < 0 ? 'avoids' : 'prefers'} ${role}${where}`;
}

function colocationText(reason: ReasonOf<'colocation'>): string {
  const { dependent, primaryRole, score, id, attribute } = reason;
  const copy = primaryRole === 'promoted' ? 'the promoted copy' : 'an unpromoted copy';
  const primary = primaryRole === undefined ? reason.primary : `${copy} of ${reason.primary}`;
  const place =
    attribute === undefined
      ? `${score > 0 ? 'with' : 'apart from'} ${primary}`
      : `${score > 0 ? 'with' : 'apart from'} ${primary} by ${attribute}`;
  const must = Math.abs(score) >= INFINITY_SCORE ? 'must be' : 'would be';
  return `${dependent} ${must} ${place} (rule ${id})`;
}

const verbs: Readonly<Record<OrderedAction, string>> = {
  start: 'starts',
  stop: 'stops',
  promote: 'promotes',
  demote: 'demotes',
};

function orderText(reason: ReasonOf<'order'>): string {
  const { id, first, then, firstAction = 'start', thenAction = 'start' } = reason;
  const after = firstAction === thenAction ? then : `it ${verbs[thenAction]} ${then}`;
  return `rule ${id} ${verbs[firstAction]} ${first} before ${after}`;
}

function waitsForText({ first, action, because }: ReasonOf<'waits-for'>): string {
  const done = { start: 'started', stop: 'stopped', promote: 'promoted', demote: 'demoted' };
  const text = `${first} cannot be ${done[action]}`;
  return because === undefined ? text : `${reasonText(because)}, so ${text}`;
}

function tooManyFailuresText(reason: ReasonOf<'too-many-failures'>): string {
  const { resource, node, failures, windowMs, last } = reason;
  const within = windowMs === undefined ? '' : ` within ${spanText(windowMs)}`;
  return `${resource} failed ${counted(failures, 'time', 'times')} on ${node}${within}${lastText(last)}`;
}

/** The newest failure, after how many there were. */
function lastText(last: ReasonOf<'too-many-failures'>['last']): string {
  return last === undefined ? '' : ` (${withText(last.action, last.text)})`;
}

type FailureReason = Extract<Reason, { readonly rule: `failure-${string}` }>;

export function leaseStopText({
  instance,
  node,
}: Pick<FailureReason, 'instance' | 'node'>): string {
  return `the cluster had stopped ${instance} on ${node}, which had lost its lease`;
}

function failureText({ instance, node, action, text }: Omit<FailureReason, 'rule'>): string {
  if (text === ENDED_WITH_LEASE) return leaseStopText({ instance, node });
  return `${instance} failed on ${node} (${withText(action, text)})`;
}

function noNodeText({ resource, refusals }: ReasonOf<'no-node'>): string {
  if (refusals.length === 0) return `the cluster has no node that can run ${resource}`;
  return `no node can run ${resource}: ${refusalsText(refusals)}`;
}

/** What excludes each node, in the fixed order; the same reason on several nodes is said once. */
export function refusalsText(refusals: ReasonOf<'no-node'>['refusals']): string {
  const groups = new Map<string, { readonly frame: Frame; readonly nodes: NodeId[] }>();
  for (const because of inCauseOrder(refusals.map((refusal) => refusal.because))) {
    for (const { node } of refusals.filter((refusal) => refusal.because === because)) {
      // The node in a text about data is the one that has it.
      const text = reasonText(because);
      const frame: Frame = because.rule === 'data-elsewhere' ? [text] : frameOf(text, node);
      const key = frame.join(' \n ');
      const group = groups.get(key) ?? { frame, nodes: [] };
      if (!group.nodes.includes(node)) group.nodes.push(node);
      groups.set(key, group);
    }
  }
  return [...groups.values()].map(({ frame, nodes }) => framed(frame, nodes)).join('; ');
}

/** A text around the name of its node; in one piece where it does not name it exactly once. */
type Frame = readonly [text: string] | readonly [before: string, after: string];

function frameOf(text: string, node: NodeId): Frame {
  const words = text.split(' ');
  const [at, ...more] = [...words.keys()].filter((index) => words[index] === node);
  if (at === undefined || more.length > 0) return [text];
  return [words.slice(0, at).join(' '), words.slice(at + 1).join(' ')];
}

function framed([before, after]: Frame, nodes: readonly NodeId[]): string {
  if (after === undefined) return before;
  const end = before === '' && nodes.length > 1 ? inPlural(after) : after;
  return [before, listText(sortedTexts(nodes)), end].filter((part) => part !== '').join(' ');
}

/** `has left the cluster` of several nodes: `have left the cluster`. */
function inPlural(text: string): string {
  const plurals = { is: 'are', has: 'have', was: 'were' } as const;
  return text.replace(/^(is|has|was)(?= )/, (verb) => plurals[verb as keyof typeof plurals]);
}

function withText(what: string, text: string): string {
  return text === '' ? what : `${what}: ${shownFailure(text)}`;
}

/** OCF exit codes 2 to 6. */
function exitText(exitCode: number): string {
  switch (exitCode) {
    case 2:
      return 'invalid parameters';
    case 3:
      return 'the agent does not support this action';
    case 4:
      return 'no permission';
    case 5:
      return 'not installed';
    case 6:
      return 'not configured';
    default:
      return `exit code ${exitCode}`;
  }
}

function scoreText(score: number): string {
  if (Math.abs(score) < INFINITY_SCORE) return String(score);
  return score > 0 ? 'INFINITY' : '-INFINITY';
}

/** Longer lists are cut to the first three names and the number of the others. */
const NAMES_MAX = 6;

/** `alpha, bravo and charlie` */
export function listText(items: readonly string[]): string {
  if (items.length > NAMES_MAX) {
    return `${items.slice(0, 3).join(', ')} and ${items.length - 3} others`;
  }
  const last = items.at(-1) ?? 'nothing';
  return items.length < 2 ? last : `${items.slice(0, -1).join(', ')} and ${last}`;
}

/** `1 node`, `2 nodes`. */
export function counted(count: number, one: string, many: string): string {
  return `${count} ${count === 1 ? one : many}`;
}

function spanText(ms: number): string {
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000} h`;
  if (ms % 60_000 === 0) return `${ms / 60_000} min`;
  return ms % 1000 === 0 ? `${ms / 1000} s` : `${ms} ms`;
}

/** `volume shop_data and /srv/uploads` */
export function dataNamesText(names: readonly string[]): string {
  return listText([...new Set(names)].map((it) => (it.startsWith('/') ? it : `volume ${it}`)));
}

/** `db has its data only on alpha (volume shop_data)` */
export function tieText({
  owner,
  places,
}: Pick<ReasonOf<'data-elsewhere'>, 'owner' | 'places'>): string {
  const nodes = listText(places.map(({ node }) => node));
  const all = places.flatMap((place) => place.names);
  const names = all.length === 0 ? '' : ` (${dataNamesText(all)})`;
  return places.every(({ isGone }) => isGone)
    ? `${owner} had its data on ${nodes}${names} before a restore or the removal of that node`
    : `${owner} has its data only on ${nodes}${names}`;
}
