import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { type Look, type Step, volumeProtocol } from '../model/protocol.ts';
import { type Grant, layoutOf, type VolumeChange } from '../model/volume.ts';
import { insideChore, outsideChore } from './chores.ts';
import { type Move, nextMove } from './moves.ts';
import { Pauses } from './pauses.ts';
import { newsOf } from './reports.ts';
import type { View } from './view.ts';

/** The time between two looks. The host also reports each change of the device. */
const LOOK_MS = 2000;
const look: Step = { kind: 'look' };

/** Keeps this node's copy of one volume in line with the log. It decides only between two steps. */
export class Keeper {
  readonly #proposals: PartAround['proposals'];
  readonly #pauses = new Pauses();
  readonly #proposed = new Map<string, VolumeChange>();
  /** `index`: that of the record before the look was taken (V0). */
  #seen: { readonly look: Look; readonly index: number } | undefined;
  /** The index when the step that is under way began. */
  #busySince: number | undefined;
  /** The newest request of this agent. It is repeated until the index changes. */
  #asked: Pick<Grant, 'request' | 'seen'> | undefined;
  #dueAt: Instant | undefined;
  /** The incarnation in which it last saw both copies current, if the disk has been attached ever since (V9). */
  #watchedIn: number | undefined;
  #isStale = false;
  #wasOrdered = false;
  #reportedAt: Instant | undefined;

  constructor(proposals: PartAround['proposals']) {
    this.#proposals = proposals;
  }

  deadline(): Instant | undefined {
    return this.#busySince === undefined ? this.#dueAt : undefined;
  }

  /** Without a look: the device has changed, perhaps after the look that is on its way. */
  answered(seen: Look | undefined, now: Instant): void {
    if (seen === undefined) this.#isStale = true;
    else if (this.#busySince !== undefined) {
      this.#seen = { look: seen, index: this.#busySince };
      if ((seen.device?.disk ?? 'none') === 'none') this.#watchedIn = undefined;
      [this.#busySince, this.#dueAt] = [undefined, addMs(now, LOOK_MS)];
    }
  }

  advance(view: View, context: NodeContext): void {
    const { volume, self, isOrdered } = view;
    // The other node has stopped the volume just before the order, and the host may not have reported that yet.
    this.#isStale ||= isOrdered !== this.#wasOrdered;
    this.#wasOrdered = isOrdered;
    if (this.#busySince !== undefined) return;
    const step = volume.nodes.includes(self)
      ? this.#inside(view, context)
      : this.#outside(view, context);
    if (step === undefined) return;
    [this.#busySince, this.#isStale] = [volume.index, false];
    context.emit(volumeProtocol.call({ layout: layoutOf(volume), step }));
  }

  #outside(view: View, context: NodeContext): Step | undefined {
    const { step, change } = outsideChore(view, this.#seen?.look) ?? {};
    this.#propose('chore', change, view, context);
    if (view.volume.nodes.length === 0 && !view.volume.isEnded && this.#seen !== undefined)
      this.#report(this.#seen.look, view, context);
    if (step !== undefined && (this.#isStale || context.now >= (this.#dueAt ?? context.now)))
      return step;
    if (step === undefined) this.#dueAt = undefined;
    return undefined;
  }

  #inside(view: View, context: NodeContext): Step | undefined {
    const { volume, self } = view;
    const { now } = context;
    const seen = this.#seen;
    if (seen === undefined || this.#isStale || seen.index !== volume.index) return look;
    const { link, disk } = seen.look.device ?? {};
    if (volume.current.length === 2 && link === 'connected' && disk === 'current')
      this.#watchedIn = view.incarnation;
    const move = nextMove(view, seen.look, this.#watchedIn === view.incarnation);
    const asked = this.#asked;
    const { grant } = volume;
    if (asked?.seen !== volume.index) this.#asked = undefined;
    const isOwn =
      grant?.node === self && grant.seen === asked?.seen && grant.request === asked.request;
    if (isOwn && move?.ask === grant.request) return move.step;
    const chore = move === undefined ? insideChore(view, seen.look) : undefined;
    this.#propose('chore', chore?.change, view, context);
    this.#report(seen.look, view, context);
    const step = this.#begin(move ?? (chore?.step && { step: chore.step }), view, context);
    return step ?? (now >= (this.#dueAt ?? now) ? look : undefined);
  }

  #report(seen: Look, view: View, context: NodeContext): void {
    const { now } = context;
    const areFiguresDue = msBetween(this.#reportedAt ?? now, now) >= LOOK_MS;
    const report = newsOf(view, seen, areFiguresDue);
    if (report === undefined) return;
    this.#reportedAt = now;
    this.#propose('report', { kind: 'report', report }, view, context);
  }

  #begin(move: Move | undefined, view: View, context: NodeContext): Step | undefined {
    const { volume, hasQuorum, invitedRoute: route } = view;
    const { now } = context;
    const isOpen = this.#asked !== undefined && this.#proposals.has(`volume ${volume.id} ask`);
    const isWaiting = move?.ask !== undefined && (!hasQuorum || isOpen);
    if (move === undefined || isWaiting) return undefined;
    const readyAt = this.#pauses.admit(move, now);
    if (readyAt !== undefined) {
      if (readyAt < (this.#dueAt ?? Infinity)) this.#dueAt = readyAt;
      return undefined;
    }
    if (move.ask === undefined) return move.step;
    const request = move.ask;
    const seen = volume.index;
    this.#asked = { request, seen };
    this.#propose('ask', { kind: 'ask', request, seen, route }, view, context);
    return undefined;
  }

  /** Only the newest proposal of each sort is repeated. */
  #propose(sort: string, change: VolumeChange | undefined, view: View, context: NodeContext): void {
    const { self: node, incarnation, wallMs: atMs, now } = context;
    const { volume } = view;
    const key = `volume ${volume.id} ${sort}`;
    if (this.#proposals.has(key) && isSameData(this.#proposed.get(sort), change)) return;
    this.#proposals.drop(key);
    if (change === undefined || !view.isMember) return;
    this.#proposed.set(sort, change);
    const isSettled = (state: ClusterState): boolean => {
      const present = state.facts().volumes?.find(({ id }) => id === volume.id);
      if (present === undefined || state.member(node)?.incarnation !== incarnation) return true;
      return change.kind === 'ask' ? present.index !== change.seen : present !== volume;
    };
    const command = { kind: 'volume', volume: volume.id, node, incarnation, change, atMs } as const;
    this.#proposals.add(key, command, isSettled, now);
    context.changed();
  }
}
