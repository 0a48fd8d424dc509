import type { StatusReport } from '../../src/api/requests.ts';
import type { Prng } from '../../src/base/prng.ts';
import { instanceId, type NodeId } from '../../src/model/ids.ts';
import type { CalmChecker } from './checkers/calm-checker.ts';
import type { Undo } from './faults.ts';
import { grayFaults, mildFaults, onAll, RECOVERY_MS } from './gray-faults.ts';
import type { Host } from './host.ts';
import { between, forkPrng } from './random-streams.ts';
import type { Simulation } from './simulation.ts';

const db = instanceId('db');
/** Longer than a node needs to notice a fault and the cluster to end a lease, together. */
const LASTS_MS = 13_000;
/** By then the cluster avoids a node. */
const MARK_MS = 6000;
/** A node that was behind again and again keeps its mark for minutes. */
const STEADY_MAX_MS = 200_000;

type FaultName = keyof typeof grayFaults;
const faultNames = Object.keys(grayFaults) as FaultName[];
/** With these the agent continues to run, so the resources are monitored. */
const quietNames: readonly FaultName[] = ['disk hangs', 'port blocked', 'large packets lost'];

export interface GrayLimits {
  /** For a takeover after a power-off in this cluster, in ms. Undefined: the limit on fencings may hold it back. */
  readonly takeoverMs: number | undefined;
  /** The time by which a watchdog delays each takeover. */
  readonly waitMs: number;
}

/** One gray fault in a healthy cluster. What works stays, and what dies runs again while the fault lasts. */
export class GrayDrill {
  readonly #simulation: Simulation;
  readonly #calm: Pick<CalmChecker, 'arm'>;
  readonly #limits: GrayLimits;
  readonly #prng: Prng;

  constructor(simulation: Simulation, calm: Pick<CalmChecker, 'arm'>, limits: GrayLimits) {
    this.#simulation = simulation;
    this.#calm = calm;
    this.#limits = limits;
    this.#prng = forkPrng(simulation.seed, 'gray drill');
  }

  /** Returns whether that held. */
  run(): boolean {
    const simulation = this.#simulation;
    simulation.request(
      0,
      { kind: 'cleanup', resource: undefined, node: undefined, by: 'drill' },
      () => {},
    );
    const isSteady = (): boolean => {
      const status = this.#status();
      return status?.settled === true && status.facts.members.every(({ behind }) => !behind);
    };
    if (!simulation.runFor(2000)) return false;
    if (!simulation.waitFor(STEADY_MAX_MS, isSteady, 500)) {
      simulation.fail('liveness', 'gray', 'a node that works is still marked as behind');
    }
    const [index] = simulation.world.activeOn(db);
    if (simulation.failure === undefined && index !== undefined)
      this.#drill(simulation.host(index));
    return simulation.failure === undefined;
  }

  #drill(owner: Host): void {
    const simulation = this.#simulation;
    const prng = this.#prng;
    const { voters = [] } = this.#status()?.raft ?? {};
    const { takeoverMs } = this.#limits;
    const name = prng.pick(faultNames);
    const draw = prng.fraction();
    if (takeoverMs !== undefined && this.#hasHeirs(owner) && draw < 0.5) {
      if (voters.length >= 5 && draw < 0.15) this.#failOver(name, owner, takeoverMs);
      else this.#kill(name, owner);
    } else if (draw < 0.7) {
      this.#expectCalm(`${name} on all nodes`, () => onAll(simulation, grayFaults[name]));
    } else if (draw < 0.9) {
      const quiet = prng.pick(quietNames);
      this.#expectCalm(`${quiet} on ${owner.id}`, () => grayFaults[quiet](simulation, owner));
    } else {
      const slow = mildFaults['disk takes seconds'];
      const isEverywhere = prng.chance(0.5);
      this.#expectCalm('slow disks', () =>
        isEverywhere ? onAll(simulation, slow) : slow(simulation, owner),
      );
    }
  }

  /** Whether the other nodes have a quorum, or a fence device, and may run resources. A storm may have changed their roles. */
  #hasHeirs(owner: Host): boolean {
    const status = this.#status();
    if (status === undefined) return false;
    const { raft, nodes, twoNode } = status;
    const votes = raft.voters.filter((voter) => voter !== owner.id).length;
    const others = this.#simulation.names.filter((node) => node !== owner.id);
    const mayRun = (node: NodeId): boolean => nodes[node]?.standby !== true;
    const isNode = (node: NodeId): boolean => nodes[node]?.role !== 'witness';
    const mayDecide = 2 * votes > raft.voters.length || twoNode?.why.kind === 'pledged';
    return mayDecide && others.every(mayRun) && others.some(isNode);
  }

  #kill(name: FaultName, owner: Host): void {
    const simulation = this.#simulation;
    simulation.note(`${name} on ${owner.id}, and db dies`);
    const repair = grayFaults[name](simulation, owner);
    simulation.runFor(between(this.#prng, 0, MARK_MS));
    simulation.world.kill(owner.index, db, true);
    this.#expectRunning(RECOVERY_MS + this.#limits.waitMs, `it died on ${owner.id} (${name})`);
    repair();
  }

  #failOver(name: FaultName, owner: Host, limitMs: number): void {
    const simulation = this.#simulation;
    const gray = this.#prng.pick(simulation.hosts.filter((host) => host !== owner));
    simulation.note(`${name} on ${gray.id}, and ${owner.id} loses its power`);
    const repair = grayFaults[name](simulation, gray);
    simulation.runFor(LASTS_MS);
    const longerMs = this.#longerGrantMs(owner, gray);
    owner.powerOff();
    this.#expectRunning(limitMs + longerMs, `${owner.id} failed beside ${gray.id} (${name})`);
    repair();
    owner.powerOn();
  }

  /**
   * After a gap in the heartbeats of a node, a voter grants it a longer lease for about a minute. With two voters missing, the
   * loss may have to wait for such a voter. Returns by how much the quickest majority exceeds `detect.min`.
   */
  #longerGrantMs(owner: Host, gray: Host): number {
    const working = this.#simulation.hosts.filter((host) => host !== owner && host !== gray);
    const statuses = working.flatMap((host) => this.#status(host) ?? []);
    const [first] = statuses;
    if (first === undefined) return 0;
    const { voters } = first.raft;
    const grants = statuses
      .filter(({ self }) => voters.includes(self))
      .map(({ peers }) => peers.find(({ node }) => node === owner.id)?.grantMs ?? 0)
      .toSorted((a, b) => a - b);
    const neededMs = grants[Math.floor(voters.length / 2)] ?? 0;
    return Math.max(0, neededMs - first.options.detectMinMs);
  }

  #expectRunning(limitMs: number, cause: string): void {
    const simulation = this.#simulation;
    if (simulation.waitFor(limitMs, () => simulation.world.activeOn(db).length > 0)) return;
    simulation.fail('liveness', 'gray', `db does not run ${limitMs} ms after ${cause}`);
  }

  #expectCalm(text: string, strike: () => Undo): void {
    const simulation = this.#simulation;
    simulation.note(text);
    this.#calm.arm(true);
    const repair = strike();
    simulation.runFor(LASTS_MS);
    repair();
    simulation.runFor(MARK_MS);
    this.#calm.arm(false);
  }

  #status(host: Host = this.#simulation.host(0)): StatusReport | undefined {
    const answer = host.agent?.peek({ kind: 'status' });
    return answer?.kind === 'status' ? answer.status : undefined;
  }
}
