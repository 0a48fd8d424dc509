import { type KeptOutput, noOutput } from '../base/bounded-output.ts';
import type { NodeId } from '../model/ids.ts';

/** A command of an administrator on a host (`holdfast run`). Its number comes from the agent that was asked. */
export type HostCommandQuestion =
  | {
      readonly kind: 'begin-command';
      readonly command: number;
      readonly argv: readonly string[];
      /** Undefined: it may take any time. */
      readonly timeoutMs: number | undefined;
      readonly by: string;
      /** The node whose agent was asked. */
      readonly from: NodeId;
    }
  /** Waits for its end, up to this time. A command that is not asked about for `CALLER_GONE_MS` is ended. */
  | { readonly kind: 'command-state'; readonly command: number; readonly waitMs: number }
  | { readonly kind: 'end-command'; readonly command: number };

export type HostCommandEnd =
  | { readonly kind: 'exited'; readonly code: number }
  | { readonly kind: 'signalled'; readonly signal: string }
  | { readonly kind: 'not-run'; readonly reason: string }
  /**
   * These commands were ended with all processes that they had started. `abandoned`: the caller was gone. `agent-restarted`:
   * the result is lost.
   */
  | { readonly kind: 'timed-out' | 'interrupted' | 'abandoned' | 'agent-restarted' };

export type HostCommandState =
  | { readonly kind: 'running'; readonly lastLine: string }
  | {
      readonly kind: 'ended';
      readonly end: HostCommandEnd;
      readonly output: KeptOutput;
      readonly durationMs: number;
    };

/** How a command began on several nodes. */
export interface BegunCommand {
  readonly kind: 'command';
  readonly command: number;
  readonly nodes: readonly {
    readonly node: NodeId;
    /** Why it did not begin there; absent: it did. */
    readonly refused?: string;
    /** The node is a shared witness, whose machine belongs to no cluster. */
    readonly isShared?: true;
  }[];
}

/** The state of a command that an agent does not know: it ended it when it started. */
export const unknownCommand: HostCommandState = {
  kind: 'ended',
  end: { kind: 'agent-restarted' },
  output: noOutput,
  durationMs: 0,
};

export const CALLER_GONE_MS = 15_000;
export const COMMAND_WAIT_MAX_MS = 10_000;

/** One text alone is a line for the shell; several are a program with its arguments. */
export function programOf(argv: readonly string[]): readonly string[] {
  const [line = ''] = argv;
  return argv.length === 1 ? ['/bin/sh', '-c', line] : argv;
}
