import { setTimeout as pause } from 'node:timers/promises';
import type { HostCommandQuestion } from '../api/host-commands.ts';
import type { HostAnswer, HostQuestion } from '../api/host-questions.ts';
import { outputOf } from '../base/program-end.ts';
import { journal } from '../runtime/journal.ts';
import { findLacks } from '../runtime/readiness/find-lacks.ts';
import { HostListeners } from '../runtime/readiness/listeners.ts';
import { lookAtDevices } from '../runtime/resources/host-devices.ts';
import { runProgram } from '../runtime/run-program.ts';
import type { HostView } from './host-view.ts';
import { journalScope } from './journal/journal-scope.ts';
import { readJournal } from './journal/read-journal.ts';

/** systemd does it, in the order of a shutdown: the unit leaves the cluster first. */
async function endHost({
  action,
  by,
}: Extract<HostQuestion, { kind: 'power' }>): Promise<HostAnswer> {
  const words = action === 'leave' ? ['stop', 'holdfast.service'] : [action];
  journal('notice', `agent: systemctl ${words.join(' ')}, asked for by ${by}`);
  outputOf(await runProgram(['systemctl', '--no-block', ...words]));
  return { kind: 'power' };
}

const APPLIED_POLL_MS = 10;

/** The newest applied entry, once it is the asked one or the time is over. */
async function appliedIndex(
  { index, waitMs }: Extract<HostQuestion, { kind: 'applied' }>,
  view: HostView,
): Promise<number> {
  const until = performance.now() + waitMs;
  while (view.facts().index < index && performance.now() < until) await pause(APPLIED_POLL_MS);
  return view.facts().index;
}

/** Answers a question about this host. Rejects where it cannot. */
export async function answerQuestion(
  question: Exclude<HostQuestion, HostCommandQuestion>,
  view: HostView,
): Promise<HostAnswer> {
  switch (question.kind) {
    // In an agent, the port of tasks answers these two. Without an agent no run is known.
    case 'task-output':
      return { kind: 'task-output', text: undefined };
    case 'task-failures':
      return { kind: 'task-failures', parts: [] };
    case 'site-ballot':
    case 'site-lease':
      return { kind: 'site-reply', answer: undefined };
    case 'applied':
      return { kind: 'applied', index: await appliedIndex(question, view) };
    case 'journal': {
      const { query } = question;
      const instances = view.facts().instances.map(({ instance }) => instance);
      const scope = journalScope(view.config(), instances, query.resource);
      return { kind: 'journal', ...(await readJournal(view.directories.run, query, scope)) };
    }
    case 'power':
      return await endHost(question);
    case 'lacks': {
      const [devices, listeners] = await Promise.all([
        lookAtDevices().catch(() => undefined),
        new HostListeners().look(),
      ]);
      return { kind: 'lacks', lacks: await findLacks(question.needs, { devices, listeners }) };
    }
    case 'check-up': {
      const { checkUp } = await import('./check-up/check-up.ts');
      return { kind: 'check-up', checkUp: await checkUp(view) };
    }
    case 'report': {
      const { reportPiece } = await import('./report/report-piece.ts');
      return { kind: 'report', ...(await reportPiece(question, view)) };
    }
    // Features answer their own questions in their ports.
    default:
      throw new Error(`no part of this agent answers ${question.kind}`);
  }
}
