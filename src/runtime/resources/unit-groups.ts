import { join } from 'node:path';
import {
  findUnifiedMount,
  isPopulated,
  killGroup,
  processesBelow,
  writeControl,
} from '../gate/control-group.ts';
import { describeProcess } from '../gate/proc.ts';
import { pause } from './command.ts';
import type { UnitState } from './systemd-bus.ts';

type Place = Pick<UnitState, 'id' | 'controlGroup' | 'slice'>;

const leftoverMs = 2_000;
const pollMs = 20;

export class UnitGroups {
  /** Where the second version of control groups is mounted. */
  readonly #mount: string | undefined;
  /** The control groups in which something ran when systemd was asked last, by unit. */
  readonly #known = new Map<string, string>();

  constructor(mount: string | undefined = findUnifiedMount()) {
    this.#mount = mount;
  }

  /** The directory of a unit's control group, also before it runs. It has the unit's real name, not that of an alias. */
  of({ id, controlGroup, slice }: Place): string | undefined {
    if (this.#mount === undefined) return undefined;
    return join(this.#mount, controlGroup === '' ? join(slicePath(slice), id) : controlGroup);
  }

  processes(place: Place): readonly string[] {
    const group = this.of(place);
    return group === undefined ? [] : processesBelow(group).map(describeProcess);
  }

  /**
   * Kills the remaining processes of a unit, and thaws it if the heart had frozen it.
   * @returns a description of processes that cannot be killed
   */
  async end(place: Place): Promise<string | undefined> {
    const group = this.of(place);
    return group === undefined ? undefined : await endGroup(group);
  }

  /** Remembers where an active unit runs. It may be active without any process: then nothing is remembered. */
  note(unit: string, place: Place): void {
    const group = this.of(place);
    if (group !== undefined && isPopulated(group)) this.#known.set(unit, group);
    else this.#known.delete(unit);
  }

  /** Whether anything is left where the unit was seen running; undefined where it was not. */
  runs(unit: string): boolean | undefined {
    const group = this.#known.get(unit);
    return group === undefined ? undefined : isPopulated(group);
  }

  /** The processes of a unit that was seen running. */
  pids(unit: string): readonly number[] {
    const group = this.#known.get(unit);
    return group === undefined ? [] : processesBelow(group);
  }

  /** `end` for a unit that was seen running, without any word of systemd. */
  async endKnown(unit: string): Promise<string | undefined> {
    const group = this.#known.get(unit);
    return group === undefined ? undefined : await endGroup(group);
  }
}

async function endGroup(group: string): Promise<string | undefined> {
  const until = performance.now() + leftoverMs;
  // Most processes end within a millisecond of their signal.
  for (let waitMs = 1; isPopulated(group); waitMs = Math.min(2 * waitMs, pollMs)) {
    if (performance.now() > until) {
      return `cannot be killed: ${processesBelow(group).map(describeProcess).join(', ')}`;
    }
    killGroup(group);
    await pause(waitMs);
  }
  writeControl(group, 'cgroup.freeze', '0');
  return undefined;
}

/** The control group of a slice: `a-b.slice` lies in `a.slice` (systemd.slice(5)). */
export function slicePath(slice: string): string {
  if (slice === '' || slice === '-.slice') return '/';
  const parts = slice.replace(/\.slice$/, '').split('-');
  return `/${parts.map((_, i) => `${parts.slice(0, i + 1).join('-')}.slice`).join('/')}`;
}
