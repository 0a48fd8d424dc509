import { setTimeout as pause } from 'node:timers/promises';
import { until } from '../machine-cluster.ts';
import { boot, checkNeverStarted, reinstall, stopByHand } from './by-hand.ts';
import { connection } from './clients.ts';
import { HostView } from './host-view.ts';
import type { RowEvidence } from './judge.ts';
import { keptData } from './kept-data.ts';
import { maintenance } from './maintenance.ts';
import { reload } from './reload.ts';
import { inRelease, type Row } from './row.ts';
import type { Trial } from './trial.ts';

/** Something that happens to all rows together. Afterwards the trial heals the network, boots the hosts and asks each client. */
export interface CatalogueEvent {
  readonly name: string;
  readonly title: string;
  readonly run: (trial: Trial) => Promise<void>;
}

const hiccupMs = 8000;
/** The cut outlasts the takeover by two periods of the timers, so that one on the previous owner would fire. */
const cutAfterTakeoverMs = 4000;
const classMaxMs = 15_000;
/** The exit code of a release that lacks the command. */
const usageExitCode = 64;

/** The first event of every run. */
export const start: CatalogueEvent = {
  name: 'start',
  title: 'each service answers and has its class',
  async run(trial) {
    const { cluster, owner, successor } = trial;
    await cluster.command('node', 'standby', successor.name);
    await cluster.apply(cluster.rows);
    await trial.served('after the start', owner);
    await cluster.command('node', 'online', successor.name);
    await readClasses(trial);
    await trial.readWarnings();
  },
};

export const events: readonly CatalogueEvent[] = [
  // It comes first, because its check allows no earlier failure.
  reload,
  {
    name: 'kill',
    title: 'a killed server answers again without a command',
    async run(trial) {
      for (const view of trial.cluster.views()) {
        const pids = trial.cluster.rows.flatMap((row) => view.pids(row));
        // A worker may have exited meanwhile, so the exit code says nothing.
        if (pids.length > 0) await view.host.exec(['kill', '-KILL', ...pids]);
        const alive = trial.cluster.rows.find((row) => row.server && view.runs(row));
        if (alive !== undefined) throw new Error(`${alive.name} was not killed`);
      }
      await trial.served('after the kill');
    },
  },
  {
    name: 'hiccup',
    title: 'all nodes are cut off from each other for 8 s',
    async run(trial) {
      const { lab, members, rows } = trial.cluster;
      const pids = (row: Row): readonly string[] => new HostView(trial.owner).mainPids(row);
      const kept = new Map(rows.filter((it) => it.keepsProcesses).map((it) => [it, pids(it)]));
      await lab.partition(members.map(({ name }) => [name]));
      await pause(hiccupMs);
      await trial.recover();
      await trial.served('after the hiccup');
      for (const [row, before] of kept)
        trial.note(row, { processes: { before, after: pids(row) } });
    },
  },
  maintenance,
  {
    name: 'cut',
    title: 'the owner is cut off, is taken over, and returns',
    async run(trial) {
      const { cluster, owner, successor } = trial;
      const connect = (): Promise<readonly (string | undefined)[]> =>
        Promise.all(
          cluster.rows.map(({ port }) => (port ? connection(cluster.pc, owner, port) : undefined)),
        );
      const earlier = await connect();
      await cluster.lab.partition([[owner.name], [successor.name, cluster.witness.name]]);
      await trial.takenOver('during the cut');
      // A host that has reset itself is reported once, and not for each port.
      const later = owner.state === 'on' ? await connect() : [];
      for (const [at, row] of cluster.rows.entries()) {
        const before = earlier[at];
        const during = later[at];
        if (before && during) trial.note(row, { ownAddress: { before, during } });
      }
      await pause(cutAfterTakeoverMs);
    },
  },
  {
    name: 'move',
    title: 'the owner goes on standby',
    async run(trial) {
      await trial.cluster.command('node', 'standby', trial.owner.name);
      await trial.served('after the move', trial.successor);
      await trial.cluster.command('node', 'online', trial.owner.name);
    },
  },
  stopByHand,
  reinstall,
  boot,
  { ...reinstall, name: 'reinstall-enabled', title: 'the same with enabled units' },
  {
    name: 'power-off',
    title: 'the owner loses its power, and boots again',
    async run(trial) {
      await trial.powerOff(trial.owner);
      await trial.takenOver('while the owner is off');
      await trial.recover();
      await checkNeverStarted(trial.owner, trial.cluster);
    },
  },
  keptData,
];

/** A class can depend on what the processes do after their start, so an unexpected one is read again for a while. */
async function readClasses(trial: Trial): Promise<void> {
  const { cluster } = trial;
  const open = new Set(cluster.rows);
  const read = async (): Promise<boolean> => {
    for (const row of open) {
      const show = ['holdfast', 'resource', 'show', row.name, '--json'];
      const { stdout, exitCode } = await cluster.witness.exec(show);
      const shown = JSON.parse(stdout || '{}') as {
        readonly leaseClass?: RowEvidence['reportedClass'];
      };
      const reportedClass = shown.leaseClass ?? { kind: 'none', reason: `exit code ${exitCode}` };
      trial.note(row, { reportedClass });
      const isExpected = reportedClass.kind === inRelease(row.leaseClass, cluster.release);
      if (isExpected || exitCode === usageExitCode) open.delete(row);
    }
    return open.size === 0;
  };
  // The judge reports the classes that are still wrong after this wait.
  if (!(await read())) await until('the classes are right', read, classMaxMs).catch(() => {});
}
