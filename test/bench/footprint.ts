import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../lab/host.ts';
import { benchCluster, conditions, untilSteady } from './bench-cluster.ts';
import { floorUnit, startFloor } from './floor.ts';
import { measurement } from './measurement.ts';
import {
  memoryAloneKb,
  type NodeProcess,
  processesOf,
  tickMs,
  unitProcessesOf,
} from './node-processes.ts';
import { type BenchOptions, eachAge } from './options.ts';
import { nameFunctions, profileOf } from './perf-profile.ts';

/** What was busy at the start settles in this time. */
const settleSeconds = 10;

/** The processes that are measured on each host. */
interface Subject {
  readonly name: string;
  /** The conditions, for the titles of figures. */
  readonly where: string;
  readonly hosts: readonly Host[];
  readonly active: Host;
  readonly leader: Host;
  /** On booted machines: the unit that has the processes. */
  readonly unit: string | undefined;
}

/** Memory and idle processor time of what runs on each node. */
export async function footprint(options: BenchOptions): Promise<void> {
  for (const profile of options.profiles) {
    for (const agent of options.agents) {
      const cluster = await benchCluster(profile, agent);
      try {
        await untilSteady(cluster);
        if (options.perf && agent !== 'process') {
          await nameFunctions(await cluster.activeHost());
          await untilSteady(cluster);
        }
        const { hosts } = cluster.lab;
        const active = await cluster.activeHost();
        const leader = await cluster.leader();
        const unit = agent === 'process' ? undefined : 'holdfast';
        const node = {
          name: 'node',
          where: conditions(profile, agent),
          hosts,
          active,
          leader,
          unit,
        };
        const subjects: Subject[] = [node];
        if (options.floor && unit !== undefined && profile === 'default') {
          await startFloor([active, ...hosts.filter((host) => host !== active)]);
          subjects.push({ ...node, name: 'floor', leader: active, unit: floorUnit });
        }
        await eachAge(options, settleSeconds, async (age) => {
          options.progress(`${node.where}, ${age} · idle for ${options.seconds} s`);
          await Promise.all(
            subjects.map((it) => measure({ ...it, where: `${it.where}, ${age}` }, options)),
          );
        });
      } finally {
        await cluster.down();
      }
    }
  }
}

/** Hosts made of namespaces share the pages of one Node.js. On booted machines the memory is that of a node alone. */
async function measure(subject: Subject, options: BenchOptions): Promise<void> {
  const { name, where, hosts, active, leader, unit: service } = subject;
  const isBooted = service !== undefined;
  const look = (): Promise<(readonly NodeProcess[])[]> =>
    Promise.all(
      hosts.map((host) => (isBooted ? unitProcessesOf(host, service) : processesOf(host))),
    );
  const before = await look();
  const began = performance.now();
  const isProfiled = options.perf && name === 'node';
  const profile = isProfiled ? profileOf(active, options.seconds) : undefined;
  await pause(options.seconds * 1000);
  const after = await look();
  const percents = (performance.now() - began) / 100;
  if (after.some(({ length }) => length < 2))
    throw new Error(`a heart or agent of the ${name} has ended`);
  const report = (
    metric: string,
    unit: string,
    samples: readonly number[],
    most?: number,
  ): void => {
    const title = (of: string) => ({ name: 'footprint', metric: `${of} (${where})`, unit });
    const ofActive = samples.filter((_, at) => hosts[at] === active);
    const target = name === 'node' && most !== undefined ? { medianMost: most } : {};
    options.report(measurement(title(`${metric} of a ${name}`), samples, target));
    if (!isBooted) return;
    options.report(
      measurement(title(`${metric} of the ${name} with the service`), ofActive, target),
    );
  };
  const kilobytes = await Promise.all(
    hosts.map((host, at) =>
      isBooted ? memoryAloneKb(host, after[at] ?? []) : sum(after[at] ?? [], ({ pssKb }) => pssKb),
    ),
  );
  const mebibytes = kilobytes.map((kb) => kb / 1024);
  report('memory', 'MiB', mebibytes, isBooted ? 110 : 80);
  const used = after.map((processes, at) => {
    const ticks = sum(processes, (found) => found.ticks) - sum(before[at] ?? [], (p) => p.ticks);
    return (ticks * tickMs) / percents;
  });
  report('idle processor time', '% of a core', used, 1);
  const wakeUps = after.map((processes, at) => {
    const count = sum(processes, (it) => it.wakeUps) - sum(before[at] ?? [], (it) => it.wakeUps);
    return (count * 10) / percents;
  });
  report('wake-ups', 'a second', wakeUps);
  for (const [at, host] of hosts.entries()) {
    const roles = `${host === leader ? ', leader' : ''}${host === active ? ', service' : ''}`;
    const details = describe(before[at] ?? [], after[at] ?? [], percents);
    options.progress(`${name} ${host.name}${roles}: ${details}`);
  }
  if (profile !== undefined) options.progress(await profile);
}

/** Memory, processor time and wake-ups of each process. */
function describe(
  before: readonly NodeProcess[],
  after: readonly NodeProcess[],
  percents: number,
): string {
  const parts = after.map(({ pid, name, pssKb, ticks, wakeUps }) => {
    const earlier = before.find((other) => other.pid === pid);
    const percent = ((ticks - (earlier?.ticks ?? 0)) * tickMs) / percents;
    const rate = ((wakeUps - (earlier?.wakeUps ?? 0)) * 10) / percents;
    return `${name} ${(pssKb / 1024).toFixed(1)} MiB ${percent.toFixed(2)} % ${rate.toFixed(1)}/s`;
  });
  return parts.join(', ');
}

function sum(processes: readonly NodeProcess[], figure: (found: NodeProcess) => number): number {
  return processes.reduce((total, found) => total + figure(found), 0);
}
