/*
 * Whether a history of calls on one register can be put into one order that explains all answers and keeps the order of
 * calls that did not overlap (Wing and Gong; with Lowe's memory of states that were tried). It trusts no number that a
 * server gives.
 */

export interface Call {
  /** Written by it; undefined: it reads. */
  readonly written: string | undefined;
  /** What a read returned. */
  readonly read: string | undefined;
  readonly beganAt: number;
  /** Infinity: no answer came. Then it took effect at any time after its beginning, or never. */
  readonly endedAt: number;
}

interface Mark {
  readonly call: number;
  readonly isReturn: boolean;
  previous: Mark | undefined;
  next: Mark | undefined;
}

/** `first`: the value before all calls. */
export function isLinearizable(calls: readonly Call[], first: string | undefined): boolean {
  // A read without an answer says nothing.
  const history = calls.filter(
    ({ written, endedAt }) => written !== undefined || endedAt < Infinity,
  );
  const head = marksOf(history);
  const returns = returnsOf(head);
  const done = new Set<number>();
  const tried = new Set<string>();
  const lifted: { readonly mark: Mark; readonly value: string | undefined }[] = [];
  const due = history.filter(({ endedAt }) => endedAt < Infinity).length;
  let value = first;
  let finished = 0;
  let mark = head.next;
  while (finished < due) {
    if (mark !== undefined && !mark.isReturn) {
      const call = history[mark.call] as Call;
      const isPossible = call.written !== undefined || call.read === value;
      const next = call.written ?? value;
      if (isPossible && isNew(tried, done, mark.call, next)) {
        lifted.push({ mark, value });
        value = next;
        done.add(mark.call);
        if (call.endedAt < Infinity) finished += 1;
        lift(mark, returns.get(mark.call));
        mark = head.next;
      } else {
        mark = mark.next;
      }
      continue;
    }
    // A call has returned that fits nowhere: take back the last one, and try the next in its place.
    const last = lifted.pop();
    if (last === undefined) return false;
    done.delete(last.mark.call);
    if ((history[last.mark.call] as Call).endedAt < Infinity) finished -= 1;
    unlift(last.mark, returns.get(last.mark.call));
    value = last.value;
    mark = last.mark.next;
  }
  return true;
}

function isNew(
  tried: Set<string>,
  done: ReadonlySet<number>,
  call: number,
  value: string | undefined,
): boolean {
  const state = `${[...done, call].sort((a, b) => a - b).join()} ${value}`;
  if (tried.has(state)) return false;
  tried.add(state);
  return true;
}

/** A list of all calls and returns by their time, behind a head without a meaning. */
function marksOf(history: readonly Call[]): Mark {
  const marks = history.flatMap(({ beganAt, endedAt }, call) => [
    { at: beganAt, call, isReturn: false },
    ...(endedAt < Infinity ? [{ at: endedAt, call, isReturn: true }] : []),
  ]);
  // Calls of the same time overlap.
  marks.sort((a, b) => a.at - b.at || Number(a.isReturn) - Number(b.isReturn));
  const head: Mark = { call: -1, isReturn: false, previous: undefined, next: undefined };
  let last = head;
  for (const { call, isReturn } of marks) {
    const mark: Mark = { call, isReturn, previous: last, next: undefined };
    last.next = mark;
    last = mark;
  }
  return head;
}

function returnsOf(head: Mark): ReadonlyMap<number, Mark> {
  const returns = new Map<number, Mark>();
  for (let mark = head.next; mark !== undefined; mark = mark.next) {
    if (mark.isReturn) returns.set(mark.call, mark);
  }
  return returns;
}

function lift(call: Mark, end: Mark | undefined): void {
  for (const mark of end === undefined ? [call] : [call, end]) {
    if (mark.previous !== undefined) mark.previous.next = mark.next;
    if (mark.next !== undefined) mark.next.previous = mark.previous;
  }
}

function unlift(call: Mark, end: Mark | undefined): void {
  for (const mark of end === undefined ? [call] : [end, call]) {
    if (mark.previous !== undefined) mark.previous.next = mark;
    if (mark.next !== undefined) mark.next.previous = mark;
  }
}
