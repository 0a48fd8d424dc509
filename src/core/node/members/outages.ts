import { earliest, type Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { OUTAGE_LEVEL } from '../../../model/levels.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';

/** The clients that wait for a node. They count for R20 and R21 like a failure that waits (docs/dev/adr/0140). */
export class Outages {
  readonly #writtenAt: () => Instant | undefined;
  #sources: readonly NodePart[] = [];

  /** `writtenAt`: when this node has last completed a durable write. */
  constructor(writtenAt: () => Instant | undefined) {
    this.#writtenAt = writtenAt;
  }

  listenTo(parts: readonly NodePart[]): void {
    this.#sources = parts.filter((part) => part.outages !== undefined);
  }

  /**
   * The beginning of the oldest outage on a node. One on another node counts only after a later write of this node, because both
   * may hang on the same storage system.
   */
  since(node: NodeId | undefined, { self, state }: NodeContext): Instant | undefined {
    if (state.level < OUTAGE_LEVEL) return undefined;
    let since: Instant | undefined;
    for (const part of this.#sources) {
      for (const it of part.outages?.() ?? [])
        if (it.node === node) since = earliest(since, it.since);
    }
    if (since === undefined || node === self) return since;
    return (this.#writtenAt() ?? since) > since ? since : undefined;
  }
}
