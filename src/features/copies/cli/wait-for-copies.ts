import type { StatusReport } from '../../../api/requests.ts';
import type { StatusProblem } from '../../../api/status-problem.ts';
import { UserError } from '../../../cli/user-error.ts';
import { UpdateWatch } from '../../../cli/waiting/update-watch.ts';
import { poll } from '../../../cli/waiting/wait-until-settled.ts';
import type { ControlClient } from '../../../client/control-client.ts';

/** A node tries a failed step again each second, and its report may be from before the change. */
const LASTING_MS = 5000;

/** Something that a command waits for. */
export interface Unfinished {
  readonly text: string;
  /** It ends the wait if it lasts. */
  readonly obstacle?: StatusProblem | undefined;
}

interface WaitTexts {
  /** The beginning of the message about an obstacle. */
  readonly head?: string;
  /** Lines about the copies, in addition to the progress that every wait shows. */
  readonly progress?: (status: StatusReport) => readonly string[];
}

/** Waits until nothing is awaited. The time begins again with each step that is new, because a large copy needs any time. */
export async function waitForCopies(
  client: Pick<ControlClient, 'status'>,
  waitMs: number,
  awaitedIn: (status: StatusReport) => readonly Unfinished[],
  { head = '', progress }: WaitTexts,
): Promise<void> {
  const watch = new UpdateWatch();
  const seen = new Set<string>();
  let texts: readonly string[] = [];
  let stuckSinceMs: number | undefined;
  const look = (now: StatusReport | undefined): 'done' | 'progress' | undefined => {
    if (now === undefined) return undefined;
    watch.see(now, progress?.(now));
    const awaited = awaitedIn(now);
    const [obstacle] = awaited.flatMap((it) => it.obstacle ?? []);
    stuckSinceMs = obstacle && (stuckSinceMs ?? now.wallMs);
    if (obstacle && now.wallMs - (stuckSinceMs ?? 0) >= LASTING_MS)
      throw new UserError('unsatisfied', head + obstacle.text, obstacle.next);
    texts = awaited.map((it) => it.obstacle?.text ?? it.text);
    if (awaited.length === 0) return 'done';
    const known = seen.size;
    for (const { text } of awaited) seen.add(text);
    return seen.size > known ? 'progress' : undefined;
  };
  const late = (): UserError =>
    new UserError(
      'timeout',
      [`no progress within ${waitMs / 1000} s; pending:`, ...texts].join('\n'),
      'holdfast status',
    );
  try {
    for (;;) if ((await poll(client, waitMs, look, late)) === 'done') return;
  } finally {
    watch.end();
  }
}
