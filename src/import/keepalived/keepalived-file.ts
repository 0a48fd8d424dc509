import type { RunningService } from './node-settings.ts';

/** The keepalived.conf of a node. */
export interface KeepalivedFile {
  /** Undefined: not named. */
  readonly node: string | undefined;
  readonly path: string;
  readonly bytes: Buffer;
  /** The name for which `@NAME` lines count: the host name, or keepalived's option `-i`. Default: `node`. */
  readonly configId?: string | undefined;
  /** The files that it may include, by their path on the node. If given, `path` is also one of the node, and no disk is read. */
  readonly included?: ReadonlyMap<string, Buffer> | undefined;
  /** The texts of scripts by their path on the node. Other scripts are looked for beside `path`. */
  readonly scripts?: ReadonlyMap<string, string> | undefined;
  /** Only these services are handed to the cluster. Undefined: a unit is assumed for each well-known server that a script tests. */
  readonly services?: readonly RunningService[] | undefined;
}
