import { unreachable } from '../base/assert.ts';
import type { LossNote } from '../core/membership/loss.ts';
import type { NodeNote } from '../core/node/node-io.ts';
import type { RaftNote } from '../core/raft/notes.ts';
import { behindText } from '../model/nodes/progress.ts';
import type { Urgency } from '../runtime/journal.ts';

interface Line {
  readonly urgency: Urgency;
  readonly text: string;
}

/** A line of the journal for what this node notes; undefined for what would only fill it. */
export function nodeNoteText(note: NodeNote): Line | undefined {
  switch (note.kind) {
    case 'raft':
      return raftNoteText(note.note);
    case 'loss':
      return lossNoteText(note.note);
    case 'join-asked':
      return { urgency: 'notice', text: 'requests to join the cluster' };
    case 'member':
      return {
        urgency: 'notice',
        text: `is a member of the cluster (incarnation ${note.incarnation})`,
      };
    case 'reset-logged':
      return undefined;
    case 'halted':
      return {
        urgency: 'notice',
        text: 'the whole cluster was stopped: waiting for "holdfast cluster start"',
      };
    case 'interim': {
      const text = `${note.peer} is silent or cannot work, and there is no quorum: continuing alone with the resources that may overlap`;
      return { urgency: 'warning', text };
    }
    case 'better-place': {
      const { own, best } = note;
      const why =
        best.isWanted && !own.isWanted
          ? 'it is on the site of `leader-site`'
          : `it reaches a majority in ${Math.round(best.commitMs)} ms, and this node in ${Math.round(own.commitMs)} ms`;
      return { urgency: 'notice', text: `transferring leadership to ${best.node}: ${why}` };
    }
    case 'cut-leader': {
      const text = `transferring leadership to ${note.to}: it reaches ${note.node}, and this node does not`;
      return { urgency: 'warning', text };
    }
    case 'behind-leader':
      return {
        urgency: 'warning',
        text: `transferring leadership to ${note.to}: this node is behind`,
      };
    case 'not-evicted': {
      const text = `work waits for ${note.node}, which is behind. It keeps its lease: ${note.refusal}`;
      return { urgency: 'error', text };
    }
    case 'being-fenced':
      return {
        urgency: 'error',
        text: 'this node is being fenced: stopping all resources immediately',
      };
    case 'decided':
      return undefined; // The orders are events of the cluster.
    case 'disk-check':
      return note.error === undefined
        ? undefined
        : { urgency: 'error', text: `a test write beside the log has failed: ${note.error}` };
    case 'behind':
      return note.cause === undefined
        ? { urgency: 'notice', text: 'this node can work again' }
        : { urgency: 'warning', text: `this node cannot work: ${behindText(note.cause)}` };
    case 'disk-trouble':
      return note.reason === undefined
        ? { urgency: 'notice', text: 'the disk is writable again: this node votes again' }
        : { urgency: 'error', text: `this node no longer votes: ${note.reason}` };
    case 'refused':
      return note.times === undefined
        ? { urgency: 'info', text: `refused: ${note.text}` }
        : {
            urgency: 'warning',
            text: `a log entry of this leader was refused ${note.times} times, so it retries more slowly: ${note.text}`,
          };
    default:
      return unreachable(note);
  }
}

function lossNoteText(note: LossNote): Line {
  switch (note.kind) {
    case 'round-begun':
      return {
        urgency: 'notice',
        text: `no heartbeats from ${note.node}: asking the other voters whether it is lost`,
      };
    case 'round-gathered':
      return {
        urgency: 'warning',
        text: `${note.node} is lost: no heartbeats reach a majority of the voters`,
      };
    case 'round-given-up':
      return { urgency: 'notice', text: `${note.node} is not lost: ${givenUp[note.why]}` };
  }
}

const givenUp = {
  heard: 'other voters receive its heartbeats',
  stale: 'it has joined again or left',
  late: 'too few voters answered; retrying',
  forgotten: 'a voter has lost its log; asking again',
} as const;

const NEVER_RESTORE =
  'Never restore the disk of a node: a voter that forgets its promises can cause a split brain (docs/reference/messages.md)';

function raftNoteText(note: RaftNote): Line | undefined {
  switch (note.kind) {
    case 'election-won':
      return { urgency: 'notice', text: `this node is the leader now (term ${note.term})` };
    case 'stepped-down':
      return {
        urgency: 'notice',
        text: `this node is no longer the leader (term ${note.term}: ${note.reason})`,
      };
    case 'stalled':
      return {
        urgency: 'warning',
        text: `the agent was not scheduled for ${Math.round(note.lateMs)} ms: check the CPU load`,
      };
    case 'disk-slow':
      return {
        urgency: 'warning',
        text: `slow disk: a write took ${Math.round(note.waitedMs)} ms`,
      };
    case 'peer-set-back':
      return {
        urgency: 'error',
        text: `${note.peer} came back with an older state of its disk; the missing entries are sent to it. ${NEVER_RESTORE}`,
      };
    case 'set-back':
      return {
        urgency: 'error',
        text:
          `the disk of this node is in an older state: ${note.peer} knows that it had entry ${note.index} of the log. ` +
          `It does not vote until the leader has repaired its log. ${NEVER_RESTORE}`,
      };
    case 'peer-damaged':
      return { urgency: 'warning', text: `repairing the log of ${note.peer}` };
    case 'repaired':
      return { urgency: 'notice', text: 'the log is repaired: this node takes part again' };
    case 'peer-differs':
      return {
        urgency: 'error',
        text: `${note.peer} has another history than this node, in entries ${note.after} to ${note.to} of the log`,
      };
    case 'outvoted':
      return {
        urgency: 'error',
        text:
          `this node has another history than the majority, in entries ${note.after} to ${note.to} of the log: it no longer ` +
          'votes, and stops its resources. A restart of holdfast moves its log aside and fetches that of the majority',
      };
    case 'snapshot-installed':
      return { urgency: 'notice', text: `installed a snapshot up to index ${note.index}` };
    default:
      return undefined;
  }
}
