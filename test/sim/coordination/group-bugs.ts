import { type Instant, instant, msBetween } from '../../../src/base/instant.ts';
import type {
  CoordinationEffect,
  CoordinationInput,
  PeerMessage,
} from '../../../src/features/coordination/core/contract.ts';
import type { CoordinationMachine } from '../../../src/features/coordination/core/machine.ts';
import type { Session } from '../../../src/features/coordination/tree/contract.ts';
import { BatchWriter } from '../../../src/features/coordination/tree/entry.ts';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import { WireReader, WireWriter } from '../../../src/features/coordination/tree/wire.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { replaceMethod } from '../bugs/bug.ts';
import { eventXid, framesOf } from './client-codec.ts';
import { runGroup } from './run-group.ts';
import { SimDisk } from './sim-disk.ts';
import type { ServerMachine, WrapMachine } from './sim-server.ts';

/** A deliberate bug that the checkers must find. */
export interface GroupBug {
  readonly name: string;
  readonly wrap?: WrapMachine | undefined;
  /** Replaces a method outside the machine. Returns the function that restores it. */
  readonly method?: (() => () => void) | undefined;
}

/** The first failure of a seed whose servers have this bug. */
export function failureWith({ wrap, method }: GroupBug, seed: number): string | undefined {
  const restore = method?.();
  try {
    return runGroup(seed, wrap).failure;
  } finally {
    restore?.();
  }
}

type Steps = ServerMachine['step'];

function changed(machine: ServerMachine, step: (inner: Steps) => Steps): ServerMachine {
  const inner: Steps = (input, now) => machine.step(input, now);
  return { deadline: () => machine.deadline(), step: step(inner) };
}

/** Hears other inputs than there were; undefined: it misses one. */
function mishears(
  name: string,
  change: (input: CoordinationInput) => CoordinationInput | undefined,
): GroupBug {
  const wrap: WrapMachine = (machine) =>
    changed(machine, (inner) => (input, now) => {
      const heard = change(input);
      return heard === undefined ? [] : inner(heard, now);
    });
  return { name, wrap };
}

/** Does other things than the machine has decided. */
function misdoes(
  name: string,
  change: (effect: CoordinationEffect) => readonly CoordinationEffect[],
): GroupBug {
  const wrap: WrapMachine = (machine) =>
    changed(machine, (inner) => (input, now) => inner(input, now).flatMap(change));
  return { name, wrap };
}

type ChangeFrames = (frames: readonly Buffer[], connection: number) => readonly Buffer[];

/** Gives a client the frames of one turn in another form. */
function withFrames(effect: CoordinationEffect, change: ChangeFrames): CoordinationEffect {
  if (effect.kind !== 'answer') return effect;
  const frames = change(framesOf(effect.bytes), effect.connection).flatMap((frame) => {
    const length = Buffer.alloc(4);
    length.writeInt32BE(frame.length);
    return [length, frame];
  });
  return { ...effect, bytes: Buffer.concat(frames) };
}

function answersWith(name: string, change: ChangeFrames): GroupBug {
  return misdoes(name, (effect) => [withFrames(effect, change)]);
}

function isEvent(frame: Buffer): boolean {
  return frame.readInt32BE(0) === eventXid && frame.readInt32BE(4) >= 0;
}

function isRequest(frame: Buffer, operation: number): boolean {
  return frame.length >= 8 && frame.readInt32BE(4) === operation;
}

/** As if a batch had been sent again, and the state did not remember that it has it: the copy has another sender. */
function doubled({ group }: Extract<PeerMessage, { kind: 'batch' }>): PeerMessage {
  const copy = Buffer.from(group);
  copy.write('x', 8, 'latin1');
  return { kind: 'batch', group: copy };
}

/** Follows writes to the disk before they are done. */
function trustsDisk(inner: Steps): Steps {
  return (input: CoordinationInput, now: Instant) => {
    const effects = inner(input, now);
    return effects.flatMap((effect) =>
      effect.kind === 'persist'
        ? [effect, ...inner({ kind: 'persisted', ticket: effect.ticket }, now)]
        : [effect],
    );
  };
}

/** Answers `sync` by itself: the question to the leader never leaves this server. */
function syncsAlone(inner: Steps): Steps {
  return (input: CoordinationInput, now: Instant) =>
    inner(input, now).flatMap((effect) => {
      if (effect.kind !== 'send' || effect.message.kind !== 'commit-request') return [effect];
      const { term, round } = effect.message;
      const message = { kind: 'commit-reply', term, round, commit: 0 } as const;
      return inner({ kind: 'peer-message', from: effect.to, message }, now);
    });
}

