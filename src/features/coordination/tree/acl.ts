import type { Identity } from './contract.ts';
import { isNamedBy, isProved, isValidId } from './identities.ts';
import { WireReader, WireWriter } from './wire.ts';

export const right = { read: 1, write: 2, create: 4, delete: 8, admin: 16 } as const;

export interface AclEntry {
  readonly rights: number;
  readonly scheme: string;
  readonly id: string;
}

/** Who may do what with a node. Nodes with equal lists share one object. */
export class Acl {
  readonly entries: readonly AclEntry[];
  /** The list as in the protocol. */
  readonly encoded: string;
  /** The rights that all clients have. */
  readonly #everyone: number;
  /** Number of nodes that have it. */
  uses = 0;
  /** The list's number in the snapshot that is being taken. */
  number = 0;

  constructor(entries: readonly AclEntry[]) {
    this.entries = entries;
    this.encoded = encode(entries);
    this.#everyone = entries
      .filter(({ scheme }) => scheme === 'world')
      .reduce((rights, entry) => rights | entry.rights, 0);
  }

  /** Whether a client with these identities has one of these rights. */
  allows(rights: number, identities: readonly Identity[]): boolean {
    if ((this.#everyone & rights) !== 0) return true;
    return identities.some(
      (identity) =>
        identity.scheme === 'super' ||
        this.entries.some(
          (entry) => (entry.rights & rights) !== 0 && isNamedBy(identity, entry.scheme, entry.id),
        ),
    );
  }

  /** For a client that may not change the list: without the hashes of passwords. */
  get masked(): string {
    return encode(
      this.entries.map((entry) =>
        entry.scheme === 'digest' ? { ...entry, id: entry.id.replace(/:.*/s, ':x') } : entry,
      ),
    );
  }
}

function encode(entries: readonly AclEntry[]): string {
  const out = new WireWriter(64);
  out.int(entries.length);
  for (const { rights, scheme, id } of entries) {
    out.int(rights);
    out.data(scheme);
    out.data(id);
  }
  return out.bytes.toString('latin1', 0, out.length);
}

const everyone = { scheme: 'world', id: 'anyone' } as const;

/** The lists of all nodes. */
export class AclTable {
  readonly #byText = new Map<string, Acl>();
  /** Everything for all clients: what nodes usually have. */
  readonly open: Acl = this.#keep([{ rights: 31, ...everyone }]);
  readonly readable: Acl = this.#keep([{ rights: right.read, ...everyone }]);

  /** All lists that nodes have. */
  values(): Iterable<Acl> {
    return this.#byText.values();
  }

  /**
   * The list that a client sends, with its own identities in place of `auth`. Undefined if it is empty or has an entry
   * that no client could match.
   */
  read(input: WireReader, identities: readonly Identity[]): Acl | undefined {
    const start = input.at;
    skipAcl(input);
    const text = input.bytes.toString('latin1', start, input.at);
    return this.#byText.get(text) ?? this.#resolve(entriesOf(text), identities);
  }

  /** The list with this encoding, which was valid before. */
  decode(encoded: string): Acl {
    return this.#byText.get(encoded) ?? this.#intern(entriesOf(encoded));
  }

  use(acl: Acl): void {
    acl.uses += 1;
    this.#byText.set(acl.encoded, acl);
  }

  release(acl: Acl): void {
    acl.uses -= 1;
    if (acl.uses === 0) this.#byText.delete(acl.encoded);
  }

  #resolve(sent: readonly AclEntry[], identities: readonly Identity[]): Acl | undefined {
    const entries: AclEntry[] = [];
    for (const entry of withoutDoubles(sent)) {
      if (entry.scheme === 'auth') {
        const proved = identities.filter(isProved);
        if (proved.length === 0) return undefined;
        entries.push(...proved.map(({ scheme, id }) => ({ rights: entry.rights, scheme, id })));
      } else if (isWorld(entry) || isValidId(entry.scheme, entry.id)) {
        entries.push(entry);
      } else {
        return undefined;
      }
    }
    return entries.length === 0 ? undefined : this.#intern(entries);
  }

  #intern(entries: readonly AclEntry[]): Acl {
    const acl = new Acl(entries);
    return this.#byText.get(acl.encoded) ?? acl;
  }

  #keep(entries: readonly AclEntry[]): Acl {
    const acl = new Acl(entries);
    this.use(acl);
    return acl;
  }
}

function isWorld({ scheme, id }: AclEntry): boolean {
  return scheme === everyone.scheme && id === everyone.id;
}

function withoutDoubles(entries: readonly AclEntry[]): readonly AclEntry[] {
  return entries.filter(
    (entry, at) =>
      entries.findIndex(
        (other) =>
          other.rights === entry.rights && other.scheme === entry.scheme && other.id === entry.id,
      ) === at,
  );
}

function entriesOf(encoded: string): readonly AclEntry[] {
  const input = new WireReader().reset(Buffer.from(encoded, 'latin1'));
  const entries: AclEntry[] = [];
  for (let left = input.int(); left > 0 && !input.isBroken; left -= 1) {
    entries.push({ rights: input.int(), scheme: input.data() ?? '', id: input.data() ?? '' });
  }
  return entries;
}

/** Moves behind a list without reading it. */
export function skipAcl(input: WireReader): void {
  for (let left = input.int(); left > 0 && !input.isBroken; left -= 1) {
    input.skip(4);
    input.skipData();
    input.skipData();
  }
}
