import { WireReader, WireWriter } from '../../../src/features/coordination/tree/wire.ts';

/** An answer or event as a client reads it. */
export interface Answer {
  readonly xid: number;
  readonly zxid: number;
  readonly error: number;
  /** At the record behind the header. */
  readonly record: WireReader;
}

/** The part of `Stat` that the checkers compare. */
export interface SeenStat {
  readonly mzxid: number;
  readonly version: number;
}

export const eventXid = -1;
export const pingXid = -2;

const openAcl = [{ perms: 31, scheme: 'world', id: 'anyone' }] as const;

/** A frame without its length. */
function frame(write: (out: WireWriter) => void): Buffer {
  const out = new WireWriter(128);
  write(out);
  return out.take();
}

export function connectFrame(
  lastZxid: number,
  timeoutMs: number,
  session: number,
  password: string,
  readOnly: boolean = false,
): Buffer {
  return frame((out) => {
    out.int(0);
    out.long(lastZxid);
    out.int(timeoutMs);
    out.long(session);
    out.data(password);
    out.bool(readOnly);
  });
}

export function requestFrame(
  xid: number,
  operation: number,
  record: (out: WireWriter) => void,
): Buffer {
  return frame((out) => {
    out.int(xid);
    out.int(operation);
    record(out);
  });
}

export function createRecord(path: string, data: string, flags: number) {
  return (out: WireWriter): void => {
    out.data(path);
    out.data(data);
    out.int(openAcl.length);
    for (const { perms, scheme, id } of openAcl) {
      out.int(perms);
      out.data(scheme);
      out.data(id);
    }
    out.int(flags);
  };
}

export function setDataRecord(path: string, data: string, version: number) {
  return (out: WireWriter): void => {
    out.data(path);
    out.data(data);
    out.int(version);
  };
}

export function deleteRecord(path: string, version: number) {
  return (out: WireWriter): void => {
    out.data(path);
    out.int(version);
  };
}

export function readRecord(path: string, watch: boolean) {
  return (out: WireWriter): void => {
    out.data(path);
    out.bool(watch);
  };
}

export function pathRecord(path: string) {
  return (out: WireWriter): void => out.data(path);
}

export const noRecord = (): void => {};

export function readStat(record: WireReader): SeenStat {
  record.long();
  const mzxid = record.long();
  record.long();
  record.long();
  const version = record.int();
  record.skip(4 + 4 + 8 + 4 + 4 + 8);
  return { mzxid, version };
}

/** Cuts what a server has sent into frames: each without its length. */
export function framesOf(bytes: Buffer): readonly Buffer[] {
  const frames: Buffer[] = [];
  for (let at = 0; at < bytes.length; ) {
    const end = at + 4 + bytes.readInt32BE(at);
    frames.push(bytes.subarray(at + 4, end));
    at = end;
  }
  return frames;
}

export function readAnswer(answer: Buffer): Answer {
  const record = new WireReader().reset(answer);
  return { xid: record.int(), zxid: record.long(), error: record.int(), record };
}
