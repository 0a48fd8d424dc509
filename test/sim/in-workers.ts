import { Worker } from 'node:worker_threads';

/** Runs seeds in several threads. Each worker gets one seed after the other as a message, and answers with its result. */
export async function inWorkers<Result>(
  script: URL,
  workerData: unknown,
  jobs: number,
  next: () => number | undefined,
  take: (result: Result) => void,
): Promise<void> {
  const runs = Array.from({ length: jobs }, async () => {
    const worker = new Worker(script, { workerData });
    try {
      for (let seed = next(); seed !== undefined; seed = next()) {
        take(await ask<Result>(worker, seed));
      }
    } finally {
      await worker.terminate();
    }
  });
  await Promise.all(runs);
}

function ask<Result>(worker: Worker, seed: number): Promise<Result> {
  return new Promise((resolve, reject) => {
    worker.once('error', reject);
    worker.once('message', (result: Result) => {
      worker.off('error', reject);
      resolve(result);
    });
    worker.postMessage(seed);
  });
}
