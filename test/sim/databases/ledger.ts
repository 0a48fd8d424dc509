import { lastTerm, tipOf } from '../../../src/features/postgresql/model/replicas/lineage.ts';
import type { Label } from '../../../src/features/postgresql/model/replicas/protocol.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { Violation } from '../observer.ts';
import type { Data, LogRecord } from './server.ts';

/** What clients were promised, and the checks that the copies keep it. */
export class Ledger {
  commits = 0;
  /** Those that no replica had. */
  loneCommits = 0;
  /** A person has accepted the loss of the commits of the terms before this one. */
  forgivenBefore = 0;
  #last:
    | { readonly term: number; readonly position: number; readonly record: LogRecord }
    | undefined;
  #newest:
    | { readonly term: number; readonly node: NodeId; readonly records: readonly LogRecord[] }
    | undefined;
  #inWindow: { readonly node: NodeId; readonly data: Data; readonly position: number } | undefined;
  readonly #named = new Map<string, LogRecord | undefined>();
  readonly #checked = new WeakMap<Data, { readonly term: number; readonly upTo: number }>();

  promoted(node: NodeId, { records }: Data, { lineage }: Label): void {
    const term = lastTerm(lineage);
    if (term < (this.#newest?.term ?? 0)) return;
    this.#inWindow = undefined;
    this.#newest = { term, node, records: [...records] };
    this.#checkComplete(node, records);
  }

  confirm(node: NodeId, { records, label }: Data, position: number, isLone: boolean): void {
    const term = lastTerm(label?.lineage ?? []);
    const record = records[position - 1];
    const newest = this.#newest;
    if (record === undefined || term < this.forgivenBefore) return;
    record.isConfirmed = true;
    this.commits += 1;
    this.loneCommits += Number(isLone);
    if (newest !== undefined && newest.node !== node) {
      if (newest.records[position - 1] === record) return;
      throw new Violation(
        'safety',
        'two-writers',
        `${node} confirms ${position} after the promotion of ${newest.node}`,
      );
    }
    this.#checkComplete(node, records);
    this.#last = { term, position, record };
  }

  /** D10: a commit of a server that has lost its list is at risk until `closeWindow`. */
  confirmInWindow(node: NodeId, data: Data, position: number): void {
    this.#inWindow = { node, data, position };
  }

  closeWindow(): void {
    const { node, data, position = 0 } = this.#inWindow ?? {};
    this.#inWindow = undefined;
    if (node && data && position > (this.#last?.position ?? 0))
      this.confirm(node, data, position, true);
  }

  /** Even after a forced term, only a person may give up confirmed commits. */
  discards(node: NodeId, { records }: Data, source: Data): void {
    const at = records.findIndex((it, index) => it.isConfirmed && source.records[index] !== it);
    if (at >= 0)
      throw new Violation('safety', 'commit-discarded', `${node} discards commit ${at + 1}`);
  }

  /** A term and a position name the same record on all copies. */
  checkLabel(node: NodeId, data: Data): void {
    const { label, records, strayedAt: upTo = data.flushed } = data;
    if (label === undefined) return;
    const term = lastTerm(label.lineage);
    const known = this.#checked.get(data);
    for (let at = known?.term === term ? known.upTo : 0; at < upTo; at += 1) {
      const name = `record ${at + 1} of term ${tipOf(label.lineage, at + 1).term}`;
      if (!this.#named.has(name)) this.#named.set(name, records[at]);
      if (this.#named.get(name) !== records[at])
        throw new Violation('safety', 'false-label', `${node} has another ${name}`);
    }
    this.#checked.set(data, { term, upTo });
  }

  #checkComplete(node: NodeId, records: readonly LogRecord[]): void {
    if (this.#last === undefined) return;
    const { term, position, record } = this.#last;
    if (term < this.forgivenBefore || records[position - 1] === record) return;
    throw new Violation(
      'safety',
      'commit-lost',
      `the primary ${node} lacks commit ${position} of term ${term}`,
    );
  }
}
