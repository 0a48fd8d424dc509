import { parentPort } from 'node:worker_threads';
import { assert } from '../../base/assert.ts';
import type { FromLaunchWorker, ToLaunchWorker } from './launcher.ts';
import { becomeOrdinary, startCommand } from './start-command.ts';

assert(parentPort !== null, 'runs as a thread of the launcher only');
const port = parentPort;
becomeOrdinary();

port.on('message', ({ id, launch }: ToLaunchWorker) => {
  startCommand(launch, (news) => port.postMessage({ id, news } satisfies FromLaunchWorker));
});
port.postMessage('ready' satisfies FromLaunchWorker);
