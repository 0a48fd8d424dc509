import { nodeId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { NodeStateInput } from '../input.ts';
import { roles } from '../roles.ts';
import { isTrue } from '../texts.ts';
import { type Draft, type DraftNode, markForFencing } from './draft.ts';
import { isGuest } from './tree.ts';

/** Attributes and membership of the nodes that have a state at all. */
export function readNodeStates(draft: Draft): void {
  for (const state of draft.input.states) {
    const node = nodeOf(draft, state);
    if (node === undefined) continue;
    node.wasFenced = state.wasFenced;
    // The state of remote nodes counts once it is known that they can be reached.
    if (node.kind === 'remote') continue;
    node.isUnseen = false;
    readAttributes(state, node);
    readMembership(draft, state, node);
  }
}

function readAttributes(state: NodeStateInput, node: DraftNode): void {
  for (const [name, value] of Object.entries(state.attributes)) node.attributes.set(name, value);
  if (isTrue(node.attributes.get('standby'))) node.isStandby = true;
  if (isTrue(node.attributes.get('maintenance')) || state.isMaintenance) node.isMaintenance = true;
}

/** Attributes of a node without membership, and what follows from its connection. */
export function readRemoteAttributes(draft: Draft, state: NodeStateInput, node: DraftNode): void {
  if (!node.needsReset) {
    node.isUnclean = false;
    node.isUnseen = false;
  }
  readAttributes(state, node);
  if (isSet(node.attributes.get('shutdown'))) node.isShuttingDown = true;
  // If the connection is unmanaged, the node that is reached through it is in maintenance.
  if (node.connection?.isManaged === false) node.isMaintenance = true;
  const discovery = node.attributes.get('resource-discovery-enabled');
  if (discovery === undefined || isTrue(discovery)) return;
  if (isGuest(node) || draft.options.fencing === 'on') node.isDiscoveryOff = true;
}

export function nodeOf(draft: Draft, state: NodeStateInput): DraftNode | undefined {
  return draft.nodeById.get(state.id) ?? draft.nodeByName.get(state.name);
}

function isSet(value: string | undefined): boolean {
  return value !== undefined && value !== '0' && value !== '';
}

function readMembership(draft: Draft, state: NodeStateInput, node: DraftNode): void {
  node.isUnclean = false;
  node.isShuttingDown = isSet(node.attributes.get('shutdown'));
  if (node.kind === 'ping') return;
  node.isOnline =
    draft.options.fencing === 'off'
      ? isOnlineWithoutFencing(state, node)
      : isOnlineWithFencing(state, node);
  if (node.isOnline && !draft.isQuorate && draft.options.withoutQuorum === 'fence') {
    markForFencing(node, { rule: 'no-quorum', policy: 'fence' });
  }
}

function isOnlineWithoutFencing(state: NodeStateInput, node: DraftNode): boolean {
  if (state.isMember !== true) return false;
  if (state.isOnline) return state.join === 'member';
  if (!node.isShuttingDown && state.expected === 'member') node.isUnclean = true;
  return false;
}

function isOnlineWithFencing(state: NodeStateInput, node: DraftNode): boolean {
  const { isMember, isOnline, join, expected } = state;
  const asksForFencing = asksForTermination(node);
  const lost: Reason = { rule: 'node-lost', node: nodeId(node.name) };
  if (node.isShuttingDown) return isOnline;
  if (isMember === undefined) {
    markForFencing(node, lost);
    return false;
  }
  if (join === 'refused') markForFencing(node, lost);
  else if (asksForFencing) {
    if (!isMember && !isOnline && join === 'down') return false;
    markForFencing(node, { rule: 'fence-asked', node: nodeId(node.name) });
  } else if (expected === 'down') {
    if (isMember || isOnline) markPending(node);
  } else if (!isMember || !isOnline) markForFencing(node, lost);
  else if (join === 'member') return true;
  else if (join === 'pending' || join === 'down') markPending(node);
  else markForFencing(node, lost);
  return isMember;
}

function markPending(node: DraftNode): void {
  node.isStandby = true;
  node.isPending = true;
}

function asksForTermination(node: DraftNode): boolean {
  const value = node.attributes.get('terminate');
  if (value === undefined) return false;
  return isTrue(value) || (/^[1-9]\d*$/.test(value) && Number(value) > 0);
}

/** Whether a node without membership is online, by what is known of its connection and container. */
export function readRemoteState(node: DraftNode): void {
  const { connection } = node;
  if (connection === undefined) {
    node.isOnline = false;
    return;
  }
  const { container } = connection;
  const isAlone = container !== undefined && connection.runningOn.length === 1;
  const host = isAlone ? connection.runningOn[0] : undefined;
  if (connection.role === roles.started) {
    node.isOnline = true;
    if (connection.roleLimit === roles.stopped) node.isShuttingDown = true;
  }
  if (container?.isFailed === true) {
    node.isOnline = false;
    node.needsReset = true;
  } else if (connection.isFailed) {
    node.isOnline = false;
  } else if (connection.role === roles.stopped || container?.role === roles.stopped) {
    node.isOnline = false;
    node.needsReset = false;
  } else if (host !== undefined && !host.isOnline && host.isUnclean) {
    node.isOnline = false;
    node.needsReset = true;
  }
}
