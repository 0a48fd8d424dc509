/* One device of DRBD 8.4 in the kernel of a host. It follows docs/dev/model/volumes.pml, and adds time. */

import type { Prng } from '../../../src/base/prng.ts';
import type { Device, Disk } from '../../../src/features/volumes/model/protocol.ts';
import { between } from '../random-streams.ts';
import type { Backing, Block } from './backing.ts';

/** A full resync also copies the blocks that nobody has written. */
const unused: readonly Block[] = Array.from({ length: 200 }, () => ({ id: 0, kind: 'unused' }));

/** A write in the transfer log. It stays there until the peer has flushed it. */
export interface Write {
  readonly block: Block;
  /** The disk of the primary has taken it. */
  readonly isLocal: boolean;
  result?: 'done' | 'failed';
}

interface Connection {
  readonly ends: readonly [Drbd, Drbd];
  /** Each side notices the end by itself, later. */
  isOpen: boolean;
  resync?: { readonly source: Drbd; readonly left: Block[]; readonly total: number } | undefined;
}

/** Where a device looks for its peer. */
export interface Target {
  readonly device: () => Drbd | undefined;
  readonly route: number;
  readonly isReached: () => boolean;
  discards: boolean;
}

export class Drbd {
  readonly backing: Backing;
  disk: Disk;
  peerDisk: Disk = 'unknown';
  isPrimary = false;
  isFrozen = false;
  readonly #prng: Prng;
  #isPeerPrimary = false;
  /** Undefined: it stands alone. */
  #target: Target | undefined;
  #connection: Connection | undefined;
  #log: Write[] = [];
  /** The time until it gives a silent peer up, or until its next attempt to connect. */
  #patienceMs = 0;

