import { unreachable } from '../base/assert.ts';
import * as features from '../features/events.ts';
import type {
  ClusterEvent,
  EventTexts,
  FeatureHappening,
  Happening,
  LocalHappening,
} from './event.ts';
import type { FenceCause } from './fencing/fencing.ts';
import { selfResetText } from './fencing/self-reset.ts';
import { healthEventText } from './health/health-text.ts';
import { disarmEventText } from './lease/disarmed.ts';
import { ENDED_WITH_LEASE, hiccupText } from './lease/hiccup.ts';
import { markText } from './nodes/behind.ts';
import { evictionText } from './nodes/eviction.ts';
import { leaseStopText, listText, reasonText } from './reason-text.ts';
import { heldStopText } from './resources/by-hand.ts';
import { shownFailure, shownText } from './stored-texts.ts';
import { clockDifferenceText, spanText } from './text/duration.ts';
import { updateEventText } from './updates/update-text.ts';

/** The sentence of an event: the same in `events`, in the log and in tests. */
export function eventText(event: ClusterEvent): string {
  return happeningText(event.what);
}

const proofs: Readonly<Record<'lease' | 'fencing' | 'confirmed', string>> = {
  lease: 'its lease has ended',
  fencing: 'a fence device confirmed it',
  confirmed: 'an operator confirmed it',
};

export function happeningText(what: Happening): string {
  switch (what.kind) {
    case 'cluster-created':
      return `cluster ${what.name} created on ${what.node}`;
    case 'cluster-stopping':
      return `${what.by} stopped the whole cluster`;
    case 'cluster-starting':
      return `${what.by} started the cluster again`;
    case 'disarmed':
    case 'arming':
    case 'armed':
    case 'adopted':
      return disarmEventText(what);
    case 'program-changed':
      return `${what.node} now runs version ${what.version}`;
    case 'links-changed':
      return `the addresses of ${what.node} are now ${what.links.join(', ')}`;
    case 'level-raised':
      return `${what.by} raised the feature level to ${what.level}: nodes with older versions can no longer join`;
    case 'clock-set': {
      const side = what.byMs < 0 ? 'back' : 'forward';
      return `${what.node}, the leader, set the clock of the cluster: all times moved ${side} by ${clockDifferenceText(what.byMs)}`;
    }
    case 'node-added':
      return `${what.node} was admitted to the cluster`;
    case 'join-refused':
      return `a request to join as ${what.node} was refused: ${what.text}`;
    case 'node-removed':
      return `${what.node} was removed from the cluster`;
    case 'node-joined': {
      const resumed = what.resumed && `, and resumes ${listText(what.resumed)}`;
      return `${what.node} joined (incarnation ${what.incarnation})${resumed ?? ''}`;
    }
    case 'node-silent':
      return `${what.node} is silent: the cluster waits for its costly resources, and moves ${listText(what.givenUp)}`;
    case 'node-left':
      if (what.isUnarmed) return `${what.node} left the cluster, and its resources keep running`;
      return `${what.node} left the cluster after stopping its resources`;
    case 'node-leaving':
      if (what.isUnarmed) return `${what.node} is leaving the cluster`;
      return `${what.node} is leaving the cluster: its resources move away first`;
    case 'node-stays':
      return `${what.node} is no longer leaving: it stays in the cluster`;
    case 'node-behind':
      return `${markText(what.node, what.cause)}: it gets no new resources`;
    case 'node-caught-up':
      return `${what.node} has caught up: it gets resources again`;
    case 'node-lost':
      if (what.evicted !== undefined) return `${what.node} is lost: ${evictionText(what.evicted)}`;
      return `${what.node} is lost: its heartbeats do not reach a majority of the voters${silenceText(what.silentMs)}`;
    case 'contact-lost':
    case 'lease-ended':
    case 'hiccup':
    case 'pause-ended':
    case 'resumed':
    case 'alone-begun':
    case 'alone-ended':
    case 'alone-started':
    case 'alone-stopped':
    case 'alone-failed':
    case 'node-reset':
    case 'events-dropped':
      return localText(what);
    case 'node-down':
      if (what.isUnarmed) return `${what.node} is down, and its resources may still run there`;
      return `${what.node} is down: ${downText(what)}, so its resources ${what.proof === 'lease' ? 'count as' : 'have'} stopped${exceptText(what.outlasting)}`;
    case 'fence-wanted':
    case 'fence-begun':
    case 'fence-done':
    case 'fence-tried':
    case 'fence-failed':
    case 'fence-void':
    case 'fence-device-failed':
    case 'fence-device-mended':
      return fenceText(what);
    case 'went-alone': {
      const proof = what.proof === 'fencing' ? proofs.fencing : `${what.by} confirmed it`;
      return `${what.node} continues alone: ${what.peer} is off, ${proof}`;
    }
    case 'leader-elected':
      return `${what.node} is the leader (term ${what.term})`;
    case 'voters-changed':
      return `the voters are ${what.voters.join(', ')}`;
    case 'configured':
      return `configuration ${what.version} by ${what.by}: ${what.text}`;
    case 'ordered':
      return `${what.action} ${what.instance} on ${what.node}, because ${reasonText(what.reason)}`;
    case 'done':
      return doneText(what);
    case 'failed':
      return failedText(what);
    case 'forced':
      return `${what.instance} did not stop on ${what.node} (${what.text}): its remaining processes were killed`;
    case 'notice-late': {
      const when = what.type === 'pre' ? 'before' : 'after';
      const order = `${what.action} ${what.instance} on ${what.node}`;
      return `copies on ${what.silent.join(', ')} did not finish the notify action ${when} ${order} in time: the cluster continues without them`;
    }
    case 'stopped-by-hand':
      return heldStopText(what);
    case 'started-by-hand':
      return `${what.instance} was started by hand on ${what.node}`;
    case 'degraded':
      return what.text === undefined
        ? `${what.instance} on ${what.node} is no longer degraded`
        : `${what.instance} is degraded on ${what.node}: ${what.text}`;
    case 'fitness':
      return what.text === undefined
        ? `${what.instance} on ${what.node} is fit again`
        : `${what.instance} on ${what.node} is not fit: ${what.text}`;
    case 'unanswered':
    case 'answered':
    case 'brake-released':
      return healthEventText(what);
    case 'update-turn':
    case 'update-passed':
    case 'update-halted':
    case 'update-ended':
      return updateEventText(what);
    case 'mended':
      return `${what.instance} was repaired on ${what.node}: ${what.text}`;
    case 'asked':
      return askedText(what);
    case 'ticket-granted':
      return `ticket ${what.ticket} was granted by ${what.by}`;
    case 'ticket-revoked':
      return `ticket ${what.ticket} was revoked by ${what.by}`;
    case 'ticket-standby':
      return `ticket ${what.ticket} was put on standby by ${what.by}`;
    case 'wish-ended':
      return what.fulfilled
        ? `the requested move or restart of ${what.resource} is done`
        : `the requested move or restart of ${what.resource} cannot be done`;
    case 'refused':
      return `refused: ${what.text}`;
    default:
      return featureText(what);
  }
}

