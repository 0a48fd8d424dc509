import { isSameData } from '../../../../base/same-data.ts';
import { lastTerm } from '../../model/replicas/lineage.ts';
import type { Goal, Look, Source, Step } from '../../model/replicas/protocol.ts';
import { Clearances, checkSource } from './clearances.ts';
import { configure } from './configure.ts';
import { Examiner } from './examiner.ts';
import { Following } from './following.ts';
import { copy, removeLeftovers } from './full-copy.ts';
import { LastingError } from './lasting-error.ts';
import { Leading } from './leading.ts';
import type { Live } from './queries.ts';
import { complete, type Progress, type Repair } from './repairs.ts';
import { prepareRewind, rewind, Unrewindable } from './rewind.ts';
import type { Server } from './server.ts';
import { Tending } from './tending.ts';
import { dropUnlogged, restoreUnlogged } from './unlogged.ts';
import { comesTrue } from './waiting.ts';

const RETRY_FIRST_MS = 500;
const RETRY_MAX_MS = 30_000;
const REQUEST_MS = 30_000;

/** How a repair takes the server down and up, without the cluster seeing a failure. */
export interface UnitSwitch {
  stop(): Promise<void>;
  start(): Promise<void>;
  /** Starts the server with its files as they are. */
  resume(): Promise<void>;
}

interface Work extends Progress {
  readonly kind: NonNullable<Look['work']>;
  readonly abort: () => void;
  done?: Promise<void>;
}

/** Carries out the steps of the keeper on one server. */
export class CopySteps {
  readonly server: Server;
  readonly examiner: Examiner;
  readonly leading: Leading;
  readonly #following: Following;
  readonly #tending: Tending;
  readonly #clearances: Clearances;
  readonly #unit: UnitSwitch;
  #work: Work | undefined;
  /** Data is gone, and no look has said so yet. Such a look ends the request of a reinit. */
  #isCleared = false;
  /** The removal of what a full copy has left. An earlier agent may have left something too. */
  #tidying: Promise<void> | undefined;
  #unrewindableTo: Source | undefined;
  #isResuming = false;
  /** The start of the server after which the kept files of unlogged tables were removed. */
  #droppedAt: string | undefined;
  /** `percent`: how far the work had got when it failed. */
  #retry = { atMs: 0, pauseMs: RETRY_FIRST_MS, percent: 0 };
  readonly #stepError: LastingError;
  readonly #workError: LastingError;
  #rejected:
    | { readonly goal: number; readonly settings: unknown; readonly text: string }
    | undefined;

  constructor(server: Server, unit: UnitSwitch) {
    this.server = server;
    this.examiner = new Examiner(server);
    this.leading = new Leading(server, this.examiner);
    this.#following = new Following(server, this.examiner);
    this.#tending = new Tending(server, this.examiner);
    this.#clearances = new Clearances(server);
    this.#stepError = new LastingError(server.around.resource);
    this.#workError = new LastingError(server.around.resource);
    this.#unit = unit;
  }

  get isRepairing(): boolean {
    return this.#work !== undefined && this.#work.kind !== 'configuring';
  }

  /** The server is down on purpose. */
  get isSwitching(): boolean {
    return this.isRepairing || this.#isResuming;
  }

  get isWorking(): boolean {
    return this.#work !== undefined;
  }

  /** The error of the last step, once it has lasted. That of a repair holds until another attempt has got further. */
  get trouble(): string | undefined {
    const isOvercome = (this.#work?.percent ?? 0) > this.#retry.percent;
    return this.#stepError.text ?? (isOvercome ? undefined : this.#workError.text);
  }

  async take(step: Step): Promise<Look> {
    if (this.#work === undefined && step.kind !== 'look')
      await this.#perform(step, await this.server.live()).catch((error: Error) =>
        this.#stepError.failed(error),
      );
    const { server } = this;
    const isGone = this.#isCleared || server.note.isBroken;
    this.#isCleared = false;
    if (this.isRepairing || isGone) {
      const { kind: work, percent } = this.#work ?? {};
      const data = isGone ? 'none' : 'unknown';
      return { data, server: 'stopped', work, percent, trouble: this.trouble };
    }
    const live = await server.live();
    await this.#tend(live, step);
    return await this.#look(live);
  }

  /** Returns when no work touches the server any more. */
  async interrupt(): Promise<void> {
    this.#work?.abort();
    await this.#work?.done;
    this.#following.forget();
    this.#clearances.forget();
    this.#stepError.clear();
    this.#workError.clear();
  }

  async #look(live: Live | undefined): Promise<Look> {
    const { server, examiner } = this;
    const look = await examiner.look(live).catch(() => examiner.look(undefined));
    if (!isSameData(this.#rejected?.settings, server.around.database()?.settings))
      this.#rejected = undefined;
    const follows = look.server === 'replica' || look.server === 'starting';
    const { isLost, trouble } = follows ? this.#following.findings : {};
    const term = lastTerm(server.around.set()?.lineage ?? []);
    return this.#tending.amended({
      ...look,
      work: this.#work?.kind,
      isLost,
      end: live && !look.isSealed ? this.#following.endOf(live) : undefined,
      resistsRewind: this.#unrewindableTo?.key === term,
      clearance: this.#clearances.present,
      inForce: look.server === 'primary' ? this.leading.inForce : undefined,
      goal: server.note.applied?.id,
      rejectedGoal: this.#rejected?.goal,
      trouble: this.trouble ?? this.#rejected?.text ?? trouble ?? look.trouble,
    });
  }