/** Answers reads in their turn, but with the data that was there when they came. */
function readsEarly(machine: CoordinationMachine): ServerMachine {
  const records = new Map<string, Buffer>();
  const nameOf = (connection: number, frame: Buffer): string =>
    `${connection} ${frame.readInt32BE(0)}`;
  const answered: ChangeFrames = (frames, connection) =>
    frames.map((frame) => {
      const record = records.get(nameOf(connection, frame));
      return record === undefined ? frame : Buffer.concat([frame.subarray(0, 16), record]);
    });
  return changed(machine, (inner) => (input, now) => {
    if (input.kind === 'client-frame' && isRequest(input.frame, op.getData)) {
      const { tree } = machine.state;
      const reader = tree.connect(anyone, () => {});
      const record = new WireWriter();
      const request = new WireReader().reset(input.frame, 8);
      const error = tree.read(op.getData, request, reader, record);
      if (error === 0) records.set(nameOf(input.connection, input.frame), record.take());
      tree.disconnect(reader);
    }
    return inner(input, now).map((effect) => withFrames(effect, answered));
  });
}

const anyone: Session = {
  id: 0,
  password: '',
  timeoutMs: 0,
  identities: [],
  server: '',
  run: 0,
  attachment: 0,
};

/** Ends a session that has moved to another server, because its client is silent here. */
function expiresMoved(machine: CoordinationMachine, node: NodeId, run: number): ServerMachine {
  const lastHere = new Map<number, Instant>();
  const writer = new BatchWriter(`${node}-expiry`, run);
  let batch = 0;
  return changed(machine, (inner) => (input, now) => {
    const effects = inner(input, now);
    const { tree, raft } = machine.state;
    if (input.kind !== 'turn-ended' || raft.leader === undefined) return effects;
    for (const { id, server, attachment, timeoutMs } of tree.sessions()) {
      const at = lastHere.get(id);
      if (server === node) {
        lastHere.set(id, now);
      } else if (at !== undefined && msBetween(at, now) > timeoutMs) {
        lastHere.delete(id);
        writer.addExpire(id, attachment);
      }
    }
    if (writer.count === 0) return effects;
    batch += 1;
    const message = { kind: 'batch', group: writer.take(batch) } as const;
    const more: readonly CoordinationEffect[] =
      raft.leader === node
        ? inner({ kind: 'peer-message', from: node, message }, now)
        : [{ kind: 'send', to: raft.leader, message }];
    return [...effects, ...more];
  });
}

/** Never learns of another leader than its first one. */
function keepsLeader(inner: Steps): Steps {
  let leader: NodeId | undefined;
  return (input: CoordinationInput, now: Instant) =>
    inner(input, now).map((effect) => {
      if (effect.kind !== 'send' || effect.message.kind !== 'batch') return effect;
      leader ??= effect.to;
      return { ...effect, to: leader };
    });
}

function hurries(machine: ServerMachine): ServerMachine {
  const factor = 5;
  const scaled = (at: Instant, by: number): Instant => instant(at * by);
  return {
    deadline: () => {
      const at = machine.deadline();
      return at === undefined ? undefined : scaled(at, 1 / factor);
    },
    step: (input, now) => machine.step(input, scaled(now, factor)),
  };
}

export const groupBugs: readonly GroupBug[] = [
  mishears('forgets the watches that a client sets again', (input) => {
    if (input.kind !== 'client-frame' || !isRequest(input.frame, op.setWatches)) return input;
    const empty = Buffer.concat([input.frame.subarray(0, 16), Buffer.alloc(12)]);
    return { ...input, frame: empty };
  }),
  { name: 'takes a second for five', wrap: hurries },
  mishears('loses batches of other servers', (input) =>
    input.kind === 'peer-message' &&
    input.message.kind === 'batch' &&
    input.message.group.length % 7 === 0
      ? undefined
      : input,
  ),
  answersWith('sends events behind answers', (frames) => [
    ...frames.filter((frame) => !isEvent(frame)),
    ...frames.filter(isEvent),
  ]),
  answersWith('sends no events', (frames) => frames.filter((frame) => !isEvent(frame))),
  answersWith('mixes up answers of one turn', (frames) => frames.toReversed()),
  misdoes('writes a batch twice', (effect) =>
    effect.kind === 'send' && effect.message.kind === 'batch'
      ? [effect, { ...effect, message: doubled(effect.message) }]
      : [effect],
  ),
  { name: 'answers reads with data from before the own writes', wrap: readsEarly },
  { name: 'ends sessions that have moved to another server', wrap: expiresMoved },
  {
    name: 'sends its batches to the first leader only',
    wrap: (machine) => changed(machine, keepsLeader),
  },
  { name: 'answers before the disk is done', wrap: (machine) => changed(machine, trustsDisk) },
  {
    name: 'takes the readable part of a damaged log for the whole log',
    method: () => replaceMethod(SimDisk, 'replacement', (_replacement, [readable]) => readable),
  },
  { name: 'answers sync without the leader', wrap: (machine) => changed(machine, syncsAlone) },
];
