import { sortedBy } from '../../base/order.ts';
import { isSameData } from '../../base/same-data.ts';
import type { NodeId } from '../../model/ids.ts';
import type { MemberStatus } from '../../model/status.ts';

/** Each mark stays the same object until a node is added or removed, or that part of a member changes. */
export interface MemberMarks {
  /** How the nodes are reached and recognized. */
  readonly addresses: object;
  /** Their incarnations, presences and evictions. */
  readonly presences: object;
}

/**
 * The members by name. Most entries of the log change none of them, and then no node may spend time in proportion to their
 * number: so the table keeps its sorted list, and says what has changed.
 */
export class MemberTable extends Map<NodeId, MemberStatus> {
  /** The members in their order, changed in place, and where each one is. */
  #sorted: { readonly members: MemberStatus[]; readonly places: Map<NodeId, number> } | undefined;
  #list: readonly MemberStatus[] | undefined;
  #marks: MemberMarks = { addresses: {}, presences: {} };

  static from(members: readonly MemberStatus[]): MemberTable {
    const table = new MemberTable();
    for (const member of members) table.set(member.node, member);
    return table;
  }

  /** Sorted by name; the same array until a member changes. */
  get list(): readonly MemberStatus[] {
    if (this.#sorted === undefined) {
      const members = sortedBy(this.values(), ({ node }) => node);
      this.#sorted = { members, places: new Map(members.map(({ node }, at) => [node, at])) };
    }
    this.#list ??= [...this.#sorted.members];
    return this.#list;
  }

  get marks(): MemberMarks {
    return this.#marks;
  }

  override set(node: NodeId, member: MemberStatus): this {
    const before = this.get(node);
    if (before === undefined) this.#renew();
    else this.#replace(before, member);
    return super.set(node, member);
  }

  override delete(node: NodeId): boolean {
    this.#renew();
    return super.delete(node);
  }

  #renew(): void {
    this.#sorted = undefined;
    this.#list = undefined;
    this.#marks = { addresses: {}, presences: {} };
  }

  #replace(before: MemberStatus, member: MemberStatus): void {
    const at = this.#sorted?.places.get(member.node);
    if (this.#sorted !== undefined && at !== undefined) this.#sorted.members[at] = member;
    this.#list = undefined;
    const isSamePlace =
      isSameData(before.addresses, member.addresses) &&
      before.number === member.number &&
      before.fingerprint === member.fingerprint &&
      before.isSharedWitness === member.isSharedWitness;
    const isSamePresence =
      before.incarnation === member.incarnation &&
      before.presence === member.presence &&
      before.evicted === member.evicted;
    this.#marks = {
      addresses: isSamePlace ? this.#marks.addresses : {},
      presences: isSamePresence ? this.#marks.presences : {},
    };
  }
}
