import type { NodeId } from '../../model/ids.ts';
import { spanText } from '../../model/text/duration.ts';

/** The transient systemd unit in which a node patches itself. */
export const PATCH_UNIT = 'holdfast-patch.service';

export const rebootChoices = ['if-needed', 'always', 'never'] as const;

/** The steps of one node, in their order. */
export const patchSteps = ['wait', 'hand-over', 'update', 'reboot', 'check'] as const;

export type PatchStep = (typeof patchSteps)[number];

/** A node reports its own timeout with the reason. After this much more time it counts as unable to. */
const REPORT_MS = 30_000;

/** What the user has asked for. */
export interface PatchOrder {
  /** The same id again is the same patch, as when a task is started again on another node. */
  readonly id: string;
  readonly argv: readonly string[];
  /** A line for the shell that must succeed on each patched node. */
  readonly check?: string | undefined;
  readonly reboot: (typeof rebootChoices)[number];
  /** For each step. */
  readonly timeoutMs: number;
  /** The time for which the cluster must be healthy before the next node begins. */
  readonly settleMs: number;
  /** Resources do not move back to a patched node. */
  readonly stay: boolean;
  /** A node is patched also if one of its resources has no other node. */
  readonly allowStop: boolean;
}

/** The cluster before a node handed over its resources. */
export interface Baseline {
  readonly wasStandby: boolean;
  /** The resources that ran on this node alone. */
  readonly resources: readonly string[];
  /** The problems that are not caused by the patch, as `problemKey` gives them. */
  readonly problems: readonly string[];
}

export interface PatchStop {
  readonly reason: string;
  /** The last lines of the command that failed. */
  readonly output?: string | undefined;
}

/** The newest patch of the cluster. It is complete when no node is pending. */
export interface Patch {
  readonly order: PatchOrder;
  readonly beganMs: number;
  readonly done: readonly NodeId[];
  /** It is the turn of the first one. */
  readonly pending: readonly NodeId[];
  readonly step: PatchStep;
  /** The leader's wall clock at the beginning of the step. */
  readonly sinceMs: number;
  /** Grows with each step, so that a late report is recognized. */
  readonly serial: number;
  readonly baseline?: Baseline | undefined;
  /** The boot of the node that its reboot ends. */
  readonly boot?: string | undefined;
  /** It stops after the present node. */
  readonly isCancelled?: boolean | undefined;
  readonly stop?: PatchStop | undefined;
  /** The findings of nodes that do not stop the patch. */
  readonly warnings?: readonly string[] | undefined;
}

/** What a node does in each step. */
export const stepTexts: Readonly<Record<PatchStep, string>> = {
  wait: 'waits until the cluster can do without it',
  'hand-over': 'hands over its resources',
  update: 'runs the command',
  reboot: 'reboots',
  check: 'is checked',
};

/** In place of the step of a node that has failed. */
export const DOWN_TEXT = 'is down; the patch waits for it';

const lateTexts: Readonly<Record<PatchStep, string>> = {
  wait: 'it has not begun',
  'hand-over': 'it has not handed over its resources',
  update: 'the command has not reported its end',
  reboot: 'it has not come back from its reboot',
  check: 'it has not reported that it is healthy',
};

/** Why the patch does not continue; undefined: it runs, or is complete. A node that is gone cannot report that itself. */
export function stopOf(patch: Patch, wallMs: number): PatchStop | undefined {
  const { stop, pending, order, step, sinceMs } = patch;
  if (stop !== undefined || pending.length === 0) return stop;
  if (wallMs - sinceMs <= order.timeoutMs + order.settleMs + REPORT_MS) return undefined;
  return { reason: `${lateTexts[step]} within ${spanText(order.timeoutMs)}` };
}

/** The node whose turn it is; undefined: the patch has stopped or is complete. */
export function workingNode(patch: Patch | undefined, wallMs: number): NodeId | undefined {
  return patch === undefined || stopOf(patch, wallMs) !== undefined ? undefined : patch.pending[0];
}
