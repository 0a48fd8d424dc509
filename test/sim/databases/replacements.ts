import type { Step } from '../../../src/features/postgresql/model/replicas/protocol.ts';
import { Violation } from '../observer.ts';
import type { CopyHost } from './copy-host.ts';
import { agreeUpTo, type Data } from './server.ts';

/** Reports reach the log with a delay, so a copy that was current this recently may still be counted on. */
const CURRENT_MS = 15_000;

/** D9: throws unless this full copy may begin on a node that has data. It judges by the data, and not by what the nodes report. */
export function judgeReplacement(
  copy: CopyHost,
  { old }: Extract<Step, { readonly kind: 'copy' }>,
  theirs: Data,
  nowMs: number,
): void {
  const { data, id, replication, set } = copy;
  if (data === undefined || (data.isEmpty && data.label === undefined)) return;
  const fail = (what: string): never => {
    throw new Violation('safety', 'copy-destroyed', `${id} is replaced ${what}`);
  };
  const end = data.records.length;
  const isDiverged = !agreeUpTo(data, theirs, end);
  const isAsked = set?.replaced?.includes(id);
  const hasCause =
    end < theirs.oldest ||
    data.flushed < data.consistentAt ||
    !data.isProven ||
    (isDiverged && copy.resistsRewind);
  if (!isAsked && !hasCause) fail('without a cause');
  const others = replication.copies.filter((it) => it !== copy);
  // The turn of a node ends when the cluster gives that node up.
  const rival = others.find((it) => it.isReplacing && copy.seesWorking(it));
  if (rival !== undefined) fail(`at the same time as ${rival.id}`);
  if (old !== 'clear' || set?.discarded?.includes(id)) return;
  if (copy.hasRoom && copy.hadRoom) fail('without keeping its data, although there is room');
  if (others.filter((it) => nowMs - it.currentAtMs < CURRENT_MS).length < 2)
    fail('without keeping its data, and without two other current copies');
}
