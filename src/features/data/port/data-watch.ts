import type { PortAround } from '../../../daemon/port.ts';
import { mirroredDirectories } from '../../../model/feature-model.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { clusterMounts, dataUsers } from '../../../model/local-data/data-users.ts';
import { knownData } from '../../../model/local-data/known-data.ts';
import { works } from '../../../model/status.ts';
import { journal } from '../../../runtime/journal.ts';
import { DataFinder, type Service } from '../host/data-finder.ts';
import { Storage } from '../host/storage.ts';
import { dataProtocol } from '../model.ts';
import { descriptionOf } from './description.ts';

/** The time between two looks at an instance doubles from the first to the second value. */
const LOOK_MS = { first: 1000, last: 20_000 } as const;
const INSTANCES_PER_LOOK = 5;
/** Searches start programs and read directories, so each is followed by a pause of this many times its duration. */
const SEARCH_PAUSES = { ofNode: 100, ofInstance: 200 } as const;
/** One slow search must not keep the node from those of other instances for long. */
const NODE_PAUSE_MAX_MS = 10_000;
/** For a service that keeps writing, if only to its log. A young one waits at most a quarter of its age. */
const INSTANCE_PAUSE_MS = 60_000;

/** One run of an instance on this node. */
interface Watched {
  readonly assignment: number;
  readonly finder: DataFinder;
  readonly beganMs: number;
  lookAtMs: number;
  waitMs: number;
  searchAtMs: number;
}

/** Looks at the instances of this node in turn, and reports their directories to the machine. */
export class DataWatch {
  readonly #around: PortAround;
  #watched: ReadonlyMap<InstanceId, Watched> = new Map();
  #followed: number | undefined;
  #isLooking = false;
  /** Infinite during a search. */
  #searchAtMs = 0;

  constructor(around: PortAround) {
    this.#around = around;
  }

  look(): void {
    this.#follow();
    const nowMs = performance.now();
    const first = (
      timeOf: (watched: Watched) => number,
    ): readonly (readonly [InstanceId, Watched])[] =>
      [...this.#watched]
        .filter(([, it]) => timeOf(it) <= nowMs)
        .sort(([, a], [, b]) => timeOf(a) - timeOf(b));
    const due = this.#isLooking ? [] : first((it) => it.lookAtMs).slice(0, INSTANCES_PER_LOOK);
    if (due.length > 0) this.#lookAt(due).catch(complain);
    if (nowMs < this.#searchAtMs) return;
    const [next] = first((it) => (it.finder.isSearchDue ? it.searchAtMs : Infinity));
    if (next !== undefined) this.#search(...next).catch(complain);
  }

  /** There is nothing to find out about a resource whose data may move. */
  #follow(): void {
    const state = this.#around.state();
    if (state.changed === this.#followed || state.config === undefined) return;
    this.#followed = state.changed;
    const users = dataUsers(state.config, state.dataFacts);
    const watched = state.instancesOn(this.#around.self).flatMap((status) => {
      const { instance, assignment } = status;
      const user = users.get(primitiveOf(instance));
      const isOpen = user?.isOnHost && (user.said ?? 'local') === 'local';
      if (!isOpen || assignment === undefined || !works(status)) return [];
      const before = this.#watched.get(instance);
      if (before?.assignment === assignment) return [[instance, before] as const];
      const times = {
        beganMs: performance.now(),
        lookAtMs: 0,
        waitMs: LOOK_MS.first,
        searchAtMs: 0,
      };
      return [[instance, { assignment, finder: new DataFinder(), ...times }] as const];
    });
    this.#watched = new Map(watched);
  }

  async #lookAt(due: readonly (readonly [InstanceId, Watched])[]): Promise<void> {
    this.#isLooking = true;
    try {
      const storage = this.#storage();
      for (const [instance, watched] of due) {
        watched.lookAtMs = performance.now() + watched.waitMs;
        watched.waitMs = Math.min(2 * watched.waitMs, LOOK_MS.last);
        const service = this.#serviceOf(instance);
        const paths = service && (await watched.finder.look(service, storage));
        if (paths !== undefined && this.#watched.get(instance) === watched)
          this.#around.feed(dataProtocol.answer({ instance, paths }));
      }
    } finally {
      this.#isLooking = false;
    }
  }

  async #search(instance: InstanceId, watched: Watched): Promise<void> {
    const beganMs = performance.now();
    this.#searchAtMs = Infinity;
    try {
      const service = this.#serviceOf(instance);
      if (service !== undefined && (await watched.finder.search(service, this.#storage())))
        watched.lookAtMs = 0;
    } finally {
      const endedMs = performance.now();
      const tookMs = endedMs - beganMs;
      this.#searchAtMs = endedMs + Math.min(tookMs * SEARCH_PAUSES.ofNode, NODE_PAUSE_MAX_MS);
      const pauseMs = Math.max(tookMs * SEARCH_PAUSES.ofInstance, INSTANCE_PAUSE_MS);
      watched.searchAtMs = endedMs + Math.min(pauseMs, (endedMs - watched.beganMs) / 4);
    }
  }

  #storage(): Storage {
    const { config } = this.#around.state();
    return new Storage(config === undefined ? [] : clusterMounts(config));
  }

  #serviceOf(instance: InstanceId): Service | undefined {
    const { state, self, resources } = this.#around;
    const { config, dataFacts: facts } = state();
    const primitive = state().definition(instance, self);
    if (config === undefined || !primitive || !kindOf(primitive.agent).writesOnHost)
      return undefined;
    const id = primitiveOf(instance);
    return {
      ...descriptionOf(this.#around, primitive),
      pids: resources.processesOf(instance),
      known: knownData(primitive),
      logged: facts.data?.found.find(({ resource }) => resource === id)?.paths ?? [],
      mirrored: mirroredDirectories(config, facts, id),
    };
  }
}

function complain(error: unknown): void {
  journal('warning', `agent: the search for the data of a service has failed: ${error}`);
}
