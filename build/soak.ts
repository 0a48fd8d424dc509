import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { leftToSoak, sapHanaTest } from './host-tests.ts';
import { countBugs, countByLastLine, countSeeds } from './outcomes.ts';
import { type Part, type PartResult, PartRunner, summary } from './parts.ts';
import {
  browserPackages,
  clientPackages,
  containerPackages,
  type DebianPackage,
  databasePackages,
  etcdPackages,
  fileAndQueuePackages,
  hookPackages,
  importPackages,
  kernelPackages,
  libvirtAndDrbdPackages,
  machinePackages,
  modelPackages,
  prepare,
  rpmPackages,
  suitePackages,
  testPackages,
  zookeeperPackages,
} from './prepare.ts';
import { vitestPart } from './vitest-part.ts';

/*
 * `npm run soak`: the checks that take too long for every change, for a night. Simulator and chaos take new seeds each
 * time, which they print, so that a failure can be replayed.
 */
const root: string = join(import.meta.dirname, '..');
const usage = 'usage: npm run soak [-- --only PART[,PART] --minutes N]';
const exitUsage = 64;
const exitMissing = 69;

interface SoakPart extends Part {
  readonly packages: readonly DebianPackage[];
}

/** Due times of tasks that are simulated: about 10 minutes. */
const DUES = 1_000_000;

const newSeed = (): number => Math.floor(Math.random() * 1_000_000_000);

const reportOf = (part: string): string => join(root, `.cache/soak/${part}.json`);

/** The test files with random cases. */
function propertyFiles(): readonly string[] {
  return globSync('test/**/*.test.ts', { cwd: root }).filter((file) =>
    readFileSync(join(root, file), 'utf8').includes("/properties.ts'"),
  );
}

/** A part only where the agents of SUSE are given (docs/sap-hana.md). */
function sapHanaParts(): readonly SoakPart[] {
  if (!process.env.HOLDFAST_SAPHANASR) return [];
  const part = { name: 'sap-hana', project: 'lab', report: reportOf('sap-hana') } as const;
  const packages = [...testPackages, ...hookPackages];
  return [{ ...vitestPart({ ...part, files: [sapHanaTest], minutesMax: 30 }), packages }];
}

