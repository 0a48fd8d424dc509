import { addMs, instant } from '../../../src/base/instant.ts';
import { DiskOrder } from '../../../src/core/fencing/disk-order.ts';
import { DiskGuard } from '../../../src/core/membership/disk-guard.ts';
import type { Slot } from '../../../src/model/fencing/fence-disk.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { replaceMethod } from '../bugs/bug.ts';
import type { PortBug } from './disk-world.ts';
import { runDisks } from './run-disks.ts';
import { INCARNATION } from './sim-target.ts';

export interface DiskBug {
  readonly name: string;
  /** The rule of docs/dev/model/disks.md or watchdog.md that it breaks. */
  readonly rule: string;
  readonly port?: PortBug;
  /** Returns the undo. */
  readonly install?: () => () => void;
}

const owner = { node: nodeId('alpha'), incarnation: INCARNATION, since: 10 };

/** The node that writes the order sees something else than the disk has. */
function runnerSees(change: (slot: Slot, written: Slot['order']) => Slot): () => () => void {
  const seen = new WeakMap<object, Slot['order']>();
  return () =>
    replaceMethod(DiskOrder, 'step', (step, [input, now], self) => {
      const given =
        input.kind === 'read-done' && typeof input.reading !== 'string'
          ? { ...input, reading: change(input.reading, seen.get(self)) }
          : input;
      const effects = step(given, now);
      for (const effect of effects) {
        if (effect.kind === 'write-order') seen.set(self, effect.order);
      }
      return effects;
    });
}

/** The node that writes the order waits this time in place of the one in the record. */
function runnerWaits(waitMs: (recordedMs: number) => number): () => () => void {
  return runnerSees(({ watch, order }) => ({
    watch: watch && { ...watch, watchdogMs: waitMs(watch.watchdogMs) },
    order,
  }));
}

export const diskBugs: readonly DiskBug[] = [
  {
    name: 'the order is written without the record of the node',
    rule: 'D1',
    install: runnerSees((slot) => ({
      ...slot,
      watch: slot.watch ?? { ...owner, watchdogMs: 20_000, timeoutMs: 5000 },
    })),
  },
  { name: 'a new heart forgets that it is bound', rule: 'D1', port: 'forgets-its-note' },
  { name: 'reads come from the page cache', rule: 'D2', port: 'reads-from-cache' },
  {
    name: 'a read counts for a second longer',
    rule: 'D2',
    install: () =>
      replaceMethod(DiskGuard, 'mayFeed', (mayFeed, [now]) => mayFeed(addMs(now, -1000))),
  },
  {
    name: 'the wait is 0.7 s shorter',
    rule: 'D3',
    install: runnerWaits((ms) => ms - 700),
  },
  {
    name: 'the order alone is enough, whatever the lease',
    rule: 'D3',
    install: () =>
      replaceMethod(DiskOrder, 'step', (step, [input, now]) => [
        ...step({ kind: 'no-lease', since: instant(0), until: instant(1e9) }, now),
        ...(input.kind === 'no-lease' ? [] : step(input, now)),
      ]),
  },
  {
    name: 'the order is taken to be still there',
    rule: 'D4',
    install: runnerSees((slot, written) => ({ ...slot, order: written ?? slot.order })),
  },
  {
    name: 'an old order resets the host',
    rule: 'D5',
    install: () =>
      replaceMethod(DiskGuard, 'step', (step, [input, now]) => {
        if (input.kind !== 'read-done' || typeof input.reading === 'string')
          return step(input, now);
        const { watch, order } = input.reading;
        return step({ ...input, reading: { watch, order: order && { ...order, ...owner } } }, now);
      }),
  },
  { name: 'a proof counts although the device was changed', rule: 'D5', port: 'ignores-changes' },
  { name: 'a new heart opens the watchdog', rule: 'D6', port: 'opens-watchdog-at-start' },
  { name: 'one of two voters ignores its own grants', rule: 'D7', port: 'ignores-grants' },
  {
    name: 'the wait is three times the timeout',
    rule: 'W1, W2',
    install: runnerWaits((ms) => ms * 0.75),
  },
  { name: 'a driver without magic close is accepted', rule: 'W3', port: 'accepts-any-driver' },
  { name: 'each heart sets the timeout', rule: 'W4', port: 'sets-timeout-at-start' },
  { name: 'the timeout is raised for a restart', rule: 'W4', port: 'extends-for-restart' },
  {
    name: 'a stop leaves the reset to the device',
    rule: 'W5',
    port: 'stop-leaves-reset-to-device',
  },
];

/** The first seed that shows the bug. */
export function huntDiskBug({ install, port }: DiskBug, seeds: number): number | undefined {
  const undo = install?.();
  try {
    for (let seed = 1; seed <= seeds; seed += 1) {
      if (runDisks(seed, port).failure !== undefined) return seed;
    }
    return undefined;
  } finally {
    undo?.();
  }
}
