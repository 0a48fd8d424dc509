import { unreachable } from '../base/assert.ts';
import type { HeartNote } from '../core/membership/heart-machine.ts';
import { hiccupText } from '../model/lease/hiccup.ts';
import type { Urgency } from '../runtime/journal.ts';

/**
 * A line of the journal for what the heart notes; undefined for what would only fill it. `gateOpen`: something may run
 * on this node that needs the lease.
 */
export function heartNoteText(
  note: HeartNote,
  gateOpen: boolean,
): { readonly urgency: Urgency; readonly text: string } | undefined {
  switch (note.kind) {
    case 'link-up':
      return { urgency: 'notice', text: `link ${note.link} to ${note.peer} is up` };
    case 'link-down':
      return { urgency: 'warning', text: `link ${note.link} to ${note.peer} is down` };
    case 'peer-heard':
      return { urgency: 'notice', text: `receives heartbeats from ${note.peer}` };
    case 'peer-silent':
      return { urgency: 'warning', text: `no heartbeats from ${note.peer} on any link` };
    case 'lease-gained':
      return {
        urgency: 'notice',
        text: 'has a lease: a majority of the voters receives the heartbeats of this node',
      };
    case 'lease-ended':
      if (note.isDisarmed) {
        const text = 'lost the lease: the cluster is disarmed, so released resources keep running';
        return { urgency: 'warning', text };
      }
      if (note.keeps === true) {
        const until = 'until this node is fenced or learns that it is lost';
        return {
          urgency: 'error',
          text: `lost the lease: resources continue ${until} (on-lease-lost: keep)`,
        };
      }
      return gateOpen
        ? {
            urgency: 'error',
            text: `lost the lease: ${note.pauses ? 'pausing' : 'stopping'} all resources that may run on one node only, to prevent a split brain`,
          }
        : { urgency: 'notice', text: 'no longer has a lease' };
    case 'paused':
      return {
        urgency: 'notice',
        text: `paused all exclusive resources in ${Math.round(note.tookMs)} ms: they continue if the lease returns`,
      };
    case 'pause-too-long':
      return {
        urgency: 'error',
        text: 'the lease has not returned in time: killing the paused resources',
      };
    case 'hiccup':
      return { urgency: 'notice', text: hiccupText(note) };
    case 'promised':
      return {
        urgency: 'notice',
        text: `ignores heartbeats from ${note.peer} until it joins again`,
      };
    case 'promise-released':
      return { urgency: 'info', text: `accepts heartbeats from ${note.peer} again` };
    case 'put-down':
      return note.isDisarmed ? undefined : putDownText(note);
    case 'stalled':
      return {
        urgency: 'warning',
        text: `this host was frozen or overloaded for ${Math.round(note.forMs)} ms`,
      };
    case 'agent-down':
      return { urgency: 'warning', text: 'the agent has ended; restarting it' };
    case 'agent-hung':
      return { urgency: 'error', text: 'the agent does not answer; killing and restarting it' };
    case 'agent-given-up':
      return {
        urgency: 'error',
        text: 'the agent has been down for too long: giving up the lease, so that resources start elsewhere',
      };
    case 'makes-way':
      return {
        urgency: 'error',
        text: 'this node has the only vote and cannot work: stopping its resources, so that the other node continues alone',
      };
    case 'agent-loops':
      return {
        urgency: 'error',
        text: note.isGivenUp
          ? 'the agent ends after each start: giving up the lease, so that resources start elsewhere'
          : 'the agent ends after each start, and no other node can take over: resources keep running, unmonitored',
      };
    case 'deadline-passed':
      return {
        urgency: 'error',
        text: `the resources of ticket ${note.ticket} have not stopped in time: killing all resources of this node`,
      };
    case 'agent-started':
    case 'voters-adopted':
      return undefined;
    default:
      return unreachable(note);
  }
}

function putDownText({ tookMs, except }: HeartNote & { readonly kind: 'put-down' }): {
  readonly urgency: Urgency;
  readonly text: string;
} {
  const done = `stopped all exclusive resources in ${Math.round(tookMs)} ms`;
  if (except.length === 0) return { urgency: 'notice', text: done };
  const text = `${done} except ${except.join(', ')}: the end of the lease cannot stop these`;
  return { urgency: 'warning', text };
}
