import { agentUnit, TestCluster } from '../e2e/cluster.ts';
import { startBurners } from '../lab/burners.ts';
import type { Host } from '../lab/host.ts';
import type { Unit } from '../lab/unit.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const countOfEach = 40;
/** Processes that want a processor all the time, beside what is started. */
const burnerCount = 16;
const patienceMs = 300_000;

const numbers = Array.from({ length: countOfEach }, (_, index) => index);
const config = `cluster: lab
resources:
${numbers
  .flatMap((n) => [
    `  dummy-${n}: { agent: "ocf:heartbeat:Dummy" }`,
    `  sleep-${n}: { agent: process, with: { command: sleep 100000 } }`,
    `  ip-${n}: { agent: address, with: { ip: 10.77.0.${110 + n}/24 } }`,
  ])
  .join('\n')}
`;

/**
 * The boot of a host that has 120 resources to start, alone and on a machine that others keep busy: how long the agent's
 * event loop stands still (after 3 s its heart would kill it), and how long all takes.
 */
export async function boot(options: BenchOptions): Promise<void> {
  const cluster = await TestCluster.up({
    name: `boot${process.pid % 1_000_000}`,
    hosts: 1,
    config,
    unit: watchedUnit,
  });
  try {
    const [host] = cluster.lab.hosts;
    if (host === undefined) throw new Error('no host');
    for (const [metric, burners] of [
      ['calm', 0],
      [`beside ${burnerCount} busy processes`, burnerCount],
    ] as const) {
      if (options.only.length > 0 && !options.only.some((text) => metric.includes(text))) continue;
      const standstills: number[] = [];
      const durations: number[] = [];
      const restarts: number[] = [];
      for (let run = 0; run < options.runs; run += 1) {
        const found = await bootOnce(cluster, host, burners);
        standstills.push(found.standstillMs);
        durations.push(found.durationMs);
        restarts.push(found.restarts);
        options.progress(`${metric} · ${run + 1}/${options.runs}: ${JSON.stringify(found)}`);
      }
      const say = (
        what: string,
        unit: string,
        samples: readonly number[],
        maxMost?: number,
      ): void => {
        const title = { name: 'boot', metric: `${what} (${metric})`, unit };
        const target = maxMost === undefined ? undefined : { maxMost };
        options.report(measurement(title, samples, target));
      };
      say('longest standstill of the agent', 'ms', standstills, 1000);
      say('agents killed as hung', '', restarts, 0);
      say('until all runs', 'ms', durations);
    }
  } finally {
    await cluster.down();
  }
}

async function bootOnce(
  cluster: TestCluster,
  host: Host,
  burnerCount: number,
): Promise<{
  readonly standstillMs: number;
  readonly durationMs: number;
  readonly restarts: number;
}> {
  await cluster.untilCalm(patienceMs);
  await host.powerOff();
  const burners = startBurners({ seconds: patienceMs / 1000, count: burnerCount });
  try {
    const begun = performance.now();
    await host.powerOn();
    await cluster.until(
      'all runs',
      ({ facts, settled }) =>
        settled &&
        facts.instances.filter((item) => item.assignment !== undefined).length >=
          numbers.length * 3,
      { timeoutMs: patienceMs },
    );
    const durationMs = Math.round(performance.now() - begun);
    const { stdout } = await host.exec([
      'sh',
      '-c',
      'cat /run/loop-agent-*[0-9]; ls /run/loop-agent-*[0-9] | wc -l',
    ]);
    const lines = stdout.trim().split('\n');
    const agents = Number(lines.pop());
    const stood = lines.map((line) => Number(line.split(' ')[1]));
    return { standstillMs: Math.max(0, ...stood), durationMs, restarts: Math.max(0, agents - 1) };
  } finally {
    burners.stop();
  }
}

async function watchedUnit(): Promise<Unit> {
  const unit = await agentUnit();
  const watch = `--import=${new URL('loop-watch.mjs', import.meta.url)}`;
  const profile =
    process.env.LOOP_PROFILE === undefined ? {} : { LOOP_PROFILE: process.env.LOOP_PROFILE };
  return { ...unit, env: { ...unit.env, NODE_OPTIONS: watch, ...profile } };
}
