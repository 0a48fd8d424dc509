import { isWorking, listIn, type Properties } from './unit.ts';

type Course =
  | { readonly kind: 'working'; readonly reloadJob: number }
  | { readonly kind: 'stopped'; readonly job: number }
  | { readonly kind: 'failed' };

/**
 * Distinguishes the stop of a unit from its crash. No property does that afterwards, because a server can also exit with 0 by itself. But
 * systemd signals each change of state before it removes the job that has caused it (dbus-job.c), and a crash has no job.
 */
export class JobStops {
  /** By the object path of the unit. */
  readonly #courses = new Map<string, Course>();

  /** Call it for each signal about a unit, in their order. */
  changed(path: string, signalled: Properties): void {
    const activeState = String(signalled.ActiveState);
    const job = Number(listIn(signalled.Job)[0] ?? 0);
    const before = this.#courses.get(path) ?? { kind: 'working', reloadJob: 0 };
    if (isWorking({ activeState })) {
      this.#courses.set(path, { kind: 'working', reloadJob: activeState === 'active' ? 0 : job });
    } else if (activeState === 'activating') {
      this.#courses.set(path, { kind: 'failed' }); // A start that succeeds replaces this.
    } else if (before.kind === 'working') {
      const isStop = job !== 0 && job !== before.reloadJob;
      this.#courses.set(path, isStop ? { kind: 'stopped', job } : { kind: 'failed' });
    }
  }

  /** A restart begins like a stop, and may fail before the unit is `activating`. */
  jobFailed(job: number): void {
    for (const [path, course] of this.#courses)
      if (course.kind === 'stopped' && course.job === job)
        this.#courses.set(path, { kind: 'failed' });
  }

  /** @param job the type of the unit's present job */
  wasStopped(path: string, job: string | undefined): boolean {
    const kind = this.#courses.get(path)?.kind;
    return job === undefined ? kind === 'stopped' : job === 'stop' && kind !== 'failed';
  }

  forget(path: string): void {
    this.#courses.delete(path);
  }
}
