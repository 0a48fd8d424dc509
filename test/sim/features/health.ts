import { problemsOf } from '../../../src/api/problems.ts';
import type { StatusProblem } from '../../../src/api/status-problem.ts';
import type { Prng } from '../../../src/base/prng.ts';
import { costProtocol } from '../../../src/features/costs/model.ts';
import {
  type Asking,
  type HealthAnswer,
  type HealthCall,
  healthProtocol,
} from '../../../src/features/health/model/protocol.ts';
import { Repeats } from '../../../src/features/health/model/repeats.ts';
import type { ResourceConfig } from '../../../src/model/config.ts';
import type { Happening } from '../../../src/model/event.ts';
import { type HealthConfig, healthChecks } from '../../../src/model/health/health-checks.ts';
import type { Sign } from '../../../src/model/health/health-status.ts';
import type { FailureCause } from '../../../src/model/health/question.ts';
import { instanceId, primitiveOf } from '../../../src/model/ids.ts';
import { familyOf } from '../definitions.ts';
import type { Surroundings } from '../host.ts';
import type { RunningThing } from '../kernel.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import type { Simulation } from '../simulation.ts';
import { flawOf } from '../updates/versions.ts';
import type { World } from '../world.ts';

/** The group `front` has a check in one of this many seeds. */
const SEEDS_APART = 8;

/** A check of this path always passes. It is for the services beside `web`. */
export const STEADY_PATH = '/steady';

export const sampleHealth: HealthConfig = { check: '/', fall: 2, startPeriodMs: 4000 };

export const simulatedFeature: SimulatedFeature = {
  port: (host, surroundings) => new HealthHost(host, surroundings),
  configure: (config, seed) =>
    seed % SEEDS_APART === SEEDS_APART - 1
      ? {
          ...config,
          resources: config.resources.map((it) => (it.id === 'front' ? withHealth(it) : it)),
        }
      : config,
  drill: (simulation, config) =>
    healthChecks(config).length === 0 ? undefined : () => drill(simulation),
};

export function withHealth(
  resource: ResourceConfig,
  more: Partial<HealthConfig> = {},
): ResourceConfig {
  return { ...resource, meta: { ...resource.meta, health: { ...sampleHealth, ...more } } };
}

/** Faults of the server `web` on a host, or of the host as an observer. Only a hang ends with a restart. */
export interface HealthFaults {
  /** It answers with status 500. */
  hasErrors?: boolean;
  /** Only the page of the check does so. */
  failsChecks?: boolean;
  /** A firewall drops its port: for other hosts, or also for its own. */
  drops?: 'others' | 'all';
  /** A firewall admits other hosts only at the floating address. */
  isNodeAddressClosed?: boolean;
  /** The time of each answer; overload makes it vary. */
  answerMs?: (prng: Prng) => number;
  /** It refuses connections for this time after its start. */
  startMs?: number;
  isSaturated?: boolean;
  /** This member behind it is overloaded, also after a restart. */
  busy?: string;
  /** It listens on the floating address alone. */
  isBound?: boolean;
  /** Its own packets are dropped, which the controls find; or its route is wrong; or the controls find nothing. */
  sight?: 'blind' | 'wrong-route' | 'deceived';
}

type Result = Omit<HealthAnswer, 'key' | 'id'>;

const passed = { kind: 'passed', text: 'status 200' } as const;
const hostsOf = new WeakMap<World, HealthHost[]>();
const vip = instanceId('vip');

function holderOfAddress(world: World): number | undefined {
  const hosts = Array.from({ length: world.hosts }, (_, host) => host);
  return hosts.findLast((host) => world.running(host).some((it) => familyOf(it) === vip));
}

/** Asks the server `web` of this host, or of the one with the address `vip`. */
export class HealthHost implements SimulatedPort<HealthCall> {
  readonly protocol: typeof healthProtocol = healthProtocol;
  faults: HealthFaults = {};
  /** Number of the checks so far, by the key of their call. */
  readonly counts: Map<string, number> = new Map();
  readonly #host: PortHost;
  readonly #around: Surroundings;
  readonly #prng: Prng;
  readonly #askings = new Map<string, Asking>();
  readonly #repeats = new Repeats();
  #hanging: RunningThing | undefined;
  #sign: Sign = 'stopped';
  #restartedMs: number | undefined;
  /** When each run of the server was first asked. */
  readonly #firstAskedMs = new WeakMap<object, number>();

  constructor(host: PortHost, around: Surroundings) {
    this.#host = host;
    this.#around = around;
    this.#prng = forkPrng(around.seed, `health ${host.index}`);
    const hosts = hostsOf.get(around.world) ?? [];
    hosts[host.index] = this;
    hostsOf.set(around.world, hosts);
  }

