import { join } from 'node:path';
import type { AgentToHeart, GuardEntry } from '../core/membership/heart-protocol.ts';
import { unitName } from '../model/agents/unit-name.ts';
import { type InstanceId, instanceId } from '../model/ids.ts';
import { findUnifiedMount } from '../runtime/gate/control-group.ts';
import { journal } from '../runtime/journal.ts';

type Guard = AgentToHeart & { readonly kind: 'guard' };

/** The prefix with which the node's machine names a systemd unit among control groups. */
const unitPrefix = 'unit:';
/** … and what runs of an instance outside the gate. */
const cellsPrefix = 'cells:';
/** No gate opens before its guard plan is there, so a systemd that does not answer is not waited for. */
const patienceMs = 2000;

export interface GuardUnitsOptions {
  /** The control groups of a unit, as directories. */
  readonly controlGroups: (unit: string) => Promise<readonly string[]>;
  /** The control group of an instance outside the gate; undefined without control groups. */
  readonly cells: (instance: InstanceId) => string | undefined;
  readonly send: (guard: Guard) => void;
  readonly patienceMs?: number;
}

/** Guard plans on their way to the heart: it kills directories, and only systemd knows those of its units. */
export class GuardUnits {
  readonly #options: GuardUnitsOptions;
  #last: Promise<void> | undefined;

  constructor(options: GuardUnitsOptions) {
    this.#options = options;
  }

  /** Plans are sent in the order in which they came. */
  send(given: Guard): void {
    const guard = { ...given, entries: given.entries.map((entry) => this.#withCells(entry)) };
    const names = guard.entries.flatMap(({ controlGroups }) => controlGroups.filter(isUnit));
    if (this.#last === undefined && names.length === 0) {
      this.#options.send(guard);
      return;
    }
    const before = this.#last;
    const sent = this.#resolve(guard).then(async (resolved) => {
      await before;
      this.#options.send(resolved);
      if (this.#last === sent) this.#last = undefined;
    });
    this.#last = sent;
  }

  #withCells(entry: GuardEntry): GuardEntry {
    const controlGroups = entry.controlGroups.flatMap((item) => {
      if (!item.startsWith(cellsPrefix)) return [item];
      return this.#options.cells(instanceId(item.slice(cellsPrefix.length))) ?? [];
    });
    return { ...entry, controlGroups };
  }

  async #resolve(guard: Guard): Promise<Guard> {
    const entries = guard.entries.map(async (entry) => {
      const groups = await Promise.all(entry.controlGroups.map((item) => this.#groups(item)));
      return { ...entry, controlGroups: groups.flat() };
    });
    return { ...guard, entries: await Promise.all(entries) };
  }

  async #groups(item: string): Promise<readonly string[]> {
    if (!isUnit(item)) return [item];
    const unit = item.slice(unitPrefix.length);
    try {
      return await inTime(
        this.#options.controlGroups(unit),
        this.#options.patienceMs ?? patienceMs,
      );
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      journal('warning', `agent: systemd does not report the control group of ${unit}: ${words}`);
      // The default control group of a unit.
      const mount = findUnifiedMount();
      return mount === undefined ? [] : [join(mount, 'system.slice', unitName(unit))];
    }
  }
}

function isUnit(item: string): boolean {
  return item.startsWith(unitPrefix);
}

async function inTime<T>(answer: Promise<T>, timeoutMs: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error('no answer in time')), timeoutMs);
  });
  return await Promise.race([answer, late]).finally(() => clearTimeout(timer));
}
