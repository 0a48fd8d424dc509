import { DatabaseMachines } from '../machines/database-machines.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

/** `--runs N` power-offs of the primary of examples/postgresql-ocf on booted machines. Throws if a confirmed commit is lost. */
export async function databasePower(options: BenchOptions): Promise<void> {
  const database = await DatabaseMachines.up(`pg${process.pid % 1_000_000}`);
  const down: number[] = [];
  const whole: number[] = [];
  try {
    for (let run = 1; run <= options.runs; run += 1) {
      const { downMs, wholeMs } = await database.powerCycle();
      options.progress(`${run}/${options.runs}: ${downMs} ms, three copies after ${wholeMs} ms`);
      down.push(downMs);
      whole.push(wholeMs);
    }
  } finally {
    await database.down();
  }
  const title = (metric: string) => ({ name: 'database-power', metric, unit: 'ms' });
  options.report(measurement(title('without a commit'), down, { maxMost: 10_000 }));
  options.report(measurement(title('from the power-on to three copies'), whole));
}
