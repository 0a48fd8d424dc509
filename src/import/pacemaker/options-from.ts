import { isFalse, isTrue } from '../../core/scheduler/policy/texts.ts';
import {
  type ClusterOptions,
  defaultOptions,
  FOREVER_MS,
  type HealthOptions,
} from '../../model/config.ts';
import type { FenceAction } from '../../model/fencing/fencing.ts';
import { clusterSettings } from '../../model/settings/cluster.ts';
import { idleSettings } from '../../model/settings/setting.ts';
import type { Place } from '../notes.ts';
import { scoreFrom } from './meta-from.ts';
import type { PairSets, Texts } from './pairs.ts';
import { table } from './table.ts';
import { allowedMs, readDuration } from './times.ts';

/** Options by their names of today, with the older ones. */
const olderNames: ReadonlyMap<string, string> = table({
  'stonith-enabled': 'fencing-enabled',
  'stonith-action': 'fencing-action',
  'stonith-timeout': 'fencing-timeout',
  'stonith-watchdog-timeout': 'fencing-watchdog-timeout',
  'stonith-max-attempts': 'fencing-max-attempts',
  'stop-orphan-resources': 'stop-removed-resources',
});

/** Options that other parts of the import take, or that a cluster writes itself. */
const silent: ReadonlySet<string> = new Set([
  'cluster-name',
  'is-managed-default',
  'default-resource-stickiness',
  'fencing-action',
  'fencing-timeout',
  'priority-fencing-delay',
  'dc-version',
  'cluster-infrastructure',
  'last-lrm-refresh',
  'probe_complete',
  'dc_version',
  'expected-quorum-votes',
]);

const times: ReadonlySet<string> = new Set([
  'fencing-timeout',
  'fencing-watchdog-timeout',
  'priority-fencing-delay',
  'shutdown-lock-limit',
]);

const reasons: ReadonlyMap<string, string> = table({
  'batch-limit': 'see `operations-at-once`, which counts for each node',
  'load-threshold': 'see `operations-at-once`',
  'cluster-delay': 'times on the network are measured',
  'cluster-recheck-interval': 'rules with a time take effect when it comes',
  'dc-deadtime': 'see `detect` in options',
  'election-timeout': 'see `detect` in options',
  'crmd-integration-timeout': 'see `detect` in options',
  'crmd-finalization-timeout': 'see `detect` in options',
  'crmd-transition-delay': 'decisions are made immediately',
  'join-integration-timeout': 'see `detect` in options',
  'join-finalization-timeout': 'see `detect` in options',
  'shutdown-escalation': 'a shutdown waits until its resources have stopped',
  'transition-delay': 'decisions are made immediately',
  'transition-idle-timeout': 'each operation has its own timeout',
  'default-action-timeout': 'see `defaults: { operations: { timeout } }`',
  'fencing-max-attempts': 'see `attempts` in `fencing:`',
  'fence-reaction': 'a node that learns of its own fencing stops immediately',
  'fencing-reaction': 'a node that learns of its own fencing stops immediately',
  'fence-remote-without-quorum': 'see `on-lease-lost`, which applies to all nodes',
  'no-quorum-panic': 'see `on-lease-lost`',
  'enable-acl': 'access is by group of the local user',
  'remove-after-stop': 'what was stopped is forgotten',
  'stop-orphan-actions': 'monitors that are no longer configured always end',
  'stop-removed-actions': 'monitors that are no longer configured always end',
  'cancel-removed-actions': 'monitors that are no longer configured always end',
  'cluster-ipc-limit': 'no limit has to be set for large clusters',
  'node-pending-timeout': 'see `detect` in options',
  'pe-input-series-max': 'the number of decisions that are kept is fixed',
  'pe-warn-series-max': 'the number of decisions that are kept is fixed',
  'pe-error-series-max': 'the number of decisions that are kept is fixed',
});

/** Notes options and those of their values that are not known. */
class OptionReader {
  readonly #texts: ReadonlyMap<string, string>;
  readonly #place: (name: string) => Place;
  readonly #read = new Set<string>();

  constructor({ always, lines }: PairSets, place: Place) {
    const texts = new Map<string, string>();
    for (const [name, value] of Object.entries(always)) {
      const today = olderNames.get(name) ?? name;
      // Pacemaker reads an older name only where the one of today is missing.
      if (today === name || always[today] === undefined) texts.set(today, value);
      else place.line(lines.get(name)).leftOut(`${name}=${value}: ${today} counts instead`);
    }
    this.#texts = texts;
    const older = new Map([...olderNames].map(([old, name]) => [name, old]));
    this.#place = (name) => place.line(lines.get(name) ?? lines.get(older.get(name) ?? ''));
  }

  text(name: string): string | undefined {
    this.#read.add(name);
    return this.#texts.get(name);
  }

  is(name: string, otherwise: boolean): boolean {
    const text = this.text(name);
    if (isTrue(text)) return true;
    if (isFalse(text)) return false;
    if (text !== undefined) this.#unknown(name, text);
    return otherwise;
  }

