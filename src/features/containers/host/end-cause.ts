import { join } from 'node:path';
import type { InstanceId } from '../../../model/ids.ts';
import { isAlive, readText } from '../../../runtime/gate/proc.ts';
import { pause } from '../../../runtime/resources/command.ts';
import {
  causeInJournal,
  causeLine,
  causeOfDeath,
  lastWordsMs,
  sinceArgument,
} from '../../../runtime/resources/last-words.ts';
import { journalName } from '../../../runtime/resources/service-command.ts';
import type { ContainerRecord } from './container-files.ts';
import { containerLogPath, readContainerLog } from './log-file.ts';

export type ExitPlace = Pick<ContainerRecord, 'id' | 'exitDirectory'> &
  Partial<Pick<ContainerRecord, 'conmon'>>;

/** The exit code after SIGKILL. */
export const KILLED_CODE = 137;

const pollMs = 5;
/** The time that conmon has to write the exit code. */
const exitCodeMs = 100;
/** The time that conmon has to remove a container after its end. */
const conmonMs = 20_000;

/** Undefined: conmon was killed as well, or has already removed the container. */
export async function exitCodeOf({ id, exitDirectory }: ExitPlace): Promise<number | undefined> {
  for (const until = performance.now() + exitCodeMs; ; await pause(pollMs)) {
    const text = readText(join(exitDirectory, id))?.trim() ?? '';
    if (/^\d+$/.test(text)) return Number(text);
    if (performance.now() > until) return undefined;
  }
}

/** Whether the kernel has killed a process of the container for lack of memory. Its cell still knows that after its end. */
export function wasOutOfMemory({ group }: ContainerRecord): boolean {
  return /^oom_kill [1-9]/m.test(readText(join(group, '..', 'memory.events')) ?? '');
}

/** Resolves when conmon has cleaned up after the end of its container, or has had its time for that. */
export async function conmonEnded({ conmon }: ExitPlace): Promise<void> {
  const until = performance.now() + conmonMs;
  while (conmon && isAlive(conmon.pid, conmon.startTime) && performance.now() < until) {
    await pause(pollMs);
  }
}

export function exitText(code: number | undefined): string {
  if (code === undefined) return '';
  return code === KILLED_CODE ? ', killed by SIGKILL' : `, exit code ${code}`;
}

/**
 * The cause of a failure in the output of the container, as the end of a sentence.
 * @param sinceMs the begin of a start that has failed; undefined: it has died while it served
 */
export async function causeInOutput(
  runDirectory: string,
  instance: InstanceId,
  sinceMs: number | undefined,
): Promise<string> {
  const name = journalName(instance);
  const match = `SYSLOG_IDENTIFIER=${name}`;
  let words: string | undefined;
  if (name === undefined) {
    const fromMs = sinceMs ?? Date.now() - lastWordsMs;
    const lines = readContainerLog(containerLogPath(runDirectory, instance));
    words = causeLine(lines.flatMap(({ atMs, text }) => (atMs < fromMs ? [] : [text])).join('\n'));
  } else if (sinceMs === undefined) words = await causeOfDeath(match);
  else words = await causeInJournal(['--boot', sinceArgument(sinceMs), match]);
  return words === undefined ? '' : `; it wrote: ${words}`;
}
