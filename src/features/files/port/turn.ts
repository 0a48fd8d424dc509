import { setTimeout as after } from 'node:timers/promises';
import type { PortAround } from '../../../daemon/port.ts';
import { healthChecks } from '../../../model/health/health-checks.ts';
import { currentSightings, isFailing } from '../../../model/health/health-status.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { namesText } from '../../../model/readiness/lacks.ts';
import { works } from '../../../model/status.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { suspicionProtocol } from '../../health/model/protocol.ts';
import type { Worker } from '../host/worker.ts';
import { holdersOf, isWorking } from '../model/push.ts';
import { batchesFor, changesBetween, ownChanges, type Tree } from '../model/tree.ts';
import type { FileSet, Push, TurnEnd } from '../model.ts';
import { askHolder } from './ask-holder.ts';
import type { Checker } from './checker.ts';
import type { StartGuard } from './start-guard.ts';

export interface TurnParts {
  readonly around: PortAround;
  readonly checker: Checker;
  readonly worker: Worker;
  readonly guard: StartGuard;
}

interface Fetched {
  readonly tree: Tree;
  readonly fetched: Readonly<Record<string, readonly string[]>>;
}

type Done = Extract<TurnEnd, { readonly kind: 'done' }>;
type Loaded = Done['service'] | Exclude<TurnEnd, Done>;

/** After a reload the service must work for this time, and for as long as its `health` needs for a verdict. */
const WATCH_MS = 1000;
const WATCH_MAX_MS = 30_000;
const POLL_MS = 100;
const HOLDERS_ASKED = 3;
const interrupted = { kind: 'waits', text: 'the service had to start during the push' } as const;

/** The part of this node in a push: fetch, exchange, test, reload, and watch the service. After any failure it has its former files. */
export class Turn {
  readonly #parts: TurnParts;
  readonly #set: FileSet;
  readonly #push: Push;

  constructor(parts: TurnParts, set: FileSet, push: Push) {
    this.#parts = parts;
    this.#set = set;
    this.#push = push;
  }

  /** Never rejects. */
  async take(): Promise<TurnEnd> {
    try {
      return await this.#take();
    } catch (error) {
      return { kind: 'waits', text: (error as Error).message };
    }
  }

  async #take(): Promise<TurnEnd> {
    const { checker, worker, guard, around } = this.#parts;
    const { digest, from, base, overwrite, nodes } = this.#push;
    const { tree: own } = await checker.survey();
    if (own.digest === digest) {
      const failure = await checker.test();
      if (failure !== undefined) return { kind: 'refused', text: `its test fails: ${failure}` };
      const loaded = await this.#load(new AbortController().signal);
      return typeof loaded === 'string' ? { kind: 'done', changed: 0, service: loaded } : loaded;
    }
    // A node that has replaced the source has its name, and is not among the nodes of the push.
    if (from === around.self && nodes.includes(from))
      return { kind: 'refused', text: 'its files were changed during the push' };
    const { tree, fetched } = await this.#fetch(own);
    const { entries } = tree;
    const lost = ownChanges(own, { entries, base });
    // A node that was added after the push has only the files of its packages.
    const isNew = own.base === undefined && !nodes.includes(around.self);
    if (lost.length > 0 && !overwrite && !isNew) {
      return {
        kind: 'refused',
        text: `it has changes of its own in ${namesText(lost).slice(0, 500)}`,
      };
    }
    const hasOwnChanges = lost.length > 0;
    const wanted = {
      ...checker.subject,
      expected: own.digest,
      entries,
      digest,
      fetched,
      hasOwnChanges,
    };
    let mayHaveLoaded = false;
    const end = await guard
      .exchange(checker.resource, async (signal): Promise<TurnEnd> => {
        const saved = await worker.run('install', wanted);
        const failure = await checker.test(signal);
        if (signal.aborted) return interrupted;
        if (failure !== undefined)
          return { kind: 'harmed', text: `its test fails with them: ${failure}` };
        mayHaveLoaded = true;
        const service = await this.#load(signal);
        if (typeof service !== 'string') return service;
        await worker.run('keep', checker.subject);
        const changed = changesBetween(own.entries, entries).length;
        return { kind: 'done', changed, service, savedIn: hasOwnChanges ? saved : undefined };
      })
      .catch((error: Error): TurnEnd => ({ kind: 'waits', text: error.message }));
    if (end.kind === 'done') return end;
    if (mayHaveLoaded) await reload(this.#parts);
    // A node that also fails with its former files says nothing about the new ones.
    const isBroken =
      end.kind === 'harmed' && !mayHaveLoaded && (await checker.test()) !== undefined;
    return isBroken ? { ...end, kind: 'refused' } : end;
  }

