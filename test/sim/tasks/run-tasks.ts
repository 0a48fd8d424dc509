import { taskSettings } from '../../../src/features/tasks/config/settings.ts';
import type { TaskConfig } from '../../../src/features/tasks/model.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { complete } from '../../../src/model/settings/setting.ts';
import { CommittedLog } from '../checkers/committed-log.ts';
import { Storm } from '../fault-plan.ts';
import { type Failure, Violation } from '../observer.ts';
import { between, forkPrng } from '../random-streams.ts';
import { realMachines } from '../real-machines.ts';
import { createdCluster, hostNames, sampleConfig } from '../sample-cluster.ts';
import { Simulation } from '../simulation.ts';
import { clockChanges, zones } from './clock-changes.ts';
import { type DueCounts, DueLedger, type PlannedTask } from './due-ledger.ts';
import { daily, eachMinutes, every, type Pattern } from './second-calendar.ts';
import { taskStorm } from './task-storm.ts';

export interface TaskRunResult extends DueCounts {
  readonly seed: number;
  readonly failure: Failure | undefined;
  readonly virtualMs: number;
  /** Number of leaders, one after the other. */
  readonly leaders: number;
  /** Equal only for equal runs. */
  readonly hash: number;
}

const NODES = 3;
const TASKS = 150;
const STORM_MS = 90_000;
/** After the last fault; nodes that were off are members again, and what was missed is made up for. */
const CALM_MS = 40_000;
const MINUTE_MS = 60_000;

/** A cluster with many tasks, whose clocks are changed during the run, under faults from one seed. */
export function runTasks(seed: number, log?: (line: string) => void): TaskRunResult {
  const prng = forkPrng(seed, 'due times');
  const change = clockChanges[seed % clockChanges.length];
  if (change === undefined) throw new Error('the clocks of no zone are changed');
  // A fixed time that comes twice does so up to an hour before and after the change.
  const aroundMs = prng.pick([-60, -30, 0, 0, 0, 30, 60]) * MINUTE_MS;
  const wallMs = change.atMs + aroundMs - between(prng, 10_000, STORM_MS);
  const planned = plannedTasks(change.zone);
  const names = hostNames.slice(0, NODES);
  const ledger = new DueLedger(planned);
  const committed = new CommittedLog((entry) => ledger.onCommit(entry));
  const config = { ...sampleConfig([]), tasks: planned.map((task) => task.config) };
  const plan = taskStorm(seed);
  const simulation = new Simulation({
    seed,
    nodes: NODES,
    machines: realMachines,
    wallMs,
    freeze: false,
    protection: 'none',
    image: createdCluster(names, names, config),
    observers: [committed, ledger],
    driftMax: plan.driftMax,
    trace: log,
  });
  simulation.powerOnAll();
  const storm = new Storm(simulation, plan);
  simulation.queue.after(8000, () => storm.begin());
  if (simulation.runFor(STORM_MS)) {
    storm.heal();
    if (simulation.runFor(CALM_MS)) checkEnd(ledger, committed, simulation);
  }
  const { failure, now: virtualMs, queue } = simulation;
  const { leaders, counts } = ledger;
  return { seed, failure, virtualMs, leaders, hash: queue.hash, ...counts };
}

function checkEnd(ledger: DueLedger, committed: CommittedLog, simulation: Simulation): void {
  try {
    simulation.hosts.forEach((_, host) => {
      simulation.request(host, { kind: 'status' }, (answer) => {
        if (answer.kind === 'status') committed.settle(host, answer.status.raft.commitIndex);
      });
    });
    ledger.checkEnd();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    simulation.fail(error.kind, error.rule, error.message);
  }
}

/** Most are due often, the others around the change of the clocks. */
function plannedTasks(zone: string): readonly PlannedTask[] {
  const rare = zones.flatMap((name) => [eachMinutes(1, name), eachMinutes(5, name)]);
  const fixed = [0, 1, 2, 3, 23].flatMap((hour) => [daily(hour, 0, zone), daily(hour, 30, zone)]);
  const patterns: Pattern[] = [...rare, ...fixed];
  while (patterns.length < TASKS) patterns.push(every(patterns.length % 5 === 0 ? 15 : 10));
  return patterns.map((pattern, at) => ({ pattern, config: taskOf(pattern, at) }));
}

function taskOf({ schedule, timeZone }: Pattern, at: number): TaskConfig {
  const policies = [
    { missed: 'once', overlap: 'skip', interrupted: 'again' },
    { missed: 'all', overlap: 'wait', interrupted: 'leave' },
    { missed: 'skip', overlap: 'replace', interrupted: 'again' },
    { missed: 'all', overlap: 'skip', interrupted: 'again' },
  ] as const;
  return {
    ...complete(taskSettings, {}),
    run: 'true',
    id: resourceId(`task-${at}`),
    schedule,
    timeZone,
    ...policies[at % policies.length],
  };
}
