import { setTimeout as after } from 'node:timers/promises';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Operation } from '../../../model/operation.ts';
import { isWithin } from '../../../model/readiness/file-paths.ts';
import type { FileResource } from '../../../model/readiness/file-readiness.ts';
import { journal } from '../../../runtime/journal.ts';

export interface GuardOptions {
  /** Ends an open exchange. Resolves with the resource that must be reloaded, if any. */
  readonly recover: () => Promise<string | undefined>;
  readonly resourceOf: (id: ResourceId) => FileResource | undefined;
}

/** A start waits this long for the test of new files. Then the former ones return, because clients may be waiting. */
const PATIENCE_MS = 1000;
const RETRY_MS = 5000;
const starting: readonly Operation['action'][] = ['start', 'migrate-from', 'promote', 'reload'];

/** Keeps starts and exchanges of files apart, so that no service begins with half of a push, or with untested files. */
export class StartGuard {
  /** Why an interrupted exchange cannot be undone. */
  trouble: string | undefined;
  /** It changes with each exchange, so a check can notice that it may have seen half of one. */
  epoch = 0;
  /** The resources whose former files have returned after a restart of the agent. */
  readonly undone: Set<string> = new Set();
  readonly #options: GuardOptions;
  readonly #starts = new Map<number, FileResource>();
  /** `resource` is undefined after an interruption: then every start waits. */
  #open:
    | {
        readonly resource: FileResource | undefined;
        readonly abort: AbortController;
        readonly ended: Promise<unknown>;
      }
    | undefined;

  constructor(options: GuardOptions, wasInterrupted: boolean) {
    this.#options = options;
    if (!wasInterrupted) return;
    journal('notice', 'agent: a push of files was interrupted, and is being cleared up');
    void this.#during(undefined, async () => {});
  }

  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** Runs `change`, and then undoes what it has not kept. Rejects if a service with these files is starting. */
  exchange<T>(resource: FileResource, change: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const isBusy = this.isOpen || this.#starts.values().some((it) => overlap(it, resource));
    return isBusy
      ? Promise.reject(new Error('the service is starting'))
      : this.#during(resource, change);
  }

  /** Resolves with the reason why the operation must fail, if any. */
  prepare({ id, action, instance, timeoutMs }: Operation): Promise<string | undefined> | undefined {
    if (!starting.includes(action)) return undefined;
    const own = this.#options.resourceOf(primitiveOf(instance));
    if (own !== undefined) this.#starts.set(id, own);
    const open = this.#open;
    if (open === undefined) return undefined;
    if (open.resource !== undefined && !(own && overlap(own, open.resource))) return undefined;
    const timer = setTimeout(() => open.abort.abort(), PATIENCE_MS);
    void open.ended.then(() => clearTimeout(timer));
    const late = after(timeoutMs / 2, undefined, { ref: false }).then(() => {
      const cause = this.trouble ?? 'that takes too long';
      return own && `an interrupted push of its files is not undone yet: ${cause}`;
    });
    return Promise.race([open.ended.then(() => undefined), late]);
  }

  finished({ id }: Operation): void {
    this.#starts.delete(id);
  }

  async #during<T>(
    resource: FileResource | undefined,
    change: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const abort = new AbortController();
    this.#open = { resource, abort, ended };
    this.epoch += 1;
    try {
      return await change(abort.signal);
    } finally {
      const undone = await this.#recover();
      if (resource === undefined && undone !== undefined) this.undone.add(undone);
      this.#open = undefined;
      this.epoch += 1;
      resolve();
    }
  }

  async #recover(): Promise<string | undefined> {
    for (;;) {
      try {
        const undone = await this.#options.recover();
        this.trouble = undefined;
        return undone;
      } catch (error) {
        this.trouble = (error as Error).message;
        await after(RETRY_MS, undefined, { ref: false });
      }
    }
  }
}

function overlap(a: FileResource, b: FileResource): boolean {
  return a.paths.some((one) =>
    b.paths.some((other) => isWithin(one, other) || isWithin(other, one)),
  );
}
