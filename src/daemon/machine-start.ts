import { availableParallelism } from 'node:os';
import type { Instant } from '../base/instant.ts';
import { Prng } from '../base/prng.ts';
import type { DiskState, NodeStart } from '../core/node/node-io.ts';
import { watchdogIn } from '../model/fencing/watchdog.ts';
import { heartLevelVariable, nodeLevel } from '../model/version.ts';
import type { Gate } from '../runtime/gate/gate.ts';
import type { NodeFile } from '../runtime/identity/node-file.ts';
import { sawHalt } from './halt-mark.ts';
import { hostWeaknesses } from './host-weaknesses.ts';

export interface MachineStartOptions {
  readonly node: NodeFile;
  readonly version: string;
  readonly runDirectory: string;
  readonly disk: DiskState;
  readonly now: Instant;
  readonly wallOffsetMs: number;
  readonly formerBoots: NodeStart['formerBoots'];
  readonly gate: Gate;
}

/** The start of the agent's state machine: the node's file, its disk, and facts about this host. */
export function machineStart(options: MachineStartOptions): NodeStart {
  const { node, version, runDirectory, disk, now, wallOffsetMs, formerBoots, gate } = options;
  // The heart has armed it before it started this process, or would not have.
  const watchdog = watchdogIn(process.env);
  return {
    self: node.node,
    version,
    level: nodeLevel(process.env[heartLevelVariable]),
    addresses: node.links,
    linksAt: node.linksAt,
    moved: node.moved,
    disk,
    seeds: node.seeds,
    secrets: node.secrets,
    admittedAt: node.admittedAt,
    prng: new Prng(Math.floor(now * 1000) ^ node.number),
    now,
    wallOffsetMs,
    hasTurns: true,
    processors: availableParallelism(),
    // Grows from one agent process to the next on one boot.
    firstOperation: Math.floor(now),
    watchdogMs: watchdog?.timeoutMs,
    watchdogResetMs: watchdog?.resetMs,
    sawHalt: sawHalt(runDirectory),
    formerBoots,
    weaknesses: hostWeaknesses({ environment: process.env, heartPid: process.ppid, gate }),
  };
}
