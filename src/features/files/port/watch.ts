import { canonicalJson } from '../../../base/canonical-json.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { verdictValue } from '../../../model/readiness/file-readiness.ts';
import { onFailOf } from '../../../model/resources/on-fail.ts';
import { findingsOf, verdictOf } from '../model/findings.ts';
import { isServing } from '../model/places.ts';
import { isWorking, type PushAround, resultOf } from '../model/push.ts';
import { type Base, baseAfter } from '../model/tree.ts';
import type { FileCheck, FileSet } from '../model.ts';
import { files } from '../state.ts';
import type { Checked, Checker } from './checker.ts';
import type { Reporter } from './reporter.ts';
import type { TurnParts } from './turn.ts';

/** Keeps the log informed about the files of one resource on this node. */
export class Watch {
  readonly parts: TurnParts;
  /** The newest result; undefined until the first check after a start or a change of the files. */
  latest: FileCheck | undefined;
  readonly #id: ResourceId;
  readonly #reporter: Reporter;
  readonly #onNews: () => void;
  #checking: Promise<Checked> | undefined;
  #dueAtMs = 0;
  /** The digests of the other nodes at the last check. */
  #others = '';
  /** A base is written at most once after each check. */
  #mayRemember = false;
  /** The newest push when this node last served. If it lacks that one, a crash of the service must still end in a restart. */
  #servedBeside: string | undefined;

  constructor(parts: TurnParts, reporter: Reporter, onNews: () => void) {
    this.parts = parts;
    this.#id = parts.checker.resource.primitive.id;
    this.#reporter = reporter;
    this.#onNews = onNews;
  }

  get checker(): Checker {
    return this.parts.checker;
  }

  /** The state in the log. */
  get set(): FileSet {
    const { scope } = this.checker.resource;
    const known = this.parts.around.state().sections.of(files).get(this.#id);
    return known ?? { resource: this.#id, scope, reports: [] };
  }

  /** Whether the log has the result of the newest check of `test`. */
  get isTestReported(): boolean {
    const own = this.set.reports.find(({ node }) => node === this.parts.around.self);
    return own?.failure === this.latest?.failure;
  }

  look(config: ClusterConfig, around: PushAround, isMember: boolean): void {
    const { self } = this.parts.around;
    const { set } = this;
    // A change that a tool makes on all nodes is then no difference for long.
    const others = String(
      set.reports.flatMap((it) => (it.node === self ? [] : [it.digest])).toSorted(),
    );
    const isDue = performance.now() >= this.#dueAtMs || others !== this.#others;
    if (isDue && this.#checking === undefined && !this.parts.guard.isOpen) {
      this.#others = others;
      void this.check(false);
    }
    if (this.latest === undefined || !isMember) return;
    const here = this.parts.around.state().instancesOn(self);
    const check = {
      ...this.latest,
      serves: isServing(config, this.#id, here) || undefined,
    } as const;
    const { node: _, since: __, ...known } = set.reports.find((it) => it.node === self) ?? {};
    if (canonicalJson(known) !== canonicalJson(check)) this.#reporter.report(set, check);
    if (check.serves) this.#servedBeside = set.push?.id;
    const serves = (set.push && set.push.id === this.#servedBeside) || check.serves;
    const verdict = verdictOf(findingsOf(set, { ...check, serves, node: self }, around));
    this.#reporter.state(this.#id, verdictValue(verdict));
    this.#rememberBase(set, around);
  }

  /** Never rejects. */
  check(isThorough: boolean): Promise<Checked> {
    const checking = (this.#checking ?? Promise.resolve()).then(() => this.#check(isThorough));
    this.#checking = checking;
    void checking.then(() => {
      if (this.#checking === checking) this.#checking = undefined;
      this.#onNews();
    });
    return checking;
  }

  /** Resolves when there is a result, or the check has been overtaken by a push. */
  async firstCheck(): Promise<void> {
    if (this.latest === undefined) await (this.#checking ?? this.check(false));
  }

  /** A push has changed the files. */
  async changed(base: Base): Promise<void> {
    this.latest = undefined;
    await this.#remember(base);
    await this.check(true);
    this.#retryStarts();
  }

  async #check(isThorough: boolean): Promise<Checked> {
    const { guard } = this.parts;
    const { epoch } = guard;
    const checked = await this.checker.check(isThorough);
    if (guard.isOpen || guard.epoch !== epoch) return checked;
    const isRepaired = this.latest?.failure !== undefined && checked.check.failure === undefined;
    this.latest = checked.check;
    this.#dueAtMs = performance.now() + this.checker.resource.files.everyMs;
    this.#mayRemember = true;
    if (isRepaired) this.#retryStarts();
    return checked;
  }

  /** Starts that have failed with the former files no longer count, unless `on-fail` leaves them to a person. */
  #retryStarts(): void {
    const { self: node, state, ask } = this.parts.around;
    const { config } = state();
    const failures = state()
      .facts()
      .failures.filter((it) => it.node === node && primitiveOf(it.instance) === this.#id);
    if (config === undefined || this.latest?.failure !== undefined) return;
    if (!failures.some(({ action }) => action === 'start')) return;
    if (
      failures.some(
        (it) => it.action === 'stop' || (onFailOf(config, it) ?? 'restart') !== 'restart',
      )
    )
      return;
    void ask({ kind: 'cleanup', resource: this.#id, node, by: `holdfast on ${node}` });
  }

  #rememberBase(set: FileSet, around: PushAround): void {
    const base = this.#mayRemember ? this.#newBase(set, around) : undefined;
    if (base === undefined) return;
    this.#mayRemember = false;
    void this.#remember(base);
  }

  async #remember(base: Base): Promise<void> {
    const { checker, worker } = this.parts;
    // With the former base, a push only asks more often.
    if (await worker.run('remember', { ...checker.subject, base }).catch(() => false))
      checker.base = base;
  }

  /** The present files, if they came with a push or all working nodes have them. */
  #newBase({ push, reports }: FileSet, { members }: PushAround): Base | undefined {
    const { self, state } = this.parts.around;
    const digest = this.latest?.digest;
    if (digest === undefined || digest === this.checker.base?.digest) return undefined;
    const isPushed =
      push?.digest === digest && (push.from === self || resultOf(push, self)?.kind === 'done');
    if (isPushed) return baseAfter(push.base, digest, push.index);
    const others = reports.filter(({ node }) => node !== self && isWorking(node, members));
    const isCommon = others.length > 0 && others.every((it) => it.digest === digest);
    return isCommon ? baseAfter(this.checker.base, digest, state().index) : undefined;
  }
}
