import type { ResourceId } from '../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { journal } from '../../../runtime/journal.ts';
import { ocf, result } from '../../../runtime/resources/result.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { UserPaths, unlessHanging } from '../../../runtime/user-paths/user-paths.ts';
import { awaitsPrimaryText, copyingText, needsReinitText } from '../model/advice.ts';
import type { PgsqlCopy } from '../model/pgsql-agent.ts';
import { replaceCommand } from '../model/replace-script.ts';
import type { Standing } from '../model/standing.ts';
import { compareWithPrimary, divergenceOfReplica, errorOf } from './former-primary.ts';
import { findServer } from './running-server.ts';

/** The last primary leaves this time to a replica that may be promoted: a promotion would wait for its crash recovery. */
const SUCCESSOR_MS = 20_000;
const COPY_MS = 7 * 86_400_000;

/** What a locked copy does at its next start. */
type Course = 'unlock' | 'wait' | 'compare' | 'compare-or-keep' | 'compare-or-copy';

/** The replicated database of one resource on this node: decides about its lock, and replaces its data (ADR 63). */
export class LocalCopy {
  readonly #resource: ResourceId;
  /** The course of the last start if that was refused; `copied`: the data was replaced since. */
  #refused: Course | 'copied' | undefined;
  #lockedSince: number | undefined;
  #copying: AbortController | undefined;
  #copyError: string | undefined;

  constructor(resource: ResourceId) {
    this.#resource = resource;
  }

  get isRefused(): boolean {
    return this.#refused !== undefined;
  }

  /** Whether a refused start may now get another answer; true once for each refusal. */
  takeRetry(standing: Standing): boolean {
    if (this.#copying !== undefined || this.#refused === this.#course(standing)) return false;
    this.#refused = undefined;
    return true;
  }

  close(): void {
    this.#copying?.abort();
  }

  /** The result in place of that of the agent; undefined: the agent runs. Never rejects. */
  async prepare(
    { action, meta, timeoutMs }: Operation,
    copy: PgsqlCopy,
    standing: Standing,
  ): Promise<OperationResult | undefined> {
    if (action === 'notify') {
      const isNeeded = await needsNotice(meta, copy, standing);
      return isNeeded ? undefined : result('done', ocf.ok, 'not notified');
    }
    const limitMs = Math.ceil(timeoutMs / 2);
    if (action === 'monitor' && meta.interval !== '0' && standing.isDisconnected) {
      const why = await lockIfDiverged(copy, limitMs).catch(() => undefined);
      return why === undefined ? undefined : result('done', ocf.error, why);
    }
    if (action !== 'start') return undefined;
    const course = this.#course(standing);
    this.#refused = course;
    const why = await this.#refusal(copy, course, limitMs).catch((error: Error) => error.message);
    this.#lockedSince = why === undefined ? undefined : (this.#lockedSince ?? performance.now());
    if (why !== undefined) return result('not-installed', ocf.error, why);
    this.#refused = undefined;
    this.#copyError = undefined;
    return undefined;
  }

  #course(standing: Standing): Course {
    const { isLastPrimary, hasSuccessor, hasPrimary, hasOtherSites, mayReinit } = standing;
    if (standing.isSuperseded) return mayReinit ? 'compare-or-copy' : 'compare';
    if (hasPrimary || hasOtherSites) return 'compare-or-keep';
    const lockedMs = this.#lockedSince === undefined ? 0 : performance.now() - this.#lockedSince;
    return isLastPrimary && (!hasSuccessor || lockedMs > SUCCESSOR_MS) ? 'unlock' : 'wait';
  }

  /** Why the copy must not start now; undefined: it has no lock, or no longer. */
  async #refusal(copy: PgsqlCopy, course: Course, limitMs: number): Promise<string | undefined> {
    if (this.#copying !== undefined) return copyingText(this.#copyError);
    const { lockFile } = copy;
    const signal = AbortSignal.timeout(limitMs);
    const paths = new UserPaths(limitMs, signal);
    if ((await paths.stat(lockFile).catch(unlessHanging)) === undefined) return undefined;
    const unlock = async (proof: string): Promise<undefined> => {
      await paths.run(lockFile, ['rm', '-f', '--', lockFile]);
      journal('notice', `${this.#resource}: removed PGSQL.lock, because ${proof}`);
    };
    if (course === 'unlock') return unlock('no other copy was promoted after this one');
    if (course === 'wait') return awaitsPrimaryText('no copy is promoted');
    const found = await compareWithPrimary(copy, signal);
    if (found.kind === 'contained')
      return unlock(`the primary has all its WAL, up to the shutdown at ${found.position}`);
    if (found.kind === 'unknown') return awaitsPrimaryText(found.why);
    if (course === 'compare-or-keep')
      return needsReinitText(`it may be the only copy of some confirmed commits: ${found.why}`);
    if (course === 'compare' || found.needsPerson) return needsReinitText(found.why);
    journal('notice', `${this.#resource}: copying the data of the primary, because ${found.why}`);
    void this.#replaceData(copy);
    return copyingText(this.#copyError);
  }

  /** Runs beside the operations: a copy can take hours, and promotions wait for starts. The next start repeats one that failed. */
  async #replaceData(copy: PgsqlCopy): Promise<void> {
    this.#copying = new AbortController();
    const end = await runProgram(replaceCommand(copy, 'before-reinit', true), {
      env: copy.environment,
      timeoutMs: COPY_MS,
      endsWithParent: true,
      signal: this.#copying.signal,
    });
    this.#copying = undefined;
    if (end.exitCode === 0) {
      this.#refused = 'copied';
      journal('notice', `${this.#resource}: copied; the former data is in ${end.stdout.trim()}`);
    } else {
      this.#copyError = errorOf(end);
      journal('warning', `${this.#resource}: the primary was not copied: ${this.#copyError}`);
    }
  }
}

/**
 * Without a server the agent retries until its timeout, and the cluster may not know of the death yet. Before a promotion the
 * agent only bans a replica that is ahead of the next primary, until a person comes; `lockIfDiverged` finds that one too.
 */
async function needsNotice(
  meta: Operation['meta'],
  { dataDirectory }: PgsqlCopy,
  { mayReinit }: Standing,
): Promise<boolean> {
  if (mayReinit && meta['notify-type'] === 'pre') return false;
  return typeof (await findServer(dataDirectory)) !== 'string';
}

/** A replica that was ahead of the promoted one, or away for too long, can never follow it, and the agent reports it as healthy. */
async function lockIfDiverged(copy: PgsqlCopy, limitMs: number): Promise<string | undefined> {
  const signal = AbortSignal.timeout(limitMs);
  const why = await divergenceOfReplica(copy, signal);
  if (why !== undefined)
    await new UserPaths(limitMs, signal).run(copy.lockFile, ['touch', '--', copy.lockFile]);
  return why;
}
