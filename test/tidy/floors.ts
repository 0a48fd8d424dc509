/** What one folder of `src/` may know; docs/dev/architecture.md shows the same table to people. */
export interface Floor {
  /** Below `src/`. */
  readonly folder: string;
  /** Folders that it may import, all below them too. */
  readonly imports: readonly string[];
  /** Folders of which it may import types alone. */
  readonly types?: readonly string[];
  /** Folders that it may load by dynamic import, and import types of. */
  readonly loads?: readonly string[];
  /** Packages of the lock file. */
  readonly packages?: readonly string[];
  /** True where nothing of the outside world may be named: see `bannedNames`. */
  readonly isPure: boolean;
}

const ground: readonly string[] = ['base', 'model'];

/** What every part of the agent's machine may import. */
const nodeGround: readonly string[] = [
  ...ground,
  'sections',
  'api',
  ...['membership', 'fencing', 'raft', 'store', 'scheduler', 'transition', 'executor'].map(
    (name) => `core/${name}`,
  ),
  ...[
    'changed-resources',
    'own-rows',
    'overload',
    'context',
    'node-io',
    'node-part',
    'peer-message',
    'next-command',
    'feature-node',
    'witness-role',
    'alone/interim-state',
  ].map((name) => `core/node/${name}.ts`),
];

/** The folders of `core/node` that decide, from the bottom up. */
const deciding: readonly string[] = ['log', 'leader', 'work', 'alone', 'members', 'requests'].map(
  (name) => `core/node/${name}`,
);

/** Parts are handed to each other when the machine is assembled, so they know the types of later ones. */
const nodeFloors: readonly Floor[] = [...deciding, 'core/node/observe'].map((folder, index) => ({
  folder,
  imports: [
    ...nodeGround,
    ...deciding.slice(0, index),
    ...(deciding.includes(folder) ? [] : ['timeline', 'explain']),
  ],
  types: deciding,
  isPure: true,
}));

/** From the bottom up. A folder may always import itself, and never a folder that comes later. */
export const floors: readonly Floor[] = [
  { folder: 'base', imports: [], isPure: true },
  { folder: 'model', imports: ['base'], packages: ['yaml', 'zod'], isPure: true },
  { folder: 'timeline', imports: ground, isPure: true },
  { folder: 'explain', imports: ground, isPure: true },
  { folder: 'sections', imports: ground, isPure: true },
  ...[
    ...['core/membership', 'core/fencing', 'core/raft', 'core/scheduler', 'core/transition'],
    ...[
      'core/executor',
      'features/coordination/tree',
      'features/services/core',
      'features/farms/core',
    ],
  ].map((folder) => ({
    folder,
    imports: ground,
    isPure: true,
  })),
  {
    folder: 'features/coordination/core',
    imports: [...ground, 'core/raft', 'features/coordination/tree'],
    isPure: true,
  },
  { folder: 'core/store', imports: [...ground, 'sections'], isPure: true },
  { folder: 'api', imports: [...ground, 'sections', 'explain'], isPure: true },
  { folder: 'screen', imports: [...ground, 'api', 'timeline'], isPure: true },
  ...nodeFloors,
  {
    folder: 'core/node',
    imports: [
      ...ground,
      'sections',
      'core',
      'api',
      'features/services/core',
      'features/farms/core',
    ],
    isPure: true,
  },
  { folder: 'driver', imports: [...ground, 'core/node', 'api'], isPure: true },
  {
    folder: 'runtime/kernel',
    imports: [...ground, 'runtime/routes/route.ts', 'runtime/work-queue.ts'],
    types: ['runtime/gate/devices.ts'],
    packages: ['koffi'],
    isPure: false,
  },
  { folder: 'runtime/for-commands', imports: ground, packages: ['execa'], isPure: false },
  {
    folder: 'runtime',
    imports: [...ground, 'driver'],
    types: ['core'],
    packages: ['@peculiar/x509', 'fast-xml-parser', 'pg', 'reflect-metadata'],
    isPure: false,
  },
  { folder: 'features/tasks/calendar', imports: ground, packages: [], isPure: false },
  {
    folder: 'heart',
    imports: [...ground, 'core/membership', 'driver', 'runtime'],
    types: ['core/node'],
    isPure: false,
  },
  {
    folder: 'features/coordination/process',
    imports: [
      ...ground,
      ...[
        'features/coordination/core',
        'core/raft',
        'features/coordination/tree',
        'driver',
        'runtime',
      ],
      'daemon/refusals.ts',
    ],
    isPure: false,
  },
  {
    folder: 'features/farms/balancer',
    imports: [...ground, 'features/farms/core', 'driver', 'runtime'],
    isPure: false,
  },
  { folder: 'features/sites/arbiter', imports: [...ground, 'runtime'], isPure: false },
  { folder: 'host-answers', imports: [...ground, 'api', 'runtime'], isPure: false },
  { folder: 'client', imports: [...ground, 'api'], isPure: false },
  {
    folder: 'features/coordination/client',
    imports: [...ground, 'client', 'features/coordination/tree'],
    isPure: false,
  },
  {
    folder: 'features/services/process',
    imports: [
      ...ground,
      ...[
        'api',
        'screen',
        'timeline',
        'features/services/core',
        'features/coordination/tree',
        'client',
        'features/coordination/client',
      ],
      ...['driver', 'runtime'],
    ],
    isPure: false,
  },
  { folder: 'stand-in', imports: [...ground, 'api', 'client'], isPure: false },
  {
    folder: 'daemon',
    imports: [
      ...ground,
      'sections',
      'api',
      'screen',
      'core/node',
      'driver',
      'runtime',
      'heart/channel-messages.ts',
      'core/fencing/disk-order.ts',
      'core/membership/margin.ts',
      'features/coordination/client',
    ],
    types: ['core'],
    loads: ['features/tasks/calendar', 'features/farms/balancer', 'host-answers', 'stand-in'],
    isPure: false,
  },
  {
    folder: 'import',
    imports: [...ground, 'core/scheduler'],
    packages: ['fast-xml-parser', 'yaml'],
    isPure: false,
  },
  {
    folder: 'forecast',
    imports: [...ground, 'core/store', 'core/scheduler', 'core/transition'],
    isPure: true,
  },
  {
    folder: 'provision',
    imports: [...ground, 'api', 'client', 'core/store', 'runtime'],
    types: ['core'],
    packages: ['ssh2'],
    isPure: false,
  },
  {
    folder: 'features/witness/process',
    imports: [
      ...ground,
      ...['core/membership', 'core/node', 'driver', 'runtime'],
      ...['heart/heart-memory.ts', 'heart/heart-note-text.ts', 'heart/run-number.ts'],
      'heart/sole-heart.ts',
      ...['daemon/node-note-text.ts', 'api/api-error.ts'],
    ],
    types: ['api', 'core', 'daemon', 'provision'],
    loads: ['provision'],
    isPure: false,
  },
  {
    folder: 'cli',
    imports: [
      ...ground,
      'timeline',
      'explain',
      ...[
        'sections',
        'api',
        'screen',
        'client',
        'runtime/for-commands',
        'provision/local-types.ts',
      ],
      ...['runtime/service/monitoring-port.ts', 'runtime/service/rare-journal.ts'],
      ...['runtime/service/recent-uses.ts', 'runtime/replace-file.ts', 'runtime/work-queue.ts'],
    ],
    loads: [
      ...[
        'provision',
        'heart',
        'host-answers',
        'import',
        'forecast',
        'features/witness/process',
        'features/coordination/client',
      ],
      'features/tasks/calendar',
      'features/sites/arbiter',
    ],
    packages: ['@oclif/core', 'ink', 'react'],
    isPure: false,
  },
];

