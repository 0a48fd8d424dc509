import type { NodeLinks } from '../../../api/requests.ts';
import type { NodeId } from '../../../model/ids.ts';

const ASK_EVERY_MS = 5 * 60_000;
const ASK_AGAIN_MS = 20_000;

/**
 * The round trips between all nodes, as their heartbeats measure them. They change seldom, and each question reaches all
 * nodes, so that the agent is asked only every few minutes.
 */
export class RoundTrips {
  readonly #links: () => Promise<readonly NodeLinks[]>;
  readonly #onChange: () => void;
  #times: ReadonlyMap<string, number> = new Map();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  /** `links`: asks the agent for the paths of all nodes. */
  constructor(links: () => Promise<readonly NodeLinks[]>, onChange: () => void) {
    this.#links = links;
    this.#onChange = onChange;
    void this.#ask();
  }

  /** Undefined: none was measured. */
  readonly between = (from: NodeId, to: NodeId): number | undefined =>
    this.#times.get(pairOf(from, to));

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #ask(): Promise<void> {
    const nodes = await this.#links().catch(() => undefined);
    if (this.#isStopped) return;
    const isWhole = nodes?.every(({ silent }) => silent === undefined) === true;
    this.#timer = setTimeout(() => void this.#ask(), isWhole ? ASK_EVERY_MS : ASK_AGAIN_MS);
    this.#timer.unref();
    if (nodes === undefined) return;
    this.#times = new Map([...this.#times, ...timesOf(nodes)]);
    this.#onChange();
  }
}

/** The shortest round trip of each pair over the paths that work. */
export function timesOf(nodes: readonly NodeLinks[]): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const { node, links } of nodes) {
    for (const { peer, up, rttMs } of links) {
      if (!up || rttMs === undefined) continue;
      const pair = pairOf(node, peer);
      times.set(pair, Math.min(rttMs, times.get(pair) ?? rttMs));
    }
  }
  return times;
}

/** Both directions take the same time. */
function pairOf(a: NodeId, b: NodeId): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}
