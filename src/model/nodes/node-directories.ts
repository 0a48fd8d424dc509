/** Where a node keeps what it owns. */
export interface NodeDirectories {
  /** Identity: certificates, keys, the node file. */
  readonly etc: string;
  /** State: the log with its snapshots. */
  readonly state: string;
  /** Data that may be lost in a reboot: sockets, and records of running resources. */
  readonly run: string;
}

/** The abstract socket (unix(7)) that the heart of a run directory holds while it runs, without the first byte. */
export function heartSocketName(runDirectory: string): string {
  return `holdfast-heart ${runDirectory}`;
}

/** The directories of a packaged node, unless the environment names others, for tests and several nodes on a host. */
export function nodeDirectories(
  environment: Readonly<Record<string, string | undefined>>,
): NodeDirectories {
  return {
    etc: environment.HOLDFAST_ETC ?? '/etc/holdfast',
    state: environment.HOLDFAST_STATE ?? '/var/lib/holdfast',
    // For the command of a task, this variable is the number of its run.
    run: environment.HOLDFAST_RUN?.replace(/^\d+$/, '') || '/run/holdfast',
  };
}

/** The folder in the run directory that has a file `RESOURCE.json` for all that `holdfast run-here` has started. */
export const runHereFolder = 'run-here';
