import type { HeartEffect } from '../../../src/core/membership/heart-machine.ts';
import type { DiskWrite, NodeEffect, NodeInput } from '../../../src/core/node/node-io.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import type { Command } from '../../../src/model/command.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { primitiveOf } from '../../../src/model/ids.ts';
import { gateNameOf } from '../../../src/model/lease/gate-number.ts';
import { isTaskRun } from '../features/tasks.ts';

import { Observer } from '../observer.ts';
import { forkPrng } from '../random-streams.ts';
import type { Simulation } from '../simulation.ts';
import { newestState } from '../updates/update-checker.ts';
import { namesIn } from '../users/users.ts';
import type { Activation } from '../world.ts';

/** The cluster must stand still for two rounds of its monitors; in a tenth of the seeds for longer than its slow timers. */
const STILL_MS = 11_000;
const LONG_STILL_MS = 65_000;
/** All times of a simulated configuration have passed after this, also the longest mark of a node that was behind. */
const TIMES_MS = 180_000;
/** An idle leader wakes for its heartbeats and monitors. */
const WAKES_PER_SECOND = 40;

/** The keys below which the name of a removed thing may remain. */
const lasting: readonly string[] = [
  // The history, also that of fencing and of each instance.
  ...['events', 'earlierEvents', 'revisions', 'requests', 'lastStop'],
  // Only the user removes these.
  ...['config', 'configSource', 'positions'],
  // A member may not have learned of the removal, so this lasts until it joins again.
  'keeps',
  // A heart writes the numbers of its peers again when one of them restarts.
  'peerRuns',
  // A removed node may return at any time.
  'removed',
];
/** The same by their paths: where the newest push came from and did harm, where an incident began, who has seen it, and what was patched. */
const history =
  /\.push\.(?:from|stoppedAt)$|\.incidents\.(?:firstNode|askedBy)$|\.patch\.items\.done$/;
const idleEffects: readonly string[] = [
  'renew-addresses',
  'feed-watchdog',
  'remember-lease',
  'note',
];

/** A healthy cluster comes to rest: log, disks, timers and gates stand still, and nothing is left of a removed thing. */
export class RestChecker extends Observer {
  readonly #everNamed = new Set<string>();
  #simulation: Simulation | undefined;
  #config: ClusterConfig;
  #removed: ReadonlySet<string> = new Set();
  #wakes: number[] = [];
  #last = { atMs: 0, text: '' };

  constructor(config: ClusterConfig) {
    super();
    this.#config = config;
    this.#noteNames(config);
  }

