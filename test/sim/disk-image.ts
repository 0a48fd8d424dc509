import type { HeldPromise } from '../../src/core/membership/heart-protocol.ts';
import type { DiskState, DiskWrite, StoredEvent } from '../../src/core/node/node-io.ts';
import type { LogCondition, RaftWrite } from '../../src/core/raft/contract.ts';
import type { Entry, RaftConfiguration, RaftSnapshot } from '../../src/core/raft/entry.ts';
import type { Command } from '../../src/model/command.ts';
import type { NodeId } from '../../src/model/ids.ts';

/** What is durable on the disk of a node. Changed in place by one write after the other. */
export interface DiskImage extends Pick<DiskWrite, 'switches' | 'removedBy'> {
  term: number;
  votedFor: NodeId | undefined;
  commit: number;
  snapshot: RaftSnapshot | undefined;
  entries: Entry[];
  promises: readonly HeldPromise[];
  floor: number;
  detectMaxMs: number;
  unreported?: readonly StoredEvent[] | undefined;
  condition?: LogCondition | undefined;
}

export function emptyImage(): DiskImage {
  return {
    term: 0,
    votedFor: undefined,
    commit: 0,
    snapshot: undefined,
    entries: [],
    promises: [],
    floor: 0,
    detectMaxMs: 0,
  };
}

/** The disk of each first node of a cluster that was just created: a log that all of them hold. */
export function createdImage(
  configuration: RaftConfiguration,
  commands: readonly Command[],
): DiskImage {
  const entries: Entry[] = [{ index: 1, term: 1, kind: 'configuration', configuration }];
  for (const command of commands) {
    entries.push({ index: entries.length + 1, term: 1, kind: 'command', command });
  }
  return { ...emptyImage(), term: 1, commit: entries.length, entries };
}

/** The state that a starting process reads from the disk. */
export function readImage(image: DiskImage): DiskState {
  return { ...image, entries: [...image.entries] };
}

/** The newest voter set on the disk, committed or not. */
export function votersIn({ entries, snapshot }: DiskImage): readonly NodeId[] {
  const newest = entries.findLast((entry) => entry.kind === 'configuration') ?? snapshot;
  return newest?.configuration.voters ?? [];
}

/** Carries out one atomic write. */
export function applyWrite(image: DiskImage, write: DiskWrite): DiskImage {
  const { raft, promises, floor, detectMaxMs, ...facts } = write;
  Object.assign(image, facts);
  if (raft !== undefined) applyRaft(image, raft);
  if (promises !== undefined) image.promises = [...promises];
  if (detectMaxMs !== undefined) image.detectMaxMs = detectMaxMs;
  if (floor !== undefined) image.floor = Math.max(image.floor, floor);
  return image;
}

function applyRaft(image: DiskImage, write: RaftWrite): void {
  image.term = write.term;
  image.votedFor = write.votedFor;
  image.commit = write.commit;
  if (write.condition !== undefined) image.condition = write.condition;
  if (write.snapshot !== undefined) image.snapshot = write.snapshot;
  const { discardBefore, truncateFrom, append } = write;
  if (discardBefore !== undefined) {
    const keep = image.entries.findIndex((entry) => entry.index >= discardBefore);
    image.entries.splice(0, keep < 0 ? image.entries.length : keep);
  }
  if (truncateFrom !== undefined) {
    while ((image.entries.at(-1)?.index ?? 0) >= truncateFrom) image.entries.pop();
  }
  if (append !== undefined) image.entries.push(...append);
}