const featureTexts: EventTexts<FeatureHappening> = Object.assign({}, ...Object.values(features));

function featureText<Kind extends FeatureHappening['kind']>(
  what: FeatureHappening & { readonly kind: Kind },
): string {
  const text: EventTexts<FeatureHappening>[Kind] | undefined = featureTexts[what.kind];
  return text === undefined ? unreachable(what as never) : text(what);
}

function silenceText(silentMs: Of<'node-lost'>['silentMs']): string {
  return typeof silentMs === 'number' ? ` (last heard ${spanText(silentMs)} before)` : '';
}

/** Each verb with its instances. A verb without any is left out. */
function effectsText(effects: Readonly<Record<string, readonly string[]>>): string {
  return Object.entries(effects)
    .flatMap(([verb, names]) => (names.length === 0 ? [] : `${verb} ${listText(names)}`))
    .join(' and ');
}

function localText(what: LocalHappening): string {
  const { node } = what;
  switch (what.kind) {
    case 'contact-lost': {
      const names = listText(what.peers.map((peer) => peer.node));
      const silentMs = Math.min(...what.peers.map((peer) => peer.silentMs));
      return `${node} has lost contact with ${names} and has no quorum${silenceText(silentMs)}`;
    }
    case 'lease-ended': {
      const cause = what.withoutHeart
        ? ' because holdfast was stuck or not running there'
        : what.withoutAgent && ' while its agent did not work';
      const { paused = [], addresses: removes = [], demoted: demotes } = what;
      const stops = what.stopped.filter((instance) => !paused.includes(instance));
      const pauses = paused.filter((instance) => !removes.includes(instance));
      return `${node} has lost its lease${cause ?? ''}: it ${effectsText({ removes, pauses, stops, demotes })}`;
    }
    case 'hiccup':
      return `${node} ${hiccupText(what)}`;
    case 'pause-ended': {
      const cause = what.isTooLong
        ? 'the pause has reached pause-max'
        : 'the node is no longer a member, and other nodes may have taken over';
      const { addresses = [] } = what;
      const killed = what.killed.filter((instance) => !addresses.includes(instance));
      const effects = effectsText({ 'kills the paused': killed, 'gives up': addresses });
      return `the cluster ${effects} on ${node}, because ${cause}`;
    }
    case 'resumed':
      return `${what.instance} ${what.action === 'start' ? 'runs' : 'is promoted'} on ${node}, which had lost its lease ${spanText(what.downMs)} before`;
    case 'alone-begun':
      return `${node} ${what.hasBooted ? 'starts' : 'continues'} without ${what.peer}, with the resources that may overlap`;
    case 'alone-ended':
      return `${node} is no longer alone${what.stopped.length === 0 ? '' : `: it stops ${listText(what.stopped)} to join again`}`;
    case 'alone-started':
      return `${what.instance} is started on ${node} (without a quorum)`;
    case 'alone-stopped':
      return `stop ${what.instance} on ${node} (without a quorum)`;
    case 'alone-failed':
      return `${failedText(what)} (without a quorum)`;
    case 'node-reset':
      return selfResetText(node, what);
    case 'events-dropped':
      return `${what.count} events of ${node} are missing here: it was without a quorum for too long`;
    default:
      return unreachable(what);
  }
}

