import { parentPort } from 'node:worker_threads';
import { runTasks } from './run-tasks.ts';

// Runs one seed after the other, as they are handed to it.
parentPort?.on('message', (seed: number) => parentPort?.postMessage(runTasks(seed)));
