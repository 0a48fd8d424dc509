import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { type End, type Stretch, Track } from './track.ts';

/** An instance on a node. */
export interface Place {
  readonly instance: InstanceId;
  readonly node: NodeId;
}

export interface RunningPlace extends Place {
  /** The instance's node has started it without a quorum, whatever the log says of that node. */
  readonly isAlone: boolean;
}

/** Where instances run as the events go by, and the tracks that this leaves. */
export class Places {
  readonly instances: Map<InstanceId, Track> = new Map();
  /** For each resource: any of its copies runs. */
  readonly #anyCopy = new Map<ResourceId, Track>();
  /** For each resource that was ever promoted: a copy is. */
  readonly #promoted = new Map<ResourceId, Track>();
  readonly #running = new Map<string, RunningPlace>();

  /** For each resource, the stretches in which it served, or did not. */
  services(): ReadonlyMap<ResourceId, readonly Stretch[]> {
    return new Map(
      [...this.#anyCopy].map(([id, any]) => [id, (this.#promoted.get(id) ?? any).stretches]),
    );
  }

  on(node: NodeId): readonly RunningPlace[] {
    return [...this.#running.values()].filter((place) => place.node === node);
  }

  /** What the cluster starts runs nowhere else, except on a node that is alone. */
  begin(place: RunningPlace, start: Pick<Stretch, 'fromMs' | 'why'>): void {
    const { instance, node, isAlone } = place;
    const key = keyOf(place);
    const isNew = !this.#running.has(key);
    const former = [...this.#running.values()].filter(
      (other) => isNew && !isAlone && other.instance === instance && !other.isAlone,
    );
    const instead = former.map(keyOf);
    for (const other of instead) this.#running.delete(other);
    this.#running.set(key, place);
    trackOf(this.instances, instance).begin(key, node, start, instead);
    trackOf(this.#anyCopy, primitiveOf(instance)).begin(key, node, start, instead);
    for (const other of former) this.demote(other, start);
  }

  /** What a node has started alone, and still runs, belongs to the cluster from now on. */
  adopt(node: NodeId): void {
    for (const place of this.on(node))
      this.#running.set(keyOf(place), { ...place, isAlone: false });
  }

  promote(place: Place, fromMs: number): void {
    const track = trackOf(this.#promoted, primitiveOf(place.instance));
    track.begin(keyOf(place), place.node, { fromMs, why: undefined });
  }

  demote(place: Place, end: End): void {
    this.#promoted.get(primitiveOf(place.instance))?.end(keyOf(place), end);
  }

  interrupt(place: Place, end: End, untilMs: number): void {
    this.instances.get(place.instance)?.interrupt(keyOf(place), end, untilMs);
    this.#anyCopy.get(primitiveOf(place.instance))?.interrupt(keyOf(place), end, untilMs);
  }

  interruptPromotion(place: Place, end: End, untilMs: number): void {
    this.#promoted.get(primitiveOf(place.instance))?.interrupt(keyOf(place), end, untilMs);
  }

  end(place: Place, end: End): void {
    const key = keyOf(place);
    this.#running.delete(key);
    this.instances.get(place.instance)?.end(key, end);
    this.#anyCopy.get(primitiveOf(place.instance))?.end(key, end);
    this.demote(place, end);
  }

  /** For a failure that reaches the log after another event has ended the stay. */
  endEarlier(place: Place, end: End, foundMs: number): void {
    const id = primitiveOf(place.instance);
    const tracks = [
      this.instances.get(place.instance),
      this.#anyCopy.get(id),
      this.#promoted.get(id),
    ];
    for (const track of tracks) track?.endEarlier(keyOf(place), end, foundMs);
  }
}

function keyOf({ instance, node }: Place): string {
  return `${instance}@${node}`;
}

function trackOf<K>(tracks: Map<K, Track>, key: K): Track {
  const track = tracks.get(key) ?? new Track();
  tracks.set(key, track);
  return track;
}
