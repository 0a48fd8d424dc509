import { constants } from 'node:os';
import { exitCodes, otherExitCodes } from '../../api/exit-codes.ts';
import type { HostCommandEnd } from '../../api/host-commands.ts';
import { type KeptOutput, outputText } from '../../base/bounded-output.ts';

/** How a command ended on one node. */
export interface NodeResult {
  readonly node: string;
  readonly end:
    | HostCommandEnd
    /** The command could not be begun there, or its result is unknown. */
    | { readonly kind: 'no-answer'; readonly reason: string }
    /** The command was interrupted before its turn came. */
    | { readonly kind: 'not-begun' };
  readonly output: KeptOutput;
  readonly durationMs: number;
}

/** Nodes on which a command ended in the same way and printed the same. */
export interface ResultGroup {
  readonly nodes: readonly string[];
  readonly end: NodeResult['end'];
  readonly text: string;
}

/** The groups are in the order of the first node of each. */
export function groupResults(results: readonly NodeResult[]): readonly ResultGroup[] {
  const groups = new Map<string, ResultGroup>();
  for (const { node, end, output } of results) {
    const text = outputText(output);
    const key = JSON.stringify([end, text]);
    const nodes = groups.get(key)?.nodes ?? [];
    groups.set(key, { nodes: [...nodes, node], end, text });
  }
  return [...groups.values()];
}

const SIGNALLED = 128;

/** The exit code as a shell has it; what did not run to its end has the codes of `holdfast`. */
function exitCodeOf({ end }: NodeResult): number {
  switch (end.kind) {
    case 'exited':
      return end.code;
    case 'signalled':
      return SIGNALLED + (constants.signals[end.signal as NodeJS.Signals] ?? 0);
    case 'timed-out':
      return exitCodes.timeout;
    case 'interrupted':
    case 'not-begun':
      return otherExitCodes.interrupted;
    default:
      return exitCodes.unavailable;
  }
}

/** The exit code on all nodes if they agree, otherwise `incomplete`. */
export function commonExitCode(results: readonly NodeResult[]): number {
  const codes = new Set(results.map(exitCodeOf));
  if (codes.has(otherExitCodes.interrupted)) return otherExitCodes.interrupted;
  const [first = 0, ...others] = codes;
  return others.length === 0 ? first : otherExitCodes.incomplete;
}

/** Such as `exit code 2`; undefined after a success. */
export function endText(end: NodeResult['end']): string | undefined {
  switch (end.kind) {
    case 'exited':
      return end.code === 0 ? undefined : `exit code ${end.code}`;
    case 'signalled':
      return `killed by ${end.signal}`;
    case 'not-run':
      return `could not be started: ${end.reason}`;
    case 'no-answer':
      return end.reason;
    default:
      return endWords[end.kind];
  }
}

const endWords = {
  'timed-out': 'ended after its timeout',
  interrupted: 'interrupted',
  'not-begun': 'not begun',
  abandoned: 'ended, because this command did not ask about it for too long',
  'agent-restarted': 'ended by a restart of the agent; its output is lost',
} as const;
