import { type InstanceId, isExclusive } from '../../src/model/ids.ts';

/** Two hosts on which one exclusive instance was active at the same true time. */
export interface DoubleOwner {
  readonly atMs: number;
  readonly instance: InstanceId;
  /** The name of the same service on the first host, if it is another one. */
  readonly twin?: InstanceId;
  readonly hosts: readonly [number, number];
  /**
   * `limit`: a known limit, outside the proof: the host of the older owner was frozen, so that no process
   * could stop the instance, and no fence device was used; or one was, and lied.
   */
  readonly kind: 'violation' | 'limit';
}

/** Sees from outside, in true time, what is active where. */
export interface WorldView {
  /** Whether an observer would find the instance active on that host now. */
  isActive(host: number, instance: InstanceId): boolean;
  /** The name under which `other` runs the service that `host` runs as this instance, if that is another name. */
  twinOn(other: number, host: number, instance: InstanceId): InstanceId | undefined;
  /** Whether a double owner on that host is outside what is promised. */
  isExcused(host: number, instance: InstanceId): boolean;
  /** Whether others may run the instance while that host still does. */
  mayOverlap(host: number, instance: InstanceId): boolean;
}

/** P1, judged by the world and not by what nodes believe: no exclusive instance is active on two hosts. */
export class OwnershipJudge {
  readonly #view: WorldView;
  readonly #hosts: number;
  readonly doubles: DoubleOwner[] = [];
  /** For each paused instance and its host: another host that has run it since. */
  readonly #paused = new Map<string, number | undefined>();

  constructor(view: WorldView, hosts: number) {
    this.#view = view;
    this.#hosts = hosts;
  }

  /** Called whenever an instance becomes active on a host, or its host serves again. */
  activated(host: number, instance: InstanceId, nowMs: number): void {
    if (!isExclusive(instance)) return;
    for (let other = 0; other < this.#hosts; other += 1) {
      if (other === host) continue;
      if (this.#paused.has(`${instance} ${other}`) && !this.#view.isExcused(host, instance))
        this.#paused.set(`${instance} ${other}`, host);
      const twin = this.#view.twinOn(other, host, instance) ?? instance;
      if (!this.#view.isActive(other, twin)) continue;
      if ([host, other].some((owner) => this.#view.mayOverlap(owner, instance))) continue;
      const limit = this.#view.isExcused(other, twin) || this.#view.isExcused(host, instance);
      this.doubles.push({
        atMs: nowMs,
        instance,
        ...(twin !== instance && { twin }),
        hosts: [other, host],
        kind: limit ? 'limit' : 'violation',
      });
    }
  }

  paused(host: number, instance: InstanceId): void {
    this.#paused.set(`${instance} ${host}`, undefined);
  }

  /** A frozen process must not continue once it has had a successor, even if that has ended. */
  thawed(host: number, instance: InstanceId, atMs: number): void {
    const other = this.#paused.get(`${instance} ${host}`);
    this.#paused.delete(`${instance} ${host}`);
    this.activated(host, instance, atMs);
    if (other === undefined || [host, other].some((it) => this.#view.mayOverlap(it, instance)))
      return;
    const kind = this.#view.isExcused(other, instance) ? 'limit' : 'violation';
    this.doubles.push({ atMs, instance, hosts: [other, host], kind });
  }

  get violation(): DoubleOwner | undefined {
    return this.doubles.find((double) => double.kind === 'violation');
  }
}
