import { setTimeout as after } from 'node:timers/promises';
import type { PortAround } from '../../../daemon/port.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { filesAttribute } from '../../../model/readiness/file-readiness.ts';
import type { FileSet, NodeCheck } from '../model.ts';
import { files } from '../state.ts';

/** After a refusal, or while the log has not applied a change, it is not repeated sooner. */
const REPEAT_MS = 1000;
const LOOK_MS = 20;

/** Writes to the log for this node. Callers repeat a statement until the applied state has it. */
export class Reporter {
  readonly #around: PortAround;
  readonly #sent = new Map<string, { readonly text: string; readonly atMs: number }>();
  readonly #underWay = new Set<ResourceId>();

  constructor(around: PortAround) {
    this.#around = around;
  }

  /** Undefined: this node may not run the resource. */
  report({ resource, scope }: FileSet, check: Omit<NodeCheck, 'node'> | undefined): void {
    if (this.#underWay.has(resource) || !this.#isNew(`report ${resource}`, check)) return;
    this.#underWay.add(resource);
    void this.write('report', { resource, scope, ...(check && { check }) }).then(() =>
      this.#underWay.delete(resource),
    );
  }

  /** Sets or removes the attribute for the scheduler. */
  state(resource: ResourceId, value: string | undefined): void {
    const { self: node, state, ask } = this.#around;
    const name = filesAttribute(resource);
    // Without a leader the log lacks the last value, which counts on this node all the same.
    const isChanged = (this.#sent.get(name)?.text ?? textOf(value)) !== textOf(value);
    const isKnown = !isChanged && state().member(node)?.attributes?.[name] === value;
    if (isKnown || !this.#isNew(name, value)) return;
    void ask({
      kind: 'set-attribute',
      scope: 'incarnation',
      node,
      name,
      value,
      by: `holdfast on ${node}`,
    });
  }

  /** `done`: this node has applied it. `unknown`: the log may have it, or get it later. */
  async write(request: string, fields: object): Promise<'done' | 'refused' | 'unknown'> {
    const { self: node, state, ask } = this.#around;
    const body = { ...fields, node };
    const what = `the files of ${node}`;
    const answer = await ask({
      kind: 'change-section',
      section: files.name,
      request,
      body,
      what,
      by: node,
    });
    while (answer.kind === 'done' && state().index < answer.index) await after(LOOK_MS);
    if (answer.kind !== 'error') return 'done';
    return answer.code === 'conflict' || answer.code === 'not-found' ? 'refused' : 'unknown';
  }

  #isNew(key: string, value: unknown): boolean {
    const last = this.#sent.get(key);
    const text = textOf(value);
    const atMs = performance.now();
    if (last?.text === text && atMs - last.atMs < REPEAT_MS) return false;
    this.#sent.set(key, { text, atMs });
    return true;
  }
}

function textOf(value: unknown): string {
  return JSON.stringify([value]);
}
