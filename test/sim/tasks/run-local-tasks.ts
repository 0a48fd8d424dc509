import { taskSettings } from '../../../src/features/tasks/config/settings.ts';
import type { TaskConfig } from '../../../src/features/tasks/model.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { complete } from '../../../src/model/settings/setting.ts';
import { CommittedLog } from '../checkers/committed-log.ts';
import { allKinds, Storm } from '../fault-plan.ts';
import { TaskHost } from '../features/tasks.ts';
import { type Failure, Violation } from '../observer.ts';
import { between, forkPrng } from '../random-streams.ts';
import { realMachines } from '../real-machines.ts';
import {
  createdCluster,
  firstVoters,
  hostNames,
  primitive,
  sampleConfig,
} from '../sample-cluster.ts';
import { Simulation } from '../simulation.ts';
import { type LocalCounts, LocalLedger } from './local-ledger.ts';

export interface LocalResult extends LocalCounts {
  readonly seed: number;
  readonly failure: Failure | undefined;
  /** Due times at which a host was working, for each of which a command had to begin. */
  readonly checked: number;
}

const EVERY_MS = 30_000;
/** A host that works for this time after a due time is enough for the task to begin. */
const BEGINS_MS = 25_000;
const LOOK_MS = 250;
const STORM_MS = 180_000;
const CALM_MS = 45_000;
/** The wall clock at the start: a due time. */
const WALL_MS = 1_800_000_000_000;

const usual = {
  ...complete(taskSettings, {}),
  run: 'true',
  schedule: '30s',
  withoutQuorum: 'run',
} as const;
/** A run that is still going on does not keep the next one from beginning. */
const prompt: TaskConfig = { ...usual, id: resourceId('prompt'), overlap: 'replace' };
const localTasks: readonly TaskConfig[] = [
  prompt,
  { ...usual, id: resourceId('often'), schedule: '10s', retries: 1 },
  { ...usual, id: resourceId('queue'), schedule: '10s', overlap: 'wait', interrupted: 'leave' },
  { ...usual, id: resourceId('fresh'), missed: 'skip' },
];

/** Faults beside the long losses of the quorum. */
const shortFaults = [
  'power-off',
  'isolated',
  'partition',
  'agent killed',
  'heart killed',
  'restart',
  'slow disk',
];

/** A cluster of 2, 3 or 5 nodes that often has no quorum, with tasks that run all the same, and late saves of positions. */
export function runLocalTasks(seed: number, log?: (line: string) => void): LocalResult {
  const prng = forkPrng(seed, 'without quorum');
  const names = hostNames.slice(0, [2, 3, 5][seed % 3]);
  const ledger = new LocalLedger();
  const committed = new CommittedLog((entry) => ledger.onCommit(entry));
  const config = { ...sampleConfig([primitive('feed', { kind: 'process' })]), tasks: localTasks };
  const simulation = new Simulation({
    seed,
    nodes: names.length,
    machines: realMachines,
    wallMs: WALL_MS,
    hasNtp: true,
    freeze: false,
    protection: 'none',
    image: createdCluster(names, firstVoters(names, 'none'), config),
    observers: [committed, ledger],
    driftMax: 0,
    trace: log,
  });
  const storm = new Storm(simulation, {
    profile: 'storm',
    gray: [],
    protection: 'none',
    oneAtATime: false,
    calmMs: 2000,
    kinds: allKinds.filter(({ name }) => shortFaults.includes(name)),
    everyMs: between(prng, 10_000, 30_000),
    driftMax: 0,
  });
  simulation.powerOnAll();
  simulation.queue.after(8000, () => storm.begin());
  for (let atMs = between(prng, 10_000, 30_000); atMs < STORM_MS - 60_000; atMs += 70_000) {
    const forMs = between(prng, 10_000, 55_000);
    const spared = prng.pick(simulation.hosts);
    const off = simulation.hosts.filter((host) => host !== spared && prng.chance(0.85));
    simulation.queue.after(atMs, () => {
      for (const host of off) host.powerOff();
    });
    simulation.queue.after(atMs + forMs, () => {
      for (const host of off) host.powerOn();
    });
  }
  saveNowAndThen(simulation, ledger, seed);
  const watch = new DueWatch(simulation, ledger);
  if (simulation.runFor(STORM_MS)) {
    storm.heal();
    if (simulation.runFor(CALM_MS)) checkRecorded(simulation, ledger, committed);
  }
  return { seed, failure: simulation.failure, checked: watch.checked, ...ledger.counts };
}

/** Checks that `prompt` begins at each due time at which any host works. */
class DueWatch {
  checked = 0;
  readonly #simulation: Simulation;
  readonly #ledger: LocalLedger;
  /** The hosts that have had an agent since the last due time. */
  #working: readonly number[] = [];
  #atMs = 0;

  constructor(simulation: Simulation, ledger: LocalLedger) {
    this.#simulation = simulation;
    this.#ledger = ledger;
    this.#look();
  }

  #look(): void {
    const simulation = this.#simulation;
    const sinceMs = this.#atMs % EVERY_MS;
    const working = simulation.hosts.flatMap(({ agent, index }) => (agent ? [index] : []));
    this.#working = working.filter((host) => sinceMs === 0 || this.#working.includes(host));
    if (sinceMs === BEGINS_MS && this.#atMs > EVERY_MS && this.#working.length > 0) {
      this.checked += 1;
      const dueMs = WALL_MS + this.#atMs - BEGINS_MS;
      if ((this.#ledger.begunMs.get(prompt.id) ?? 0) < dueMs) {
        simulation.fail(
          'liveness',
          'task-late',
          `no host began ${prompt.id}; working: ${this.#working}`,
        );
      }
    }
    this.#atMs += LOOK_MS;
    simulation.queue.after(LOOK_MS, () => this.#look());
  }
}

/** The last runs save their positions, also after their end, and some requests take seconds to reach the agent. */
function saveNowAndThen(simulation: Simulation, ledger: LocalLedger, seed: number): void {
  const prng = forkPrng(seed, 'positions');
  let count = 0;
  const save = (): void => {
    simulation.queue.after(between(prng, 100, 600), save);
    const wanted = prng.pick(['feed', 'often']);
    const last = ledger.began
      .filter(({ name }) => name === wanted)
      .slice(prng.chance(0.7) ? -1 : -3);
    if (last.length === 0) return;
    const { name, run, host } = prng.pick(last);
    count += 1;
    const body = {
      name,
      run,
      value: `${run} ${count}`,
      version: ledger.position(name)?.version ?? 0,
    };
    const request = { kind: 'change-section', section: 'positions', request: 'save' } as const;
    simulation.queue.after(prng.chance(0.2) ? between(prng, 0, 3000) : 0, () =>
      simulation.request(host, { ...request, body, what: '', by: 'a run' }, () => undefined),
    );
  };
  save();
}

function checkRecorded(simulation: Simulation, ledger: LocalLedger, committed: CommittedLog): void {
  try {
    for (const host of simulation.hosts) {
      simulation.request(host.index, { kind: 'status' }, (answer) => {
        if (answer.kind === 'status') committed.settle(host.index, answer.status.raft.commitIndex);
      });
    }
    for (const { id, ports } of simulation.hosts) {
      const { durableEnds } = ports.of(TaskHost).local;
      const lost = [...durableEnds].find((number) => !ledger.recorded.has(`${id} ${number}`));
      if (lost === undefined) continue;
      throw new Violation('liveness', 'run-unrecorded', `the log lacks run ${lost} of ${id}`);
    }
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    simulation.fail(error.kind, error.rule, error.message);
  }
}
