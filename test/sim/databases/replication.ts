import type { Prng } from '../../../src/base/prng.ts';
import type { Source } from '../../../src/features/postgresql/model/replicas/protocol.ts';
import type { Surroundings } from '../host.ts';
import { Violation } from '../observer.ts';
import { forkPrng } from '../random-streams.ts';
import type { CopyHost } from './copy-host.ts';
import { Ledger } from './ledger.ts';
import { agreeUpTo, type Data, type Process } from './server.ts';

export const TICK_MS = 40;
/** Both ends take a silent connection for a working one until then. */
const TIMEOUT_MS = 5000;

/** What the servers of one database do by themselves, with a client that writes to each primary. */
export class Replication {
  readonly copies: CopyHost[] = [];
  readonly ledger: Ledger = new Ledger();
  isWriting = true;
  tell: (text: string) => void = () => {};
  readonly #around: Surroundings;
  readonly #prng: Prng;

  constructor(around: Surroundings) {
    this.#around = around;
    this.#prng = forkPrng(around.seed, 'replication');
  }

  run(): void {
    const { queue } = this.#around;
    for (const copy of this.copies) copy.followUnit();
    for (const copy of this.copies) {
      const { data, process } = copy;
      if (data === undefined || process === undefined || !copy.isRunning) continue;
      if (this.#prng.chance(0.7)) data.flushed = data.records.length;
      for (const [node, { atMs }] of process.followers)
        if (queue.now - atMs > TIMEOUT_MS) process.followers.delete(node);
      if (process.link && queue.now - process.link.atMs > TIMEOUT_MS) process.link = undefined;
      if (data.mode === 'primary') this.#write(copy, data, process);
      else this.receive(copy, this.#prng.chance(copy.speed) ? Math.ceil(20 * copy.speed ** 2) : 0);
      this.ledger.checkLabel(copy.id, data);
    }
    queue.after(TICK_MS, () => this.run());
  }

  /** The source, if it answers this copy now. */
  reach(copy: CopyHost, { node, key }: Source): CopyHost | undefined {
    const other = this.copies.find(({ id }) => id === node);
    const offer = other?.data?.offer;
    const isOffered = offer?.key === key && offer.nodes.includes(copy.id);
    return isOffered && other?.isRunning && this.#areLinked(copy, other) ? other : undefined;
  }

  receive(copy: CopyHost, count: number): void {
    const { data, process, id } = copy;
    if (data?.source === undefined || process === undefined || !copy.isRunning) return;
    const { data: theirs, process: to } = this.reach(copy, data.source) ?? {};
    if (theirs === undefined || to === undefined) return;
    const end = data.records.length;
    const atMs = this.#around.queue.now;
    const fits = agreeUpTo(data, theirs, end);
    if (!fits && data.label?.set === data.source.label.set)
      throw new Violation(
        'safety',
        'false-label',
        `${id} follows ${data.source.node} with other data`,
      );
    process.isLost = !fits || end < theirs.oldest;
    if (process.isLost) return this.disconnect(copy);
    if (process.link?.to !== to && copy.isReplaying) return;
    if (process.link?.to !== to) process.link = { to, mark: theirs.flushed, atMs };
    process.link.atMs = atMs;
    if (!data.isProven && data.flushed >= process.link.mark)
      Object.assign(data, { isProven: true, label: data.source.label });
    const known = to.followers.get(id);
    const isStill = known?.position === data.flushed && data.flushed < theirs.flushed;
    if (data.isProven) {
      to.followers.set(id, {
        position: data.flushed,
        atMs,
        movedAtMs: isStill ? known.movedAtMs : atMs,
      });
      copy.currentAtMs = atMs;
    }
    data.records.push(...theirs.records.slice(end, Math.min(theirs.flushed, end + count)));
    data.isEmpty &&= theirs.isEmpty;
  }

  /** Closes the connection of a replica. Its source notices that unless the network is cut. */
  disconnect(copy: CopyHost): void {
    const { process } = copy;
    if (process?.link === undefined) return;
    const source = this.copies.find((it) => it.process === process.link?.to);
    if (source && this.#areLinked(copy, source)) process.link.to.followers.delete(copy.id);
    process.link = undefined;
  }

  replicasOf(copy: CopyHost): readonly CopyHost[] {
    return this.copies.filter(
      (it) => it.process?.link && it.process.link.to === copy.process && this.#areLinked(copy, it),
    );
  }

  #areLinked(one: CopyHost, other: CopyHost): boolean {
    const { network } = this.#around;
    return (
      !one.isCut &&
      !other.isCut &&
      network.reaches(one.index, other.index) &&
      network.reaches(other.index, one.index)
    );
  }

  #write(copy: CopyHost, data: Data, process: Process): void {
    if (
      data.lead &&
      data.lead !== process.loaded?.lead &&
      this.#prng.chance(TICK_MS / copy.reloadMs)
    )
      process.loaded = { lead: data.lead, position: data.records.length };
    if (process.loaded === undefined) return;
    const { now } = this.#around.queue;
    copy.currentAtMs = now;
    const waitsFor = process.hasLostList ? undefined : process.loaded.lead.waitsFor;
    const acknowledged = waitsFor?.map((node) => process.followers.get(node)?.position ?? 0);
    const upTo = Math.max(0, ...(acknowledged ?? [data.flushed]));
    for (const position of process.waiting.filter((it) => it <= upTo))
      if (process.hasLostList) this.ledger.confirmInWindow(copy.id, data, position);
      else this.ledger.confirm(copy.id, data, position, waitsFor === undefined);
    const [oldest] = process.waiting;
    process.waitingSinceMs = (oldest ?? 0) > upTo ? (process.waitingSinceMs ?? now) : undefined;
    process.waiting = process.waiting.filter((it) => it > upTo);
    if (!this.isWriting || process.waiting.length >= 8 || this.#prng.chance(0.5)) return;
    process.waiting.push(data.records.push({ isConfirmed: false }));
    data.isEmpty = false;
  }
}
