import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../src/api/requests.ts';
import { Prng } from '../../src/base/prng.ts';
import { floatingIp } from '../e2e/cluster.ts';
import type { Overlap } from '../lab/observation.ts';
import type { ObserverHandle } from '../lab/observer-handle.ts';
import { disagreement, whatIsAmiss, wrongAtRest } from './at-rest.ts';
import {
  type ChaosCluster,
  type ChaosClusterOptions,
  chaosCluster,
  takeDown,
} from './chaos-cluster.ts';
import { addressesOf, ledgerPath, singlesOf, sleepers } from './chaos-config.ts';
import { monotonicMs } from './freezes.ts';
import { heartLateMs } from './heart-starts.ts';
import { lateWrites, readLedger } from './ledger.ts';
import { undoOperations } from './operate.ts';
import { perform, stepText, undoAll } from './perform.ts';
import { ProcessWatch } from './process-watch.ts';
import {
  type ChaosReport,
  type CheckName,
  checkNames,
  type TimedStep,
  worstGaps,
} from './report.ts';
import { type Round, roundOf, type StepKind } from './schedule.ts';
import { ScreenWatch } from './screen-watch.ts';
import { Violations } from './violations.ts';
import { Writer } from './writer.ts';

export interface ChaosOptions extends ChaosClusterOptions {
  readonly minutes: number;
  readonly seed: number;
  /** Only these. Default: all. */
  readonly kinds: readonly StepKind[] | undefined;
  readonly say: (line: string) => void;
}

/** Everything must run again so long after the last fault was undone: generous, for the machine may be busy. */
const recoveryMaxMs = 120_000;
/** What a step does in the background is waited for so long before the next one. */
const stepMaxMs = 8000;
/** How long rest may take to be what the cluster says, after it says so. */
const restMaxMs = 15_000;

/** Lets machine-chosen faults happen to a cluster in the lab, and holds it to its promises. */
export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const chaos = await chaosCluster(options);
  try {
    const overlaps: Overlap[] = [];
    const observer = await chaos.cluster.lab.observe({
      address: floatingIp,
      onEvent: (event) => {
        if (event.kind === 'overlap') overlaps.push(event.overlap);
      },
    });
    const run = new ChaosRun(chaos, options, observer, overlaps);
    try {
      return await run.result();
    } finally {
      await run.end();
    }
  } finally {
    await takeDown(chaos);
  }
}

class ChaosRun {
  readonly #chaos: ChaosCluster;
  readonly #options: ChaosOptions;
  readonly #observer: ObserverHandle;
  /** Seen by the observer and not judged yet. */
  readonly #overlaps: Overlap[];
  /** Starts of those that were told. */
  readonly #told = new Set<number>();
  readonly #watch: ProcessWatch;
  readonly #screens: ScreenWatch;
  readonly #writer: Writer;
  readonly #violations: Violations;
  readonly #faults: Record<string, number> = {};
  readonly #notDone: Record<string, number> = {};
  readonly #checks = Object.fromEntries(checkNames.map((name) => [name, 0])) as Record<
    CheckName,
    number
  >;
  readonly #limits: Record<string, number> = {};
  readonly #steps: TimedStep[] = [];
  readonly #begun = performance.now();
  #background: Promise<unknown>[] = [];
  /** Hosts of this round whose device said that they are off, whatever they were. */
  readonly #liedAbout = new Set<string>();
  #rounds = 0;
  #ledgerJudged = 0;
  #doublesJudged = 0;
  #observerBeganMs = 0;
  #longestRecoveryMs = 0;

