/** Passes each message of a peer or of the heart to the parts that it concerns. */

import type { NodeId } from '../../model/ids.ts';
import type { HeartToAgent } from '../membership/heart-protocol.ts';
import { abstains, type NodeContext } from './context.ts';
import { needsWholeLog } from './log/log-health.ts';
import { leavesFormerVoters } from './members/recovery.ts';
import { arrivalFrom } from './members/transit-times.ts';
import type { NodeAssembly } from './node-assembly.ts';
import type { PeerMessage } from './peer-message.ts';
import { isLookUp } from './requests/look-ups.ts';

export function takePeerMessage(
  from: NodeId,
  message: PeerMessage,
  parts: NodeAssembly,
  context: NodeContext,
): void {
  if (abstains(context) && needsWholeLog(message)) return;
  switch (message.kind) {
    case 'raft':
      if ('isRecovery' in message.message && !leavesFormerVoters(context)) return;
      if (message.message.kind === 'heartbeat') parts.health.leaderHeard(context.now);
      parts.progress.raftSays(from, message, context);
      context.raftStep({ kind: 'message', from, message: message.message });
      if (from === context.raft.leader) parts.commits.leaderHeard(context.now, commitIn(message));
      return doubtLeader(from, parts, context);
    case 'loss':
      return parts.loss.receive(from, message.message, context);
    case 'pair':
      return parts.pair.receive(from, message.message, context);
    case 'propose':
      return parts.batch.take(
        parts.transit.arrived(from, message.command, message.sent, context),
        context,
      );
    case 'feed-request':
      return parts.relay.asked(from, message, context);
    case 'feed':
      return parts.source.receive(from, message, context);
    case 'feed-end':
      parts.relay.forget(from);
      return parts.source.refused(from, context);
    case 'request':
      return takeRequest(from, message, parts, context);
    case 'response':
      return parts.requests.response(message.id, message.response, context);
    case 'read-request':
    case 'read-index':
    case 'term-request':
    case 'term-reply':
      return parts.currentReads.receive(from, message, context);
    case 'echo-request':
      return parts.progress.receive(from, message, context);
    case 'echo':
      parts.statements.passedOn(from, message.workers, context);
      return parts.progress.receive(from, message, context);
    case 'log-health':
      return parts.health.receive(from, message, context);
    case 'distances':
      return parts.distances.receive(from, message, context);
    case 'clock':
      parts.transit.delayOf(from, message.sent, arrivalFrom(from, context));
      return parts.clock.receive(from, message, context);
    default:
      message satisfies never; // From a newer program: unknown messages are ignored.
  }
}

function takeRequest(
  node: NodeId,
  message: PeerMessage & { readonly kind: 'request' },
  parts: NodeAssembly,
  context: NodeContext,
): void {
  const { id, term, request } = message;
  if (isLookUp(request)) parts.lookUps.fromPeer(node, id, request, context);
  else parts.requests.fromPeer({ node, id }, term, request, context);
}

/** A message that a leader sent before it fell silent may be read after that; it must not delay the election. */
function doubtLeader(from: NodeId, parts: NodeAssembly, context: NodeContext): void {
  if (from !== context.raft.leader || !parts.heard.isSilent(from)) return;
  context.raftStep({ kind: 'peer-silent', peer: from });
}

export function takeHeartMessage(
  message: HeartToAgent,
  parts: NodeAssembly,
  context: NodeContext,
): void {
  if (message.kind === 'ping') return parts.progress.pinged(message.ping, context);
  const news = message.kind === 'view' ? parts.heard.changed(message.view, context.now) : [];
  for (const part of parts.listening) part.fromHeart?.(message, context);
  // Raft needs its new rank before it learns of a silent leader.
  if (message.kind === 'view') parts.distances.advance(context);
  for (const input of news) context.raftStep(input);
  context.changed();
}

function commitIn({ message }: PeerMessage & { readonly kind: 'raft' }): number | undefined {
  if (message.kind === 'append') return message.commit;
  return message.kind === 'snapshot' ? message.index : undefined;
}
