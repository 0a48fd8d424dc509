import { op } from '../../../../src/features/coordination/tree/operations.ts';
import { byteStringOf, WireWriter } from '../../../../src/features/coordination/tree/wire.ts';

/** A request without its header, as a client sends it. */
export interface Request {
  readonly operation: number;
  readonly record: Buffer;
}

export interface AclItem {
  readonly rights: number;
  readonly scheme: string;
  readonly id: string;
}

export const everyone: readonly AclItem[] = [{ rights: 31, scheme: 'world', id: 'anyone' }];

export const flag = {
  persistent: 0,
  ephemeral: 1,
  sequential: 2,
  ephemeralSequential: 3,
  container: 4,
  ttl: 5,
  ttlSequential: 6,
} as const;

interface CreateOptions {
  readonly data?: string | undefined;
  readonly acl?: readonly AclItem[];
  readonly flags?: number;
  readonly ttlMs?: number;
  /** `create2` if it is missing. */
  readonly operation?: number;
}

function request(operation: number, write: (out: WireWriter) => void): Request {
  const out = new WireWriter();
  write(out);
  return { operation, record: out.take() };
}

const text = (out: WireWriter, value: string): void => out.data(byteStringOf(value));

function writeAcl(out: WireWriter, acl: readonly AclItem[]): void {
  out.int(acl.length);
  for (const { rights, scheme, id } of acl) {
    out.int(rights);
    text(out, scheme);
    text(out, id);
  }
}

function writeList(out: WireWriter, paths: readonly string[]): void {
  out.int(paths.length);
  for (const path of paths) text(out, path);
}

export function create(path: string, options: CreateOptions = {}): Request {
  const { acl = everyone, flags = 0, ttlMs, operation = op.create2 } = options;
  return request(operation, (out) => {
    text(out, path);
    out.data('data' in options ? options.data : '');
    writeAcl(out, acl);
    out.int(flags);
    if (ttlMs !== undefined) out.long(ttlMs);
  });
}

export function createTtl(path: string, ttlMs: number, flags: number = flag.ttl): Request {
  return create(path, { operation: op.createTtl, flags, ttlMs });
}

export function createContainer(path: string): Request {
  return create(path, { operation: op.createContainer, flags: flag.container });
}

export function remove(path: string, version: number = -1): Request {
  return request(op.delete, (out) => {
    text(out, path);
    out.int(version);
  });
}

export function check(path: string, version: number): Request {
  return request(op.check, (out) => {
    text(out, path);
    out.int(version);
  });
}

export function setData(path: string, data: string | undefined, version: number = -1): Request {
  return request(op.setData, (out) => {
    text(out, path);
    out.data(data);
    out.int(version);
  });
}

export function setAcl(path: string, acl: readonly AclItem[], version: number = -1): Request {
  return request(op.setAcl, (out) => {
    text(out, path);
    writeAcl(out, acl);
    out.int(version);
  });
}

/** A read whose record is a path, and whether the client wants a watch. */
export function read(operation: number, path: string, isWatched: boolean = false): Request {
  return request(operation, (out) => {
    text(out, path);
    out.bool(isWatched);
  });
}

export function multi(requests: readonly Request[], operation: number = op.multi): Request {
  return request(operation, (out) => {
    const header = (kind: number, isEnd: boolean): void => {
      out.int(kind);
      out.bool(isEnd);
      out.int(-1);
    };
    for (const part of requests) {
      header(part.operation, false);
      out.copy(part.record);
    }
    header(-1, true);
  });
}

export function addWatch(path: string, isRecursive: boolean): Request {
  return request(op.addWatch, (out) => {
    text(out, path);
    out.int(isRecursive ? 1 : 0);
  });
}

/** Checks or removes a watch of this kind. */
export function aboutWatch(operation: number, path: string, kind: number): Request {
  return request(operation, (out) => {
    text(out, path);
    out.int(kind);
  });
}

/** Lists of paths for: data, exist, child; and with `setWatches2` persistent, recursive. */
export function setWatches(seen: number, lists: readonly (readonly string[])[]): Request {
  return request(lists.length === 3 ? op.setWatches : op.setWatches2, (out) => {
    out.long(seen);
    for (const paths of lists) writeList(out, paths);
  });
}
