import { isSameData } from '../base/same-data.ts';
import type { AgentToHeart, GuardEntry, HeartToAgent } from '../core/membership/heart-protocol.ts';
import { type InstanceId, instanceId } from '../model/ids.ts';
import type { SystemdUnits, UnitGuard } from '../runtime/systemd/systemd-units.ts';

type Guard = AgentToHeart & { readonly kind: 'guard' };

/** The prefix with which the node's machine names a systemd unit among control groups. */
const unitPrefix = 'unit:';
/** … and what runs of an instance outside the gate. */
const cellsPrefix = 'cells:';

export interface GuardUnitsOptions {
  readonly units: () => Pick<SystemdUnits, 'reachOf' | 'endWithLease'>;
  /** The control group of an instance outside the gate; undefined without control groups. */
  readonly cells: (instance: InstanceId) => string | undefined;
  readonly isDisarmed: () => boolean;
  readonly send: (guard: Guard) => void;
}

/**
 * Stop plans on their way to the heart. The machine names units, and the heart needs their directories. A plan is sent again
 * whenever the table of units changes those, so no plan waits for systemd.
 */
export class GuardUnits implements UnitGuard {
  readonly #options: GuardUnitsOptions;
  #plan: Guard | undefined;
  #sent: Guard | undefined;
  /** The heart answers each plan once, and in order. */
  readonly #unanswered: PromiseWithResolvers<void>[] = [];
  #resend: NodeJS.Immediate | undefined;
  #isPaused = false;
  /** The units whose stop was reported since the gate was last open. */
  readonly #ended = new Set<string>();

  constructor(options: GuardUnitsOptions) {
    this.#options = options;
  }

  send(plan: Guard): void {
    this.#plan = plan;
    this.#sent = undefined;
    this.#flush();
    if (this.#isPaused) this.#endUnits();
  }

  changed(): void {
    this.#resend ??= setImmediate(() => this.#flush());
  }

  async settled(): Promise<void> {
    if (this.#resend !== undefined) this.#flush();
    await this.#unanswered.at(-1)?.promise;
  }

  /** Call it before the machine gets the message. */
  fromHeart(message: HeartToAgent): void {
    if (message.kind === 'guarded') this.#unanswered.shift()?.resolve();
    if (message.kind !== 'gate') return;
    this.#isPaused = message.pause === 'begins';
    if (message.open) this.#ended.clear();
    else this.#endUnits();
  }

  #endUnits(): void {
    if (this.#options.isDisarmed()) return;
    for (const [at, entry] of this.#plan?.entries.entries() ?? []) {
      const unit = unitIn(entry);
      const isInReach = this.#sent?.entries[at]?.commandPermits !== undefined;
      const isSpared = entry.keeps === true || (this.#isPaused && entry.stops !== true);
      if (unit === undefined || !isInReach || isSpared || this.#ended.has(unit)) continue;
      this.#ended.add(unit);
      this.#options.units().endWithLease(unit);
    }
  }

  #flush(): void {
    clearImmediate(this.#resend);
    this.#resend = undefined;
    if (this.#plan === undefined) return;
    const guard = { ...this.#plan, entries: this.#plan.entries.map((it) => this.#resolved(it)) };
    if (isSameData(guard, this.#sent)) return;
    this.#sent = guard;
    this.#unanswered.push(Promise.withResolvers());
    this.#options.send(guard);
  }

  #resolved(entry: GuardEntry): GuardEntry {
    const unit = unitIn(entry);
    if (unit !== undefined) return { ...entry, ...this.#options.units().reachOf(unit) };
    const controlGroups = entry.controlGroups.flatMap((item) => {
      if (!item.startsWith(cellsPrefix)) return [item];
      return this.#options.cells(instanceId(item.slice(cellsPrefix.length))) ?? [];
    });
    return { ...entry, controlGroups };
  }
}

function unitIn({ controlGroups }: GuardEntry): string | undefined {
  return controlGroups.find((item) => item.startsWith(unitPrefix))?.slice(unitPrefix.length);
}
