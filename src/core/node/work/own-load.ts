import {
  type LoadKind,
  loadAttribute,
  loadIn,
  loadKinds,
  type NodeLoad,
} from '../../../model/nodes/load.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import type { Attributes } from './attributes.ts';

/**
 * Number of measurements whose highest value counts. With one each minute, a load is over ten minutes after it has
 * ended: a resource that was moved away because of it does not return with the first quiet moment.
 */
const MEASUREMENTS_KEPT = 10;

/**
 * Reports how busy this node is as attributes of the node (model/nodes/load.ts), for rules and the status. Each change costs an
 * entry of the log and a new plan, so only lasting changes are reported, and small ones only while little is left.
 */
export class OwnLoad implements NodePart {
  readonly #attributes: Attributes;
  /** The newest one last. */
  #measured: readonly NodeLoad[] = [];

  constructor(attributes: Attributes) {
    this.#attributes = attributes;
  }

  /** The host was measured: averages of a minute. */
  take(load: NodeLoad): void {
    this.#measured = [...this.#measured, load].slice(-MEASUREMENTS_KEPT);
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const member = state.member(self);
    const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
    if (this.#measured.length === 0 || !isMember) return;
    const reported = loadIn(member.attributes);
    for (const kind of loadKinds) {
      const highest = this.#highest(kind);
      if (!isWorthReporting(reported[kind], highest)) continue;
      this.#attributes.setOwn(loadAttribute(kind), String(highest), context);
    }
  }

  #highest(kind: LoadKind): number {
    return Math.max(...this.#measured.map((load) => Math.round(load[kind])));
  }
}

/** A step from 10 to 15 % matters to no rule, and one from 94 to 95 % may. */
function isWorthReporting(reported: number | undefined, now: number): boolean {
  if (reported === undefined) return true;
  const left = 100 - Math.max(reported, now);
  return Math.abs(now - reported) >= Math.max(1, left / 10);
}