  /** Only data of the set is tended, and only while the cluster runs it. */
  async #tend(live: Live | undefined, { kind }: Step): Promise<void> {
    const { note, around } = this.server;
    const isOfSet = note.label !== undefined && note.label.set === around.set()?.origin?.id;
    if (!isOfSet || (live && live.identity !== note.identity) || this.#work) return;
    if (live) this.#tidying ??= removeLeftovers(this.server).catch(() => {});
    if (live && (live.timeline || !note.leads) && this.#droppedAt !== live.startedAt) {
      this.#droppedAt = live.startedAt;
      await dropUnlogged(this.server.installation).catch(() => {});
    }
    const leads = kind === 'lead' && typeof live?.timeline === 'string';
    const follows = kind === 'follow' && live?.timeline === null;
    await this.#tending.tend(live, leads ? 'leads' : follows ? 'follows' : undefined);
  }

  async #perform(step: Exclude<Step, { kind: 'look' }>, live: Live | undefined): Promise<void> {
    const isPaused = performance.now() < this.#retry.atMs;
    switch (step.kind) {
      case 'check':
        if (isPaused) return;
        return await this.#clearances.check(step, (error) =>
          error ? this.#stepError.failed(error) : this.#stepError.clear(),
        );
      case 'configure':
        return isPaused ? undefined : this.#configure(step.goal, live);
      case 'rewind':
      case 'copy':
        return isPaused ? undefined : await this.#repair(step, live);
      case 'seal':
        await this.#following.seal(live, step.offer);
        break;
      case 'follow':
        await this.#following.follow(live, step.source, step.label);
        break;
      case 'found':
        await this.leading.found(live, step.label);
        break;
      case 'lead':
        await this.leading.lead(live, step, () => this.#resume());
    }
    this.#stepError.clear();
    if (step.kind === 'lead' || this.#following.isWorking) this.#workError.clear();
  }

  /** If the unlogged tables cannot be restored, it starts as a replica again, and a later step promotes it. */
  async #resume(): Promise<void> {
    const { server } = this;
    this.#isResuming = true;
    this.#begin('configuring', async ({ signal }) => {
      await this.#unit.stop();
      await checkStopped(server);
      const isRestored = await restoreUnlogged(server.installation).catch(() => false);
      if (!isRestored) await server.amend({ leads: {} });
      server.session.close();
      signal.throwIfAborted();
      if (isRestored) await server.installation.sh('rm "$PGDATA/standby.signal"');
      await (isRestored ? this.#unit.resume() : this.#unit.start());
    });
    await this.#work?.done;
    this.#isResuming = false;
  }

  #configure(goal: Goal, live: Live | undefined): void {
    if (live === undefined) return;
    this.#begin('configuring', async ({ signal }) => {
      const fault = await configure(this.server, this.examiner, live, goal, signal);
      const text = `PostgreSQL rejects the settings: ${fault}`;
      this.#rejected =
        fault === undefined ? undefined : { goal: goal.id, settings: goal.settings, text };
    });
  }

  async #repair(step: Repair, live: Live | undefined): Promise<void> {
    const { server } = this;
    const { self, set } = server.around;
    if (step.kind === 'rewind' && live === undefined) return;
    this.#clearances.forget();
    const identity = await checkSource(server, step.kind, step.source);
    this.#stepError.clear();
    const { data, label } = await this.examiner.look(live);
    const isAsked = (): boolean => set()?.replaced?.includes(self) === true;
    const isOwn = label?.set === step.label.set;
    const isAllowed =
      step.kind === 'copy' && (step.old === 'keep' || set()?.discarded?.includes(self));
    // Only a running server shows that it has no roles or functions either.
    if (!isOwn && !isAllowed && data !== 'none' && !(data === 'empty' && live)) return;
    this.#begin(step.kind === 'copy' ? 'copying' : 'rewinding', async (progress) => {
      if (step.kind === 'rewind') await prepareRewind(server, step, progress);
      await this.#tidying;
      await this.#unit.stop();
      try {
        await checkStopped(server);
        if (step.kind === 'copy') await copy(server, step, progress);
        else await rewind(server, step, live?.position ?? step.fork, progress);
        // The request of a person ends with a report that the data is gone.
        if (isAllowed) await comesTrue(() => !isAsked() || progress.signal.aborted, REQUEST_MS);
        await complete(server, step, identity);
        [this.#unrewindableTo, this.#tidying] = [
          undefined,
          removeLeftovers(server).catch(() => {}),
        ];
      } catch (error) {
        if (error instanceof Unrewindable) this.#unrewindableTo = step.source;
        throw error;
      } finally {
        this.#following.forget();
        server.session.close();
        if (!progress.signal.aborted && !server.note.isBroken) await this.#unit.start();
      }
    });
  }

  #begin(kind: Work['kind'], perform: (progress: Progress) => Promise<void>): void {
    const controller = new AbortController();
    const work: Work = {
      kind,
      signal: controller.signal,
      abort: () => controller.abort(),
      onCleared: () => {
        this.#isCleared = true;
      },
    };
    this.#work = work;
    work.done = perform(work)
      .then(() => {
        this.#workError.clear();
        this.#retry = { atMs: 0, pauseMs: RETRY_FIRST_MS, percent: 0 };
      })
      .catch((error: Error) => {
        const { pauseMs } = this.#retry;
        this.#retry = {
          atMs: performance.now() + pauseMs,
          pauseMs: Math.min(RETRY_MAX_MS, 2 * pauseMs),
          percent: work.percent ?? 0,
        };
        if (!work.signal.aborted) this.#workError.failed(error);
      })
      .finally(() => {
        this.#work = undefined;
      });
  }
}

async function checkStopped(server: Server): Promise<void> {
  if ((await server.disk()).pid !== undefined)
    throw new Error('PostgreSQL runs outside its unit: stop it');
}
