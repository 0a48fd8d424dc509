import { isSameData } from '../../../../base/same-data.ts';
import { journal } from '../../../../runtime/journal.ts';
import type { Goal, Look, Step } from '../../model/replicas/protocol.ts';
import { configure } from './configure.ts';
import { Examiner } from './examiner.ts';
import { Following } from './following.ts';
import { Leading } from './leading.ts';
import type { Live } from './queries.ts';
import {
  checkSource,
  complete,
  copy,
  type Progress,
  type Repair,
  rewind,
  whyNotKept,
} from './repairs.ts';
import type { Server } from './server.ts';

/** Steps fail for a moment at each change of the primary, so only an error that lasts is reported. */
const QUIET_MS = 5000;
const RETRY_FIRST_MS = 500;
const RETRY_MAX_MS = 30_000;

/** How a repair takes the server down and up, without the cluster seeing a failure. */
export interface UnitSwitch {
  stop(): Promise<void>;
  start(): Promise<void>;
}

interface Work extends Progress {
  readonly kind: NonNullable<Look['work']>;
  readonly abort: () => void;
  done?: Promise<void>;
}

/** Whether the present data can be kept beside a new copy. */
interface Room {
  isKnown: boolean;
  refusal?: string | undefined;
}

/** Carries out the steps of the keeper on one server. */
export class CopySteps {
  readonly server: Server;
  readonly examiner: Examiner;
  readonly leading: Leading;
  readonly #following: Following;
  readonly #unit: UnitSwitch;
  #work: Work | undefined;
  #room: Room | undefined;
  /** Data is gone, and no look has said so yet. Such a look ends the request of a reinit. */
  #isCleared = false;
  #retry = { atMs: 0, pauseMs: RETRY_FIRST_MS };
  #error: { readonly text: string; readonly sinceMs: number } | undefined;
  #rejected:
    | { readonly goal: number; readonly settings: unknown; readonly text: string }
    | undefined;

  constructor(server: Server, unit: UnitSwitch) {
    this.server = server;
    this.examiner = new Examiner(server);
    this.leading = new Leading(server, this.examiner);
    this.#following = new Following(server, this.examiner);
    this.#unit = unit;
  }

  get isRepairing(): boolean {
    return this.#work !== undefined && this.#work.kind !== 'configuring';
  }

  get isWorking(): boolean {
    return this.#work !== undefined;
  }

  /** The error of the last step, once it has lasted. */
  get trouble(): string | undefined {
    return this.#error && performance.now() - this.#error.sinceMs > QUIET_MS
      ? this.#error.text
      : undefined;
  }

  async take(step: Step): Promise<Look> {
    const keeps = this.#work === undefined && step.kind === 'copy' && step.keeps;
    const room = keeps ? this.#measureRoom() : undefined;
    if (room === undefined || room.isKnown) this.#room = undefined;
    if (room !== undefined && (!room.isKnown || room.refusal !== undefined))
      return { ...(await this.look()), refusal: room.refusal };
    if (this.#work === undefined && step.kind !== 'look')
      await this.#perform(step, await this.server.live()).catch((error: Error) =>
        this.#failed(error),
      );
    return await this.look();
  }

  async look(): Promise<Look> {
    const { server, examiner } = this;
    const { kind: work, percent } = this.#work ?? {};
    const isGone = this.#isCleared || server.note.isBroken;
    this.#isCleared = false;
    if (this.isRepairing || isGone)
      return {
        data: isGone ? 'none' : 'unknown',
        server: 'stopped',
        work,
        percent,
        trouble: this.trouble,
      };
    const look = await examiner.look(await server.live()).catch(() => examiner.look(undefined));
    if (!isSameData(this.#rejected?.settings, server.around.database()?.settings))
      this.#rejected = undefined;
    const { isLost, trouble } = look.server === 'replica' ? this.#following.findings : {};
    return {
      ...{ ...look, work, isLost },
      inForce: look.server === 'primary' ? this.leading.inForce : undefined,
      goal: server.note.applied?.id,
      rejectedGoal: this.#rejected?.goal,
      trouble: this.trouble ?? this.#rejected?.text ?? trouble ?? look.trouble,
    };
  }

  /** Returns when no work touches the server any more. */
  async interrupt(): Promise<void> {
    this.#work?.abort();
    await this.#work?.done;
    this.#following.forget();
    this.#error = undefined;
  }

  /** Runs beside the steps, because the size of a large database takes long to find, and a seal must not wait for it. */
  #measureRoom(): Room {
    if (this.#room !== undefined) return this.#room;
    const room: Room = { isKnown: false };
    this.#room = room;
    void whyNotKept(this.server)
      .catch(({ message }: Error) => message)
      .then((refusal) => Object.assign(room, { isKnown: true, refusal }));
    return room;
  }

  async #perform(step: Exclude<Step, { kind: 'look' }>, live: Live | undefined): Promise<void> {
    if (step.kind === 'rewind' || step.kind === 'copy' || step.kind === 'configure') {
      if (performance.now() < this.#retry.atMs) return;
      return step.kind === 'configure'
        ? this.#configure(step.goal, live)
        : await this.#repair(step, live);
    }
    if (step.kind === 'seal') await this.#following.seal(live, step.offer);
    else if (step.kind === 'follow') await this.#following.follow(live, step.source, step.label);
    else if (step.kind === 'found') await this.leading.found(live, step.label);
    else await this.leading.lead(live, step);
    this.#error = undefined;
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
    if (step.kind === 'rewind' && live === undefined) return;
    const identity = await checkSource(server, step);
    const { data, label } = await this.examiner.look(live);
    const isKeptOrOwn = (step.kind === 'copy' && step.keeps) || label?.set === step.label.set;
    // Only a running server shows that it has no roles or functions either.
    if (!isKeptOrOwn && data !== 'none' && !(data === 'empty' && live)) return;
    this.#begin(step.kind === 'copy' ? 'copying' : 'rewinding', async (progress) => {
      await this.#unit.stop();
      try {
        if ((await server.disk()).pid !== undefined)
          throw new Error('PostgreSQL runs outside its unit: stop it');
        if (step.kind === 'copy') await copy(server, step, progress);
        else await rewind(server, step, live?.position ?? step.fork, progress);
        await complete(server, step, identity);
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
        [this.#error, this.#retry] = [undefined, { atMs: 0, pauseMs: RETRY_FIRST_MS }];
      })
      .catch((error: Error) => {
        const { pauseMs } = this.#retry;
        this.#retry = {
          atMs: performance.now() + pauseMs,
          pauseMs: Math.min(RETRY_MAX_MS, 2 * pauseMs),
        };
        if (!work.signal.aborted) this.#failed(error);
      })
      .finally(() => {
        this.#work = undefined;
      });
  }

  #failed({ message: text }: Error): void {
    if (text !== this.#error?.text)
      journal('info', `agent: ${this.server.around.resource}: ${text}`);
    this.#error = { text, sinceMs: this.#error?.sinceMs ?? performance.now() };
  }
}
