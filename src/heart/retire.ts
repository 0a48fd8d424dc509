/**
 * Ends the incarnation of this node from outside the heart, for `holdfast run-here`. Afterwards no gate is open or paused, so neither a
 * heart nor a guard has anything to stop, and the node gets its next lease only by a join, which probes all resources.
 */

import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import { findUnifiedMount } from '../runtime/gate/control-group.ts';
import { openGates } from '../runtime/gate/open-gates.ts';
import { readText, signalProcess } from '../runtime/gate/proc.ts';
import { runProgram } from '../runtime/run-program.ts';
import { endCommands } from '../runtime/systemd/command-permits.ts';
import { Clock } from '../runtime/time/clock.ts';
import { stopPass } from './gate-stops.ts';
import { HeartMemoryFile, memoryPath } from './heart-memory.ts';
import { unattendedStops } from './unattended-stops.ts';

const lookMs = 50;
/** `self-stop` is at most a minute. */
const limitMs = 70_000;

export function isRetired({ run }: NodeDirectories): boolean {
  const memory = new HeartMemoryFile(run).load();
  if (memory === undefined) return true;
  const { gateOpen, keptGateOpen, alone, incarnation, retired } = memory;
  return !gateOpen && !keptGateOpen && alone === undefined && incarnation <= retired;
}

/** While a fence disk relies on the watchdog, a heart that stops resets the host. packaging/after-stop reads the same note. */
export function wouldReset({ run }: NodeDirectories): boolean {
  const note = readText(join(run, 'heart-disk.json')) ?? '';
  return note.includes('"isBound":true') && note.includes('"hasResources":true');
}

/** A heart stops everything on SIGTERM, and systemd starts the next one. Returns false if something did not stop in time. */
export async function retire(directories: NodeDirectories): Promise<boolean> {
  let signalled: number | undefined;
  for (const until = performance.now() + limitMs; performance.now() < until; await pause(lookMs)) {
    const heart = Number.parseInt(await ofUnit('MainPID'), 10);
    // The agent of that heart may still be stopping units.
    if (Number.isNaN(heart) || heart === signalled) continue;
    if (isRetired(directories)) return true;
    if (heart === 0) await retireWithoutHeart(directories);
    else if (isAtWork(directories, heart)) {
      signalled = heart;
      signalProcess(heart, 'SIGTERM');
    }
  }
  return false;
}

/** A heart saves its memory only when it is ready for SIGTERM. An earlier signal would kill it before it has stopped anything. */
function isAtWork({ run }: NodeDirectories, heart: number): boolean {
  return readText(memoryPath(run))?.startsWith(`{"heart":"${heart}.`) === true;
}

/** One pass of what the heart would do. Its addresses expire by themselves. */
async function retireWithoutHeart({ run }: NodeDirectories): Promise<void> {
  const group = (await ofUnit('ControlGroup')) || '/system.slice/holdfast.service';
  const file = new HeartMemoryFile(run);
  const memory = file.load();
  if (memory === undefined) return;
  const over = { ...memory, retired: Math.max(memory.retired, memory.incarnation) };
  const gates = openGates(run, {
    HOLDFAST_CGROUP_ROOT: join(findUnifiedMount() ?? run, group, 'holdfast'),
  });
  const left = unattendedStops(over, new Clock().now()).flatMap((stop) => {
    for (const permit of stop.commandPermits) endCommands(permit);
    return stopPass(gates, stop.gate, 'kill', stop.controlGroups).left;
  });
  if (left.length > 0 || (await ofUnit('MainPID')) !== '0') return;
  const { pausedUntil: _, alone: __, isAloneOpen: ___, ...rest } = over;
  // A guard does nothing once the memory has the signature of another process.
  file.store({ ...rest, gateOpen: false, keptGateOpen: false, addresses: [], guards: [] });
}

async function ofUnit(property: string): Promise<string> {
  const words = ['systemctl', 'show', '--value', `--property=${property}`, 'holdfast.service'];
  return (await runProgram(words)).stdout.trim();
}
