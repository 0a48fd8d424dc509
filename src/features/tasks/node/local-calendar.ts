import type { NodeContext } from '../../../core/node/context.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { forgetRemoved } from '../model/forget-removed.ts';
import { taskProtocol } from '../model/protocol.ts';
import type { DueAnswer, DueQuestion, TaskConfig } from '../model.ts';

/** The due times of tasks on a node without a quorum. The port computes them, as for the leader. */
export class LocalCalendar {
  readonly #known = new Map<ResourceId, { readonly asked: DueQuestion; answer?: DueAnswer }>();

  /** The latest due time after `afterMs`, and the next one. Undefined: the port is being asked. */
  of(config: TaskConfig, afterMs: number, context: NodeContext): DueAnswer | undefined {
    const { id: task, schedule = '', timeZone } = config;
    const { wallMs: nowMs, state } = context;
    const { asked, answer } = this.#known.get(task) ?? {};
    const isSame =
      asked?.afterMs === afterMs && asked.schedule === schedule && asked.timeZone === timeZone;
    const isPast = answer?.nextMs !== undefined && answer.nextMs <= nowMs;
    if (isSame && !isPast && asked.nowMs <= nowMs) return answer;
    const question = { task, schedule, timeZone, afterMs, nowMs, pastMax: 1, level: state.level };
    this.#known.set(task, { asked: question });
    context.emit(taskProtocol.call({ kind: 'find-dues', questions: [question] }));
    return undefined;
  }

  /** Forgets the tasks that were removed. */
  follow({ state }: NodeContext): void {
    forgetRemoved(state.config, [this.#known]);
  }

  found(answers: readonly DueAnswer[]): void {
    for (const answer of answers) {
      const known = this.#known.get(answer.task);
      const isMeant = known?.asked.nowMs === answer.nowMs && known.asked.afterMs === answer.afterMs;
      if (isMeant) known.answer = answer;
    }
  }
}