  async #load(signal: AbortSignal): Promise<Loaded> {
    const { around } = this.#parts;
    const { resource } = this.#set;
    const wasWell = troubleOf(resource, around) === undefined;
    const result = await reload(this.#parts, signal);
    if (typeof result !== 'string')
      return signal.aborted
        ? interrupted
        : { kind: 'harmed', text: `its reload fails: ${result.failure}` };
    if (result !== 'reloaded' || !wasWell) return result;
    const [health] = healthChecks(around.state().config ?? { resources: [], rules: [] }).filter(
      ({ server }) => server === resource,
    );
    const verdictMs = health === undefined ? 0 : health.fall * (health.everyMs + health.timeoutMs);
    const forMs = Math.min(WATCH_MS + verdictMs, WATCH_MAX_MS);
    if (health !== undefined) around.feed(suspicionProtocol.answer({ server: resource, forMs }));
    const endsAt = performance.now() + forMs;
    const sinceMs = newestFailureMs(resource, around);
    while (performance.now() < endsAt) {
      await after(POLL_MS);
      const hasFailed = newestFailureMs(resource, around) > sinceMs;
      const trouble = troubleOf(resource, around) ?? (hasFailed ? 'has failed' : undefined);
      if (trouble !== undefined)
        return { kind: 'harmed', text: `after its reload ${resource} ${trouble}` };
      if (signal.aborted) return interrupted;
    }
    return result;
  }

  async #fetch(own: Tree): Promise<Fetched> {
    const { self, state } = this.#parts.around;
    const holders = holdersOf(this.#set).filter(
      (node) => node !== self && isWorking(node, state().members()),
    );
    let trouble = 'no working node has these files';
    for (const node of holders.slice(0, HOLDERS_ASKED)) {
      try {
        return await this.#fetchFrom(node, own);
      } catch (error) {
        trouble = `it cannot fetch them from ${node}: ${(error as Error).message}`;
      }
    }
    throw new Error(trouble);
  }

  async #fetchFrom(node: NodeId, own: Tree): Promise<Fetched> {
    const { around } = this.#parts;
    const { resource } = this.#set;
    const { tree } = await askHolder(around, node, { kind: 'files-tree', resource });
    if (tree.digest !== this.#push.digest) throw new Error('they were changed there');
    const fetched: Record<string, string[]> = {};
    for (const pieces of batchesFor(own.entries, tree.entries)) {
      const answer = await askHolder(around, node, { kind: 'files-pieces', resource, pieces });
      for (const [i, { content }] of pieces.entries()) {
        fetched[content] = [...(fetched[content] ?? []), answer.pieces[i] ?? ''];
      }
    }
    return { tree, fetched };
  }
}

/** Makes the service read its files, if it runs here. */
export async function reload(
  { around, checker }: Pick<TurnParts, 'around' | 'checker'>,
  signal?: AbortSignal,
): Promise<Done['service'] | { readonly failure: string }> {
  const { primitive, files } = checker.resource;
  const here = around.state().instancesOn(around.self);
  if (!here.some((it) => primitiveOf(it.instance) === primitive.id && works(it)))
    return 'not-running';
  const argv =
    files.reload === undefined
      ? await usualReload(fullUnitOf(primitive.agent))
      : ['/bin/sh', '-c', files.reload];
  if (argv === undefined || files.reload === 'off') return 'not-reloaded';
  const failure = await checker.run(argv, signal);
  return failure === undefined ? 'reloaded' : { failure };
}

async function usualReload(unit: string | undefined): Promise<readonly string[] | undefined> {
  if (unit === undefined) return undefined;
  const { stdout } = await runProgram(['systemctl', 'show', '--property=CanReload', '--', unit]);
  return stdout.includes('CanReload=no') ? undefined : ['systemctl', 'reload', '--', unit];
}

/** What the log says against the service on this node, as the end of a sentence. */
function troubleOf(resource: ResourceId, { self, state }: PortAround): string | undefined {
  const facts = state().facts();
  const failed = facts.instances.find(
    (it) => it.node === self && primitiveOf(it.instance) === resource && it.failed,
  )?.failed;
  if (failed !== undefined) return `has failed: ${failed.reason}`;
  const [silent] = (facts.health ?? [])
    .filter(({ server }) => server === resource)
    .flatMap((status) =>
      currentSightings(status, facts).filter(
        (it) => it.node === self && isFailing(it) && status.passed.includes(it.vantage),
      ),
    );
  return silent && `does not answer: ${silent.text}`;
}

function newestFailureMs(resource: ResourceId, { self, state }: PortAround): number {
  const own = state()
    .facts()
    .failures.filter(({ node, instance }) => node === self && primitiveOf(instance) === resource);
  return Math.max(0, ...own.map(({ atMs }) => atMs));
}
