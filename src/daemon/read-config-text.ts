import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { PresentCluster, ReadSource } from '../model/config-file/read-for-cluster.ts';
import type { ResourceSwitch } from '../model/resources/resource-switch.ts';
import { threadProgram } from '../runtime/thread-program.ts';

/** The input of the thread. */
export interface ConfigReading {
  readonly text: string;
  readonly present: PresentCluster;
}

/** The length in UTF-16 units. A shorter text is read before a thread has started. */
const LONG_TEXT = 50_000;

/**
 * Reads a configuration for the present cluster. The longest ones take seconds, and the heart ends an agent that does not
 * answer for three, so a thread reads them.
 */
export async function readConfigText(text: string, present: PresentCluster): Promise<ReadSource> {
  if (text.length < LONG_TEXT) {
    // Loaded for writes only: YAML and schemas stay out of a node that only runs.
    const { readSource } = await import('../model/config-file/read-for-cluster.ts');
    return readSource(text, present);
  }
  const workerData: ConfigReading = { text, present };
  const program = threadProgram('./config-worker.ts', import.meta.url);
  const worker = new Worker(program, { workerData, name: 'config' });
  const [read] = await once(worker, 'message');
  return read;
}

export async function switchedText(text: string, change: ResourceSwitch): Promise<string> {
  const { setResourceSwitch } = await import('../model/config-file/edits/edit-config.ts');
  return setResourceSwitch(text, change.resource, 'stopped', change.stopped);
}
