/** `npm run bench -- NAME [--json] [--runs N]`: figures of a real cluster in the lab, and of the scheduler. */
import { parseArgs } from 'node:util';
import {
  containerPackages,
  type DebianPackage,
  demoPackages,
  kernelPackages,
  machinePackages,
  prepareAsRoot,
  routerPackages,
  testPackages,
  zookeeperPackages,
} from '../../build/prepare.ts';
import { Lab } from '../lab/lab.ts';
import { LabError, LabUsageError } from '../lab/lab-error.ts';
import type { Measurement } from './measurement.ts';
import {
  type Bench,
  type BenchOptions,
  type Profile,
  type WebAgent,
  webAgents,
} from './options.ts';
import { tableOf } from './table.ts';

const benches: Readonly<Record<string, () => Promise<Bench>>> = {
  overview: async () => (await import('./overview.ts')).overview,
  failover: async () => (await import('./failover.ts')).failover,
  phases: async () => (await import('./phases.ts')).phasesOfFailover,
  saturation: async () => (await import('./saturation.ts')).saturation,
  'slow-disk': async () => (await import('./saturation.ts')).slowDisk,
  gray: async () => (await import('./gray.ts')).gray,
  hiccups: async () => (await import('./hiccups.ts')).hiccups,
  handover: async () => (await import('./handover.ts')).handover,
  'health-cost': async () => (await import('./health-cost.ts')).healthCost,
  footprint: async () => (await import('./footprint.ts')).footprint,
  ageing: async () => (await import('./ageing.ts')).ageing,
  'idle-writes': async () => (await import('./idle-writes.ts')).idleWrites,
  addresses: async () => (await import('./addresses.ts')).addresses,
  'damaged-boots': async () => (await import('./damaged-boots.ts')).damagedBoots,
  'large-host': async () => (await import('./large-host.ts')).largeHost,
  files: async () => (await import('./files.ts')).files,
  routes: async () => (await import('./routes.ts')).routes,
  wake: async () => (await import('./wake.ts')).wake,
  database: async () => (await import('./database.ts')).database,
  'database-power': async () => (await import('./database-power.ts')).databasePower,
  postgresql: async () => (await import('./postgresql.ts')).postgresql,
  volumes: async () => (await import('./volumes.ts')).volumes,
  containers: async () => (await import('./containers.ts')).containers,
  commands: async () => (await import('./commands.ts')).commands,
  repository: async () => (await import('./repository.ts')).repository,
  create: async () => (await import('./create.ts')).create,
  adopt: async () => (await import('./adopt.ts')).adopt,
  'side-by-side': async () => (await import('./side-by-side.ts')).sideBySide,
  peers: async () => (await import('./peers.ts')).peers,
  pair: async () => (await import('./pair.ts')).pair,
  providers: async () => (await import('./providers.ts')).providers,
  partial: async () => (await import('./partial.ts')).partial,
  'two-nodes': async () => (await import('./two-nodes.ts')).twoNodes,
  witness: async () => (await import('./witness.ts')).sharedWitness,
  heart: async () => (await import('./heart.ts')).heartOfVoter,
  scheduler: async () => (await import('./scheduler.ts')).scheduler,
  shutdown: async () => (await import('./shutdown.ts')).shutdown,
  boot: async () => (await import('./boot.ts')).boot,
  'run-here': async () => (await import('./run-here.ts')).runHere,
  agents: async () => (await import('./agents.ts')).agents,
  coordination: async () => (await import('./coordination.ts')).coordination,
  services: async () => (await import('./services.ts')).servicesAndFarms,
  updates: async () => (await import('./updates.ts')).updates,
  flood: async () => (await import('./flood.ts')).flood,
  tasks: async () => (await import('./tasks.ts')).tasks,
  sites: async () => (await import('./sites.ts')).sites,
  nodes: async () => (await import('./nodes.ts')).manyNodes,
  many: async () => (await import('./many.ts')).many,
  tickets: async () => (await import('./tickets.ts')).tickets,
  simulator: async () => (await import('./simulator.ts')).simulator,
};

