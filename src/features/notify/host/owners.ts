import type { NotifyParameters } from '../model/parameters.ts';

/** What a node reports to the others about one notify resource. */
export type OwnerNews =
  /** It has given the address up, and its scripts for that have not ended yet. */
  | { readonly step: 'leaving'; readonly resource: string }
  /** They have ended. Its last scripts for MASTER began `ageMs` ago. */
  | { readonly step: 'left'; readonly resource: string; readonly ageMs: number };

/** This node as the MASTER of one notify resource, until its scripts for the next state have ended. */
interface Term {
  readonly parameters: NotifyParameters;
  readonly sinceMs: number;
  /** Runs the scripts for MASTER again, if that is still the state. */
  readonly repeat: () => void;
}

/** Orders the scripts for MASTER among the nodes. The runner reports the states, and the port carries the news. */
export class Owners {
  /** Set by the port. */
  send: (news: OwnerNews) => void = () => {};
  readonly #waitMs: number;
  readonly #terms = new Map<string, Term>();
  /** By resource, when the last term that has ended began. */
  readonly #former = new Map<string, number>();
  /** By resource, the wait for another node that is leaving. */
  readonly #leaving = new Map<string, PromiseWithResolvers<void>>();

  /** @param waitMs the longest wait for the scripts of another node */
  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  /** The scripts for MASTER begin. */
  begin(resource: string, parameters: NotifyParameters, repeat: () => void): void {
    this.#terms.set(resource, { parameters, repeat, sinceMs: performance.now() });
    this.#former.delete(resource);
  }

  /** Runs the scripts of another state, and reports their end if this node was the MASTER. */
  async leave(resource: string, scripts: () => Promise<void>): Promise<void> {
    const term = this.#terms.get(resource);
    await scripts();
    if (term === undefined || this.#terms.get(resource) !== term) return;
    this.#terms.delete(resource);
    this.#former.set(resource, term.sinceMs);
    this.send({ step: 'left', resource, ageMs: performance.now() - term.sinceMs });
  }

  /** The cluster has stopped an address or a process on this node. */
  stopped(isFollowed: (parameters: NotifyParameters) => boolean): void {
    for (const [resource, { parameters }] of this.#terms) {
      if (isFollowed(parameters)) this.send({ step: 'leaving', resource });
    }
  }

  /** For a node that may have missed them. */
  pastNews(): readonly OwnerNews[] {
    const nowMs = performance.now();
    return [...this.#former].map(([resource, sinceMs]) => ({
      step: 'left',
      resource,
      ageMs: nowMs - sinceMs,
    }));
  }

  hear(news: OwnerNews): void {
    const { resource } = news;
    if (news.step === 'leaving') return this.#expect(resource);
    this.#leaving.get(resource)?.resolve();
    const term = this.#terms.get(resource);
    // Both were MASTER, and the scripts of the other node ran last.
    if (term !== undefined && performance.now() - term.sinceMs > news.ageMs) term.repeat();
  }

  /** Resolves when the former MASTER has run its scripts; undefined: none is leaving. */
  former(resource: string): Promise<void> | undefined {
    return this.#leaving.get(resource)?.promise;
  }

  #expect(resource: string): void {
    if (this.#leaving.has(resource)) return;
    const wait = Promise.withResolvers<void>();
    this.#leaving.set(resource, wait);
    const timer = setTimeout(wait.resolve, this.#waitMs).unref();
    void wait.promise.then(() => {
      clearTimeout(timer);
      this.#leaving.delete(resource);
    });
  }
}

/** Scripts wait this long for earlier ones, of this node or of the former MASTER, which then continue beside them. */
export const SCRIPT_WAIT_MS = 5000;

const byGate = new WeakMap<object, Owners>();

/** The runner and the port of an agent have only its gate in common. */
export function ownersOf(gate: object): Owners {
  const owners = byGate.get(gate) ?? new Owners(SCRIPT_WAIT_MS);
  byGate.set(gate, owners);
  return owners;
}
