import type { NodeId } from '../../model/ids.ts';
import type { RaftCore } from './core.ts';
import type { Entry } from './entry.ts';
import type { LogPosition } from './log.ts';
import type { AppendMessage } from './messages.ts';

/**
 * A follower accepts entries from its leader (3.5). It reports "accepted" when they are on its disk. The leader's log
 * contains everything that is committed here, unless it has another history: then nothing is answered (R19).
 */
export function acceptAppend(core: RaftCore, leader: NodeId, message: AppendMessage): void {
  const { log, outbox, term } = core;
  const { previousIndex, entries } = message;
  const contradicts = ({ index, term: theirs }: LogPosition): boolean =>
    index <= log.commit && (log.termAt(index) ?? theirs) !== theirs;
  const previous = { index: previousIndex, term: message.previousTerm };
  if (contradicts(previous) || entries.some(contradicts)) return;
  if (previousIndex >= log.commit && log.termAt(previousIndex) !== message.previousTerm) {
    const hint = log.lastNotAfter(Math.min(previousIndex, log.lastIndex), message.previousTerm);
    outbox.send(leader, {
      kind: 'append-rejected',
      term,
      previousIndex,
      hintIndex: hint?.index ?? 0,
      hintTerm: hint?.term ?? 0,
    });
    return;
  }
  takeNew(core, entries);
  const match = Math.max(previousIndex + entries.length, log.commit);
  core.agreesTo(match);
  log.commitTo(Math.max(log.commit, Math.min(message.commit, match)));
  outbox.sendDurable(leader, { kind: 'append-accepted', term, match });
}

/**
 * Accepts entries that are committed. They need no comparison with the entry before them if that is committed too. The
 * term of this node must be one whose leader has them.
 */
export function acceptCommitted(core: RaftCore, entries: readonly Entry[]): void {
  const [first] = entries;
  if (first === undefined || first.index > core.log.commit + 1) return;
  takeNew(core, entries);
  core.log.commitTo(first.index + entries.length - 1);
}

/** Appends entries that are missing, after removing those that contradict them. */
function takeNew(core: RaftCore, entries: readonly Entry[]): void {
  const { log } = core;
  const firstNew = entries.findIndex(
    (entry) => entry.index > log.commit && log.termAt(entry.index) !== entry.term,
  );
  const first = entries[firstNew];
  if (first === undefined) return;
  if (first.index <= log.lastIndex) core.truncateFrom(first.index);
  core.append(entries.slice(firstNew));
}
