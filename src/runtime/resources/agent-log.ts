import type { InstanceId } from '../../model/ids.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { Urgency } from '../journal.ts';
import { exitReason, linesOf } from './command.ts';
import { errorLine } from './last-words.ts';

const lastLinesMax = 10;

type Output = Pick<OperationResult, 'stdout' | 'stderr'>;

/** The levels of `ocf_log`, as agents write them to their standard error (HA_LOGFACILITY=none). */
const levels: Readonly<Record<string, Urgency>> = {
  CRIT: 'error',
  ERROR: 'error',
  WARNING: 'warning',
  INFO: 'info',
  DEBUG: 'debug',
};

/** Writes what agents log into the journal of the node, under the name of their instance. */
export class AgentLog {
  readonly #write: (urgency: Urgency, text: string) => void;
  /** The log lines of the last monitor of an instance: most are the same each time. */
  readonly #known = new Map<InstanceId, ReadonlySet<string>>();

  constructor(write: (urgency: Urgency, text: string) => void) {
    this.#write = write;
  }

  ended({ instance, action }: Pick<Operation, 'instance' | 'action'>, stderr: string): void {
    const lines = stderr.split('\n').filter((line) => urgencyOf(line) !== undefined);
    const known = action === 'monitor' ? this.#known.get(instance) : undefined;
    if (action === 'monitor') {
      if (lines.length === 0) this.#known.delete(instance);
      else this.#known.set(instance, new Set(lines));
    }
    for (const line of lines) {
      const urgency = urgencyOf(line);
      if (urgency === undefined || known?.has(line)) continue;
      this.#write(urgency, `${instance}: ${line.slice(line.indexOf(':') + 1).trim()}`);
    }
  }

  /** After a failed start, the last lines of the programs that the agent has run are logged too. */
  startFailed(instance: InstanceId, output: Output): void {
    for (const line of programLines(output).slice(-lastLinesMax)) {
      this.#write('warning', `${instance}: ${line}`);
    }
  }
}

/** The reason of a failed start with the error of the program: agents often say only that it has not started. */
export function withProgramError(answer: OperationResult): OperationResult {
  const error = errorLine(programLines(answer).join('\n'));
  if (error === undefined || answer.reason.includes(error)) return answer;
  return { ...answer, reason: `${answer.reason}; its program wrote: ${error}` };
}

/** The output without the lines of the agent itself. */
function programLines({ stdout, stderr }: Output): readonly string[] {
  return linesOf(`${stdout}\n${stderr}`).filter(
    (line) => urgencyOf(line) === undefined && exitReason(line) === undefined,
  );
}

function urgencyOf(line: string): Urgency | undefined {
  const level = /^([A-Z]+): \S/.exec(line)?.[1] ?? '';
  return Object.hasOwn(levels, level) ? levels[level] : undefined;
}
