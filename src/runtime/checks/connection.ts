import { connect, type Socket } from 'node:net';
import type { HttpQuestion } from '../../model/health/question.ts';
import { type Attempt, findingOf } from './attempt.ts';

/** Opens the connection of an attempt. It ends with a reset, which leaves no socket in TIME_WAIT on either side. */
export function openConnection(
  to: HttpQuestion['to'],
  run: Attempt,
  connected: (socket: Socket) => void,
): Socket {
  const isTcp = 'port' in to;
  const socket = connect({ ...(isTcp ? to : { path: to.socket }), allowHalfOpen: true });
  run.silence = 'no-connection';
  run.release = () => {
    if (isTcp && !socket.connecting && !socket.destroyed && !socket.writableEnded)
      socket.resetAndDestroy();
    else socket.destroy();
  };
  socket.on('error', (error) => run.end(findingOf(error)));
  socket.once('connect', () => {
    run.silence = 'no-answer';
    connected(socket);
  });
  return socket;
}
