import type { DebianRelease } from '../../lab/machine-image.ts';

/** What a node does with a resource when its lease ends. */
export type ClassKind = 'pause' | 'stop' | 'unstoppable';

export type ByRelease<Value> = Value | ((release: DebianRelease) => Value);

/** The directory that all machines share. */
export const shared = '/run/lab/shared';

/** One service of the catalogue. */
export interface Row {
  /** The name of the row, and of its resource. */
  readonly name: string;
  /** The name in the manual. */
  readonly title: string;
  /** Debian packages of the server and its client. */
  readonly packages?: ByRelease<readonly string[]>;
  /** Patterns for the packages whose scripts stop and start the server. Default: the first of `packages`. */
  readonly serverPackages?: readonly string[];
  /** Unit files by their names. ` | ` stands for a line break. */
  readonly units?: Readonly<Record<string, string>>;
  /** Lines of sh(1) for each node, with the floating address in `$IP`. */
  readonly setUp?: string;
  /** The same for the client's machine. They run before those for the nodes. */
  readonly clientSetUp?: string;
  /** The YAML of the resource. */
  readonly resource: ByRelease<string>;
  /** The YAML of a resource that comes first in its group. A row whose scripts use `$IP` has its address there. */
  readonly base?: string;
  readonly leaseClass: ByRelease<ClassKind>;
  /** A line of sh(1) on the client's machine that succeeds if the service works. */
  readonly client?: string;
  /** Where the server keeps data. By default it then stays on its node. */
  readonly directory?: string;
  /** Lines like `client` for such a server: `write` stores `$VALUE`, and `read` prints it. */
  readonly data?: {
    readonly write: string;
    readonly read: string;
    /** Debian's settings keep the value in memory for a long time, so a power cut takes it. */
    readonly isInMemory?: true;
  };
  /** A TCP port at which the server also listens on the node's own address. */
  readonly port?: number;
  /** The port of a server that has only UDP. */
  readonly udpPort?: number;
  /** Matches the command lines of the server's processes. */
  readonly server?: RegExp;
  /** The writers that append to the row's ledger while the service works. */
  readonly writers?: readonly string[];
  /** A directory that is mounted while the service works. */
  readonly mountPoint?: string;
  /** The service must have the same processes after a hiccup. */
  readonly keepsProcesses?: boolean;
}

export function inRelease<Value extends string | readonly string[]>(
  value: ByRelease<Value>,
  release: DebianRelease,
): Value {
  return typeof value === 'function' ? value(release) : value;
}

/** The YAML of a resource that is a systemd unit. */
export function unit(name: string): string {
  return `{ agent: "systemd:${name}" }`;
}
