import type { Command } from '../../../model/command.ts';
import { SHARED_WITNESS_LEVEL } from '../../../model/levels.ts';
import type { OperationResult } from '../../../model/operation.ts';
import { isWitnessCommand } from '../../../model/quorum/witness-commands.ts';
import { NOT_RUNNING, type OrderAction } from '../../../model/status.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodePart } from '../node-part.ts';
import type { Reports } from './reports.ts';

/** OCF exit codes. */
const NOT_INSTALLED = 5;

/**
 * What a shared witness does in place of running resources (docs/dev/adr/0060).
 *
 * - It reports what it is, so that it keeps its role whatever the configuration says.
 * - Below the feature level for that report a file can take the role away for a moment. Then it answers every order:
 *   nothing runs here, and nothing can. An order without an answer would block the resource on all nodes.
 * - Earlier versions did not answer. The resources that are blocked here because of that are cleaned up.
 */
export class SharedWitnessWork implements NodePart {
  readonly #proposals: PendingProposals;
  readonly #reports: Reports;

  constructor(proposals: PendingProposals, reports: Reports) {
    this.#proposals = proposals;
    this.#reports = reports;
  }

  advance(context: NodeContext): void {
    const { state, self: node, incarnation, wallMs: atMs, now } = context;
    if (incarnation === 0) return;
    const isKnown = (seen: ClusterState): boolean => seen.member(node)?.isSharedWitness === true;
    if (isKnown(state)) return;
    if (state.level >= SHARED_WITNESS_LEVEL) {
      // The report also ends its orders and blocks. The nodes accept no answers and cleanups after it.
      this.#proposals.add('shared witness', { kind: 'shared-witness', node, atMs }, isKnown, now);
      return;
    }
    for (const order of state.orders()) {
      if (order.node !== node || order.incarnation !== incarnation) continue;
      if (order.answer !== undefined) continue;
      this.#reports.answer({ kind: 'answer', order, result: resultOf(order.action) }, context);
    }
    const isClean = (seen: ClusterState): boolean =>
      seen.facts().instances.every((item) => item.node !== node || item.blocked === undefined);
    if (!isClean(state)) {
      const command = { kind: 'cleanup', resource: undefined, node, by: node, atMs } as const;
      this.#proposals.add('cleanup', command, isClean, now);
    }
  }
}

/** Whether a shared witness that leads may append this command: the nodes would refuse any other one. */
export function mayWrite(command: Command, { level }: ClusterState): boolean {
  return level < SHARED_WITNESS_LEVEL || isWitnessCommand(command);
}

function resultOf(action: OrderAction): OperationResult {
  const output = { stdout: '', stderr: '', durationMs: 0 };
  if (action === 'stop') return { status: 'done', exitCode: 0, reason: '', ...output };
  if (action === 'probe' || action === 'demote') {
    return { status: 'done', exitCode: NOT_RUNNING, reason: '', ...output };
  }
  const reason = 'a shared witness runs no resources';
  return { status: 'not-installed', exitCode: NOT_INSTALLED, reason, ...output };
}
