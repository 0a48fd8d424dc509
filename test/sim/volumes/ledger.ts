import { Violation } from '../observer.ts';

/** A directory as one process has opened it. */
export interface Opened {
  readonly host: number;
  readonly where: string;
  readonly isPlain: boolean;
  /** Undefined: it cannot be read. */
  records(): ReadonlySet<number> | undefined;
}

interface Account {
  /** The records that every later start must find. */
  promised: Set<number>;
  last?: Opened;
  /** The host with the plain directory that counts. */
  home?: number;
  /** The log has the directory in a volume, or on its way. */
  isGuarded: boolean;
  /** The volume has it, and will keep it. */
  isInside: boolean;
  isForgiven: boolean;
}

/** Judges what services find in their directories. It knows only what they have written, and where the log wants the data. */
export class Ledger {
  writes = 0;
  readonly #accounts = new Map<string, Account>();

  /** Follows the log. `pin`: the plain directory that enters the volume. */
  guard(path: string, isGuarded: boolean, isInside: boolean, pin: Opened | undefined): void {
    const account = this.#account(path);
    // Until now the service has left its data behind at each move.
    if (isGuarded && !account.isGuarded && pin !== undefined && account.home !== pin.host)
      account.promised = new Set(pin.records());
    Object.assign(account, { isGuarded, isInside });
  }

  departed(path: string, host: number): void {
    this.#account(path).home = host;
  }

  /** A person has given up the newest data, or the faults have passed a limit of the rule. */
  forgive(path: string): void {
    this.#account(path).isForgiven = true;
  }

  opened(path: string, opened: Opened): void {
    const account = this.#account(path);
    const records = opened.records();
    if (opened.isPlain && account.isInside)
      throw new Violation('safety', 'plain-start', `a service uses the plain ${opened.where}`);
    if (records === undefined) return;
    const isLeftBehind = opened.isPlain && !account.isGuarded && account.home !== opened.host;
    if (account.isForgiven || isLeftBehind) account.promised = new Set(records);
    Object.assign(account, { last: opened, home: opened.host, isForgiven: false });
    this.check(path, opened);
  }

  confirmed(path: string, opened: Opened, record: number): void {
    const { promised, last, isGuarded } = this.#account(path);
    if (last !== opened && !isGuarded) return;
    this.writes += 1;
    promised.add(record);
    if (last !== opened && last !== undefined) this.check(path, last);
  }

  check(path: string, { where, records }: Opened): void {
    const { promised, isForgiven } = this.#account(path);
    const lost = promised.difference(records() ?? promised);
    if (lost.size === 0 || isForgiven) return;
    const text = `${where} lacks ${lost.size} of ${promised.size} confirmed writes`;
    throw new Violation('safety', 'write-lost', `${text}, the first is ${Math.min(...lost)}`);
  }

  #account(path: string): Account {
    const usual = { isGuarded: false, isInside: false, isForgiven: false };
    const account = this.#accounts.get(path) ?? { promised: new Set(), ...usual };
    this.#accounts.set(path, account);
    return account;
  }
}