  /** Until its restart. `sign`: what the kernel shows of it. */
  hang(member = 'web', sign: Sign = 'stopped'): void {
    [this.#hanging, this.#sign] = [this.#server(member), sign];
  }

  resume(): void {
    this.#hanging = undefined;
  }

  /** As `systemctl restart`: the server needs its `startMs` again. */
  restart(): void {
    this.#restartedMs = this.#around.queue.now;
    this.#firstAskedMs.set(this.#server() ?? {}, this.#restartedMs);
  }

  /** Whether a client outside gets a good answer from the server of this host. */
  get serves(): boolean {
    return this.#failure(true) === undefined;
  }

  perform({ key, asking }: HealthCall): void {
    this.#repeats.follow({ key, asking });
    if (asking === undefined) return void this.#askings.delete(key);
    this.#askings.set(key, asking);
    const { agent, index } = this.#host;
    const after = (ms: number, action: () => void): void =>
      this.#around.world.onHost(index, ms, () => {
        if (this.#askings.get(key) === asking && this.#host.agent === agent) action();
      });
    const ask = (): void => {
      const { lateAfterMs, ...result } = this.#ask(asking);
      const { repeat, id } = asking;
      const isQuiet =
        repeat !== undefined && result.finding.kind === 'passed' && result.agoMs <= repeat.withinMs;
      const { now } = this.#around.queue;
      this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
      if (isQuiet) after(this.#repeats.next(key, now + result.agoMs) - now, ask);
      else after(result.agoMs, () => this.#report(key, asking, result));
      if (lateAfterMs === undefined) return;
      const late = { id, finding: passed, agoMs: lateAfterMs, key, isLate: true };
      this.#around.world.onHost(index, lateAfterMs, () => {
        if (this.#host.agent === agent) agent?.deliver(healthProtocol.answer(late));
      });
    };
    after(asking.delayMs, ask);
  }

  #report(key: string, { id, instance, members = [] }: Asking, result: Result): void {
    const { agent } = this.#host;
    const isPassed = result.finding.kind === 'passed';
    if (instance && isPassed) this.#restartedMs = undefined;
    const restartedAgoMs =
      instance && this.#restartedMs && this.#around.queue.now - this.#restartedMs;
    const isAfterGap = this.#repeats.takeGap(key);
    const signs = isPassed
      ? undefined
      : Object.fromEntries(members.map((it) => [it, this.#signOf(it)]));
    agent?.deliver(
      healthProtocol.answer({ key, id, ...result, signs, restartedAgoMs, isAfterGap }),
    );
    if (instance === undefined || result.finding.kind === 'unasked') return;
    const sign = {
      resource: primitiveOf(instance),
      isOverloaded: this.faults.isSaturated === true,
    };
    agent?.deliver(costProtocol.answer({ ...sign, kind: isPassed ? 'answers' : 'silent' }));
  }

  #signOf(member: string): Sign | undefined {
    const thing = this.#server(member);
    if (thing === undefined) return undefined;
    if (thing === this.#hanging) return this.#sign;
    return member === this.faults.busy ? 'busy' : 'idle';
  }

  #ask({ question, peer, lateMs = 0 }: Asking): Result & { readonly lateAfterMs?: number } {
    const { timeoutMs } = question;
    if ('path' in question && question.path === STEADY_PATH) return { finding: passed, agoMs: 2 };
    const { world, network } = this.#around;
    const { index } = this.#host;
    const { sight, isSaturated } = this.faults;
    const failed = (cause: FailureCause): Result => ({
      finding: { kind: 'failed', cause, text: cause },
      agoMs: cause.startsWith('no-') ? timeoutMs : between(this.#prng, 1, 5),
      isSaturated: isSaturated === true && cause === 'no-answer',
    });
    const address = 'to' in question && 'host' in question.to ? question.to.host : undefined;
    const named = this.#host.agent?.state
      ?.members()
      .find(({ addresses }) => addresses.some(({ host }) => host === address));
    const far = named
      ? hostsOf.get(world)?.findIndex((it) => it.#host.id === named.node)
      : holderOfAddress(world);
    const at = peer === undefined ? index : far;
    const target = hostsOf.get(world)?.[at ?? -1];
    if (sight === 'blind')
      return { finding: { kind: 'unasked', cause: 'no-route', text: 'blind' }, agoMs: timeoutMs };
    if (sight === 'deceived') return failed('no-connection');
    const isCut =
      at === undefined ||
      (at !== index && !(network.reaches(index, at) && network.reaches(at, index)));
    if (target === undefined || isCut || (sight === 'wrong-route' && at !== index)) {
      return { ...failed('no-connection'), isVague: true };
    }
    if (named && target.faults.isNodeAddressClosed) return failed('no-connection');
    const isFloating = address !== '127.0.0.1' && named === undefined;
    const cause = !isFloating && target.faults.isBound ? 'refused' : target.#failure(at !== index);
    if (cause !== undefined) return failed(cause);
    if (target.faults.failsChecks) return failed('status');
    const agoMs = target.faults.answerMs?.(this.#prng) ?? between(this.#prng, 1, 5);
    if (agoMs <= timeoutMs) return { finding: passed, agoMs };
    return { ...failed('no-answer'), ...(agoMs <= timeoutMs + lateMs && { lateAfterMs: agoMs }) };
  }

  #failure(isOutside: boolean): FailureCause | undefined {
    const { drops, hasErrors, startMs = 0 } = this.faults;
    if (drops === 'all' || (drops === 'others' && isOutside)) return 'no-connection';
    const server = this.#server();
    if (server === undefined) return 'refused';
    const { now } = this.#around.queue;
    const firstMs = this.#firstAskedMs.get(server) ?? now;
    this.#firstAskedMs.set(server, firstMs);
    if (now < firstMs + startMs) return 'refused';
    const hangs = this.#hanging && this.#server(familyOf(this.#hanging.instance)) === this.#hanging;
    if (hangs || this.faults.busy !== undefined || server.isPaused) return 'no-answer';
    return hasErrors || flawOf(server.version) === 'mute' ? 'status' : undefined;
  }

  /** The same object until the server is restarted. */
  #server(member = 'web'): RunningThing | undefined {
    const { things } = this.#around.world.kernel(this.#host.index);
    return [...things.values()].find(({ instance }) => familyOf(instance) === member);
  }
}

/** What clients and people see of the group `front`, from now on. */
export class FrontWatch {
  readonly #simulation: Simulation;
  readonly #after: number;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#after = this.#state()?.lastEvent ?? 0;
  }

  get hosts(): readonly HealthHost[] {
    return this.#simulation.hosts.map((host) => host.ports.of(HealthHost));
  }

  get holder(): HealthHost | undefined {
    return this.hosts[this.#simulation.world.activeOn(vip)[0] ?? -1];
  }

  get events(): readonly Happening[] {
    return (this.#state()?.eventsAfter(this.#after, Number.POSITIVE_INFINITY) ?? []).map(
      ({ what }) => what,
    );
  }

  /** The nodes on which a resource was started. */
  starts(resource: string): readonly string[] {
    return this.events.flatMap((what) =>
      what.kind === 'done' && what.action === 'start' && primitiveOf(what.instance) === resource
        ? [what.node]
        : [],
    );
  }

  /** The problems about the checks, as the first node that answers shows them. */
  problems(): readonly StatusProblem[] {
    let found: readonly StatusProblem[] | undefined;
    for (const host of this.#simulation.hosts.keys()) {
      this.#simulation.request(host, { kind: 'status' }, (answer) => {
        if (answer.kind === 'status') found ??= problemsOf(answer.status);
      });
    }
    return (found ?? []).filter(({ code }) =>
      /-unanswered$|^service-braked$|^standby-closed$|^check-doubtful$/.test(code),
    );
  }

  /** Returns whether clients get answers within the time. */
  untilServed(withinMs: number): boolean {
    return this.#simulation.waitFor(withinMs, () => this.holder?.serves === true, 5);
  }

  /** The newest state of a node. */
  #state() {
    const states = this.#simulation.hosts.flatMap((host) => host.agent?.state ?? []);
    return states.toSorted((a, b) => b.index - a.index)[0];
  }
}

