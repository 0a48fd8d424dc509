import { ArgumentFault } from '../../model/arguments/argument.ts';
import { type NodeId, nodeId } from '../../model/ids.ts';
import { PATCH_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { shownCommand } from '../../model/security/shown-command.ts';
import type { Section, SectionEntry } from '../../sections/section.ts';
import { readRequest, writeRequest } from '../../sections/section-request.ts';
import {
  type Baseline,
  type Patch,
  type PatchOrder,
  type PatchStep,
  patchSteps,
  rebootChoices,
  stopOf,
} from './model.ts';

interface PatchState {
  newest: Patch | undefined;
}

/** A node has finished the step with this `serial`, and names the next one. */
export interface StepReport {
  readonly serial: number;
  readonly next: PatchStep | 'done' | 'stop';
  readonly baseline?: Baseline | undefined;
  readonly boot?: string | undefined;
  readonly reason?: string | undefined;
  readonly output?: string | undefined;
  readonly warning?: string | undefined;
}

export type PatchCommand =
  | { readonly kind: 'begin'; readonly order: PatchOrder; readonly nodes: readonly NodeId[] }
  | ({ readonly kind: 'report' } & StepReport)
  | { readonly kind: 'postpone'; readonly node: NodeId }
  | { readonly kind: 'resume' | 'cancel' };

const DAY_MS = 86_400_000;
const nextSteps = [...patchSteps, 'done', 'stop'] as const;

/** The progress of `cluster patch`. It is in the log, because every node reboots on the way. */
export const patch: Section<PatchState, PatchCommand, Patch> = {
  name: 'patch',
  level: PATCH_LEVEL,
  timeKeys: ['beganMs'],
  requests: {
    show: readRequest({
      role: 'admin',
      args: {},
      means:
        '`newest`: the newest patch with its `order`, the nodes `done` and `pending`, and `stop`',
      read: ({ newest }) => ({ newest }),
    }),
    begin: writeRequest({
      role: 'admin',
      args: {
        id: { type: 'text' },
        argv: { listOf: String, max: 1000 },
        nodes: { listOf: (name) => nodeId(String(name)) },
        check: { type: 'text', optional: true },
        reboot: { choice: rebootChoices },
        timeoutMs: { whole: [1000, DAY_MS] },
        settleMs: { whole: [0, DAY_MS] },
        stay: { type: 'flag', default: false },
        allowStop: { type: 'flag', default: false },
      },
      text: ({ argv }) => `patch the nodes with ${shownCommand(argv)}`,
      write: (_state, { nodes, ...order }) => append({ kind: 'begin', order, nodes }),
    }),
    report: writeRequest({
      role: 'admin',
      args: {
        serial: { type: 'number' },
        next: { choice: nextSteps },
        baseline: { read: readBaseline, optional: true },
        boot: { type: 'text', optional: true },
        reason: { type: 'text', optional: true },
        output: { type: 'text', optional: true },
        warning: { type: 'text', optional: true },
      },
      means: '`done`. The node that is being patched reports its next step',
      text: () => undefined,
      write: (_state, report) => append({ kind: 'report', ...report }),
    }),
    postpone: writeRequest({
      role: 'admin',
      args: { node: { type: 'node' } },
      means: '`done`. The node is patched last, unless its turn has begun',
      text: () => undefined,
      write: (_state, { node }) => append({ kind: 'postpone', node }),
    }),
    resume: writeRequest({
      role: 'admin',
      args: {},
      text: () => 'resume the patch',
      write: () => append({ kind: 'resume' }),
    }),
    cancel: writeRequest({
      role: 'admin',
      args: {},
      text: () => 'cancel the patch',
      write: () => append({ kind: 'cancel' }),
    }),
  },

  empty: () => ({ newest: undefined }),
  apply(state, command, entry) {
    const next = changed(state.newest, command, entry);
    if (next !== undefined && 'kind' in next) return next;
    state.newest = next;
    return applied;
  },
  save: ({ newest }) => (newest === undefined ? [] : [newest]),
  load(state, items): void {
    state.newest = items.at(-1) ?? state.newest;
  },
  removed(state, node): void {
    const { newest } = state;
    if (newest === undefined || !newest.pending.includes(node)) return;
    const pending = newest.pending.filter((other) => other !== node);
    const stop = pending.length === 0 ? undefined : { reason: `${node} was removed` };
    const turn = { stop, step: 'wait', baseline: undefined, serial: newest.serial + 1 } as const;
    state.newest = { ...newest, pending, ...(newest.pending[0] === node && turn) };
  },
};

function append(command: PatchCommand): { kind: 'append'; command: PatchCommand } {
  return { kind: 'append', command };
}

function readBaseline(value: unknown, key: string): Baseline {
  const { wasStandby, resources, problems } = (value ?? {}) as Partial<Baseline>;
  if (typeof wasStandby !== 'boolean' || !Array.isArray(resources) || !Array.isArray(problems)) {
    throw new ArgumentFault(`${key} must have wasStandby, resources and problems`);
  }
  return { wasStandby, resources: resources.map(String), problems: problems.map(String) };
}

/** The patch after a command, or the outcome of a command that changes nothing. */
function changed(
  old: Patch | undefined,
  command: PatchCommand,
  entry: SectionEntry,
): Patch | undefined | Outcome {
  const { atMs, index } = entry;
  if (command.kind === 'begin') return begun(old, command, entry);
  if (old === undefined || old.pending.length === 0) {
    const isNeeded = command.kind === 'resume' || command.kind === 'report';
    return isNeeded ? refused('not-found', 'no patch is unfinished') : unchanged;
  }
  const isStopped = stopOf(old, atMs) !== undefined;
  switch (command.kind) {
    case 'cancel':
      return isStopped ? undefined : { ...old, isCancelled: true };
    case 'resume': {
      const again = { step: 'wait', sinceMs: atMs, serial: index, stop: undefined } as const;
      return { ...old, isCancelled: undefined, ...(isStopped && again) };
    }
    case 'postpone':
      if (old.pending.indexOf(command.node) < 1) return unchanged;
      return { ...old, pending: [...old.pending.filter((n) => n !== command.node), command.node] };
    case 'report':
      if (command.serial === old.serial && !isStopped) return reported(old, command, entry);
      // The answer to the first attempt was lost.
      if (command.serial + 1 === old.serial && command.next === old.step && !isStopped) {
        return unchanged;
      }
      return refused('conflict', 'the patch is not at this step any more');
  }
}

function begun(
  old: Patch | undefined,
  { order, nodes }: PatchCommand & { kind: 'begin' },
  entry: SectionEntry,
): Patch | Outcome {
  if (old?.order.id === order.id) return unchanged;
  if (old !== undefined && old.pending.length > 0) {
    const state = stopOf(old, entry.atMs) === undefined ? 'is in progress on' : 'has stopped at';
    return refused('exists', `another patch ${state} ${old.pending[0]}`);
  }
  if (order.argv.length === 0 || nodes.length === 0) {
    return refused('conflict', 'a patch needs a command and a node');
  }
  const unknown = nodes.find((node) => !entry.isMember(node));
  if (unknown !== undefined) return refused('not-found', `there is no node ${unknown}`);
  const { atMs, index: serial } = entry;
  const pending = [...new Set(nodes)];
  return { order, beganMs: atMs, done: [], pending, step: 'wait', sinceMs: atMs, serial };
}

function reported(old: Patch, report: StepReport, { atMs }: SectionEntry): Patch {
  const { next, baseline = old.baseline, boot, reason = 'no reason is known', output } = report;
  const warned = report.warning && { warnings: [...(old.warnings ?? []), report.warning] };
  const now = { ...old, sinceMs: atMs, serial: old.serial + 1, boot, baseline, ...warned };
  if (next === 'stop') return { ...now, stop: { reason, output } };
  if (next !== 'done') return { ...now, step: next };
  const done = [...old.done, ...old.pending.slice(0, 1)];
  const pending = old.pending.slice(1);
  const stop = old.isCancelled && pending.length > 0 ? { reason: 'it was cancelled' } : undefined;
  return { ...now, done, pending, step: 'wait', baseline: undefined, stop };
}
