import { setTimeout as after } from 'node:timers/promises';
import { apiError } from '../../../api/api-error.ts';
import type { ApiResponse } from '../../../api/requests.ts';
import { Basis } from '../../../base/basis.ts';
import { canonicalJson } from '../../../base/canonical-json.ts';
import type { PortAround } from '../../../daemon/port.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Operation } from '../../../model/operation.ts';
import {
  type FileResource,
  fileLack,
  fileResources,
} from '../../../model/readiness/file-readiness.ts';
import type { Lack } from '../../../model/readiness/lacks.ts';
import { excludedOn } from '../../../model/readiness/node-needs.ts';
import { journal } from '../../../runtime/journal.ts';
import { filesDirectory, hasJournal } from '../host/journal-place.ts';
import { Worker } from '../host/worker.ts';
import { holdOf } from '../model/places.ts';
import { mayBegin, type PushAround, resultOf } from '../model/push.ts';
import { baseAfter } from '../model/tree.ts';
import { turnText } from '../model/turn-text.ts';
import type { Push, TurnEnd } from '../model.ts';
import type { FileAnswer, FileQuestion } from '../requests.ts';
import { files } from '../state.ts';
import { Checker } from './checker.ts';
import { Reporter } from './reporter.ts';
import { StartGuard } from './start-guard.ts';
import { reload, Turn } from './turn.ts';
import { Watch } from './watch.ts';

/** A probe waits this long for the first check, so that the first placement knows its result. */
const PROBE_WAIT_MS = 1000;
/** The pause after a turn that has failed doubles between these. */
const RETRY_MIN_MS = 2000;
const RETRY_MAX_MS = 60_000;
const REPEAT_MS = 1000;

/** The files of all resources on this node: their checks, and its turns in pushes. */
export class FileKeeper {
  readonly #around: PortAround;
  readonly #worker: Worker;
  readonly #guard: StartGuard;
  readonly #reporter: Reporter;
  readonly #watches = new Map<ResourceId, Watch>();
  /** The resources for which this node may have set its attribute. */
  readonly #stated = new Set<ResourceId>();
  readonly #basis = new Basis();
  /** By the id of a push. */
  readonly #retries = new Map<string, { readonly atMs: number; readonly pauseMs: number }>();
  #isInTurn = false;
  #isLookPlanned = false;