/**
 * The layer of a feature's files, by their name: `features/NAME/state.ts` and all in `features/NAME/state/` follow the
 * rules of `sections`.
 */
export const featureLayers: Readonly<Record<string, string>> = {
  model: 'model',
  config: 'model',
  kind: 'model',
  way: 'model',
  events: 'model',
  agent: 'model',
  store: 'core/store',
  hooks: 'runtime',
  state: 'sections',
  problems: 'api',
  requests: 'api',
  node: 'core/node',
  host: 'runtime',
  runner: 'runtime',
  port: 'daemon',
  import: 'import',
  provision: 'provision',
  cli: 'cli',
};

/** The layer of each registry, `features/NAME.ts`. A registry has one line for each feature. */
export const registryLayers: Readonly<Record<string, string>> = {
  models: 'model',
  configs: 'model',
  kinds: 'model',
  ways: 'model',
  events: 'model',
  agents: 'model',
  stores: 'core/store',
  hooks: 'runtime',
  runners: 'runtime',
  sections: 'sections',
  problems: 'api',
  requests: 'api',
  'node-parts': 'core/node',
  ports: 'daemon',
  imports: 'import',
  commands: 'cli',
};

/** Where a file would be if it were sorted by its layer. */
export function layerPath(path: string): string {
  const [, registry] = /^src\/features\/([\w-]+)\.ts$/.exec(path) ?? [];
  if (registry !== undefined) return `src/${registryLayers[registry]}/${path}`;
  const [, name = ''] = /^src\/features\/[\w-]+\/([\w-]+)(?:\.ts$|\/)/.exec(path) ?? [];
  const layer = featureLayers[name];
  return layer === undefined ? path : `src/${layer}/${path}`;
}

/** Pure functions of Node.js, which pure floors may import. */
export const pureImports: readonly string[] = ['{ createHash } from node:crypto'];

/** What no pure floor may name, and what it takes instead. */
export const bannedNames: readonly { readonly pattern: RegExp; readonly instead: string }[] = [
  { pattern: /(?<![.\w])(?:set|clear)(?:Timeout|Interval|Immediate)\b/, instead: 'deadline()' },
  { pattern: /(?<![.\w])queueMicrotask\b/, instead: 'an effect' },
  { pattern: /(?<![.\w])Date\b/, instead: 'the Instant that step() is given' },
  { pattern: /(?<![.\w])performance\b/, instead: 'the Instant that step() is given' },
  { pattern: /\bMath\.random\b/, instead: 'the Prng of the constructor' },
  { pattern: /(?<![.\w])crypto\b(?!:)/, instead: 'the Prng of the constructor' },
  { pattern: /(?<![.\w])process\.\w/, instead: 'an input' },
  { pattern: /(?<![.\w])console\b/, instead: 'a note effect' },
  { pattern: /(?<![.\w])fetch\(/, instead: 'an effect' },
  { pattern: /\b(?:async|await)\b(?!:)/, instead: 'an effect and its answer as an input' },
  { pattern: /\bPromise\b(?=[<.(])/, instead: 'an effect and its answer as an input' },
  { pattern: /(?<![.\w])WeakRef\b/, instead: 'a Map' },
  { pattern: /(?<![.\w])Intl\b/, instead: 'order by code unit (base/order.ts)' },
  { pattern: /\.localeCompare\b/, instead: 'order by code unit (base/order.ts)' },
];