  onCommit(entry: Entry): void {
    const command = entry.kind === 'command' ? (entry.command as Command) : undefined;
    if (command?.kind === 'configure') this.#noteNames(command.config);
    if (command?.kind === 'remove-node') this.#everNamed.add(command.node);
    if (this.#simulation === undefined) return;
    if (command?.kind === 'fence-checked' && this.#config.fencing !== undefined) return;
    const isOfTask = command?.kind === 'section' && command.section === 'tasks';
    if (!(isOfTask && this.#hasTasks))
      this.#moved(`the log gets ${JSON.stringify(command ?? entry)}`);
  }

  override onActivation({ instance, why }: Activation): void {
    if (!(isTaskRun(instance) && this.#hasTasks)) this.#moved(`${instance}: ${why}`);
  }

  override onDurable(_host: number, write: DiskWrite): void {
    if (this.#simulation && write.raft === undefined)
      this.#moved(`a disk gets ${JSON.stringify(write)}`);
  }

  override onHeartEffect(_host: number, { kind }: HeartEffect): void {
    // Each renewal of an automatic ticket moves its deadline.
    if (kind === 'remember' && this.#config.tickets?.some((it) => it.failover === 'automatic'))
      return;
    if (this.#simulation && !idleEffects.includes(kind)) this.#moved(`a heart asks for ${kind}`);
  }

  override onNodeInput(host: number, { kind }: NodeInput): void {
    if (kind === 'wake') this.#wakes[host] = (this.#wakes[host] ?? 0) + 1;
  }

  override onNodeEffect(_host: number, effect: NodeEffect): void {
    if (this.#simulation === undefined) return;
    if (effect.kind === 'port-call' && this.#mentions(effect, '').length > 0) {
      this.#moved(`a port gets ${JSON.stringify(effect)}`);
    }
    if (effect.kind !== 'operate') return;
    const { action, instance, meta } = effect.operation;
    const isRegular = action === 'monitor' && meta.interval !== '0';
    if (!isRegular || this.#removed.has(primitiveOf(instance)))
      this.#moved(`${action} of ${instance}`);
  }

  /** Begins to watch. Several clusters in one time begin together. */
  begin(simulation: Simulation): void {
    this.#simulation = simulation;
    this.#config = newestState(simulation)?.config ?? this.#config;
    const present = [...namesOf(this.#config), ...simulation.members.map(({ id }) => id)];
    this.#removed = new Set([...this.#everNamed].filter((name) => !present.includes(name)));
    this.#moved('');
  }

  check(simulation: Simulation): void {
    const stillMs = forkPrng(simulation.seed, 'rest').chance(0.1) ? LONG_STILL_MS : STILL_MS;
    const isStill = (): boolean => {
      // The probes that clear the records of such a node wait for the end of its mark.
      const marked = newestState(simulation)
        ?.members()
        .find(({ behind }) => behind);
      if (marked !== undefined) this.#moved(`${marked.node} is marked as behind`);
      return simulation.now - this.#last.atMs >= stillMs;
    };
    const isAtRest = simulation.waitFor(TIMES_MS + stillMs, isStill, 1000);
    if (simulation.failure !== undefined) return;
    const wakes = (1000 * Math.max(0, ...this.#wakes.flat())) / (simulation.now - this.#last.atMs);
    if (!isAtRest) simulation.found('liveness', 'unrest', this.#last.text.slice(0, 400));
    else if (wakes > WAKES_PER_SECOND) {
      simulation.found(
        'liveness',
        'unrest',
        `an idle agent wakes ${Math.round(wakes)} times a second`,
      );
    }
    const left = [...new Set(this.#leftovers(simulation))];
    if (left.length > 0) simulation.found('liveness', 'leftover', left.join('; '));
  }

  get #hasTasks(): boolean {
    return (this.#config.tasks ?? []).length > 0;
  }

  #leftovers(simulation: Simulation): readonly string[] {
    const state = newestState(simulation);
    const onHosts = simulation.members.flatMap(({ id, index, memory, agent }) => {
      const former = [...simulation.world.kernel(index).gates].filter(
        ([gate, isOpen]) =>
          isOpen &&
          Math.abs(gate) !==
            gateNameOf(state?.member(id), state?.member(id)?.incarnation ?? 0, gate < 0),
      );
      // A node that was removed gets no later configuration.
      const held = state?.member(id) && { heart: memory, watches: agent?.runner.watched };
      return [
        ...former.map(([gate]) => `the former gate ${gate} is open on ${id}`),
        ...this.#mentions(held, 'host'),
      ];
    });
    return [...this.#mentions(JSON.parse(state?.snapshot() ?? '{}'), 'state'), ...onHosts];
  }

  /** The places in some data that name a removed thing. */
  #mentions(data: unknown, path: string): readonly string[] {
    if (typeof data === 'string') {
      return data
        .split(/[:@]/)
        .filter((it) => this.#removed.has(it))
        .map((it) => `${it} is in ${path}`);
    }
    if (Array.isArray(data)) return data.flatMap((item) => this.#mentions(item, path));
    return Object.entries(data ?? {}).flatMap(([key, item]) =>
      lasting.includes(key) || history.test(`${path}.${key}`)
        ? []
        : [...this.#mentions(key, path), ...this.#mentions(item, `${path}.${key}`)],
    );
  }

  #noteNames(config: ClusterConfig): void {
    for (const name of namesOf(config)) this.#everNamed.add(name);
  }

  #moved(text: string): void {
    if (this.#simulation === undefined) return;
    this.#last = { atMs: this.#simulation.now, text };
    this.#wakes = [];
  }
}

function namesOf(config: ClusterConfig): readonly string[] {
  return Object.values(namesIn(config)).flat();
}