  constructor(around: PortAround, wasInterrupted: boolean) {
    const directory = filesDirectory(around.directories.state);
    this.#around = around;
    this.#worker = new Worker(directory);
    this.#reporter = new Reporter(around);
    this.#guard = new StartGuard(
      {
        recover: async () =>
          hasJournal(directory) ? await this.#worker.run('recover') : undefined,
        resourceOf: (id) => fileResources(around.state().config).get(id),
      },
      wasInterrupted,
    );
  }

  /** Also what the log cannot say without a quorum. */
  get trouble(): readonly string[] {
    const { trouble } = this.#guard;
    const unreported = [...this.#watches].flatMap(([id, { latest, isTestReported }]) =>
      latest?.failure === undefined || isTestReported
        ? []
        : `the test of ${id} fails on this node: ${latest.failure}`,
    );
    const open = trouble && `an interrupted push of files cannot be undone: ${trouble}`;
    return [...(open ? [open] : []), ...unreported];
  }

  /** Not within a step of the machine, which may not be entered again. */
  lookSoon(): void {
    if (this.#isLookPlanned) return;
    this.#isLookPlanned = true;
    setTimeout(() => {
      this.#isLookPlanned = false;
      this.look();
    }, 20).unref();
  }

  look(): void {
    const state = this.#around.state();
    const { config } = state;
    if (config === undefined) return;
    this.#follow(config);
    const isMember = state.member(this.#around.self)?.presence === 'joined';
    const around = { members: state.members(), wallMs: Date.now() };
    for (const [id, watch] of this.#watches) {
      const hold = this.#holdOf(id);
      if (this.#guard.undone.delete(id) && hold === undefined) void reload(watch.parts);
      watch.look(config, around, isMember);
      if (isMember) this.#beginTurn(watch, hold, around);
    }
    if (isMember) this.#withdraw();
  }

  prepare(operation: Operation): Promise<string | undefined> | undefined {
    const { action, meta, instance } = operation;
    if (action !== 'monitor') return this.#guard.prepare(operation);
    const { config } = this.#around.state();
    if (meta.interval !== '0' || config === undefined) return undefined;
    this.#follow(config);
    const watch = this.#watches.get(primitiveOf(instance));
    if (watch === undefined || watch.latest !== undefined) return undefined;
    const late = after(PROBE_WAIT_MS, undefined, { ref: false });
    return Promise.race([watch.firstCheck(), late]).then(() => void this.look());
  }

  async test(resource: ResourceId): Promise<Lack | undefined> {
    const { config } = this.#around.state();
    if (config !== undefined) this.#follow(config);
    const { failure } = (await this.#watches.get(resource)?.check(false))?.check ?? {};
    return failure === undefined ? undefined : fileLack(resource, `its test fails: ${failure}`);
  }

  finished(operation: Operation): void {
    this.#guard.finished(operation);
  }

  async answer(question: FileQuestion): Promise<ApiResponse> {
    const { self: node, state } = this.#around;
    const { config } = state();
    if (config !== undefined) this.#follow(config);
    const watch = this.#watches.get(question.resource);
    if (watch === undefined)
      return apiError('not-found', `${node} has no files of ${question.resource}`);
    return { kind: 'host', node, answer: await this.#answer(question, watch), clock: undefined };
  }

  async #answer(question: FileQuestion, watch: Watch): Promise<FileAnswer> {
    const { checker } = watch;
    switch (question.kind) {
      case 'files-check':
        return { kind: question.kind, ...(await watch.check(true)) };
      case 'files-tree':
        return { kind: question.kind, tree: (await checker.survey()).tree };
      case 'files-texts': {
        const input = { ...checker.subject, contents: question.contents };
        return { kind: question.kind, texts: await this.#worker.run('texts', input) };
      }
      case 'files-pieces': {
        const input = { ...checker.subject, pieces: question.pieces };
        return { kind: question.kind, pieces: await this.#worker.run('pieces', input) };
      }
    }
  }

  /** Has a watch for each resource with `files` that may run here. */
  #follow(config: ClusterConfig): void {
    const around = this.#around;
    const state = around.state();
    if (!this.#basis.isNew(config, state.changed)) return;
    const { self: node } = around;
    const attributes = { ...state.kept(node), ...state.member(node)?.attributes };
    const excluded = excludedOn(config, { node, attributes, listening: [], wallMs: Date.now() });
    const wanted = new Map([...fileResources(config)].filter(([id]) => !excluded.has(id)));
    for (const [id, { checker }] of this.#watches) {
      if (keyOf(wanted.get(id)) !== keyOf(checker.resource)) this.#watches.delete(id);
    }
    for (const [id, resource] of wanted) {
      if (this.#watches.has(id)) continue;
      const checker = new Checker(resource, this.#worker, around);
      const parts = { around, checker, worker: this.#worker, guard: this.#guard };
      this.#watches.set(id, new Watch(parts, this.#reporter, () => this.lookSoon()));
      this.#stated.add(id);
    }
  }

  /** Takes back the statements about resources that no longer concern this node. */
  #withdraw(): void {
    const { self, state } = this.#around;
    for (const [id, set] of state().sections.of(files)) {
      if (this.#watches.has(id) || !set.reports.some(({ node }) => node === self)) continue;
      this.#reporter.report(set, undefined);
      this.#stated.add(id);
    }
    for (const id of this.#stated) if (!this.#watches.has(id)) this.#reporter.state(id, undefined);
  }

  #beginTurn(watch: Watch, hold: string | undefined, around: PushAround): void {
    const { self } = this.#around;
    const { set } = watch;
    const { push, resource } = set;
    if (push === undefined || this.#isInTurn || this.#guard.isOpen) return;
    if (!mayBegin(set, self, around)) return;
    if (performance.now() < (this.#retries.get(push.id)?.atMs ?? 0)) return;
    if (this.#hasOrder(resource)) return;
    const known = resultOf(push, self);
    if (hold !== undefined && known?.kind === 'waits' && known.text === hold) return;
    this.#isInTurn = true;
    void this.#turn(watch, push).finally(() => {
      this.#isInTurn = false;
    });
  }

  #holdOf(resource: ResourceId): string | undefined {
    const config = this.#around.state().actingConfig;
    return config && holdOf(config, resource, this.#around.self);
  }

  /** During an order it is not certain whether the service runs. */
  #hasOrder(resource: ResourceId): boolean {
    const { self, state } = this.#around;
    return [...state().orders()].some(
      ({ node, instance }) => node === self && primitiveOf(instance) === resource,
    );
  }

  async #turn(watch: Watch, push: Push): Promise<void> {
    const { resource } = watch.set;
    const { id } = push;
    if ((await this.#reporter.write('begin', { resource, id })) !== 'done') {
      await after(REPEAT_MS);
      return;
    }
    // After a boot the node has asked for its turn by an old state. The next look continues a turn that is left open.
    if (this.#hasOrder(resource)) return;
    const hold = this.#holdOf(resource);
    const end: TurnEnd =
      hold === undefined
        ? await new Turn(watch.parts, watch.set, push).take()
        : { kind: 'waits', text: hold };
    journal(
      end.kind === 'done' ? 'notice' : 'warning',
      `agent: files of ${resource} from ${push.from}: ${turnText(end)}`,
    );
    if (end.kind === 'done') await watch.changed(baseAfter(push.base, push.digest, push.index));
    while ((await this.#reporter.write('end', { resource, id, end })) === 'unknown')
      await after(REPEAT_MS);
    const pauseMs = Math.min(
      2 * (this.#retries.get(id)?.pauseMs ?? RETRY_MIN_MS / 2),
      RETRY_MAX_MS,
    );
    this.#retries.set(id, { atMs: performance.now() + pauseMs, pauseMs });
  }
}

function keyOf(resource: FileResource | undefined): string {
  return canonicalJson([resource?.files, resource?.primitive.agent]);
}
