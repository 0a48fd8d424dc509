import { skipAcl } from './acl.ts';
import { code, op } from './operations.ts';
import type { SessionState } from './session-state.ts';
import type { TreeState } from './tree-state.ts';
import type { WireReader, WireWriter } from './wire.ts';
import type { Writes } from './writes.ts';

/** The header of an operation in a `multi`, also in its answer, and of the end behind the last one. */
export function writeHeader(
  out: WireWriter,
  operation: number,
  isEnd: boolean,
  error: number,
): void {
  out.int(operation);
  out.bool(isEnd);
  out.int(error);
}

export function writeEnd(out: WireWriter): void {
  writeHeader(out, -1, true, -1);
}

/** The answer to an operation that failed, or that was not done because another one failed. */
export function writeError(out: WireWriter, error: number): void {
  writeHeader(out, -1, false, error);
  out.int(error);
}

/**
 * Several changes as one: all with the same zxid, each on top of those before it, or none of them. The error of the whole
 * answer is 0 in both cases; the operations have their own.
 */
export function applyMulti(
  state: TreeState,
  writes: Writes,
  input: WireReader,
  session: SessionState,
  out: WireWriter,
): number {
  const start = input.at;
  const count = countOperations(input);
  if (count === undefined) return code.unreadable;
  input.reset(input.bytes, start, input.end);
  state.begin();
  for (let at = 0; at < count; at += 1) {
    const sent = input.int();
    input.skip(5);
    // ZooKeeper answers `create2` without a Stat here.
    const operation = sent === op.create2 ? op.create : sent;
    writeHeader(out, answerOf(operation), false, code.ok);
    const error = writes.apply(operation, input, session, out);
    if (error === code.ok) continue;
    state.rollBack();
    out.truncate();
    for (let other = 0; other < count; other += 1) {
      writeError(out, other < at ? code.ok : other === at ? error : code.notTried);
    }
    writeEnd(out);
    return code.ok;
  }
  state.commit();
  writeEnd(out);
  return code.ok;
}

/** Answers with a `Stat` have the number of `create2`. */
function answerOf(operation: number): number {
  return operation === op.createContainer || operation === op.createTtl ? op.create2 : operation;
}

/** Undefined: the record is cut off, or has an operation that may not be there. */
function countOperations(input: WireReader): number | undefined {
  for (let count = 0; !input.isBroken; count += 1) {
    const operation = input.int();
    const isEnd = input.bool();
    input.int();
    if (isEnd) return input.isBroken ? undefined : count;
    if (!skipOperation(operation, input)) return undefined;
  }
  return undefined;
}

/** Moves behind the record of an operation in a `multi`; false if it may not be there. */
export function skipOperation(operation: number, input: WireReader): boolean {
  input.skipData();
  switch (operation) {
    case op.create:
    case op.create2:
    case op.createContainer:
    case op.createTtl:
      input.skipData();
      skipAcl(input);
      return input.skip(operation === op.createTtl ? 12 : 4);
    case op.setData:
      input.skipData();
      return input.skip(4);
    case op.delete:
    case op.check:
      return input.skip(4);
    default:
      return false;
  }
}