  /** Attaches the disk. */
  constructor(backing: Backing, prng: Prng) {
    [this.backing, this.disk, this.#prng] = [backing, backing.stored, prng];
    backing.flush();
  }

  get view(): Device {
    const { isPrimary, isFrozen, disk, peerDisk } = this;
    const { resync } = this.#connection ?? {};
    const linked = resync === undefined ? 'connected' : 'syncing';
    return {
      isPrimary,
      isFrozen,
      disk,
      peerDisk,
      isPeerPrimary: this.#isPeerPrimary,
      link: this.#connection ? linked : this.#target ? 'seeking' : 'none',
      ...(resync && { percent: Math.floor(100 * (1 - resync.left.length / resync.total)) }),
    };
  }

  /** The peer, if it would answer now. */
  get peer(): Drbd | undefined {
    const isUp = this.#connection?.isOpen && this.#target?.isReached();
    return isUp ? this.#connection?.ends.find((it) => it !== this) : undefined;
  }

  /** Whether a write would succeed now. */
  get confirms(): boolean {
    const hasData = this.disk === 'current' || this.peer?.disk === 'current';
    return this.isPrimary && !this.isFrozen && hasData && (!this.#connection || !!this.peer);
  }

  get isIdle(): boolean {
    return !this.isFrozen && this.#log.length === 0;
  }

  /** What a program would read; undefined: it gets errors. */
  get blocks(): ReadonlySet<Block> | undefined {
    const ends = [this, ...(this.#connection?.ends ?? [])];
    return ends.find(({ disk }) => disk === 'current')?.backing.blocks;
  }

  /** Undefined: the write has to wait before it reaches a disk. */
  write(block: Block): Write | undefined {
    if (this.isFrozen) return undefined;
    const write = { block, isLocal: this.disk !== 'none' };
    if (write.isLocal) this.backing.cached.add(block);
    if (write.isLocal) this.backing.flush();
    this.#log.push(write);
    if (this.#connection === undefined || this.peerDisk === 'none') this.#clearLog();
    return write;
  }

  /** `share`: the part of a resync that fits into this time. */
  advance(ms: number, share: number): void {
    const { peer } = this;
    this.#patienceMs -= ms;
    if (this.backing.isBroken && this.disk !== 'none') this.#fail();
    if (peer !== undefined) this.#exchange(peer, share);
    else if (this.#connection !== undefined) {
      const isReset = !this.#connection.isOpen && this.#target?.isReached();
      if (isReset || this.#patienceMs <= 0) this.#lose();
    } else if (this.#patienceMs <= 0) this.#seek();
  }

  connect(target: Target): void {
    if (this.#target !== undefined) throw new Error('it has a network configuration already');
    [this.#target, this.#patienceMs] = [target, between(this.#prng, 20, 500)];
  }

  disconnect(): void {
    this.#lose();
    this.#target = undefined;
  }

  /** A disconnect without force outdates the secondary of a primary, and freezes nothing. Returns whether it was possible. */
  sayGoodbye(): boolean {
    const { peer } = this;
    if (peer === undefined || [this, peer].some((it) => it.isPrimary && it.disk !== 'current'))
      return false;
    const primary = [this, peer].find(({ isPrimary }) => isPrimary);
    const secondary = primary === this ? peer : this;
    if (primary !== undefined && secondary.isGood) secondary.disk = 'outdated';
    this.disconnect();
    peer.#lose();
    if (primary !== undefined && secondary.disk !== 'partial') primary.peerDisk = 'outdated';
    primary?.thaw();
    return true;
  }

  get isGood(): boolean {
    return this.disk === 'current' || this.disk === 'unproven';
  }

  thaw(): void {
    this.isFrozen = false;
    this.backing.isAhead ||= this.disk === 'current';
    this.#clearLog();
  }

  /** `isAlone`: the handler says that the peer is outdated. */
  promote(isAlone: boolean, isForced: boolean): void {
    const { peer, backing } = this;
    if (this.isPrimary) return;
    if (this.#connection !== undefined) {
      if (peer === undefined || peer.isPrimary) throw new Error('the peer has not agreed');
      if (this.blocks === undefined) throw new Error('need access to UpToDate data');
      this.isPrimary = true;
      for (const [one, other] of [[this, peer] as const, [peer, this] as const]) one.#see(other);
      return;
    }
    if (this.disk === 'none' || !(this.isGood || isForced))
      throw new Error('need access to UpToDate data');
    const isBehind = this.peerDisk === 'partial' || this.peerDisk === 'outdated';
    if (!isAlone && !(isBehind && this.disk === 'current'))
      throw new Error('the peer is not outdated');
    if (this.disk === 'partial') [backing.generation, backing.needsFullSync] = [{}, true];
    if (!isBehind) this.peerDisk = 'outdated';
    [this.disk, this.isPrimary, backing.isAhead] = ['current', true, true];
  }

  /** The metadata stay as they are, so the disk does not know that it is old. */
  detach(): void {
    const { backing, disk } = this;
    if (disk === 'none') return;
    backing.stored = this.isGood ? 'unproven' : disk;
    backing.hasCrashed ||= this.isPrimary || (this.#isPeerPrimary && this.peerDisk === 'none');
    for (const { block } of this.#log) backing.marked.add(block);
    this.disk = 'none';
    if (this.#connection !== undefined) this.#connection.resync = undefined;
  }

  /** The device is gone in this moment. */
  end(): void {
    this.detach();
    if (this.#connection !== undefined) this.#connection.isOpen = false;
    [this.#connection, this.#target] = [undefined, undefined];
    [this.isPrimary, this.isFrozen] = [false, false];
  }

  #fail(): void {
    this.backing.flush();
    this.detach();
    this.isFrozen ||= this.isPrimary && this.peerDisk !== 'current';
  }

  /** A write that the local disk has taken succeeds. */
  #clearLog(): void {
    for (const write of this.#log.splice(0)) {
      if (this.disk !== 'none') this.backing.marked.add(write.block);
      write.result ??= write.isLocal ? 'done' : 'failed';
    }
  }

  #lose(): void {
    if (this.#connection === undefined) return;
    this.#connection.isOpen = false;
    [this.#connection, this.#isPeerPrimary] = [undefined, false];
    this.#patienceMs = between(this.#prng, 100, 1000);
    if (this.peerDisk !== 'partial') this.peerDisk = 'unknown';
    if (this.isPrimary && (this.disk === 'none' || this.peerDisk === 'unknown'))
      this.isFrozen = true;
    else if (!this.isFrozen) this.#clearLog();
  }

  #see(peer: Drbd): void {
    [this.peerDisk, this.#isPeerPrimary] = [peer.disk, peer.isPrimary];
    this.#patienceMs = between(this.#prng, 1000, 2000);
    this.backing.isAhead ||=
      peer.disk === 'none' && this.disk === 'current' && (this.isPrimary || peer.isPrimary);
  }

  #exchange(peer: Drbd, share: number): void {
    this.#see(peer);
    peer.#see(this);
    if (this.#connection?.resync?.source === this) this.#resync(this.#connection, peer, share);
    if (this.isFrozen) return;
    if (peer.disk === 'none') return this.#clearLog();
    // A flush does not wait for the secondary.
    if (this.#log.some(({ result }) => result) && this.#prng.chance(0.2)) {
      peer.backing.flush();
      this.#log = this.#log.filter(({ result }) => !result);
    }
    for (const write of this.#log.filter(({ result }) => !result)) {
      peer.backing.cached.add(write.block);
      if (this.disk === 'none') peer.backing.marked.add(write.block);
      write.result = 'done';
    }
  }

  /** The target does not flush what it gets, and both sides clear their bits. */
  #resync(connection: Connection, target: Drbd, share: number): void {
    const { left = [], total = 0 } = connection.resync ?? {};
    const both = [this.backing, target.backing];
    for (const block of left.splice(0, Math.ceil(Math.max(total, unused.length) * share))) {
      target.backing.copyFrom(this.backing, block);
      for (const { marked } of both) marked.delete(block);
    }
    if (left.length > 0) return;
    target.backing.flush();
    [target.disk, this.peerDisk, connection.resync] = ['current', 'current', undefined];
    inStep(both);
  }

  #seek(): void {
    const target = this.#target;
    const peer = this.#target?.device();
    this.#patienceMs = between(this.#prng, 100, 1000);
    if (target === undefined || peer === undefined || peer.#connection !== undefined) return;
    const other = peer.#target;
    if (other?.device() !== this || other.route !== target.route || !target.isReached()) return;
    const both = [this, peer] as const;
    const outcome = handshake(both, [target.discards, other.discards]);
    if (outcome === 'refused') for (const it of both) it.#target = undefined;
    if (outcome === 'refused') return;
    // A frozen primary completes its writes when it meets a peer that has restarted, and gives up this attempt.
    const frozen = both.find(({ isFrozen }) => isFrozen);
    if (
      outcome === 'equal' &&
      frozen &&
      both.some((it) => it !== frozen && it.disk === 'unproven')
    ) {
      frozen.thaw();
      frozen.isFrozen = true;
      return;
    }
    const connection: Connection = { ends: both, isOpen: true };
    if (outcome === 'equal') inStep(both.map(({ backing }) => backing));
    if (outcome instanceof Drbd)
      connection.resync = beginResync(outcome, outcome === this ? peer : this);
    for (const it of both) it.#meet(connection);
    this.#see(peer);
    peer.#see(this);
  }

  /** DRBD sends an open write again, and forgets one that the peer had acknowledged. */
  #meet(connection: Connection): void {
    [this.#connection, this.isFrozen] = [connection, false];
    if (this.#target !== undefined) this.#target.discards = false;
    if (this.disk === 'unproven' || this.disk === 'outdated') this.disk = 'current';
    if (this.disk !== 'none') this.backing.flush();
    this.#log = this.#log.filter(({ result }) => !result);
  }
}

/** The source of a resync, or why there is none. The state Outdated plays no part in it. */
function handshake(
  both: readonly [Drbd, Drbd],
  discards: readonly [boolean, boolean],
): Drbd | 'equal' | 'without-data' | 'refused' {
  const [a, b] = both;
  if (a.isPrimary && b.isPrimary) return 'refused';
  if (a.disk === 'none' || b.disk === 'none') {
    const [bare, other] = a.disk === 'none' ? [a, b] : [b, a];
    const isOld = other.disk === 'none' || other.disk === 'partial' || bare.backing.isAhead;
    return bare.isPrimary && isOld ? 'refused' : 'without-data';
  }
  const whole = both.filter(({ disk }) => disk !== 'partial');
  if (whole.length < 2) return whole[0] ?? 'without-data';
  const isRelated = a.backing.generation === b.backing.generation;
  const ahead = both.filter(({ backing }) => backing.isAhead || !isRelated);
  const crashed = both.filter(({ backing }) => backing.hasCrashed);
  if (ahead.length + crashed.length === 0) return 'equal';
  const winner = discards[0] === discards[1] ? undefined : discards[0] ? b : a;
  const source =
    ahead.length === 2 ? winner : (ahead[0] ?? both.find((it) => it.isPrimary) ?? crashed[0]);
  return source === undefined || both.some((it) => it !== source && it.isPrimary)
    ? 'refused'
    : source;
}

function beginResync(source: Drbd, target: Drbd): Connection['resync'] {
  const from = source.backing;
  const to = target.backing;
  const isFull = from.needsFullSync || to.needsFullSync || from.generation !== to.generation;
  const all = isFull ? [...from.blocks, ...to.blocks, ...unused] : [];
  const left = [...new Set([...all, ...from.marked, ...to.marked])];
  to.fullSyncs += Number(isFull);
  for (const block of left) from.marked.add(block);
  [from.needsFullSync, to.needsFullSync, from.isAhead, to.isAhead] = [false, false, true, false];
  [to.generation, target.disk] = [from.generation, 'partial'];
  return { source, left, total: Math.max(1, left.length) };
}

function inStep(both: readonly Backing[]): void {
  const cleared = { isAhead: false, hasCrashed: false, hasFailed: false, hasDropped: false };
  const generation = {};
  for (const backing of both) Object.assign(backing, cleared, { generation });
}
