import { connect, type Socket } from 'node:net';
import type { HttpQuestion } from '../../model/health/question.ts';
import { type Attempt, findingOf } from './attempt.ts';

export interface ConnectionManner {
  /** It ends with a reset, which leaves no socket in TIME_WAIT on either side. */
  readonly resets?: boolean | undefined;
  /** It is bound to this port, or with 0 to a free one, so that a later connection can have the same port. */
  readonly localPort?: number | undefined;
}

/** Opens the connection of an attempt, which closes it. */
export function openConnection(
  to: HttpQuestion['to'],
  { resets, localPort }: ConnectionManner,
  run: Attempt,
  connected: (socket: Socket) => void,
): void {
  const isTcp = 'port' in to;
  const from =
    isTcp && localPort !== undefined
      ? { localAddress: to.host.includes(':') ? '::' : '0.0.0.0', localPort }
      : {};
  const socket = connect({ ...(isTcp ? to : { path: to.socket }), ...from, allowHalfOpen: true });
  run.silence = 'no-connection';
  run.release = () => {
    if (isTcp && resets === true && !socket.connecting && !socket.destroyed)
      socket.resetAndDestroy();
    else socket.destroy();
  };
  socket.on('error', (error: NodeJS.ErrnoException) => {
    const isPortTaken = error.code === 'EADDRINUSE' || error.code === 'EADDRNOTAVAIL';
    if (isPortTaken && Number(localPort) > 0) openConnection(to, { localPort: 0 }, run, connected);
    else run.end(findingOf(error));
  });
  socket.once('connect', () => {
    run.silence = 'no-answer';
    connected(socket);
  });
}
