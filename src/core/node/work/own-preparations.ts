import { Basis } from '../../../base/basis.ts';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { ResourceId } from '../../../model/ids.ts';
import type { Lack } from '../../../model/readiness/lacks.ts';
import {
  type PreparationAttempt,
  type PreparationJob,
  reportOf,
} from '../../../model/updates/preparation.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodePart } from '../node-part.ts';

/** A copy may wait long for its turn, and its files may change in that time. */
const RECHECK_MS = 10_000;
/** The pause after a lack doubles between these, because an attempt may ask a registry. */
const RETRY_MIN_MS = 2000;
const RETRY_MAX_MS = 30_000;

interface Work {
  readonly key: string;
  attempt: PreparationAttempt;
  /** Undefined: the host is at work. */
  dueAt: Instant | undefined;
  retryMs: number;
}

/** Makes the host prepare the updates of its copies until they restart, and reports each new result to the log. */
export class OwnPreparations implements NodePart {
  readonly #proposals: PendingProposals;
  readonly #works = new Map<ResourceId, Work>();
  readonly #basis = new Basis();
  #lastId: number;

  constructor(proposals: PendingProposals, firstId = 0) {
    this.#lastId = firstId;
    this.#proposals = proposals;
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const { dueAt } of this.#works.values()) first = earliest(first, dueAt);
    return first;
  }

  wake(context: NodeContext): void {
    for (const work of this.#works.values()) {
      if (work.dueAt === undefined || work.dueAt > context.now) continue;
      work.dueAt = undefined;
      context.emit({ kind: 'prepare-update', attempt: work.attempt });
    }
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation, now } = context;
    if (!this.#basis.isNew(state, state.changed, incarnation)) return;
    const isMember = incarnation > 0 && state.member(self)?.incarnation === incarnation;
    const jobs = isMember ? state.preparationsOn(self) : [];
    const keys = new Set(jobs.map(keyOf));
    for (const [resource, { key, attempt, dueAt }] of this.#works) {
      if (keys.has(key)) continue;
      this.#works.delete(resource);
      if (dueAt === undefined) context.emit({ kind: 'cancel-preparation', id: attempt.id });
    }
    const added = jobs.filter(({ resource }) => !this.#works.has(resource));
    const needs = state.needsOfJobs(self, added);
    for (const [at, job] of added.entries()) {
      this.#lastId += 1;
      const attempt = { ...job, id: this.#lastId, needs: needs[at] ?? [], isRecheck: false };
      this.#works.set(job.resource, {
        key: keyOf(job),
        attempt,
        dueAt: now,
        retryMs: RETRY_MIN_MS,
      });
    }
    this.wake(context);
  }

  take(id: number, lack: Lack | undefined, context: NodeContext): void {
    const work = this.#works.values().find(({ attempt }) => attempt.id === id);
    if (work === undefined) return;
    work.attempt = { ...work.attempt, isRecheck: lack === undefined };
    work.dueAt = addMs(context.now, lack === undefined ? RECHECK_MS : work.retryMs);
    work.retryMs = lack === undefined ? RETRY_MIN_MS : Math.min(2 * work.retryMs, RETRY_MAX_MS);
    this.#report(work.attempt, lack, context);
  }

  #report(
    { resource, asked }: PreparationJob,
    lack: Lack | undefined,
    { self: node, state, now, wallMs: atMs }: NodeContext,
  ): void {
    const isSettled = (applied: ClusterState): boolean => {
      const { preparation } = applied.facts().updates?.find((it) => it.resource === resource) ?? {};
      const known = reportOf(preparation, node);
      return (
        preparation?.asked !== asked || (known !== undefined && gistOf(known.lack) === gistOf(lack))
      );
    };
    const key = `prepared ${resource}`;
    this.#proposals.drop(key);
    if (isSettled(state)) return;
    const command = {
      kind: 'prepared',
      resource,
      asked,
      node,
      ...(lack && { lack }),
      atMs,
    } as const;
    this.#proposals.add(key, command, isSettled, now);
  }
}

function keyOf({ resource, asked, definitions }: PreparationJob): string {
  return canonicalJson([
    resource,
    asked,
    definitions.map(({ id, parameters }) => [id, parameters]),
  ]);
}

/** Times and ports in an error would put an entry into the log with every attempt. */
function gistOf(lack: Lack | undefined): string | undefined {
  return lack && `${lack.fix} ${lack.text.replace(/\d+/g, '')}`;
}