/** What a bench needs of Debian, where that is not what the tests on hosts need. */
const packagesOf: Readonly<Record<string, readonly DebianPackage[]>> = {
  overview: [...machinePackages, ...kernelPackages],
  'run-here': machinePackages,
  create: machinePackages,
  repository: machinePackages,
  adopt: machinePackages,
  hiccups: machinePackages,
  handover: machinePackages,
  peers: machinePackages,
  'side-by-side': machinePackages,
  postgresql: machinePackages,
  volumes: kernelPackages,
  'large-host': demoPackages,
  many: machinePackages,
  pair: [...demoPackages, 'keepalived'],
  partial: [...machinePackages, ...containerPackages, 'keepalived'],
  containers: [...demoPackages, ...containerPackages],
  routes: [...demoPackages, ...routerPackages],
  shutdown: machinePackages,
  boot: machinePackages,
  'damaged-boots': machinePackages,
  agents: machinePackages,
  coordination: [...demoPackages, 'etcd-server', ...zookeeperPackages],
  tasks: [...demoPackages, ...machinePackages],
  ageing: demoPackages,
  'idle-writes': [...demoPackages, 'e2fsprogs'],
  heart: [],
  scheduler: [],
  nodes: [],
  simulator: [],
};

/** Where a bench has defaults of its own. */
const defaultsOf: Readonly<
  Record<string, Partial<Pick<BenchOptions, 'runs' | 'minutes' | 'seconds'>>>
> = {
  hiccups: { runs: 1 },
  'side-by-side': { runs: 3, seconds: 30 },
  ageing: { minutes: 120 },
  many: { runs: 3, minutes: 2, seconds: 10 },
};

/** Those that run a web server by the agents that are asked for. */
const withAgents: readonly string[] = [
  'failover',
  'phases',
  'pair',
  'footprint',
  'health-cost',
  'saturation',
];
/** As root, these also run on booted machines unless agents are named. */
const withBothKinds: readonly string[] = ['failover', 'phases'];

const usage = `usage: npm run bench -- NAME [--json] [--runs N] [--profile default|fast|fastest] [--minutes N] [--only TEXT,TEXT]
                               [--seconds N] [--after SECONDS,SECONDS] [--floor] [--perf] [--machines] [--agent AGENT,AGENT]
names: ${Object.keys(benches).join(', ')}
agents (${withAgents.join(', ')}): ${webAgents.join(', ')}
--set-up NAME,NAME and --event NAME[:SECONDS],NAME: for hiccups
--set-up holdfast,patroni and --event switchover,kill,replica,power-off,power-off-no-patience: for postgresql
--set-up floor,plain,health, --event apply,idle,hiccup,standby,power-off,boot, --count N,N and --journals DIR: for many
--event takeover,commits,uploads,power-off,secondary,hiccup: for volumes
--profile fastest: only for pair, and for the pair in phases
--machines: on hosts booted by systemd, the same as --agent systemd:nginx`;

/** Exit codes as sysexits.h has them: wrong usage, and a service of the machine that is not there. */
const exitUsage = 64;
const exitUnavailable = 69;

function parsed() {
  return parseArgs({
    allowPositionals: true,
    options: {
      json: { type: 'boolean', default: false },
      runs: { type: 'string' },
      minutes: { type: 'string' },
      seconds: { type: 'string' },
      after: { type: 'string' },
      floor: { type: 'boolean', default: false },
      perf: { type: 'boolean', default: false },
      machines: { type: 'boolean', default: false },
      profile: { type: 'string' },
      only: { type: 'string' },
      agent: { type: 'string' },
      'set-up': { type: 'string' },
      count: { type: 'string', default: '1,10,100,300' },
      journals: { type: 'string' },
      event: { type: 'string' },
    },
  });
}

