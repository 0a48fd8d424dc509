import { readText } from './proc.ts';

/** About five seconds of renewals: with hundreds of addresses a process is not replaced more often. */
const usesPerLook = 40;
const growthMaxKb = 1024;

/** Notices that a helper process leaks memory. */
export class LeakWatch {
  #uses = 0;
  /** At the first look, when it had all the memory that its work needs. */
  #usualKb: number | undefined;

  /** To be called after each use of the process. Most calls do not look, and return false. */
  hasGrown(pid: number | undefined): boolean {
    this.#uses += 1;
    if (this.#uses % usesPerLook !== 0 || pid === undefined) return false;
    const kb = /^RssAnon:\s+(\d+)/m.exec(readText(`/proc/${pid}/status`) ?? '')?.[1];
    if (kb === undefined) return false;
    this.#usualKb ??= Number(kb);
    return Number(kb) - this.#usualKb > growthMaxKb;
  }
}
