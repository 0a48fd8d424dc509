import type { Gate } from './gate.ts';
import {
  announcementFailure,
  commandFailure,
  freezerFailure,
  guardFailure,
  signalFailure,
} from './gate-trials.ts';
import { type RefusalForm, refusalFailure } from './refusal-table.ts';

type Failure = string | undefined;

/** The time before a trial that has failed, or has shown nothing, is repeated. It doubles from the first to the second value. */
const AGAIN_MS = { first: 1000, last: 30_000 } as const;

/** Runs when its result is read, until it has passed once. */
class Trial {
  readonly #run: () => Failure | Promise<Failure>;
  #failure: Failure;
  #dueMs = 0;
  #waitMs: number = AGAIN_MS.first;

  constructor(run: () => Failure | Promise<Failure>) {
    this.#run = run;
  }

  /** A trial that takes time runs in the background, so a later call has its result. */
  failure(): Failure {
    if (performance.now() < this.#dueMs) return this.#failure;
    this.#dueMs = Number.POSITIVE_INFINITY;
    const result = this.#run();
    if (result instanceof Promise)
      result.then(
        (failure) => this.#end(failure),
        () => this.#repeat(),
      );
    else this.#end(result);
    return this.#failure;
  }

  #end(failure: Failure): void {
    this.#failure = failure;
    if (failure !== undefined) this.#repeat();
  }

  #repeat(): void {
    this.#dueMs = performance.now() + this.#waitMs;
    this.#waitMs = Math.min(2 * this.#waitMs, AGAIN_MS.last);
  }
}

/** What the protections of the lease need from this host, each tried for real. The status and the classes read the same results. */
export class HostTrials {
  readonly freezer: Trial;
  readonly guard: Trial;
  /** The commands that resource agents find first in their PATH. */
  readonly commands: Trial;
  readonly signals: Trial = new Trial(signalFailure);
  readonly announcements: Trial = new Trial(announcementFailure);
  readonly refusals: Trial;
  #refusalForm: RefusalForm = 'owned';

  constructor(gate: Gate, runDirectory: string, commandDirectory: string) {
    this.freezer = new Trial(() => freezerFailure(gate));
    this.guard = new Trial(() => guardFailure(gate, runDirectory));
    this.commands = new Trial(() => commandFailure(commandDirectory));
    this.refusals = new Trial(async () => {
      const failure = await refusalFailure('owned');
      const expires = failure !== undefined && (await refusalFailure('expiring')) === undefined;
      this.#refusalForm = expires ? 'expiring' : 'owned';
      return expires ? undefined : failure;
    });
  }

  /** The form that the trial of the refusals has found. */
  get refusalForm(): RefusalForm {
    return this.#refusalForm;
  }
}
