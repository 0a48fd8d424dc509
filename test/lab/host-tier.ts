import type { StartedPart } from './namespaces.ts';

/** A command line with its environment, as it is started on the machine. */
export interface MachineCommand {
  readonly argv: string[];
  readonly env: NodeJS.ProcessEnv;
  /** Signals a command that is no process of the machine. */
  readonly signal?: ((signal: NodeJS.Signals) => void) | undefined;
}

/** How the hosts of one kind are made, booted and entered. All else is the same for all. */
export interface HostTier {
  /** Makes what the host finds at its power-on; what it has written itself stays. */
  prepareDisk(): Promise<void>;
  /** Starts the host. It says `init PID` (the process whose network gets the cables), then `up`. */
  start(): StartedPart;
  /** Called when the cables are laid. */
  cabled(): void;
  /** Waits until a host that is `up` can be used. */
  whenUsable(): Promise<void>;
  /** How a command is run on the host whose first process this is. */
  command(pid: number, argv: readonly string[], env: NodeJS.ProcessEnv): MachineCommand;
  /** Takes away what is left of the host's processes after its first one was killed. */
  afterPowerOff(): Promise<void>;
  /** A file of the host's disk, as a path on the machine. Throws LabError for one that no disk has. */
  diskPath(path: string): string;
}
