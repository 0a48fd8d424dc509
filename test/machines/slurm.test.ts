import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { TestPackages, until } from './machine-cluster.ts';
import { SlurmCluster } from './slurm-cluster.ts';

const packages = new TestPackages();
let cluster: SlurmCluster;
beforeAll(async () => {
  cluster = await SlurmCluster.up('test-slurm', (await packages.current()).deb);
});
afterAll(async () => {
  await cluster?.down();
  packages.remove();
});

/** A file of the shared directory, which jobs write to. */
const shared = (file: string): string => join(cluster.lab.directory, 'shared', file);

function textOf(file: string): string {
  try {
    return readFileSync(shared(file), 'utf8');
  } catch {
    return '';
  }
}

async function stateOf(job: string): Promise<string> {
  return await cluster.slurm('squeue', '--noheader', '--format=%T', `--jobs=${job}`);
}

async function untilRuns(job: string): Promise<void> {
  await until(`job ${job} runs`, async () => (await stateOf(job)) === 'RUNNING');
}

describe('examples/slurm', () => {
  test('accepts jobs after the power-off of its controller, and running jobs run on, once', async () => {
    const file = '/run/lab/shared/long';
    const command = `echo begun >> ${file}; until [ -e ${file}.end ]; do sleep 0.2; done; echo done >> ${file}`;
    const job = await cluster.submit(command);
    await untilRuns(job);
    const runsSince = Date.now();
    await until('Slurm has saved that it runs', async () => {
      return statSync(shared('state/job_state')).mtimeMs > runsSince;
    });
    const lost = await cluster.controller();
    await cluster.loseController();
    expect((await cluster.controller()).name).not.toBe(lost.name);
    expect(await stateOf(job)).toBe('RUNNING');
    await cluster.lab.host('charlie').writeFile(`${file}.end`, '');
    await until('the job is over', async () => textOf('long').includes('done'));
    expect(textOf('long')).toBe('begun\ndone\n');
    await lost.powerOn();
  });

  test('has another worker after one command, and gives it jobs', async () => {
    await cluster.addWorker('delta');
    await cluster.untilIdle('delta');
    await cluster.submit('hostname > /run/lab/shared/worker', '--nodelist=delta');
    await until('the job has run', async () => textOf('worker') !== '');
    expect(textOf('worker')).toBe('delta\n');
  });

  test('runs the jobs of a lost worker again, which is idle when it returns', async () => {
    const job = await cluster.submit('sleep 1000', '--nodelist=delta');
    await untilRuns(job);
    const delta = cluster.lab.host('delta');
    await delta.powerOff();
    await until('the job waits for a worker', async () => (await stateOf(job)) === 'PENDING');
    await delta.powerOn();
    await cluster.untilIdle('delta');
  });
});
