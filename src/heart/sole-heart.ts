import { createServer, type Server } from 'node:net';
import { heartSocketName } from '../model/nodes/node-directories.ts';
import { AlreadyRunning } from './start-problem.ts';

/**
 * Holds a name that only one process of this machine can hold, until this process ends. Rejects with `AlreadyRunning`
 * if another heart has it. A bound UDP port is no proof, because the address of a path that is down cannot be bound.
 */
export function holdAlone(runDirectory: string): Promise<Server> {
  const { promise, resolve, reject } = Promise.withResolvers<Server>();
  const server = createServer((socket) => socket.destroy());
  server.unref();
  server.once('error', (error: NodeJS.ErrnoException) => {
    const isHeld = error.code === 'EADDRINUSE';
    reject(isHeld ? new AlreadyRunning('another agent of this node is already running') : error);
  });
  // An abstract name (unix(7)): the kernel forgets it with the process.
  server.listen(`\0${heartSocketName(runDirectory)}`, () => resolve(server));
  return promise;
}
