import type { InstanceId } from '../../model/ids.ts';
import type { GateAction } from './gate.ts';
import type { HeartEffect } from './heart-machine.ts';
import type { AgentToHeart, GuardEntry } from './heart-protocol.ts';

type Targets = Pick<
  HeartEffect & { kind: 'put-down' },
  'controlGroups' | 'spared' | 'pause' | 'permits'
>;

/** What the heart must stop or freeze with each gate, in addition to the gate's own control group. */
export class StopPlan {
  #entries: readonly GuardEntry[];
  /**
   * Entries of earlier agent processes in this incarnation: a restarted agent whose log lags behind may not yet know
   * everything that runs. Also those that are being stopped. They are dropped when the agent has caught up, or when
   * everything has stopped.
   */
  #inherited: readonly GuardEntry[] = [];
  /** The connection that sent the present plan. */
  #sentBy = 0;

  constructor(entries: readonly GuardEntry[]) {
    this.#entries = entries;
  }

  get all(): readonly GuardEntry[] {
    if (this.#inherited.length === 0) return this.#entries;
    const known = new Set(this.#entries.map(({ instance }) => instance));
    return [...this.#entries, ...this.#inherited.filter(({ instance }) => !known.has(instance))];
  }

  /** `isHeld`: whether the gate of an entry is being shut or is paused. Undefined: no former entry is kept. */
  replace(
    { entries, index }: AgentToHeart & { readonly kind: 'guard' },
    connection: number,
    isHeld: ((entry: GuardEntry) => boolean) | undefined,
  ): void {
    // A stop that has begun is finished, also if the log has forgotten the instance. Only a demotion may end it.
    const isEnding = (entry: GuardEntry): boolean => isHeld?.(entry) === true && !entry.demotes;
    const earlier = new Map(this.all.map((entry) => [entry.instance, entry]));
    const taken = this.#entries.filter((entry) => this.#sentBy !== connection || isEnding(entry));
    const names = new Set(taken.map(({ instance }) => instance));
    const others = this.#inherited.filter(({ instance }) => !names.has(instance));
    const isNeeded = (entry: GuardEntry): boolean =>
      isEnding(entry) || (index ?? -1) < (entry.knownFrom ?? Number.POSITIVE_INFINITY);
    this.#inherited = isHeld === undefined ? [] : [...taken, ...others].filter(isNeeded);
    this.#sentBy = connection;
    // An agent that lags behind may name an earlier run of the same instance.
    const newer = new Map(this.#inherited.map((entry) => [entry.instance, entry.knownFrom]));
    this.#entries = entries.map((given) => {
      const keepsEarlier = given.isIncomplete === true || isEnding(given);
      const entry = keepsEarlier ? withEarlier(given, earlier.get(given.instance)) : given;
      const before = newer.has(entry.instance) ? newer.get(entry.instance) : index;
      if (index === undefined || before === undefined) return entry;
      return { ...entry, knownFrom: Math.max(index, before) };
    });
  }

  /** Nothing is left in a gate, except these instances. */
  emptied(keeps: boolean, except: readonly InstanceId[] = []): void {
    this.#inherited = this.#inherited.filter(
      (entry) => (entry.keeps ?? false) !== keeps || except.includes(entry.instance),
    );
  }
}

/** Whatever the heart has frozen or signalled stays in the plan until it is thawed or has ended. */
function withEarlier(entry: GuardEntry, earlier: GuardEntry | undefined): GuardEntry {
  if (earlier === undefined) return entry;
  const commandPermits = [...new Set(permitsOf([earlier, entry]))];
  return {
    ...entry,
    controlGroups: [...new Set(groupsOf([earlier, entry]))],
    ...(commandPermits.length > 0 && { commandPermits }),
  };
}

/** What one pass over a gate does with the entries of that gate. */
export function targetsOf(
  entries: readonly GuardEntry[],
  { signal, pause }: GateAction & { readonly kind: 'put-down' },
  only: readonly InstanceId[] | undefined,
): Targets {
  const isSpared = ({ demotes }: GuardEntry): boolean => demotes === true && signal === 'term';
  const continues = ({ instance, stops }: GuardEntry): boolean =>
    stops !== true && only?.includes(instance) !== false;
  const ended = entries.filter((entry) => pause === undefined || !continues(entry));
  const controlGroups = groupsOf(ended.filter((entry) => !isSpared(entry)));
  const spared = groupsOf(ended.filter(isSpared));
  const isAwaited = ({ cleansUp, keeps }: GuardEntry): boolean =>
    cleansUp === true && keeps !== true && signal === 'term';
  const permits = {
    paused: pause === undefined ? [] : permitsOf(entries.filter(continues)),
    ended: permitsOf(ended.filter((entry) => !isAwaited(entry))),
    awaited: permitsOf(ended.filter(isAwaited)),
  };
  const targets = { controlGroups, spared, ...(permitsOf(entries).length > 0 && { permits }) };
  if (pause === undefined) return targets;
  const frozen = groupsOf(entries.filter(continues));
  const except = ended.map(({ instance }) => instance);
  return { ...targets, pause: { ...pause, controlGroups: frozen, except, only } };
}

export function groupsOf(entries: readonly GuardEntry[]): readonly string[] {
  return entries.flatMap(({ controlGroups }) => controlGroups);
}

export function permitsOf(entries: readonly GuardEntry[]): readonly string[] {
  return entries.flatMap(({ commandPermits = [] }) => commandPermits);
}
