/** Which calls go first: those of a stop, then those of other operations, then those that no operation waits for. */
export type Urgency = 'stop' | 'operation' | 'background';

/** The bus refuses more than 128 open calls of one connection, and systemd answers one at a time anyway. */
export const OPEN_CALLS_MAX = 32;

export interface Turn {
  /** Resolves when the call may be sent. */
  readonly begun: Promise<void>;
  /** The call was answered or given up, even before its turn. */
  end(): void;
}

/** Limits the calls to systemd that are open at the same time. */
export class CallWindow {
  readonly #waiting: Readonly<Record<Urgency, Set<() => void>>> = {
    stop: new Set(),
    operation: new Set(),
    background: new Set(),
  };
  readonly #open = new Set<() => void>();

  /** Whether a call of an operation waits for its turn. */
  get hasQueue(): boolean {
    return this.#waiting.stop.size + this.#waiting.operation.size > 0;
  }

  enter(urgency: Urgency): Turn {
    const { promise: begun, resolve } = Promise.withResolvers<void>();
    this.#waiting[urgency].add(resolve);
    this.#fill();
    return {
      begun,
      end: () => {
        this.#waiting[urgency].delete(resolve);
        this.#open.delete(resolve);
        this.#fill();
      },
    };
  }

  #fill(): void {
    for (const queue of Object.values(this.#waiting)) {
      for (const begin of queue) {
        if (this.#open.size >= OPEN_CALLS_MAX) return;
        queue.delete(begin);
        this.#open.add(begin);
        begin();
      }
    }
  }
}
