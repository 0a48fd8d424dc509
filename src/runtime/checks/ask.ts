import { howEnded, type ProgramEnd } from '../../base/program-end.ts';
import type {
  CommandQuestion,
  Finding,
  HttpQuestion,
  Question,
} from '../../model/health/question.ts';
import { runProgram } from '../run-program.ts';
import { UserPaths } from '../user-paths/user-paths.ts';
import { askDns } from './ask-dns.ts';
import { askHttp } from './ask-http.ts';
import { askPort } from './ask-port.ts';
import { type Attempt, attempt, cancelled, failed, type LateAnswer } from './attempt.ts';

const LINE_MAX = 200;
/** The longest time of a timer. The attempt has the limit of a command. */
const UNLIMITED_MS = 2 ** 31 - 1;
/** A mount that works must not be blamed because the question had little time. */
const REACH_MIN_MS = 500;

/** Asks a service once. Never rejects, and never blocks this process. */
export function ask(question: Question, signal?: AbortSignal, late?: LateAnswer): Promise<Finding> {
  const { timeoutMs } = question;
  switch (question.kind) {
    case 'port':
      return attempt(timeoutMs, signal, (run) => askPort(question, run), late);
    case 'http':
      return 'socket' in question.to
        ? askAtSocket(question, question.to.socket, signal, late)
        : attempt(timeoutMs, signal, (run) => askHttp(question, run), late);
    case 'dns':
      return attempt(timeoutMs, signal, (run) => askDns(question, run), late);
    case 'command':
      return attempt(timeoutMs, signal, (run) => askCommand(question, run));
  }
}

/** connect(2) looks the path up, and blocks this process meanwhile. */
async function askAtSocket(
  question: HttpQuestion,
  socket: string,
  signal: AbortSignal | undefined,
  late: LateAnswer | undefined,
): Promise<Finding> {
  try {
    await new UserPaths(Math.max(question.timeoutMs, REACH_MIN_MS), signal).reach(socket);
  } catch (error) {
    return signal?.aborted ? cancelled : failed('no-connection', (error as Error).message);
  }
  return await attempt(question.timeoutMs, signal, (run) => askHttp(question, run), late);
}

function askCommand({ line, environment: env = {} }: CommandQuestion, run: Attempt): void {
  const stop = new AbortController();
  run.release = () => stop.abort();
  const options = { env, timeoutMs: UNLIMITED_MS, endsWithParent: true, signal: stop.signal };
  void runProgram(['/bin/sh', '-c', line], options).then((end) => run.end(findingOf(end)));
}

function findingOf(end: ProgramEnd): Finding {
  const { exitCode, stdout, stderr } = end;
  if (exitCode === 0) return { kind: 'passed', text: 'exit code 0' };
  if (end.kind === 'not-started' || end.kind === 'missing')
    return { kind: 'unasked', cause: 'exhausted', text: `the command ${howEnded(end)}` };
  const [first = ''] = (stderr.trim() || stdout.trim()).split('\n');
  const said = first.slice(0, LINE_MAX).replace(/\p{C}/gu, ' ').trim();
  const how = exitCode === undefined ? `the command ${howEnded(end)}` : `exit code ${exitCode}`;
  const text = said === '' ? how : `${how}: ${said}`;
  // The shell did not find the program, or could not run it.
  if (exitCode === 126 || exitCode === 127) return { kind: 'unasked', cause: 'unusable', text };
  return { kind: 'failed', cause: 'status', text };
}
