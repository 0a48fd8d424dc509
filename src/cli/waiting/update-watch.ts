import { featureStatuses } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import {
  needsHelp,
  type ShownUpdate,
  updateProblem,
  updatesIn,
} from '../../api/update-problems.ts';
import { progressText } from '../../model/updates/update-text.ts';
import { safeText } from '../../screen/safe-text.ts';
import { UserError } from '../user-error.ts';

const QUIET_MS = 2000;
const MANY_ACTIONS = 20;

/** Follows the updates and drains of a change with `--wait`. On a terminal their progress is one line that changes. */
export class UpdateWatch {
  readonly #output: NodeJS.WriteStream;
  #line = '';
  #mark = '';
  /** The greatest number of open actions, and the number that the line says. */
  #actions = { all: 0, shown: 0 };
  /** Work of features that may go on after the wait, so its line stays. */
  #lasting: readonly string[] = [];

  constructor(output: NodeJS.WriteStream = process.stderr) {
    this.#output = output;
  }

  /** Shows the progress. Returns whether a copy was finished or an update has stopped since the last call. */
  see(status: StatusReport, more: readonly string[] = []): boolean {
    const active = updatesIn(status).filter(({ progress }) => progress.isActive);
    this.#lasting = featureStatuses.flatMap((feature) => feature.progress?.(status) ?? []);
    this.#show([
      ...active
        .filter((it) => isWorthALine(it, status.wallMs))
        .map((it) => `${it.update.resource}: ${progressText(it.update, it.progress)}`),
      ...this.#lasting,
      ...more,
      ...this.#countdown(status),
    ]);
    const before = this.#mark;
    this.#mark = active
      .map(({ update: { passed, skipped, halt } }) => `${passed.length} ${skipped.length} ${!halt}`)
      .join();
    return before !== '' && before !== this.#mark;
  }

  /** The progress of a change with many actions. Without a terminal each update is a line, so there is one for each tenth. */
  #countdown({ actions }: StatusReport): readonly string[] {
    const left = actions.filter(({ action, blockedBy }) => action !== 'probe' && !blockedBy).length;
    const { all, shown } = this.#actions;
    const most = Math.max(all, left);
    const isNews = this.#output.isTTY || Math.abs(shown - left) >= most / 10;
    this.#actions = { all: most, shown: isNews ? left : shown };
    return most < MANY_ACTIONS || left === 0
      ? []
      : [`${most - this.#actions.shown} of ${most} actions are done`];
  }

  end(): void {
    this.#show(this.#lasting);
    if (this.#output.isTTY && this.#line !== '') this.#output.write('\n');
  }

  #show(parts: readonly string[]): void {
    const line = safeText(parts.join(' | '));
    const { isTTY, columns } = this.#output;
    if (line === this.#line || (line === '' && !isTTY)) return;
    this.#line = line;
    if (isTTY) this.#output.write(`\r\u{1b}[2K${line.slice(0, Math.max(10, columns - 1))}`);
    else this.#output.write(`${line}\n`);
  }
}

/** The restart of a single resource has no progress, except for a long download. */
function isWorthALine({ update, progress }: ShownUpdate, wallMs: number): boolean {
  if (progress.copies.length > 1 || update.turns.length > 0) return true;
  return progress.wait?.kind === 'preparing' && wallMs - update.sinceMs > QUIET_MS;
}

/**
 * Throws if an update that a change concerns has stopped, or cannot go on. `isNamed`: the change asks for the configured
 * definition of the resource, also if it has not changed it.
 */
export function checkUpdates(
  before: StatusReport,
  now: StatusReport,
  isNamed: (resource: string) => boolean,
): void {
  const [failed] = updatesIn(now).filter(({ update, progress }) => {
    const { resource, halt, sinceMs } = update;
    const old = before.facts.updates?.find((it) => it.resource === resource);
    const isOurs = old?.sinceMs !== sinceMs;
    if (halt === undefined) return needsHelp(progress) && (isOurs || isNamed(resource));
    const isNews = old?.halt?.atMs !== halt.atMs || (isOurs && halt.isPaused);
    return isNews || (update.isNew && isNamed(resource));
  });
  if (failed !== undefined) throw errorOf(failed);
}

function errorOf(shown: ShownUpdate): UserError {
  const { text, next, remedies } = updateProblem(shown);
  const hint = remedies?.map((remedy) => `${remedy.text}: ${remedy.command}`).join('; or ') ?? next;
  return new UserError('unsatisfied', text, hint);
}
