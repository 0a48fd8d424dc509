import { uptime } from 'node:os';
import type { Instant } from '../../base/instant.ts';
import type { HeartMemory } from '../../core/membership/heart-machine.ts';
import { never } from '../../core/membership/never.ts';
import { addressIdentity } from '../../model/network/address-identity.ts';
import { quoted } from '../../model/text/shell-words.ts';
import type { ControlGroupGate } from '../../runtime/gate/control-group-gate.ts';
import { timerSlackNs } from '../../runtime/gate/timer-slack.ts';
import { bootClockMs } from '../../runtime/kernel/process-calls.ts';
import { unattendedEnd, unattendedStops } from '../unattended-stops.ts';

/** The grain of /proc/uptime. */
const GRAIN_MS = 10;
/** The lines of times are overwritten in place, so each always has this length. */
const TIMES_CHARS = 40;

/** What the guard stops, as lines for its shell: the variables of each gate, and the call. */
export function guardPlan(memory: HeartMemory, gates: ControlGroupGate, now: Instant): string {
  const lines = unattendedStops(memory, now).flatMap((stop) => {
    const { gate, controlGroups, commandPermits, addresses } = stop;
    const { gateGroups, ownGroups, unitGroups, traces } = gates.places(gate, controlGroups);
    const macDevices = addresses.flatMap(({ device, virtualMac }) => (virtualMac ? device : []));
    return [
      assignment('open', [gates.pathWhileOpen(gate)]),
      assignment('gate_groups', gateGroups),
      assignment('own_groups', ownGroups),
      assignment('unit_groups', unitGroups),
      assignment('permits', commandPermits),
      assignment('traces', traces),
      assignment('addresses', addresses.map(addressIdentity)),
      assignment('devices', [...new Set(addresses.map(({ device }) => device))]),
      assignment('mac_devices', [...new Set(macDevices)]),
      `slack=${timerSlackNs(gate)} self_stop_ms=${Math.floor(memory.selfStopMs)} late_ms=${2 * GRAIN_MS}`,
      `stop_gate "$${gate < 0 ? 'kept_at' : 'normal_at'}" &`,
    ];
  });
  return `${lines.join('\n')}\n`;
}

function assignment(name: string, items: readonly string[]): string {
  return `${name}=${quoted(items.join('\n'))}`;
}

/** /proc/uptime minus the boot clock, rounded up. In LXC a FUSE daemon serves that file, so the heart does not read it at each renewal. */
let uptimeLeadMs: number | undefined;

/** Each sample is at least the true value, so the least one is the best. */
function measureUptimeLead(): number {
  const sample = (): number => -bootClockMs() + uptime() * 1000 + GRAIN_MS;
  return Math.min(sample(), sample(), sample());
}

/**
 * When the guard shuts the normal and the kept gate, by /proc/uptime; -1: never. They are rounded up, so a heart that comes after the
 * guard has begun always finds that the time is over.
 * @param passes how often the heart has worked on a stop, by which the guard sees that it is not stuck
 */
export function guardTimes(memory: HeartMemory, now: Instant, passes: number): string {
  uptimeLeadMs ??= measureUptimeLead();
  const offsetMs = bootClockMs() + uptimeLeadMs - now;
  const times = [false, true]
    .map((keeps) => unattendedEnd(memory, keeps, now))
    .map((at) => (at === never ? -1 : Math.max(0, Math.ceil(at + offsetMs))));
  return `${times.join(' ').padEnd(TIMES_CHARS)}\n${`${passes}`.padEnd(TIMES_CHARS)}\n`;
}
