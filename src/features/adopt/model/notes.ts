import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { Would } from '../model.ts';

/** The resources of the configuration, from its beginning, about which there are notes. */
export const RESOURCES_MAX = 50;
/** The notes that are kept, in the log and on a node without a quorum. Each plan in a note counts as one more. */
const SIZE_MAX = 2000;

/** A peer has been silent for longer than its lease time. `atMs` is its last packet. */
export interface Silent {
  readonly kind: 'silent';
  readonly peer: NodeId;
  readonly detectMs: number;
  readonly voters: readonly NodeId[];
  /** For each resource of the peer. */
  readonly plans: readonly { readonly resource: ResourceId; readonly would: Would }[];
  /** The resources of the node that makes the note. */
  readonly own: readonly ResourceId[];
}

export type Observation =
  | Silent
  | { readonly kind: 'heard'; readonly peer: NodeId }
  | { readonly kind: 'runs'; readonly resource: ResourceId; readonly role: 'started' | 'promoted' }
  | { readonly kind: 'ends'; readonly resource: ResourceId; readonly would: Would }
  /** An agent process has started, so the node may have been off. */
  | { readonly kind: 'began' };

/** What one node has seen by itself. Only the notes of all nodes together show what happened. */
export type Note = Observation & { readonly node: NodeId; readonly atMs: number };

export interface Notes {
  readonly notes: readonly Note[];
  readonly isComplete: boolean;
}

/** Adds notes, and drops the oldest ones if there are too many. */
export function joinedNotes(before: Notes, more: Notes): Notes {
  const all = [...before.notes, ...more.notes];
  let size = 0;
  const last = all.findLastIndex((note) => {
    size += note.kind === 'silent' ? 1 + note.plans.length + note.own.length : 1;
    return size > SIZE_MAX;
  });
  return {
    notes: all.slice(last + 1),
    isComplete: before.isComplete && more.isComplete && last < 0,
  };
}

export const noNotes: Notes = { notes: [], isComplete: true };
