import type { AgentInput, InstanceInput, NodeStateInput } from '../input.ts';
import type { PastInput } from '../past.ts';
import { roles } from '../roles.ts';
import { type Draft, type DraftNode, type DraftResource, demand } from './draft.ts';
import { applyFacts } from './facts.ts';
import { findInstance } from './instance-names.ts';
import { nodeOf, readRemoteAttributes, readRemoteState } from './node-status.ts';
import { responseToKnown } from './on-fail.ts';
import { leaveFor } from './places.ts';
import { createRemoved, noAgent } from './resources.ts';
import { lock, newFinding, noteFailure, settle } from './settle.ts';
import { isGuest, isRemote } from './tree.ts';

interface Reader {
  readonly draft: Draft;
  /** Nodes whose instances have been read. */
  readonly done: Set<DraftNode>;
}

/** Computes from the instances on each node where resources run and what has failed. */
export function readInstances(draft: Draft): void {
  const reader: Reader = { draft, done: new Set() };
  draft.isLate = true;
  while (readReadyNodes(reader, false)) {
    // Nodes without membership become readable as their connections are found.
  }
  if (draft.options.fencing === 'on') readReadyNodes(reader, true);
  for (const container of draft.failedContainers) {
    for (const node of container.runningOn) {
      demand(draft, container, 'stop', node, container.failure);
    }
  }
  for (const node of draft.nodes) {
    if (node.kind !== 'remote') continue;
    const { connection } = node;
    if (node.isShuttingDown && connection !== undefined) connection.roleLimit = roles.stopped;
    if (!reader.done.has(node)) readRemoteState(node);
    if (isGuest(node)) readGuestTrouble(node);
  }
}

function readGuestTrouble(node: DraftNode): void {
  if (node.isUnclean && !node.isOnline) node.needsReset = true;
}

/** True if any node was read: that may make others readable. */
function readReadyNodes(reader: Reader, includingUnclean: boolean): boolean {
  const { draft, done } = reader;
  let found = false;
  for (const state of draft.input.states) {
    const node = nodeOf(draft, state);
    if (node === undefined || done.has(node)) continue;
    if (!includingUnclean && !isReadable(node, draft)) continue;
    done.add(node);
    found = true;
    readNode(draft, node, state);
  }
  return found;
}

/** Offline members are read after the others, unless they may be fenced or be waited for. */
function isReadable(node: DraftNode, draft: Draft): boolean {
  const { fencing, locksOnShutdown } = draft.options;
  if (isGuest(node)) {
    return isUp(node.connection) && isUp(node.connection?.container);
  }
  if (isRemote(node))
    return node.connection !== undefined && (locksOnShutdown || isUp(node.connection));
  return node.isOnline || fencing === 'on' || locksOnShutdown;
}

function isUp(resource: DraftResource | undefined): boolean {
  return resource?.role === roles.started;
}

function readNode(draft: Draft, node: DraftNode, state: NodeStateInput): void {
  if (node.kind === 'remote') {
    readRemoteState(node);
    readRemoteAttributes(draft, state, node);
  }
  for (const known of state.instances) readInstance(draft, node, known);
  const unexpected: DraftResource[] = [];
  for (const past of state.pasts ?? []) {
    const resource = readPast(draft, node, past);
    if (resource !== undefined && past.wasUnexpected) unexpected.push(resource);
  }
  // A guest runs although the cluster did not start it, and its connection does not: recover both.
  for (const container of unexpected) {
    const guest = container.fillers.find((filler) => filler.isConnection);
    if (guest !== undefined && guest.bundlePart === undefined && guest.role !== roles.started) {
      container.isFailed = true;
      container.stopsIfFailed = true;
    }
  }
}

/** Returns the instance that the past belongs to; undefined: it belongs to none. */
function readPast(draft: Draft, node: DraftNode, past: PastInput): DraftResource | undefined {
  const { resource: name, agent, changes } = past;
  const found = findInstance(draft, node, name);
  if (found === 'not-a-primitive' || (found === undefined && !past.hasOperations)) return undefined;
  const resource = found ?? createRemoved(draft, name, agent);
  const container = found === undefined ? draft.byId.get(past.container ?? '') : undefined;
  if (container !== undefined) {
    resource.container = container;
    container.fillers.push(resource);
  }
  lock(draft, node, resource, past.lockedAtS);
  const finding = newFinding(draft, node, resource);
  applyFacts(finding, past.facts);
  if (past.clearsFailures) draft.clearing.add(`${resource.id}@${node.name}`);
  const hasOtherAgent = !isSameAgent(resource.config.agent, agent);
  if (hasOtherAgent || changes.length > 0) {
    draft.suspects.push({ node, resource, name, hasOtherAgent, changes });
  }
  settle(finding);
  return resource;
}

function isSameAgent(a: AgentInput, b: AgentInput): boolean {
  return a.standard === b.standard && a.provider === b.provider && a.type === b.type;
}

function readInstance(draft: Draft, node: DraftNode, known: InstanceInput): void {
  const { resource: name, role, migratesTo, failed, mustStop, mustReload, lockedAtS } = known;
  const resource = findInstance(draft, node, name) ?? createRemoved(draft, name, noAgent);
  if (resource === 'not-a-primitive') return;
  lock(draft, node, resource, lockedAtS);
  const finding = newFinding(draft, node, resource);
  resource.role = roles[role];
  if (migratesTo !== undefined) {
    if (role === 'stopped') resource.dangling.push(node);
    else leaveFor(draft, resource, node, draft.nodeByName.get(migratesTo));
  }
  if (failed !== undefined) {
    const response = responseToKnown(draft, resource, failed);
    if (response !== 'ignore') noteFailure(finding, failed, response);
    else if (failed.task === 'stop') resource.role = roles.stopped;
  }
  if (mustStop === true) noteFailure(finding, { task: 'monitor', intervalMs: 0 }, 'restart');
  if (mustReload === true) {
    draft.suspects.push({ node, resource, name, hasOtherAgent: false, changes: ['reload'] });
  }
  settle(finding);
}