/** Two checks, the log, and the slowest operations of simulated agents. */
const REPAIR_MS = 5000;
/** Long enough for several restarts and moves, each with its `start-period`. */
const CONTROL_MS = 30_000;

/** In a healthy cluster: a broken observer, a hang, and a fault behind all nodes. Returns whether everything was right. */
function drill(simulation: Simulation): boolean {
  const fail = (rule: string, text: string): boolean => {
    if (simulation.failure === undefined) simulation.fail('liveness', rule, text);
    return false;
  };
  const cleanUp = (): FrontWatch => {
    const request = {
      kind: 'cleanup',
      resource: undefined,
      node: undefined,
      by: 'drill',
      dryRun: false,
    } as const;
    simulation.request(0, request, () => {});
    simulation.runFor(REPAIR_MS);
    return new FrontWatch(simulation);
  };
  let front = cleanUp();
  // The faults of the run may have left it stopped.
  if (front.holder?.serves !== true) return true;
  for (const host of front.hosts) host.faults = host === front.holder ? {} : { sight: 'blind' };
  simulation.runFor(REPAIR_MS);
  if (front.starts('web').length + front.starts('vip').length > 0) {
    return fail('blind-observer-decides', 'front was restarted or moved although it answers');
  }
  for (const host of front.hosts) host.faults = {};
  front.holder?.hang();
  if (!front.untilServed(REPAIR_MS)) return fail('hang-unrepaired', 'front still hangs');
  simulation.runFor(REPAIR_MS);
  front = cleanUp();
  for (const host of front.hosts) host.faults = { hasErrors: true };
  simulation.runFor(CONTROL_MS);
  const restarts = Math.max(
    0,
    ...Map.groupBy(front.starts('web'), (node) => node)
      .values()
      .map((list) => list.length),
  );
  if (front.starts('vip').length > 1 || restarts > 1) {
    return fail(
      'service-chased',
      `moved to ${front.starts('vip')}, started on ${front.starts('web')}`,
    );
  }
  if (!front.problems().some(({ severity }) => severity === 'critical')) {
    return fail('silent-and-green', 'no critical problem while front does not answer');
  }
  for (const host of front.hosts) host.faults = {};
  return (
    front.untilServed(REPAIR_MS) ||
    fail('left-stopped', 'front does not run after the repair of its database')
  );
}
