import { accessSync, constants } from 'node:fs';
import { resetVariable } from '../model/fencing/reset-note.ts';
import { watchdogVariable } from '../model/fencing/watchdog.ts';
import type { Weakness } from '../model/nodes/weaknesses.ts';
import type { Gate } from '../runtime/gate/gate.ts';
import { isRealTime } from '../runtime/gate/proc.ts';

export interface WeakHost {
  readonly environment: NodeJS.ProcessEnv;
  readonly heartPid: number;
  readonly gate: Gate;
}

/** One check for each protection that a host may not allow. */
const checks: readonly ((host: WeakHost) => Weakness | undefined)[] = [
  realTime,
  selfReset,
  controlGroups,
];

/** What `status` reports as weaker on this host. It changes only with a restart of holdfast. */
export function hostWeaknesses(host: WeakHost): readonly Weakness[] {
  return checks.flatMap((check) => check(host) ?? []);
}

function realTime({ heartPid }: WeakHost): Weakness | undefined {
  if (isRealTime(heartPid) !== false) return undefined;
  return {
    kind: 'no-real-time',
    text: 'heartbeats have no real-time priority: with a high CPU load a node may seem lost',
    fix: 'allow real-time priority (for a container: RLIMIT_RTPRIO of 1), then systemctl restart holdfast',
  };
}

/** A watchdog does the same a little later. A command cannot be tried. */
function selfReset({ environment }: WeakHost): Weakness | undefined {
  const setting = environment[resetVariable];
  if (environment[watchdogVariable]?.trim() || setting?.startsWith('[')) return undefined;
  if (setting !== undefined && isWritable(setting)) return undefined;
  const why = setting ? `${setting} cannot be written` : `${resetVariable} is not set`;
  return {
    kind: 'no-reset',
    text: `holdfast cannot reset the host (${why}): a process that cannot be killed may still run after a takeover`,
    fix: `set ${resetVariable} to a command that ends the host, or use fencing (holdfast help protection)`,
  };
}

function controlGroups({ gate }: WeakHost): Weakness | undefined {
  if (gate.kind === 'control-groups') return undefined;
  return {
    kind: 'no-control-groups',
    text: 'holdfast cannot make control groups: a service that starts through `su -` or forks very fast may still run after a takeover, as may any service if holdfast crashes, and containers cannot start',
    fix: 'mount /sys/fs/cgroup (version 2) writable for holdfast, then systemctl restart holdfast; or use fencing',
  };
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
