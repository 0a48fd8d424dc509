import { type DiskImage, emptyImage, votersIn } from './disk-image.ts';
import type { FaultKind, Strike } from './fault-kinds.ts';
import type { Undo } from './faults.ts';
import type { Host } from './host.ts';
import { between } from './random-streams.ts';
import type { Simulation } from './simulation.ts';

/** Faults of the files of a log. A flipped bit hides the writes from the beginning of the fault to its end. */
export const logKinds: readonly FaultKind[] = [
  {
    name: 'write error',
    minMs: 200,
    maxMs: 15_000,
    strike: ({ host }) => {
      host.disk.fail();
      return () => host.disk.repair();
    },
  },
  {
    name: 'flipped bit',
    minMs: 50,
    maxMs: 15_000,
    strike: (strike) => {
      const before = copyOf(strike.host.disk.image);
      return () => restartDamaged(strike, before);
    },
  },
  {
    name: 'missing file',
    minMs: 0,
    maxMs: 0,
    strike: (strike) => {
      restartDamaged(strike, emptyImage());
      return undefined;
    },
  },
  { name: 'flipped bit after a power cut', minMs: 3000, maxMs: 15_000, strike: afterPowerCut },
];

/** The agent meets the damage at its next start, alone or with the whole host. */
function restartDamaged({ simulation, host, prng, remember }: Strike, readable: DiskImage): void {
  if (!damage(simulation, host, readable)) return;
  if (prng.chance(0.5)) {
    host.killAgent();
    return;
  }
  host.powerOff();
  remember(between(prng, 200, 5000), 'the reboot', () => host.powerOn());
}

/** One node is cut off while the others continue. After a power cut it meets the damaged one before a third one boots. */
function afterPowerCut({ simulation, faults, host, prng, remember }: Strike): Undo {
  const [behind = host, ...others] = prng.shuffle(simulation.hosts.filter((it) => it !== host));
  const before = copyOf(host.disk.image);
  const connect = faults.isolate(behind.index);
  return () => {
    for (const one of simulation.hosts) one.powerOff();
    connect();
    damage(simulation, host, before);
    for (const one of [host, behind]) one.powerOn();
    remember(between(prng, 2000, 12_000), 'the wait for the others', () => {
      for (const one of others) one.powerOn();
    });
  };
}

/** Damages the log only if the other voters are a majority: otherwise the cluster rightly waits for `quorum recover`. */
function damage({ hosts }: Simulation, host: Host, readable: DiskImage): boolean {
  const canBeRepaired = hosts.every(({ logFiles, disk: { image } }) => {
    const isWhole = !logFiles.isDamaged && (image.condition ?? 'whole') === 'whole';
    const voters = votersIn(image);
    return isWhole && (voters.length > 2 || !voters.includes(host.id));
  });
  if (canBeRepaired) host.logFiles.damage(readable);
  return canBeRepaired;
}

function copyOf(image: DiskImage): DiskImage {
  return { ...image, entries: [...image.entries] };
}
