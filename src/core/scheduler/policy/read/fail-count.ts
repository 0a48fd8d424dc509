import type { FailedOperations } from '../past.ts';
import { addScores, scoreOf } from '../scores.ts';
import type { Resource } from './cluster.ts';
import type { Draft } from './draft.ts';

/** Failures as the attributes of the nodes count them, and the operations that have failed. */
export class Failures {
  readonly #nowS: number;
  readonly #marks = new Map<string, readonly Mark[]>();
  readonly #failed = new Map<string, readonly FailedOperations[]>();

  /** Once the attributes of all nodes have been read. */
  constructor(draft: Draft) {
    this.#nowS = draft.input.nowS;
    for (const node of draft.nodes) {
      const marks = marksOf(node.attributes);
      if (marks.length > 0) this.#marks.set(node.name, marks);
    }
    for (const { name, failed } of draft.input.states) {
      if (failed !== undefined && !this.#failed.has(name)) this.#failed.set(name, failed);
    }
  }

  hasAny(node: { readonly name: string }): boolean {
    return this.#marks.has(node.name);
  }

  /** How often it failed on a node; `effective`: 0 once all of it is older than its failure timeout. */
  count(resource: Counted, node: Named, effective: boolean, withFillers = false): number {
    const marks = this.#marks.get(node.name);
    if (marks === undefined) return 0;
    const { count, lastS } = ownFailures(resource, marks);
    let sum = count;
    if (effective && count > 0 && lastS > 0 && resource.failureTimeoutS > 0) {
      const isOver = this.#nowS > lastS + resource.failureTimeoutS;
      if (isOver && !this.isBlocking(resource, node)) sum = 0;
    }
    if (withFillers && resource.bundlePart === undefined) {
      for (const filler of resource.fillers) {
        sum = addScores(sum, this.count(filler, node, effective, withFillers));
      }
    }
    return sum;
  }

  /** When the newest of them happened; 0: unknown. */
  lastS(resource: Counted, node: Named): number {
    const marks = this.#marks.get(node.name);
    return marks === undefined ? 0 : ownFailures(resource, marks).lastS;
  }

  /** Failures that block a resource are not forgotten by time. */
  isBlocking(resource: Counted, node: Named): boolean {
    const { operations, id } = resource.config;
    const blocking = operations.filter((operation) => operation.onFail === 'block');
    if (blocking.length === 0) return false;
    return (this.failed(id, node)?.operations ?? []).some(({ task, intervalMs }) =>
      blocking.some((operation) => operation.name === task && operation.intervalMs === intervalMs),
    );
  }

  /** The failed operations of a resource, by its name in the status. */
  failed(name: string, node: Named): FailedOperations | undefined {
    return this.#failed.get(node.name)?.find(({ resource }) => resource === name);
  }
}

type Named = { readonly name: string };
type Counted = Pick<
  Resource,
  'id' | 'config' | 'settings' | 'historyName' | 'failureTimeoutS' | 'bundlePart'
> & { readonly fillers: readonly Counted[] };

interface Mark {
  /** What the attribute is named after: resource and operation. */
  readonly key: string;
  readonly count: number;
  readonly lastS: number;
}

function marksOf(attributes: ReadonlyMap<string, string>): readonly Mark[] {
  const marks: Mark[] = [];
  for (const [name, value] of attributes) {
    if (name.startsWith('fail-count-')) {
      marks.push({ key: name.slice(11), count: scoreOf(value), lastS: 0 });
    } else if (name.startsWith('last-failure-')) {
      const parsed = Number.parseInt(value, 10);
      marks.push({ key: name.slice(13), count: 0, lastS: Number.isNaN(parsed) ? 0 : parsed });
    }
  }
  return marks;
}

function ownFailures(
  resource: Counted,
  marks: readonly Mark[],
): { readonly count: number; readonly lastS: number } {
  const id = resource.historyName ?? resource.id;
  const name = resource.settings.isUnique ? id : id.replace(/:\d+$/, '');
  let count = 0;
  let lastS = 0;
  for (const mark of marks) {
    if (!isFor(resource, name, mark.key)) continue;
    count = addScores(count, mark.count);
    lastS = Math.max(lastS, mark.lastS);
  }
  return { count, lastS };
}

function isFor(resource: Counted, name: string, key: string): boolean {
  if (!key.startsWith(name)) return false;
  let rest = key.slice(name.length);
  if (!resource.settings.isUnique) rest = rest.replace(/^:\d+/, '');
  return rest === '' || /^#.+_\d+$/.test(rest);
}
