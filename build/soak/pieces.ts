import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { projectRoot } from '../../test/lab/project.ts';
import { aloneInSoak, leftToSoak, machinesInCi, sapHanaTest } from '../host-tests.ts';
import { countBugs, countByLastLine, countSeeds } from '../outcomes.ts';
import { fileNameOf, type Part } from '../parts.ts';
import * as debian from '../prepare.ts';
import { unitFiles } from '../unit-tests.ts';
import { type TestFiles, vitestPart } from '../vitest-part.ts';

export interface Attempt {
  readonly seed: number;
  readonly minutes: number;
  /** For reports. */
  readonly directory: string;
}

/** The unit of the soak and of its record: one test file, or one slice of a part. */
export interface Piece {
  readonly name: string;
  readonly part: string;
  /** Its program and other inputs, as paths from the root. What it covers is derived from them. */
  readonly files: readonly string[];
  readonly packages: readonly debian.DebianPackage[];
  /** The usual length of a timed piece; for others an estimate until the record has a duration. */
  readonly minutes: number;
  /** It runs for as long as it is asked to. */
  readonly isTimed?: boolean;
  /** It uses the seed of the attempt. */
  readonly isRandom?: boolean;
  /** It uses all processors, or needs a calm machine. */
  readonly isAlone?: boolean;
  /** It runs the built product, and so covers more than it imports. */
  readonly runs?: 'programs' | 'package';
  readonly command: (attempt: Attempt) => Omit<Part, 'name'>;
}

/** Names of former parts, with the part that does their work. */
export const partAliases: ReadonlyMap<string, string> = new Map([['updates', 'seeds']]);

const simulator = 'test/sim/main.ts';
const databaseFaults: readonly string[] = [
  'test/machines/database/faults.test.ts',
  'test/machines/database/trixie-faults.test.ts',
];
const volumeFaults: readonly string[] = [
  'test/kernels/volumes/faults.test.ts',
  'test/kernels/volumes/memory.test.ts',
];
/** The minutes of test files that take much longer than the usual file of their part. */
const longFiles: Readonly<Record<string, number>> = {
  'test/kernels/application.test.ts': 40,
  'test/kernels/volumes/meetings.test.ts': 30,
  'test/machines/adopt-keepalived.test.ts': 27,
  'test/machines/adopt-pacemaker.test.ts': 8,
  'test/machines/application.test.ts': 10,
  'test/machines/application-office.test.ts': 6,
  'test/machines/catalogue/bookworm.test.ts': 24,
  'test/machines/catalogue/bullseye.test.ts': 10,
  'test/machines/catalogue/hardened.test.ts': 10,
  'test/machines/catalogue/sid.test.ts': 10,
  'test/machines/catalogue/trixie.test.ts': 24,
  'test/machines/former-releases.test.ts': 8,
  'test/machines/many-services.test.ts': 3,
  'test/machines/protections.test.ts': 7,
  'test/machines/way-back.test.ts': 18,
};
const hostPackages: readonly debian.DebianPackage[] = [
  debian.testPackages,
  debian.zookeeperPackages,
  debian.etcdPackages,
  debian.fileAndQueuePackages,
  debian.clientPackages,
  debian.browserPackages,
  debian.libvirtAndDrbdPackages,
  debian.containerPackages,
  debian.databasePackages,
  debian.hookPackages,
  debian.importPackages,
  debian.routerPackages,
  debian.certificatePackages,
  debian.shellPackages,
  debian.rpmPackages,
].flat();

/** All pieces, in the order of a first run. */
export function allPieces(): readonly Piece[] {
  const jobs = `--jobs=${availableParallelism()}`;
  return [
    ...onHosts(),
    ...properties(),
    scenarios(),
    ...slices(2, timedSeeds('seeds', 5, [jobs])),
    ...slices(1, timedSeeds('screens', 3, ['--profile=night', jobs])),
    timedSeeds('screens-of-two', 3, ['--profile=night', '--nodes=2', jobs]),
    ...slices(1, timedSeeds('groups', 3, ['coordination'])),
    timedSeeds('dues', 3, ['tasks', jobs]),
    timedSeeds('databases', 3, ['--features=databases', jobs]),
    timedSeeds('volumes', 3, ['--features=volumes', jobs]),
    ...['tickets', 'disks'].map(failures),
    bugs,
    clients,
    ...find('docs/dev/model/*.pml').map(model),
    ...slices(1, chaos),
  ];
}

function find(pattern: string): readonly string[] {
  return globSync(pattern, { cwd: projectRoot }).toSorted();
}

function slices(count: number, piece: Piece): readonly Piece[] {
  return Array.from({ length: count }, (_, at) => ({ ...piece, name: `${piece.part}/${at + 1}` }));
}

function testFiles(
  project: TestFiles['project'],
  names: readonly string[],
  common: Omit<Piece, 'name' | 'files' | 'command'>,
): readonly Piece[] {
  return names.map((name) => ({
    isAlone: aloneInSoak.includes(name),
    ...common,
    minutes: longFiles[name] ?? common.minutes,
    name,
    files: [name],
    command: ({ directory, seed }) => {
      const report = join(directory, `${fileNameOf(name)}.vitest.json`);
      const env = common.isRandom ? { HOLDFAST_RUNS: '1500', HOLDFAST_SEED: String(seed) } : {};
      return vitestPart({ name, project, report, files: [name], env, minutesMax: 120 });
    },
  }));
}

