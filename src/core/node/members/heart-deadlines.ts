import { isSameData } from '../../../base/same-data.ts';
import type { HeartToAgent, TicketDeadline } from '../../membership/heart-protocol.ts';
import type { NodeContext } from '../context.ts';
import type { HeartLink } from './heart-link.ts';

/** K5: the deadlines of tickets as the heart has them. */
export class HeartDeadlines {
  readonly #link: Pick<HeartLink, 'guardAgain'>;
  #inherited: readonly TicketDeadline[] | undefined;
  #kept: readonly TicketDeadline[] | undefined;

  constructor(link: Pick<HeartLink, 'guardAgain'>) {
    this.#link = link;
  }

  /** What former agents have left with the heart; undefined: it has not answered yet, or is too old to keep deadlines. */
  get inherited(): readonly TicketDeadline[] | undefined {
    return this.#inherited;
  }

  fromHeart(message: HeartToAgent): void {
    if (message.kind !== 'hello') return;
    this.#inherited = message.deadlines;
    this.#kept = message.deadlines;
  }

  /** Replaces all. No operation begins before the heart has saved a deadline that is new or earlier; a renewal may be lost. */
  set(deadlines: readonly TicketDeadline[], context: NodeContext): void {
    const kept = this.#kept;
    if (kept === undefined || isSameData(kept, deadlines)) return;
    this.#kept = deadlines;
    context.toHeart({ kind: 'deadlines', deadlines });
    const isCovered = ({ incarnation, at }: TicketDeadline): boolean =>
      kept.some((known) => known.incarnation === incarnation && known.at <= at);
    if (!deadlines.every(isCovered)) this.#link.guardAgain(context);
  }
}
