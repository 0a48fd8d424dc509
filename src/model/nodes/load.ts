/**
 * How busy a node is, in percent, as it reports it in its own attributes:
 *
 *     load-cpu      share of the time in which its processors were busy
 *     load-memory   share of the memory that programs cannot get any more
 *     load-disk     used space of its fullest disk
 *     load-io       share of the time in which programs waited for disks
 */
export interface NodeLoad {
  readonly cpu: number;
  readonly memory: number;
  readonly disk: number;
  readonly io: number;
}

export type LoadKind = keyof NodeLoad;

/** The kinds, in the order in which they are shown. */
export const loadKinds: readonly LoadKind[] = ['cpu', 'memory', 'disk', 'io'];

const names: Readonly<Record<LoadKind, string>> = {
  cpu: 'CPU',
  memory: 'memory',
  disk: 'disk',
  io: 'I/O',
};

export function loadAttribute(kind: LoadKind): string {
  return `load-${kind}`;
}

/** What a node has reported; attributes that a user has set under such a name to something else are left out. */
export function loadIn(attributes: Readonly<Record<string, string>> = {}): Partial<NodeLoad> {
  return Object.fromEntries(
    loadKinds.flatMap((kind) => {
      const text = attributes[loadAttribute(kind)] ?? '';
      return /^\d{1,3}$/.test(text) ? [[kind, Number(text)]] : [];
    }),
  );
}

/** The figures in one line: `CPU 35 %, memory 62 %`; empty if there are none. */
export function loadText(load: Partial<NodeLoad>): string {
  const known = loadKinds.filter((kind) => load[kind] !== undefined);
  return known.map((kind) => `${names[kind]} ${load[kind]} %`).join(', ');
}

/** What is scarcest on the node. */
export function highestLoad(load: Partial<NodeLoad>): Partial<NodeLoad> {
  const value = (kind: LoadKind): number => load[kind] ?? -1;
  const highest = loadKinds.reduce((a, b) => (value(b) > value(a) ? b : a));
  return load[highest] === undefined ? {} : { [highest]: load[highest] };
}

/**
 * The directories of the option `disks`.
 * @returns what is wrong with the text, if it cannot be read
 */
export function readDisks(text = ''): readonly string[] | string {
  const directories = text.split(/\s*,\s*/).filter((item) => item !== '');
  const wrong = directories.find((item) => !item.trim().startsWith('/'));
  return wrong === undefined
    ? directories.map((item) => item.trim())
    : `'${wrong}' is not an absolute path`;
}
