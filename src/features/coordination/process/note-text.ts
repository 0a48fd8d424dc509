import type { RaftNote } from '../../../core/raft/notes.ts';
import type { Urgency } from '../../../runtime/journal.ts';
import type { ClientNote, CoordinationNote } from '../core/contract.ts';
import { textOf } from '../tree/wire.ts';
import { hex } from './server-view.ts';

export interface JournalLine {
  readonly urgency: Urgency;
  readonly text: string;
}

const inSection = 'in the section "coordination" of the configuration';

const clientTexts: Readonly<Record<ClientNote, string>> = {
  'other-protocol': 'does not speak the protocol of ZooKeeper',
  'sessions-full':
    'was refused, because there are too many sessions; raise "sessions" in the section "coordination" of the configuration',
  'sasl-off':
    'was refused, because it authenticates by SASL; set "sasl-users" in the section "coordination" of the configuration',
  'sasl-failed':
    'failed to authenticate by SASL: only the mechanism DIGEST-MD5 works, with a user and password of the file "sasl-users"',
  'own-keys':
    'may not use the keys of Consul and etcd on this port: that needs root on a node, or the user of the file "super-user"',
  'own-locks': `may not use the locks of "holdfast lock": that needs a user on a node with the group holdfast-register, or "local-writes: true" ${inSection}`,
  'local-write': `may only read: add its user to the group holdfast-register, or set "local-writes: true" ${inSection}`,
  'remote-write': `may only read: it needs a user of "sasl-users", a certificate, or "remote-writes: true" ${inSection}`,
  'clear-text': `was refused, because it sent a password without TLS; use the port of "tls", or set "clear-text-passwords: true" ${inSection}`,
  ahead: 'was refused, because it has seen changes that no majority of the servers has',
};

/** Clients can cause these as often as they like. */
type AboutClient = Extract<CoordinationNote, { readonly kind: 'client' | 'large' }>;

export function clientText(note: AboutClient): string {
  const { address } = note;
  if (note.kind === 'client') return `client ${address} ${clientTexts[note.what]}`;
  const { what, path, bytes } = note;
  const about = path === '' ? '' : ` for ${textOf(path)}`;
  return what === 'request'
    ? `client ${address} sent a request of ${bytes} bytes${about}: more than half of "request-size" in the section "coordination" of the configuration, which is the limit`
    : `client ${address} got an answer of ${bytes} bytes${about}: clients refuse answers above their own limit (jute.maxbuffer, 1 MiB by default)`;
}

/** A line of the journal for what the service notes; undefined for what would only fill it. */
export function noteText(note: Exclude<CoordinationNote, AboutClient>): JournalLine | undefined {
  switch (note.kind) {
    case 'raft':
      return raftText(note.note);
    case 'sessions-expired': {
      const seconds = (note.silentMs / 1000).toFixed(1);
      const [first] = note.sessions;
      const text =
        note.sessions.length === 1 && first !== undefined
          ? `session ${hex(first)} has expired: its client was silent for ${seconds} s`
          : `${note.sessions.length} sessions have expired: their clients were silent for ${seconds} s or longer`;
      return { urgency: 'info', text };
    }
    case 'cut-off': {
      const text = `no leader for 2 s: closed the connections of ${note.clients} clients, so that they try other servers`;
      return { urgency: 'warning', text };
    }
    case 'state-loaded':
      return { urgency: 'info', text: `loaded ${note.nodes} tree nodes (zxid ${hex(note.zxid)})` };
    case 'members': {
      const learners = note.learners.length === 0 ? '' : `; learners: ${note.learners.join(', ')}`;
      return { urgency: 'notice', text: `voters: ${note.voters.join(', ')}${learners}` };
    }
  }
}

function raftText(note: RaftNote): JournalLine | undefined {
  switch (note.kind) {
    case 'election-won':
      return { urgency: 'notice', text: `this server is the leader now (term ${note.term})` };
    case 'stepped-down':
      return {
        urgency: 'notice',
        text: `this server no longer leads: ${stepDownTexts[note.reason]}`,
      };
    case 'leader-silent':
      return { urgency: 'notice', text: `no heartbeats from the leader ${note.leader}` };
    case 'foreign-leader':
      return {
        urgency: 'error',
        text: `${note.leader} leads a group with another history: its data directory or this one is of another group`,
      };
    case 'stalled':
      return {
        urgency: 'warning',
        text: `this process was stalled for ${Math.round(note.lateMs)} ms`,
      };
    case 'disk-slow':
      return {
        urgency: 'warning',
        text: `the disk has not finished a write for ${Math.round(note.waitedMs)} ms`,
      };
    case 'peer-set-back':
      return {
        urgency: 'error',
        text: `${note.peer} has lost entries that it had confirmed: its disk is in an older state`,
      };
    case 'set-back':
      return {
        urgency: 'error',
        text: `the disk of this server is in an older state: ${note.peer} knows that it had entry ${note.index}. It does not vote until the leader has repaired its log`,
      };
    case 'peer-damaged':
      return { urgency: 'warning', text: `repairing the log of ${note.peer}` };
    case 'repaired':
      return { urgency: 'notice', text: 'the log is repaired: this server takes part again' };
    case 'peer-differs':
      return {
        urgency: 'error',
        text: `${note.peer} has another history than this server, in entries ${note.after} to ${note.to} of the log`,
      };
    case 'outvoted':
      return {
        urgency: 'error',
        text:
          `this server has another history than the majority, in entries ${note.after} to ${note.to} of the log: it neither votes ` +
          'nor serves clients. "systemctl restart holdfast-coordination" moves its data aside and fetches that of the majority',
      };
    case 'snapshot-sending':
      return { urgency: 'info', text: `sending the whole state to ${note.peer}` };
    default:
      return undefined;
  }
}

const stepDownTexts = {
  'newer-term': 'another election has begun',
  'quorum-silent': 'no majority of the servers answers',
  'no-longer-voter': 'it has no vote any more',
  'log-in-doubt': 'other servers contradict its log',
} as const;