function onHosts(): readonly Piece[] {
  const hosts = leftToSoak.filter((file) => file !== sapHanaTest);
  const machines = find('test/machines/**/*.test.ts').filter(
    (file) => !machinesInCi.includes(file) && !databaseFaults.includes(file),
  );
  const kernels = find('test/kernels/**/*.test.ts').filter((file) => !volumeFaults.includes(file));
  const pieces = [
    ...testFiles('lab', hosts, {
      part: 'hosts',
      packages: hostPackages,
      minutes: 2,
      runs: 'programs',
    }),
    // It needs the agents of SUSE (docs/applications/sap-hana.md).
    ...testFiles('lab', process.env.HOLDFAST_SAPHANASR ? [sapHanaTest] : [], {
      part: 'sap-hana',
      packages: [...debian.testPackages, ...debian.hookPackages],
      minutes: 10,
      runs: 'programs',
    }),
    ...testFiles('machines', machines, {
      part: 'machines',
      packages: debian.machinePackages,
      minutes: 4,
      runs: 'package',
    }),
    ...databaseFaults.map((name) => timed(name, 'machines', 'HOLDFAST_DATABASE_MINUTES')),
    ...testFiles('kernels', kernels, {
      part: 'kernels',
      packages: debian.kernelPackages,
      minutes: 16,
      runs: 'package',
      isAlone: true,
    }),
    ...volumeFaults.map((name) => timed(name, 'kernels', 'HOLDFAST_VOLUME_MINUTES')),
  ];
  // Before each piece that runs alone, one lane would wait for the other.
  return [...pieces.filter((it) => !it.isAlone), ...pieces.filter((it) => it.isAlone)];
}

/** A test file that runs for as many minutes as `variable` says. */
function timed(name: string, project: 'machines' | 'kernels', variable: string): Piece {
  return {
    name,
    part: project,
    files: [name],
    packages: project === 'kernels' ? debian.kernelPackages : debian.machinePackages,
    minutes: 10,
    isTimed: true,
    isRandom: true,
    isAlone: true,
    runs: 'package',
    command: ({ directory, seed, minutes }) => {
      const report = join(directory, `${fileNameOf(name)}.vitest.json`);
      const env = { [variable]: String(minutes), HOLDFAST_SEED: String(seed) };
      return vitestPart({
        name,
        project,
        report,
        files: [name],
        env,
        minutesMax: minutes + 30,
        fileMinutesMax: minutes + 25,
      });
    },
  };
}

/** The test files with random cases. */
function properties(): readonly Piece[] {
  const files = find('test/**/*.test.ts').filter((file) =>
    readFileSync(join(projectRoot, file), 'utf8').includes("/properties.ts'"),
  );
  return testFiles('unit', files, {
    part: 'properties',
    packages: [],
    minutes: 0.5,
    isRandom: true,
  });
}

/** The files share one piece, because each process needs seconds to load the simulator. */
function scenarios(): Piece {
  const name = 'scenarios';
  const files = unitFiles().soak;
  return {
    name,
    part: name,
    files,
    packages: [],
    minutes: 20,
    isAlone: true,
    command: ({ directory }) => {
      const report = join(directory, `${name}.vitest.json`);
      const flags = [`--maxWorkers=${availableParallelism()}`];
      return vitestPart({ name, project: 'unit', report, files, flags, minutesMax: 90 });
    },
  };
}

function simulated(part: string): Omit<Piece, 'minutes' | 'command'> {
  // The simulator finds the files of the features by itself.
  return { name: part, part, files: [simulator, ...find('test/sim/features/*.ts')], packages: [] };
}

function timedSeeds(part: string, usualMinutes: number, words: readonly string[]): Piece {
  return {
    ...simulated(part),
    minutes: usualMinutes,
    isTimed: true,
    isRandom: true,
    isAlone: true,
    command: ({ seed, minutes }) => ({
      argv: [process.execPath, simulator, ...words, `--seed=${seed}`, `--minutes=${minutes}`],
      minutesMax: minutes + 10,
      count: countSeeds,
    }),
  };
}

function failures(part: string): Piece {
  return {
    ...simulated(part),
    minutes: 3,
    isRandom: true,
    command: ({ seed }) => ({
      argv: [process.execPath, simulator, part, `--seed=${seed}`, '--failures=10000'],
      minutesMax: 15,
      count: countSeeds,
    }),
  };
}

function model(file: string): Piece {
  const script = 'docs/dev/model/check.sh';
  const name = basename(file, '.pml');
  return {
    name: `models/${name}`,
    part: 'models',
    files: [script, file],
    packages: debian.modelPackages,
    minutes: 2,
    command: () => ({ argv: [script, `${name}.pml`], minutesMax: 60, count: countByLastLine }),
  };
}

const bugs: Piece = {
  ...simulated('bugs'),
  minutes: 12,
  command: () => ({
    argv: [process.execPath, simulator, '--bugs'],
    minutesMax: 45,
    count: countBugs,
  }),
};

const clients: Piece = {
  name: 'clients',
  part: 'clients',
  files: ['test/client-suites/main.ts'],
  packages: debian.suitePackages,
  minutes: 7,
  runs: 'programs',
  command: () => ({
    argv: [process.execPath, ...clients.files],
    minutesMax: 30,
    count: countByLastLine,
  }),
};

const chaos: Piece = {
  name: 'chaos',
  part: 'chaos',
  files: ['test/chaos/main.ts'],
  packages: debian.testPackages,
  minutes: 10,
  isTimed: true,
  isRandom: true,
  isAlone: true,
  runs: 'programs',
  command: ({ seed, minutes }) => ({
    argv: [process.execPath, ...chaos.files, `--minutes=${minutes}`, `--seed=${seed}`],
    minutesMax: minutes + 20,
  }),
};
