import { ok } from 'node:assert';
import { setTimeout as pause } from 'node:timers/promises';
import { Prng } from '../../../src/base/prng.ts';
import { dropConsumerSlot, stopTools } from './administrator.ts';
import { administratorFaults, archiveFaults } from './administrator-faults.ts';
import { Archive, archiveSettings } from './archive.ts';
import type { Database, Roles } from './database.ts';
import { hangFaults } from './hangs.ts';
import { Judge } from './judge.ts';
import { machineFaults, smallDisk } from './machine-faults.ts';
import type { Faults, Round } from './round.ts';

/** Little WAL is kept, so a replica that is away soon needs a full copy. */
export const busySettings = {
  ...archiveSettings,
  wal_level: 'logical',
  max_wal_size: '128MB',
  wal_keep_size: '96MB',
  max_slot_wal_keep_size: '128MB',
} as const;

/** Their effects last, so another fault can meet them. */
const lasting: Faults = { ...administratorFaults, ...archiveFaults, ...hangFaults };
const faults: Faults = { ...machineFaults, ...lasting };

/** These need no working database, so they can follow any lasting fault. */
const blows: readonly string[] = [
  'hasty-switchover',
  'hasty-switchover',
  'port-cut-power-off',
  'port-cut-power-off',
  'power-off',
  'double-power-off',
  'blackout',
  'cut',
  'kill-postmaster',
  'kill-agent',
];

export const machineDeck: readonly string[] = [
  ...Object.keys(machineFaults),
  ...Array<string>(3).fill('slow-power-off'),
];

/** `a+b` is both faults in one round, and `any` stands for one of `blows`. */
const wholeDeck: readonly string[] = [
  ...machineDeck,
  ...Object.keys(hangFaults),
  ...Object.keys(lasting).map((name) => `${name}+any`),
  'template',
  'template-all',
  'template+port-cut-power-off',
  'template-all+port-cut-power-off',
  'slow-archive+stalled-consumer+switchover',
  'absent-archive+switchover',
  'absent-archive+slow-power-off',
];

/** Prints a line for each fault, and throws after the first round with a violation. No command repairs anything. */
export async function runFaults(
  db: Database,
  options: {
    readonly minutes: number;
    readonly deb: string;
    readonly only?: readonly string[] | undefined;
  },
): Promise<void> {
  const names = options.only ?? wholeDeck;
  for (const name of names.flatMap((it) => it.split('+')))
    ok(name === 'any' || faults[name], `no fault "${name}": ${Object.keys(faults).join(', ')}`);
  const seed = Number(process.env.HOLDFAST_SEED ?? Date.now() % 1e9);
  const random = new Prng(seed);
  const archive = new Archive(db);
  const judge = new Judge(db);
  judge.note(`HOLDFAST_SEED=${seed}`);
  await db.each(smallDisk);
  await db.form({ deb: options.deb });
  await archive.install();
  await db.apply({ settings: busySettings });
  let roles = await db.open();
  await archive.takeBackup(roles.primary);
  await judge.watch(async () => {
    const endMs = performance.now() + options.minutes * 60_000;
    const deck: string[] = [];
    for (let count = 1; performance.now() < endMs; count += 1) {
      if (deck.length === 0) deck.push(...random.shuffle(names));
      const { primary } = roles;
      const [replica, other] = random.chance(0.5)
        ? [roles.replica, roles.other]
        : [roles.other, roles.replica];
      const victim = random.pick([primary, replica]);
      const ms = random.integer(0, 12_000);
      const name = deck.pop() ?? '';
      judge.note(
        `round ${count} ${name} (primary ${primary.name}, replica ${replica.name}, victim ${victim.name}, ${ms} ms)`,
      );
      const note = (text: string): void => judge.note(`  ${text}`);
      roles = await play(name, {
        db,
        archive,
        judge,
        random,
        primary,
        replica,
        other,
        victim,
        ms,
        note,
      });
      judge.check();
    }
    await archive.checkRestore((await db.whole()).primary);
    judge.note(`the restore has all confirmed commits`);
  });
}

/** A round ends when three copies stream and the archive has no hole. */
async function play(names: string, round: Round): Promise<Roles> {
  const { db, archive, random, note } = round;
  const gapMs = await db.writer.gapMs(async () => {
    for (const word of names.split('+')) {
      const name = word === 'any' ? random.pick(blows) : word;
      if (name !== names) note(name);
      await faults[name]?.(round);
      if (name in lasting) await pause(random.pick([0, round.ms / 4, round.ms]));
    }
    note('all nodes are switched on');
    await db.heal();
    await db.whole();
  });
  // Until here the copies had to return beside the backups, the consumers and a sick archive.
  await db.each(stopTools);
  await db.each(dropConsumerSlot);
  archive.become('well');
  await archive.whole();
  note(`gap ${gapMs} ms, ${db.writer.commits.length} commits`);
  return db.whole();
}