  constructor(
    chaos: ChaosCluster,
    options: ChaosOptions,
    observer: ObserverHandle,
    overlaps: Overlap[],
  ) {
    this.#chaos = chaos;
    this.#options = options;
    this.#observer = observer;
    this.#overlaps = overlaps;
    this.#screens = new ScreenWatch(chaos, new Prng(options.seed + 2));
    this.#watch = new ProcessWatch(chaos.cluster.lab, {
      singles: singlesOf(options),
      addresses: addressesOf(options),
      onLook: (running) => this.#screens.see(running),
    });
    const prng = new Prng(options.seed + 1);
    this.#writer = new Writer(chaos.cluster, prng, chaos.turns);
    this.#violations = new Violations(chaos.cluster, (text) => this.#say(text));
  }

  async result(): Promise<ChaosReport> {
    const { seed, hosts, minutes, fencing, services, kinds } = this.#options;
    this.#observerBeganMs = monotonicMs() - (await this.#observer.mark('begin'));
    await this.#untilRecovered();
    this.#writer.start();
    this.#screens.start(() => this.#watch.running());
    this.#chaos.services.start();
    const endsAt = performance.now() + minutes * 60_000;
    while (performance.now() < endsAt && !this.#violations.isHopeless) {
      await this.#round(roundOf(seed, this.#rounds, { hosts, fencing, services, kinds }));
      this.#rounds += 1;
    }
    await this.end();
    const { gaps, overlaps } = await this.#observer.stop();
    // What began within the limit may have gone on beyond it.
    for (const overlap of overlaps.filter((one) => !this.#isWithinLimit(one))) {
      if (!this.#told.has(overlap.startMs)) await this.#judgeOverlap(overlap);
    }
    return {
      seed,
      hosts,
      fencing,
      services,
      kinds,
      minutes,
      rounds: this.#rounds,
      faults: this.#faults,
      notDone: this.#notDone,
      checks: { ...this.#checks, 'two-owners': this.#watch.looks, truth: this.#screens.statements },
      acknowledgedWrites: this.#writer.acknowledged,
      unansweredWrites: this.#writer.unanswered,
      storedFiles: this.#chaos.services.storedFiles,
      ledgerLines: readLedger(ledgerPath(this.#options.directory)).length,
      documentedLimits: this.#limits,
      worstGapMs: worstGaps(gaps, this.#steps),
      gaps: gaps.length,
      longestRecoveryMs: Math.round(this.#longestRecoveryMs),
      violations: this.#violations.all,
    };
  }

  /** Nobody writes or looks any more. */
  async end(): Promise<void> {
    await this.#writer.stop();
    await this.#screens.stop();
    await this.#chaos.services.stop();
    this.#watch.stop();
  }

  /** Some faults, one after the other or simultaneously; then all is undone, and everything must come back. */
  async #round(round: Round): Promise<void> {
    await this.#violations.begin(round.number);
    this.#liedAbout.clear();
    this.#chaos.hearts.forget();
    const before = round.isHarmless ? this.#untouchable(round) : undefined;
    for (const step of round.steps) {
      const text = stepText(this.#chaos, step);
      const host = this.#chaos.cluster.lab.hosts[step.host]?.name ?? '';
      if (step.kind === 'device-lies') this.#liedAbout.add(host);
      this.#violations.step(text);
      this.#say(round.isHarmless ? `${text} (must touch nothing)` : text);
      const timed = { kind: step.kind, atMs: await this.#observer.mark(text) };
      this.#steps.push(timed);
      const act = perform(this.#chaos, step).then(
        () => count(this.#faults, step.kind),
        (error: unknown) => {
          count(this.#notDone, step.kind);
          this.#steps.splice(this.#steps.indexOf(timed), 1);
          this.#say(`  not done: ${error instanceof Error ? error.message : error}`);
        },
      );
      this.#background.push(act);
      await Promise.race([act, pause(stepMaxMs)]);
      await pause(step.pauseMs);
    }
    this.#steps.push({ kind: 'recovery', atMs: await this.#observer.mark('everything is undone') });
    await undoAll(this.#chaos);
    await this.#untilRecovered();
    if (!this.#violations.isHopeless) await this.#judgeRest(before);
    await this.#judgeOwners();
    const [untrue] = this.#screens.found.splice(0);
    if (untrue !== undefined) await this.#violations.add('truth', untrue);
    await pause(round.restMs);
  }

  async #untilRecovered(): Promise<void> {
    const { lab } = this.#chaos.cluster;
    const begun = performance.now();
    let cleanedAt = 0;
    count(this.#checks, 'runs-again');
    for (;;) {
      const amiss = await this.#amiss();
      const elapsedMs = performance.now() - begun;
      if (amiss.every((words) => words === undefined)) {
        this.#longestRecoveryMs = Math.max(this.#longestRecoveryMs, elapsedMs);
        this.#say(`  everything runs after ${(elapsedMs / 1000).toFixed(1)} s`);
        await Promise.all(this.#background.splice(0));
        return;
      }
      if (elapsedMs > recoveryMaxMs) {
        const words = lab.hosts.map((host, i) => `${host.name}: ${amiss[i] ?? 'all is well'}`);
        await this.#violations.add('runs-again', `after ${recoveryMaxMs} ms: ${words.join('; ')}`);
        return;
      }
      // Services fail more often here than a resource may: an operator would forget that, too. What recovers by itself
      // is left alone, so that it shows that it does.
      if (elapsedMs - cleanedAt > 3000) {
        await undoAll(this.#chaos);
        await undoOperations(this.#chaos).catch(() => {});
        await this.#chaos.cluster.post('/v1/cleanup', {}).catch(() => {});
        cleanedAt = performance.now() - begun;
      }
      await pause(300);
    }
  }

  async #statuses(): Promise<readonly (StatusReport | undefined)[]> {
    const { cluster } = this.#chaos;
    return await Promise.all(
      cluster.lab.hosts.map(async (host) => {
        try {
          return host.state === 'on' ? await cluster.status(host) : undefined;
        } catch {
          return undefined; // It went off under the question.
        }
      }),
    );
  }

  async #amiss(): Promise<readonly (string | undefined)[]> {
    return (await this.#statuses()).map((status) => whatIsAmiss(status, this.#options));
  }

  /** What holds once all runs again; what is seen a moment too early may become true for a while. */
  async #judgeRest(before: readonly string[] | undefined): Promise<void> {
    const { cluster } = this.#chaos;
    count(this.#checks, 'as-the-cluster-says');
    const endsAt = performance.now() + restMaxMs;
    let wrong = await wrongAtRest(this.#chaos, this.#watch).catch((error) => [String(error)]);
    while (wrong.length > 0 && performance.now() < endsAt) {
      await pause(500);
      wrong = await wrongAtRest(this.#chaos, this.#watch).catch((error) => [String(error)]);
    }
    for (const text of wrong) await this.#violations.add('as-the-cluster-says', text);
    const known = (await this.#statuses()).filter((status) => status !== undefined);
    count(this.#checks, 'facts-agree');
    const differ = disagreement(known);
    if (differ !== undefined) await this.#violations.add('facts-agree', differ);
    count(this.#checks, 'acknowledged-writes');
    for (const host of cluster.running) {
      for (const text of await this.#writer.lackingOn(host)) {
        await this.#violations.add('acknowledged-writes', text);
      }
    }
    const lost = await this.#chaos.services.lostFiles().catch((error) => [String(error)]);
    for (const text of [...this.#writer.broken.splice(0), ...lost]) {
      await this.#violations.add('acknowledged-writes', text);
    }
    if (before !== undefined) await this.#judgeUntouched(before);
  }

  async #judgeUntouched(before: readonly string[]): Promise<void> {
    const { cluster, hearts } = this.#chaos;
    count(this.#checks, 'untouched');
    const after = new Set(this.#identities());
    const touched = before.filter((one) => !after.has(one));
    const [delayMs] = cluster.lab.hosts.flatMap((host) => hearts.delayMs(host) ?? []);
    const how = delayMs === undefined ? '' : ` (the new heart ran after ${delayMs} ms)`;
    if (delayMs !== undefined) this.#say(` ${how}`);
    if (touched.length > 0 && (delayMs ?? 0) > heartLateMs) {
      count(this.#limits, 'heart that the machine let run too late');
    } else if (touched.length > 0) {
      await this.#violations.add('untouched', `gone: ${touched.join(', ')}${how}`);
    }
  }

  /** The group `pile` has its addresses on the second path, so it rightly leaves a host that loses that. */
  #untouchable({ steps: [step] }: Round): readonly string[] {
    const cut =
      step?.kind === 'cut-one-path' ? this.#chaos.cluster.lab.hosts[step.host] : undefined;
    const inPile = sleepers.find(({ resource }) => resource === 'single-3');
    return this.#identities().filter((it) => !it.startsWith(`${inPile?.argument} ${cut?.name} `));
  }

  /** Every program that the cluster keeps, with its process: none may end for a fault that touches nothing. */
  #identities(): readonly string[] {
    return this.#watch.running().map(({ argument, host, pid }) => `${argument} ${host} ${pid}`);
  }

  /** What the programs and the file show of two owners since the last look. */
  async #judgeOwners(): Promise<void> {
    const { freezes, doubles } = this.#watch;
    for (const { what, hosts, isExcused } of doubles.slice(this.#doublesJudged)) {
      const text = `${what} on ${hosts.join(' and ')} at the same time`;
      if (isExcused && this.#isLimited(hosts)) count(this.#limits, 'left on a frozen host');
      else await this.#violations.add('two-owners', text);
    }
    this.#doublesJudged = doubles.length;
    const late = lateWrites(readLedger(ledgerPath(this.#options.directory)));
    for (const { host, after, atMs, lines } of late.slice(this.#ledgerJudged)) {
      const text = `${lines} lines of ${host} after ${after} had begun to write`;
      if (freezes.excuses(host, atMs) && this.#isLimited([host])) {
        count(this.#limits, 'late write of a frozen host');
      } else await this.#violations.add('two-owners', text);
    }
    this.#ledgerJudged = late.length;
    for (const text of this.#chaos.services.takeDoubleMounts()) {
      await this.#violations.add('two-owners', text);
    }
    for (const overlap of this.#overlaps.splice(0)) await this.#judgeOverlap(overlap);
  }

  /** Without a proof that a frozen host is off, or with a device that lies about it, it may go on for a moment. */
  #isLimited(hosts: readonly string[]): boolean {
    return !this.#options.fencing || hosts.some((host) => this.#liedAbout.has(host));
  }

  async #judgeOverlap(overlap: Overlap): Promise<void> {
    if (this.#isWithinLimit(overlap)) {
      count(this.#limits, 'address of a frozen host');
      return;
    }
    const { evidence, hosts, startMs, endMs } = overlap;
    this.#told.add(startMs);
    const text = `two hosts had ${floatingIp} for ${Math.round(endMs - startMs)} ms (${evidence}): ${hosts.join(' and ')}`;
    await this.#violations.add('two-owners', text);
  }

  #isWithinLimit({ hosts, startMs, endMs }: Overlap): boolean {
    const from = startMs + this.#observerBeganMs;
    const until = endMs + this.#observerBeganMs;
    const { freezes } = this.#watch;
    return (
      this.#isLimited(hosts) && hosts.some((host) => freezes.excusesAddress(host, from, until))
    );
  }

  #say(text: string): void {
    const at = ((performance.now() - this.#begun) / 1000).toFixed(1);
    this.#options.say(`${at.padStart(7)}  ${text}`);
  }
}

function count<Key extends string>(counts: Record<Key, number>, key: Key): void {
  counts[key] = (counts[key] ?? 0) + 1;
}
