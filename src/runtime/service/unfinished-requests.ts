/** A connection, and the client whose budget it uses. */
export interface Holder {
  readonly client: string;
  close(): void;
}

interface Account {
  bytes: number;
  /** The bytes of each connection; the one that has waited longest is first. */
  readonly holders: Map<Holder, number>;
}

/** All clients together may hold as much as this number of them. */
const CLIENTS_AT_LIMIT = 8;

/**
 * Bounds the memory of requests that have not arrived completely. A client above its budget loses the connection that has
 * waited longest. So a program that sends its request without delay gets through, even if it shares its address with a flood.
 */
export class UnfinishedRequests {
  readonly #budget: () => number;
  readonly #onExcess: (client: string) => void;
  readonly #accounts = new Map<string, Account>();
  #bytes = 0;

  constructor(budget: () => number, onExcess: (client: string) => void) {
    this.#budget = budget;
    this.#onExcess = onExcess;
  }

  /** Notes how many bytes a connection holds now; 0 when its request is complete or it has ended. */
  hold(holder: Holder, bytes: number): void {
    const account = this.#note(holder, bytes);
    if (account === undefined || bytes === 0) return;
    const budget = this.#budget();
    while (account.bytes > budget) this.#closeOldest(account);
    while (this.#bytes > CLIENTS_AT_LIMIT * budget) {
      this.#closeOldest(this.#accounts.values().reduce((a, b) => (b.bytes > a.bytes ? b : a)));
    }
  }

  #note(holder: Holder, bytes: number): Account | undefined {
    const known = this.#accounts.get(holder.client);
    if (known === undefined && bytes === 0) return undefined;
    const account = known ?? { bytes: 0, holders: new Map<Holder, number>() };
    const more = bytes - (account.holders.get(holder) ?? 0);
    account.bytes += more;
    this.#bytes += more;
    if (bytes === 0) account.holders.delete(holder);
    else account.holders.set(holder, bytes);
    if (account.holders.size === 0) this.#accounts.delete(holder.client);
    else this.#accounts.set(holder.client, account);
    return account;
  }

  #closeOldest({ holders }: Account): void {
    const [oldest] = holders.keys();
    if (oldest === undefined) return;
    this.#note(oldest, 0);
    this.#onExcess(oldest.client);
    oldest.close();
  }
}
