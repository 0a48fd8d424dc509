import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { nodeId } from '../../../model/ids.ts';
import type { NodeDirectories } from '../../../model/nodes/node-directories.ts';
import { WITNESS_CHECK_MS } from '../../../model/nodes/progress.ts';
import { isLargeCluster } from '../../../model/quorum/cluster-size.ts';
import { WriteCheck } from '../../../runtime/disk/write-check.ts';
import { journal } from '../../../runtime/journal.ts';
import { everySecond } from '../../../runtime/time/every-second.ts';
import { WorkQueue } from '../../../runtime/work-queue.ts';
import { ClusterVoter, type VoterEnd } from './cluster-voter.ts';
import { withFreePorts } from './free-ports.ts';
import { OwnRole } from './own-role.ts';
import { runErrand, WitnessError } from './run-errand.ts';
import type { ClusterReport, JoinWish } from './witness-protocol.ts';

export interface WitnessOptions {
  /** Has one directory for each cluster. */
  readonly stateDirectory: string;
  /** The same for files that a reboot may delete. */
  readonly runDirectory: string;
}

/** Waits before a voter that has failed starts again, in ms; the last one applies to all further failures. */
const restartMs: readonly number[] = [1000, 5000, 30_000, 60_000];
/** A voter that has worked for this long fails for a new reason. */
const STEADY_MS = 300_000;
/** Packets and messages in a second: far more than a cluster sends with the shortest intervals and several paths. */
const FLOOD_ARRIVALS = { usual: 3000, large: 30_000 } as const;
/** Name of a directory while its cluster is being joined. */
const JOINING = '.joining-';

/** One cluster: its voter, or why there is none at present. */
interface Place {
  readonly id: string;
  voter: ClusterVoter | undefined;
  trouble: string | undefined;
  failures: number;
  startedAtMs: number;
  /** Number of arrivals when they were last counted. */
  arrivals: number;
  timer: NodeJS.Timeout | undefined;
}

/**
 * The third voter of many clusters in one process without privileges. Each cluster has a directory, keys, ports, a log
 * and a voter of its own; a voter that fails is started again alone.
 */
export class Witness {
  readonly #options: WitnessOptions;
  readonly #places = new Map<string, Place>();
  readonly #writeCheck: WriteCheck;
  #joins = 0;
  readonly #joining = new WorkQueue();
  #isEnding = false;
  #endLooks: (() => void) | undefined;

