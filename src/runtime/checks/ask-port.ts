import type { Finding, PortQuestion } from '../../model/health/question.ts';
import type { Attempt } from './attempt.ts';
import { openConnection } from './connection.ts';

const connected: Finding = { kind: 'passed', text: 'connected' };

/**
 * The local port of the last check that passed, by its target. Servers log a reset as an error, so these checks close in order.
 * The next one from the same port then takes the place of the socket in TIME_WAIT.
 */
const formerPorts = new Map<string, number>();
const TARGETS_MAX = 4096;

export function askPort({ to, needsReaction, isFrequent }: PortQuestion, run: Attempt): void {
  const target = `${to.host} ${to.port}`;
  const manner = isFrequent === true ? { localPort: formerPorts.get(target) ?? 0 } : {};
  formerPorts.delete(target);
  openConnection(to, manner, run, (socket) => {
    const { localPort } = socket;
    const pass = (): void => {
      if (formerPorts.size >= TARGETS_MAX) formerPorts.clear();
      if (isFrequent === true && localPort !== undefined) formerPorts.set(target, localPort);
      run.end(connected);
    };
    if (needsReaction !== true) return pass();
    socket.prependListener('error', pass).on('data', pass).on('end', pass).end();
  });
}
