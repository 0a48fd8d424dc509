/** The process for one of `Jobs`: the job is its standard input, and the result its output. */

import { json } from 'node:stream/consumers';
import { Jobs } from './process/jobs.ts';
import type { JobEnd, JobOrder } from './worker.ts';

async function main(): Promise<JobEnd> {
  const { directory, job, input } = (await json(process.stdin)) as JobOrder;
  try {
    return { result: new Jobs(directory)[job](input as never) };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { trouble: code === 'ENOSPC' || code === 'EDQUOT' ? 'a disk is full there' : message };
  }
}

process.stdout.write(JSON.stringify(await main()));