  oneOf<Word extends string>(name: string, words: readonly Word[], otherwise: Word): Word {
    const text = this.text(name)?.toLowerCase();
    const found = words.find((word) => word === text);
    if (text !== undefined && found === undefined) this.#unknown(name, text);
    return found ?? otherwise;
  }

  score(name: string, otherwise: number): number {
    const text = this.text(name);
    const score = text === undefined ? undefined : scoreFrom(text);
    if (text !== undefined && score === undefined) this.#unknown(name, text);
    return score ?? otherwise;
  }

  adapted(name: string, text: string): void {
    this.#place(name).adapted(text);
  }

  /** Notes every option that was not converted. */
  noteRest(): void {
    for (const [name, value] of this.#texts) {
      // A negative timeout of the watchdog means the one that sbd has.
      if (times.has(name) && readDuration(value.replace(/^-/, '')) === undefined) {
        this.#place(name).leftOut(`${name}=${value} is not a time: the default applies`);
      }
      if (this.#read.has(name) || silent.has(name)) continue;
      const reason = reasons.get(name);
      this.#place(name).leftOut(
        reason === undefined
          ? `${name}=${value} is not an option of Pacemaker: an agent may have written it`
          : `${name}=${value} has no counterpart: ${reason}`,
      );
    }
  }

  #unknown(name: string, value: string): void {
    this.#place(name).leftOut(`${name}=${value} is not known: the default holds`);
  }
}

const quorumPolicies = ['stop', 'ignore', 'freeze', 'demote', 'fence', 'suicide'] as const;

export function optionsFrom(sets: PairSets, place: Place): ClusterOptions {
  const options = new OptionReader(sets, place);
  const policy = options.oneOf('no-quorum-policy', quorumPolicies, 'stop');
  const hasWatchdog = options.is('have-watchdog', false);
  const watchdog = options.text('fencing-watchdog-timeout');
  const watchdogMs = readDuration(watchdog) ?? 0;
  if (watchdogMs > 0) {
    const text = `the watchdog of each host has its own timeout, instead of the ${watchdog} for all`;
    options.adapted('fencing-watchdog-timeout', text);
  }
  const read: ClusterOptions = {
    ...defaultOptions,
    takeover: options.is('fencing-enabled', true) ? 'fencing' : 'lease',
    maintenance: options.is('maintenance-mode', false),
    stickiness: 0,
    symmetric: options.is('symmetric-cluster', true),
    withoutQuorum: policy === 'suicide' ? 'fence' : policy,
    placement: options.oneOf(
      'placement-strategy',
      ['default', 'minimal', 'utilization', 'balanced'],
      'default',
    ),
    probes: options.is('enable-startup-probes', true),
    health: healthFrom(options),
    ...lockFrom(options),
    ...limitFrom(options),
    ...migrationLimitFrom(options),
    stopAll: options.is('stop-all-resources', false),
    stopRemoved: options.is('stop-removed-resources', true),
    startFailure: options.is('start-failure-is-fatal', true) ? 'ban' : 'restart',
    fenceUnseen: options.is('startup-fencing', true),
    fenceTogether: options.is('concurrent-fencing', true),
    fenceByWatchdog: hasWatchdog && watchdogMs > 0,
  };
  for (const { message } of idleSettings(clusterSettings, read)) place.adapted(message);
  options.noteRest();
  return read;
}

function healthFrom(options: OptionReader): HealthOptions {
  const { health } = defaultOptions;
  return {
    strategy: options.oneOf(
      'node-health-strategy',
      ['none', 'migrate-on-red', 'only-green', 'progressive', 'custom'],
      'none',
    ),
    base: options.score('node-health-base', health.base),
    red: options.score('node-health-red', health.red),
    yellow: options.score('node-health-yellow', health.yellow),
    green: options.score('node-health-green', health.green),
  };
}

function lockFrom(options: OptionReader): Pick<ClusterOptions, 'shutdownLockMs'> {
  const isLocked = options.is('shutdown-lock', false);
  const text = options.text('shutdown-lock-limit');
  if (!isLocked) return { shutdownLockMs: 0 };
  const limitMs = readDuration(text) ?? 0;
  if (limitMs === 0) return { shutdownLockMs: FOREVER_MS };
  return { shutdownLockMs: allowedMs(clusterSettings.shutdownLockMs, limitMs) };
}

/** 0 means its default there, which is by the number of processors as well. */
function limitFrom(options: OptionReader): Pick<ClusterOptions, 'operationsAtOnce'> {
  const limit = Number(options.text('node-action-limit') ?? 0);
  return Number.isInteger(limit) && limit > 0 ? { operationsAtOnce: Math.min(limit, 1000) } : {};
}

/** A negative number means no limit there. */
function migrationLimitFrom(options: OptionReader): Pick<ClusterOptions, 'migrationsMax'> {
  const limit = Number(options.text('migration-limit') ?? 0);
  if (!Number.isInteger(limit) || limit === 0) return {};
  return { migrationsMax: limit < 0 ? 1000 : Math.min(limit, 1000) };
}

/** The action for a lost node. */
export function fenceActionFrom(texts: Texts): FenceAction {
  const action = texts['fencing-action'] ?? texts['stonith-action'];
  return action === 'off' || action === 'poweroff' ? 'off' : 'reboot';
}