  constructor(options: WitnessOptions) {
    this.#options = options;
    this.#writeCheck = new WriteCheck({
      path: join(options.stateDirectory, '.check'),
      sharedMs: WITNESS_CHECK_MS / 2,
    });
  }

  async start(): Promise<void> {
    const { stateDirectory, runDirectory } = this.#options;
    for (const directory of [stateDirectory, runDirectory]) {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
    }
    const names = readdirSync(stateDirectory);
    for (const name of names.filter((it) => it.startsWith(JOINING))) this.#erase(name);
    const ids = names.filter((name) => !name.startsWith('.'));
    await Promise.all(ids.map((id) => this.#start(this.#placeOf(id))));
    this.#endLooks = everySecond(() => this.#look());
    journal('notice', `witness: votes for ${ids.length} clusters`);
  }

  #look(): void {
    for (const { voter } of this.#places.values()) voter?.lookAtClock();
    this.#endFloods();
  }

  /** A cluster that sends too much loses its vote here for a while, so that it does not delay the others. */
  #endFloods(): void {
    for (const place of this.#places.values()) {
      const arrivals = place.voter?.arrivals ?? 0;
      const state = place.voter?.state;
      const isLarge = state !== undefined && isLargeCluster(state.level, state.members().length);
      const isFlood = arrivals - place.arrivals > FLOOD_ARRIVALS[isLarge ? 'large' : 'usual'];
      place.arrivals = arrivals;
      if (isFlood) place.voter?.fail(new Error('too many packets arrived: its ports are closed'));
    }
  }

  /** The reports, by name of the cluster. */
  list(): readonly ClusterReport[] {
    return [...this.#places.values()]
      .map(({ id, voter, trouble }) => ({
        id,
        cluster: voter?.node.cluster ?? id,
        node: voter?.node.node ?? '',
        links: voter?.node.links ?? [],
        isVoting: voter?.isVoting ?? false,
        trouble: trouble ?? voter?.trouble,
      }))
      .sort((a, b) => (a.cluster < b.cluster ? -1 : 1));
  }

  /** Joins one more cluster. Whatever fails leaves the others and this machine as they were. */
  join(wish: JoinWish): Promise<ClusterReport> {
    // One after the other: each must see the ports of the ones before.
    return this.#joining.run(() => this.#join(wish));
  }

  async #join(wish: JoinWish): Promise<ClusterReport> {
    this.#joins += 1;
    const name = `${JOINING}${this.#joins}`;
    const directories = this.#directories(name);
    try {
      const links = await withFreePorts(wish.links);
      const present = [...this.#places.keys()].map((id) => this.#directories(id));
      const report = await runErrand({ kind: 'join', ...wish, links, directories, present });
      const { cluster, clusterId: id } = report;
      if (this.#places.has(id)) {
        // The errand knows a cluster only by the CA that has admitted this witness.
        const hint = `there: holdfast node remove ${report.node}; if this witness was removed before: holdfast witness leave ${cluster}`;
        throw new WitnessError('exists', `this witness is in cluster ${cluster} already`, hint);
      }
      renameSync(join(this.#options.stateDirectory, name), join(this.#options.stateDirectory, id));
      const place = this.#placeOf(id);
      await this.#start(place);
      journal('notice', `witness: joined cluster ${cluster} as ${report.node}`);
      const found = this.list().find((it) => it.id === id);
      if (found?.trouble === undefined && found !== undefined) return found;
      throw new WitnessError('internal', place.trouble ?? 'the voter has ended');
    } finally {
      this.#erase(name);
    }
  }

  /** Forgets a cluster, by its name or id. Returns whether it was known. */
  async leave(cluster: string): Promise<boolean> {
    const found = this.list().find((it) => it.cluster === cluster || it.id === cluster);
    const place = found === undefined ? undefined : this.#places.get(found.id);
    if (place === undefined) return false;
    await this.#remove(place);
    return true;
  }

  /** Ends for a restart: the nodes grant leases that outlast it, so that they do not declare this witness lost. */
  async stop(): Promise<void> {
    this.#isEnding = true;
    this.#endLooks?.();
    for (const { timer } of this.#places.values()) clearTimeout(timer);
    await Promise.all([...this.#places.values()].map(({ voter }) => voter?.stop()));
    this.#writeCheck.close();
  }

  #placeOf(id: string): Place {
    const place = this.#places.get(id) ?? {
      id,
      voter: undefined,
      trouble: undefined,
      failures: 0,
      startedAtMs: 0,
      arrivals: 0,
      timer: undefined,
    };
    this.#places.set(id, place);
    return place;
  }

  async #start(place: Place): Promise<void> {
    const { id } = place;
    place.startedAtMs = performance.now();
    let role: OwnRole | undefined;
    try {
      const directories = this.#directories(id);
      mkdirSync(directories.run, { recursive: true, mode: 0o700 });
      const voter = await ClusterVoter.start({
        directories,
        report: (urgency, text) => journal(urgency, `${place.voter?.node.cluster ?? id}: ${text}`),
        isSharedWitness: true,
        writeCheck: this.#writeCheck,
        hasRole: (starting) => {
          role ??= new OwnRole(nodeId(starting.node.node), (request) => starting.ask(request));
          return role.check(starting.state);
        },
        onEnd: (end) => this.#ended(place, end),
      });
      // It may have been removed meanwhile.
      if (this.#isEnding || this.#places.get(id) !== place) return await voter.close();
      place.voter = voter;
      place.trouble = undefined;
      place.arrivals = 0;
    } catch (error) {
      this.#ended(place, {
        kind: 'failed',
        reason: error instanceof Error ? error.message : String(error),
      });
    }
  }

  #ended(place: Place, end: VoterEnd): void {
    const name = place.voter?.node.cluster ?? place.id;
    place.voter = undefined;
    if (this.#isEnding) return;
    if (end.kind === 'removed') {
      journal('notice', `${name}: the cluster has removed this witness: deleting its files`);
      void this.#remove(place);
      return;
    }
    if (performance.now() - place.startedAtMs > STEADY_MS) place.failures = 0;
    const waitMs = restartMs[Math.min(place.failures, restartMs.length - 1)] ?? 0;
    place.failures += 1;
    place.trouble = end.reason;
    journal('error', `${name}: ${end.reason}; starting again in ${waitMs / 1000} s`);
    place.timer = setTimeout(() => void this.#start(place), waitMs);
  }

  async #remove(place: Place): Promise<void> {
    clearTimeout(place.timer);
    this.#places.delete(place.id);
    await place.voter?.close();
    this.#erase(place.id);
  }

  #erase(name: string): void {
    const { stateDirectory, runDirectory } = this.#options;
    for (const directory of [stateDirectory, runDirectory]) {
      rmSync(join(directory, name), { recursive: true, force: true });
    }
  }

  #directories(name: string): NodeDirectories {
    const { stateDirectory, runDirectory } = this.#options;
    return {
      etc: join(stateDirectory, name, 'identity'),
      state: join(stateDirectory, name, 'state'),
      run: join(runDirectory, name),
    };
  }
}
