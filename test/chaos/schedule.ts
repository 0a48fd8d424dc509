import { Prng } from '../../src/base/prng.ts';

/** What can go wrong, and how often it is chosen. */
const faultShares = {
  'power-off': 4,
  'power-on': 2,
  'everything-off': 1,
  freeze: 3,
  thaw: 2,
  'cut-one-path': 2,
  'cut-all-paths': 3,
  deaf: 2,
  mute: 2,
  loss: 2,
  partition: 3,
  'agent-killed': 3,
  'agent-stopped': 1,
  'heart-killed': 2,
  'left-and-back': 2,
  'service-killed': 3,
  'address-deleted': 2,
  'disk-full': 2,
  burn: 1,
} as const;

/** What goes wrong with the devices that switch the power; only where there are some. */
const deviceShares = {
  'device-lies': 2,
  'device-half': 1,
  'device-hangs': 1,
  'device-refuses': 1,
  'device-slow': 1,
} as const;

/** What operators do in the middle of it. */
const operatorShares = {
  standby: 2,
  move: 3,
  restart: 2,
  apply: 2,
  cleanup: 1,
  request: 10,
} as const;

/** One of these alone must not touch a service. */
const harmlessKinds = ['cut-one-path', 'loss', 'agent-killed', 'heart-killed'] as const;

export type FaultKind = keyof typeof faultShares | keyof typeof deviceShares;
export type OperatorKind = keyof typeof operatorShares;
export type StepKind = FaultKind | OperatorKind;

/** One thing that is done to the cluster; `draw` decides whatever it has to choose beside the host. */
export interface Step {
  readonly kind: StepKind;
  /** Number of the host that it hits, from 0. */
  readonly host: number;
  readonly draw: number;
  /** So long until the next one. */
  readonly pauseMs: number;
}

/** Some steps; then everything is undone, and everything must come back. */
export interface Round {
  readonly number: number;
  /** One fault that must not touch a service. */
  readonly isHarmless: boolean;
  readonly steps: readonly Step[];
  /** Peace between the recovery and the next round. */
  readonly restMs: number;
}

export const faultKinds: readonly FaultKind[] = [...keysOf(faultShares), ...keysOf(deviceShares)];

/** What decides which faults there can be. */
export interface FaultScope {
  readonly fencing: boolean;
  readonly services: boolean;
}

/** The kind of this name, if there is one that such a cluster can have. */
export function stepKind(name: string, scope: FaultScope): StepKind | undefined {
  const known: readonly StepKind[] = [...keysOf(sharesOf(scope)), ...keysOf(operatorShares)];
  return known.find((kind) => kind === name);
}

function sharesOf({ fencing, services }: FaultScope): Readonly<Partial<Record<FaultKind, number>>> {
  if (!fencing) return faultShares;
  // A lie about the power destroys a disk that moves: that is the limit that its documentation states.
  const { 'device-lies': _, ...honestShares } = deviceShares;
  return { ...faultShares, ...(services ? honestShares : deviceShares) };
}

/** One round, from the seed alone: how long earlier ones took changes nothing. */
export function roundOf(
  seed: number,
  number: number,
  options: FaultScope & {
    readonly hosts: number;
    /** Only these. Default: all. */
    readonly kinds?: readonly StepKind[] | undefined;
  },
): Round {
  const prng = new Prng(seed * 0x1_0000 + number);
  const step = (kind: StepKind): Step => ({
    kind,
    host: prng.integer(0, options.hosts - 1),
    draw: prng.uint32(),
    // Half of them hit the cluster in the middle of what the one before led to.
    pauseMs: prng.chance(0.5) ? prng.integer(0, 1500) : prng.integer(1500, 5000),
  });
  const isWanted = (kind: StepKind): boolean => options.kinds?.includes(kind) ?? true;
  const harmless = harmlessKinds.filter(isWanted);
  const isHarmless = prng.chance(0.25) && harmless.length > 0;
  const restMs = prng.integer(0, 2000);
  if (isHarmless) {
    const only = step(prng.pick(harmless));
    // An odd draw is the second path: the first one carries the floating addresses, which leave a node without it.
    const draw = only.kind === 'cut-one-path' ? only.draw | 1 : only.draw;
    return { number, isHarmless, steps: [{ ...only, draw }], restMs };
  }
  const faults = bagOf(sharesOf(options)).filter(isWanted);
  const operations = bagOf(operatorShares).filter(isWanted);
  const choose = (): StepKind => {
    const isOperator = prng.chance(0.3) || faults.length === 0;
    return prng.pick(isOperator && operations.length > 0 ? operations : faults);
  };
  const steps = Array.from({ length: prng.integer(1, 5) }, () => step(choose()));
  return { number, isHarmless, steps, restMs };
}

/** Each kind as often as its share says. */
function bagOf<Kind extends string>(
  shares: Readonly<Partial<Record<Kind, number>>>,
): readonly Kind[] {
  return keysOf(shares).flatMap((kind) => new Array<Kind>(shares[kind] ?? 0).fill(kind));
}

function keysOf<Kind extends string>(
  record: Readonly<Partial<Record<Kind, number>>>,
): readonly Kind[] {
  return Object.keys(record) as Kind[];
}