/** What is wanted, or what is wrong with it. */
function readArguments(): ReturnType<typeof parsed> | string {
  try {
    return parsed();
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

async function main(): Promise<number> {
  const asked = readArguments();
  if (typeof asked === 'string') {
    progress(`bench: ${asked}\n${usage}`);
    return exitUsage;
  }
  const { values, positionals } = asked;
  const name = positionals[0] ?? '';
  const bench = benches[name];
  const lengths = { runs: 5, minutes: 10, seconds: 60, ...defaultsOf[name], ...values };
  const runs = Number(lengths.runs);
  const minutes = Number(lengths.minutes);
  const seconds = Number(lengths.seconds);
  const agents = agentsOf(name, values.agent ?? (values.machines ? 'systemd:nginx' : undefined));
  const after = values.after?.split(',').map(Number) ?? [];
  const areNumbers = runs >= 1 && minutes > 0 && seconds > 0 && after.every((it) => it >= 0);
  if (bench === undefined || !areNumbers || agents === undefined) {
    progress(usage);
    return exitUsage;
  }
  const needsMachines = agents.some((agent) => agent !== 'process');
  const packages = [
    ...(packagesOf[name] ?? testPackages),
    ...(needsMachines ? machinePackages : []),
  ];
  if ((await prepareAsRoot({ packages, say: progress })).length > 0) return exitUnavailable;
  const { json, profile, floor, perf, journals } = values;
  const counts = values.count.split(',').map(Number);
  const only = values.only?.split(',') ?? [];
  const setUps = values['set-up']?.split(',') ?? [];
  const events = values.event?.split(',') ?? [];
  const options = { runs, minutes, seconds, after, floor, perf, agents, only, setUps, events };
  return await measure(
    await bench(),
    { ...options, counts, journals, ...profilesOf(profile) },
    json,
  );
}

function profilesOf(asked: string | undefined): Pick<BenchOptions, 'profiles' | 'pairProfiles'> {
  if (asked === 'fastest') return { profiles: [], pairProfiles: [asked] };
  const profiles: readonly Profile[] =
    asked === 'default' || asked === 'fast' ? [asked] : ['default', 'fast'];
  return { profiles, pairProfiles: profiles };
}

/** By default the built-in agent, and the one that the examples recommend, which needs hosts that only root can boot. */
function agentsOf(name: string, asked: string | undefined): readonly WebAgent[] | undefined {
  if (asked === undefined) {
    const isRoot = process.getuid?.() === 0;
    return withBothKinds.includes(name) && isRoot ? ['process', 'systemd:nginx'] : ['process'];
  }
  const agents = asked.split(',').map((word) => webAgents.find((agent) => agent === word));
  const isKnown = withAgents.includes(name) && agents.every((agent) => agent !== undefined);
  return isKnown ? agents.filter((agent) => agent !== undefined) : undefined;
}

function progress(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Ends with 1 where a figure was not reached. */
async function measure(
  bench: Bench,
  options: Omit<BenchOptions, 'progress' | 'report'>,
  json: boolean,
): Promise<number> {
  const all: Measurement[] = [];
  const report = (found: Measurement): void => {
    all.push(found);
    if (json) process.stdout.write(`${JSON.stringify(found)}\n`);
  };
  await bench({ ...options, report, progress });
  if (!json) process.stdout.write(tableOf(all));
  return all.every((found) => found.reached !== false) ? 0 : 1;
}

/** Whoever ends a bench, or reads no further, shall not be left with its hosts. */
function endWithLabs(): void {
  const end = (): void => {
    const down = Lab.ofThisProcess().map((lab) => lab.down());
    void Promise.allSettled(down).finally(() => process.exit(1));
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, end);
  for (const stream of [process.stdout, process.stderr]) stream.once('error', end);
}

endWithLabs();
try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof LabError || error instanceof LabUsageError)) throw error;
  progress(`bench: ${error.message}`);
  process.exitCode = error instanceof LabError ? exitUnavailable : exitUsage;
}
