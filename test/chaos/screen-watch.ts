import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Prng } from '../../src/base/prng.ts';
import { knownEvents } from '../../src/timeline/timeline.ts';
import { floatingIp } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { Reality } from '../sim/truth/reality.ts';
import {
  agesIn,
  type Statement,
  statusStatements,
  timelineStatements,
  whyStatements,
} from '../sim/truth/statements.ts';
import type { ChaosCluster } from './chaos-cluster.ts';
import { copyArgument, type Single, singlesOf } from './chaos-config.ts';
import { monotonicMs } from './freezes.ts';
import { kernelAddresses } from './kernel-addresses.ts';
import type { Running } from './process-watch.ts';

/** Longest pause between two rounds of questions. */
const pauseMaxMs = 2000;

/**
 * The simulator's check of the screens, on real hosts: asks every node at random moments, and compares its statements
 * about the programs and the floating address with what is seen from outside.
 */
export class ScreenWatch {
  /** Number of statements that were compared. */
  statements = 0;
  /** False statements that are not reported yet. */
  readonly found: string[] = [];
  readonly #chaos: ChaosCluster;
  readonly #prng: Prng;
  readonly #programs: readonly Single[];
  readonly #reality: Reality;
  /** Hosts whose last answer seemed false. A process that lived between two looks can explain one such answer, not two. */
  readonly #suspects = new Set<string>();
  /** Hosts whose agent has not answered its last question. */
  readonly #mute = new Set<string>();
  #asking: Promise<void> | undefined;
  #isOver = false;

  constructor(chaos: ChaosCluster, prng: Prng) {
    this.#chaos = chaos;
    this.#prng = prng;
    this.#programs = [...singlesOf(chaos.options), { resource: 'copy', argument: copyArgument }];
    this.#reality = new Reality(chaos.cluster.lab.hosts.map(({ name }) => name));
  }

  /** To be called with every look at the processes. */
  see(running: readonly Running[]): void {
    const atMs = monotonicMs();
    for (const { name, state, pid } of this.#chaos.cluster.lab.hosts) {
      this.#reality.power(name, state !== 'off', atMs);
      if (state === 'frozen' || (state === 'on' && this.#mute.has(name)))
        this.#reality.hide(name, atMs);
      const hasAddress = pid !== undefined && kernelAddresses(pid).has(floatingIp);
      this.#reality.resource(name, 'ip', hasAddress, atMs);
      for (const { resource, argument } of this.#programs) {
        const runs = running.some(
          (one) => one.host === name && one.argument === argument && !one.isPaused,
        );
        this.#reality.resource(name, resource, runs, atMs);
      }
    }
  }

  start(look: () => readonly Running[]): void {
    this.#asking = (async () => {
      while (!this.#isOver) {
        await pause(this.#prng.integer(0, pauseMaxMs));
        await Promise.all(this.#chaos.cluster.lab.hosts.map((host) => this.#ask(host, look)));
      }
    })();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#asking;
  }

  async #ask(host: Host, look: () => readonly Running[]): Promise<void> {
    const { name } = host;
    const atMs = monotonicMs();
    const status = await this.#chaos.cluster.status(host);
    const statements = status && (await this.#statementsOf(host, status));
    // A host cannot know what has happened to its resources while its agent did not answer.
    if (statements === undefined) this.#mute.add(name);
    else this.#mute.delete(name);
    if (status === undefined || statements === undefined) return;
    this.see(look());
    this.statements += statements.length;
    const text = this.#reality.firstFalse(statements, {
      node: name,
      atMs,
      isQuiet: false,
      ages: agesIn(status),
    });
    if (text === undefined) this.#suspects.delete(name);
    else if (this.#suspects.has(name)) this.found.push(text);
    else this.#suspects.add(name);
  }

  async #statementsOf(host: Host, status: StatusReport): Promise<readonly Statement[]> {
    const { cluster } = this.#chaos;
    const seen = ['ip', ...this.#programs.map(({ resource }) => resource)];
    const resource = this.#prng.pick(seen);
    const [why, events] = await Promise.all([
      cluster.get(`/v1/resources/${resource}/why`, host),
      cluster.get('/v1/events?after=0&limit=10000', host),
    ]);
    const explanation = why?.kind === 'why' ? why.explanation : undefined;
    return [
      ...statusStatements(status),
      ...(explanation === undefined ? [] : whyStatements(status, resource, explanation)),
      ...(events?.kind === 'events'
        ? timelineStatements(status, resource, knownEvents(events))
        : []),
    ].filter(({ claim }) => !('resource' in claim) || seen.includes(claim.resource));
  }
}