/** Resources of a node that the end of its lease does not stop, for the end of a sentence. */
export function exceptText(outlasting: readonly string[] = []): string {
  return outlasting.length === 0
    ? ''
    : ` except ${listText(outlasting)}, which may still run there`;
}

type Of<K extends Happening['kind']> = Extract<Happening, { readonly kind: K }>;

function downText({ proof, by }: Of<'node-down'>): string {
  return by === undefined ? proofs[proof] : `${by} confirmed it`;
}

type FenceHappening = Extract<Happening, { readonly kind: `fence-${string}` }>;

function fenceText(what: FenceHappening): string {
  switch (what.kind) {
    case 'fence-wanted':
      return `${what.node} must be fenced (${what.action}): ${causeText(what.cause, what.by)}`;
    case 'fence-begun':
      return `${what.device} switches ${what.node} ${what.action}, run by ${what.runner}`;
    case 'fence-done':
      return `${what.device} switched ${what.node} ${what.action}: ${what.text}`;
    case 'fence-tried':
      return `${what.device} did not switch ${what.node} ${what.action}: ${what.text}`;
    case 'fence-failed':
      return `${what.node} could not be fenced: ${what.text}`;
    case 'fence-void':
      return `${what.node} no longer needs fencing: ${shownText(what.text)}`;
    case 'fence-device-failed':
      return `fence device ${what.device} does not answer ${what.node}: ${what.text}`;
    case 'fence-device-mended':
      return `fence device ${what.device} answers ${what.node} again: ${what.text}`;
    default:
      return unreachable(what);
  }
}

/** Why a node is to be fenced, in words. */
export function causeText(cause: FenceCause, by: string): string {
  switch (cause.kind) {
    case 'lost':
      return 'it is lost, and its resources may still be running';
    case 'stop-failed':
      return `${cause.instance} could not be stopped there`;
    case 'on-fail': {
      const { instance, action } = cause;
      const what = action === 'exit' ? `${instance} died` : `${action} of ${instance} failed`;
      return `${what} there, with on-fail: fence`;
    }
    case 'asked':
      return `requested by ${by}`;
    default:
      return unreachable(cause);
  }
}

function doneText({ action, instance, node, outcome, durationMs }: Of<'done'>): string {
  const time = `${Math.round(durationMs)} ms`;
  // Looking for a resource where it does not run must not read like an outage.
  if (action === 'probe' && outcome === 'stopped') {
    return `probe: ${instance} does not run on ${node} (${time})`;
  }
  if (action === 'probe') return `probe: ${instance} is ${outcome} on ${node} (${time})`;
  if (action === 'demote' && outcome === 'started')
    return `${instance} is demoted on ${node} (${time})`;
  return `${instance} is ${outcome} on ${node} (${time})`;
}

function failedText(what: Omit<Of<'failed'>, 'kind'>): string {
  const { action, instance, node, exitCode, text } = what;
  if (text === ENDED_WITH_LEASE) return leaseStopText(what);
  if (action === 'exit') return `${instance} died on ${node}: ${text}`;
  return `${action} of ${instance} failed on ${node} (exit code ${exitCode}): ${shownFailure(text)}`;
}

function askedText({ by, what, resource, node }: Of<'asked'>): string {
  const name = resource ?? 'all resources';
  const place = node === undefined ? '' : what === 'move' ? ` to ${node}` : ` on ${node}`;
  return `${by} requested: ${what} ${name}${place}`;
}
