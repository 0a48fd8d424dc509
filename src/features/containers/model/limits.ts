import type { ParameterProblem, Texts } from '../../../model/kinds/parameters.ts';

/** A limit that the kernel enforces for a container. */
export interface Limit {
  /** Its parameter. */
  readonly key: string;
  /** The controller of control groups that it needs. */
  readonly controller: string;
  /** As `podman run` takes it. */
  readonly option: string;
}

interface LimitKind {
  readonly key: string;
  readonly controller: string;
  readonly flag: string;
  /** Undefined: the text is no such limit. */
  readonly read: (text: string) => number | undefined;
  readonly wanted: string;
}

/** podman refuses less. */
const bytesMin = 6 * 2 ** 20;
/** PID_MAX_LIMIT of the kernel. */
const processesMax = 4 * 2 ** 20;

const limitKinds: readonly LimitKind[] = [
  {
    key: 'memory',
    controller: 'memory',
    flag: 'memory',
    read: (text) => within(bytesIn(text), bytesMin, 2 ** 50),
    wanted: 'a size of at least 6m, such as 512m or 1.5g',
  },
  {
    key: 'cpus',
    controller: 'cpu',
    flag: 'cpus',
    read: (text) => within(/^\d*\.?\d+$/.test(text) ? Number(text) : 0, 0.01, 8192),
    wanted: 'a number of processors from 0.01 on, such as 0.5 or 2',
  },
  {
    key: 'processes',
    controller: 'pids',
    flag: 'pids-limit',
    read: (text) => within(/^\d+$/.test(text) ? Number(text) : 0, 1, processesMax),
    wanted: `a whole number from 1 to ${processesMax}`,
  },
];

export function readLimits(parameters: Texts): {
  readonly limits: readonly Limit[];
  readonly problems: readonly ParameterProblem[];
} {
  const limits: Limit[] = [];
  const problems: ParameterProblem[] = [];
  for (const { key, controller, flag, read, wanted } of limitKinds) {
    const text = parameters[key];
    if (text === undefined) continue;
    const value = read(text);
    if (value === undefined) problems.push({ key, message: `must be ${wanted}, not '${text}'` });
    else limits.push({ key, controller, option: `--${flag}=${value}` });
  }
  return { limits, problems };
}

/** Why a host cannot set a limit. */
export function noControllerText(controller: string): string {
  const { key } = limitKinds.find((kind) => kind.controller === controller) ?? {};
  return `the limit ${key} needs the controller ${controller} of control groups, which this host does not give to holdfast`;
}

/** Units are powers of 1024, as in podman and Docker. */
function bytesIn(text: string): number {
  const [, digits = '0', unit = ''] = /^(\d+(?:\.\d+)?) ?(?:([kmgt])i?)?b?$/i.exec(text) ?? [];
  return Math.round(Number(digits) * 1024 ** ['', 'k', 'm', 'g', 't'].indexOf(unit.toLowerCase()));
}

function within(value: number, least: number, most: number): number | undefined {
  return value >= least && value <= most ? value : undefined;
}
