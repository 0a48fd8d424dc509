import type { Finding, PortQuestion } from '../../model/health/question.ts';
import type { Attempt } from './attempt.ts';
import { openConnection } from './connection.ts';

const connected: Finding = { kind: 'passed', text: 'connected' };

export function askPort({ to, needsReaction }: PortQuestion, run: Attempt): void {
  openConnection(to, run, (socket) => {
    const pass = (): void => run.end(connected);
    if (needsReaction === true)
      socket.prependListener('error', pass).on('data', pass).on('end', pass).end();
    else pass();
  });
}
