import type { LocalHappening } from '../../../model/event.ts';
import type { InstanceId } from '../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { NOT_RUNNING } from '../../../model/status.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import type { NodeContext } from '../context.ts';
import type { StoredEvent } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import type { Reports } from '../work/reports.ts';
import type { InterimWork } from './interim-work.ts';

/**
 * What a node starts alone is only in the memory of its agent, and outlives that process. If the incarnation continues
 * as well, nothing else would ever find it: so the next agent has all that may overlap probed once more.
 * If a probe finds that one has died between the two agents, the history gets that failure.
 */
export class FormerInterim implements NodePart {
  readonly #interim: Pick<InterimWork, 'state' | 'takes'>;
  readonly #reports: Pick<Reports, 'appeared'>;
  readonly #record: (what: LocalHappening) => void;
  /** What runs according to the stored events, until an executor of this agent watches it. */
  readonly #inherited: Set<InstanceId>;
  /** The probes of those instances, by the id of the operation. */
  readonly #probes = new Map<number, InstanceId>();
  readonly #wasAlone: boolean;
  /** The incarnation in which an earlier agent may have been alone; undefined: none, or that is settled. */
  #incarnation: number | undefined;

  constructor(
    stored: readonly StoredEvent[],
    interim: Pick<InterimWork, 'state' | 'takes'>,
    reports: Pick<Reports, 'appeared'>,
    record: (what: LocalHappening) => void,
  ) {
    this.#inherited = runningAfter(stored.map(({ what }) => what));
    this.#record = record;
    this.#wasAlone = stored.some(({ what }) => what.kind === 'alone-begun');
    this.#interim = interim;
    this.#reports = reports;
  }

  /** The disk may lack the last events, and a heart that has restarted does not know that the lease has ended. */
  fromHeart(message: HeartToAgent): void {
    if (message.kind !== 'hello') return;
    const { incarnation, shut, wasShut } = message;
    const hasEnded = (shut ?? wasShut)?.incarnation === incarnation;
    if (incarnation !== 0 && (hasEnded || this.#wasAlone)) this.#incarnation = incarnation;
  }

  operationBegan({ id, instance, action }: Operation): void {
    if (action !== 'monitor') this.#inherited.delete(instance);
    else if (this.#inherited.has(instance)) this.#probes.set(id, instance);
  }

  operationEnded(id: number, { status, exitCode }: OperationResult, context: NodeContext): void {
    const instance = this.#probes.get(id);
    this.#probes.delete(id);
    if (instance === undefined || status !== 'done' || this.#incarnation === undefined) return;
    const isDead = exitCode === NOT_RUNNING;
    if (!isDead && !this.#interim.takes(instance)) return;
    if (!this.#inherited.delete(instance) || !isDead) return;
    const failure = { instance, action: 'monitor', exitCode, text: 'it is not running' } as const;
    this.#record({ kind: 'alone-failed', node: context.self, ...failure });
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation, raft } = context;
    if (incarnation !== this.#incarnation || this.#interim.state !== undefined) return;
    if (raft.leader === undefined || context.view?.leaseMs === undefined) return;
    this.#incarnation = undefined;
    if (state.members().length !== 2) return;
    for (const id of state.member(self)?.keeps ?? [])
      this.#reports.appeared(id, incarnation, context);
  }
}

/** The instances that were started in a time alone that has not ended. */
function runningAfter(events: readonly LocalHappening[]): Set<InstanceId> {
  const running = new Set<InstanceId>();
  for (const what of events) {
    if (what.kind === 'alone-started') running.add(what.instance);
    if (what.kind === 'alone-stopped' || what.kind === 'alone-failed')
      running.delete(what.instance);
    if (what.kind === 'alone-ended' || (what.kind === 'alone-begun' && what.hasBooted))
      running.clear();
  }
  return running;
}