/** All parts by their names. Those that can go on for as long as one likes get so many minutes. */
function allParts(minutes: number | undefined): readonly SoakPart[] {
  const seeds = minutes ?? 30;
  const chaos = minutes ?? 60;
  const [firstSeed, chaosSeed] = [newSeed(), newSeed()];
  const screens = (name: string, hours: number, more: readonly string[]): SoakPart => ({
    name,
    packages: [],
    argv: [
      ...[process.execPath, 'test/sim/main.ts', `--seed=${firstSeed}`, '--profile=night'],
      minutes === undefined ? `--hours=${hours}` : `--minutes=${minutes}`,
      ...[...more, `--jobs=${availableParallelism()}`],
    ],
    minutesMax: (minutes ?? hours / 4) + 10,
    note: `from seed ${firstSeed}`,
    count: countSeeds,
  });
  return [
    {
      name: 'seeds',
      packages: [],
      argv: [
        ...[process.execPath, 'test/sim/main.ts', `--seed=${firstSeed}`, `--minutes=${seeds}`],
        `--jobs=${availableParallelism()}`,
      ],
      minutesMax: seeds + 10,
      note: `from seed ${firstSeed}`,
      count: countSeeds,
    },
    {
      name: 'updates',
      packages: [],
      argv: [
        process.execPath,
        'test/sim/main.ts',
        '--updates',
        `--seed=${firstSeed}`,
        `--minutes=${seeds}`,
        `--jobs=${availableParallelism()}`,
      ],
      minutesMax: seeds + 10,
      note: `from seed ${firstSeed}`,
      count: countSeeds,
    },
    {
      name: 'bugs',
      packages: [],
      argv: [process.execPath, 'test/sim/main.ts', '--bugs'],
      minutesMax: 45,
      count: countBugs,
    },
    screens('screens', 750, []),
    screens('screens-of-two', 250, ['--nodes=2']),
    {
      name: 'groups',
      packages: [],
      argv: [
        ...[process.execPath, 'test/sim/main.ts', 'coordination'],
        ...[`--seed=${firstSeed}`, `--minutes=${seeds}`],
      ],
      minutesMax: seeds + 10,
      note: `from seed ${firstSeed}`,
      count: countSeeds,
    },
    ...['tickets', 'disks'].map((name) => ({
      name,
      packages: [],
      argv: [process.execPath, 'test/sim/main.ts', name, `--seed=${firstSeed}`, '--failures=10000'],
      minutesMax: 15,
      note: `from seed ${firstSeed}`,
      count: countSeeds,
    })),
    {
      name: 'dues',
      packages: [],
      argv: [
        ...[process.execPath, 'test/sim/main.ts', 'tasks', `--seed=${firstSeed}`],
        ...[`--dues=${DUES}`, `--jobs=${availableParallelism()}`],
      ],
      minutesMax: 60,
      note: `from seed ${firstSeed}`,
      count: countSeeds,
    },
    {
      ...vitestPart({
        ...{ name: 'properties', project: 'unit', report: reportOf('properties') },
        files: propertyFiles(),
        env: { HOLDFAST_RUNS: '1500' },
        minutesMax: 60,
      }),
      packages: [],
    },
    {
      ...vitestPart({
        ...{ name: 'hosts', project: 'lab', report: reportOf('hosts') },
        files: leftToSoak.filter((file) => file !== sapHanaTest),
        minutesMax: 120,
      }),
      packages: [
        testPackages,
        zookeeperPackages,
        etcdPackages,
        fileAndQueuePackages,
        clientPackages,
        browserPackages,
        libvirtAndDrbdPackages,
        containerPackages,
        databasePackages,
        hookPackages,
        importPackages,
        rpmPackages,
      ].flat(),
    },
    ...sapHanaParts(),
    {
      name: 'clients',
      packages: suitePackages,
      argv: [process.execPath, 'test/client-suites/main.ts'],
      minutesMax: 30,
      count: countByLastLine,
    },
    {
      name: 'models',
      packages: modelPackages,
      argv: ['docs/dev/model/check.sh'],
      minutesMax: 60,
      count: countByLastLine,
    },
    {
      ...vitestPart({
        ...{ name: 'machines', project: 'machines', report: reportOf('machines') },
        minutesMax: 120,
      }),
      packages: machinePackages,
    },
    {
      ...vitestPart({
        name: 'kernels',
        project: 'kernels',
        report: reportOf('kernels'),
        minutesMax: 120,
      }),
      packages: kernelPackages,
    },
    {
      name: 'chaos',
      packages: testPackages,
      argv: [process.execPath, 'test/chaos/main.ts', `--minutes=${chaos}`, `--seed=${chaosSeed}`],
      minutesMax: chaos + 20,
      note: `seed ${chaosSeed}`,
    },
  ];
}

/** The parts that are asked for, or what is wrong with the question. */
function askedParts(): readonly SoakPart[] | string {
  try {
    const options = { only: { type: 'string' }, minutes: { type: 'string' } } as const;
    const { only, minutes } = parseArgs({ options }).values;
    if (minutes !== undefined && !(Number(minutes) > 0)) {
      return `--minutes ${minutes}: must be more than 0`;
    }
    const parts = allParts(minutes === undefined ? undefined : Number(minutes));
    const names = only?.split(',') ?? parts.map(({ name }) => name);
    const unknown = names.find((name) => !parts.some((part) => part.name === name));
    if (unknown === undefined) return parts.filter(({ name }) => names.includes(name));
    return `there is no part "${unknown}", only ${parts.map(({ name }) => name).join(', ')}`;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

async function main(): Promise<number> {
  const parts = askedParts();
  if (typeof parts === 'string') {
    console.error(`soak: ${parts}\n${usage}`);
    return exitUsage;
  }
  if ((await prepare({ packages: parts.flatMap(({ packages }) => packages) })).length > 0) {
    return exitMissing;
  }
  const began = performance.now();
  const runner = new PartRunner(join(root, '.cache/soak'));
  const results: PartResult[] = [];
  for (const part of parts) results.push(await runner.run(part));
  console.log(summary(results, (performance.now() - began) / 1000));
  return results.some(({ failed }) => failed > 0) ? 1 : 0;
}

process.exitCode = await main();
