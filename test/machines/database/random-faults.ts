import { ok } from 'node:assert';
import { setTimeout as pause } from 'node:timers/promises';
import { Prng } from '../../../src/base/prng.ts';
import type { Host } from '../../lab/host.ts';
import { mountLastingDisk } from '../../lab/loop-disk.ts';
import type { Database, Roles } from './database.ts';
import { cutOff, killBackend, killPostmaster, shell, sql, throttle, writeWal } from './servers.ts';

const disk = '/var/lib/postgresql';
const diskMb = 2048;

interface Round extends Roles {
  readonly db: Database;
  /** The primary in half of the rounds, otherwise `replica`. */
  readonly victim: Host;
  /** From 0 to 12 s, which is on both sides of the time after which a node is lost. */
  readonly ms: number;
}

/** The replica then lacks confirmed commits, but too few bytes to be unfit. */
async function lag({ db, primary, replica }: Round): Promise<void> {
  await throttle(primary, replica);
  await writeWal(primary, 2);
  await db.writer.next(10);
}

/** A fault may leave hosts off or throttled. */
const faults: Readonly<Record<string, (round: Round) => Promise<unknown>>> = {
  async 'slow-power-off'(round) {
    await lag(round);
    await round.primary.powerOff();
    await round.db.serving();
  },
  // The slow replica must wait for one of the other copies.
  async 'slow-double-power-off'(round) {
    const { db, primary, other, victim, ms } = round;
    await lag(round);
    await Promise.all([primary.powerOff(), other.powerOff()]);
    await pause(ms);
    await (victim === primary ? primary : other).powerOn();
    await db.serving();
  },
  async 'slow-switchover'(round) {
    await lag(round);
    // The command may refuse a replica that lags.
    await round.other.exec(['holdfast', 'resource', 'move', 'db', round.replica.name]);
    await pause(round.ms);
  },
  switchover: ({ db, replica }) => db.type(`resource move db ${replica.name} --wait`),
  async 'switchover-power-off'({ db, replica, victim, ms }) {
    await db.type(`resource move db ${replica.name}`);
    await pause(ms / 20);
    await victim.powerOff();
    await pause(ms);
  },
  async 'power-off'({ victim, ms }) {
    await victim.powerOff();
    await pause(ms);
  },
  async 'double-power-off'({ victim, other, ms }) {
    await victim.powerOff();
    await pause(ms);
    await other.powerOff();
    await victim.powerOn();
    await pause(ms);
  },
  blackout: ({ db }) => db.each((host) => host.powerOff()),
  cut: ({ db, victim, ms }) => cutOff(db.lab, [victim], ms),
  'cut-all': ({ db, ms }) => cutOff(db.lab, db.nodes, ms),
  'kill-postmaster': ({ victim }) => killPostmaster(victim),
  'kill-backend': ({ primary }) => killBackend(primary),
  'kill-agent': ({ victim }) =>
    shell(victim, 'kill -KILL $(pgrep -P "$(systemctl show -P MainPID holdfast)" -f agent)'),
  async 'full-disk'({ primary, victim, ms }) {
    await fillDisk(victim);
    // A table needs new blocks, while WAL may fit into recycled files. The statement fails if the primary's disk is the full one.
    const grow =
      "drop table if exists ballast; create table ballast as select repeat('x', 1000) from generate_series(1, 40000)";
    await sql(primary, grow).catch(() => undefined);
    await pause(ms);
    await shell(victim, `rm ${disk}/filler`);
  },
};

export async function smallDisk(host: Host): Promise<void> {
  await shell(host, `cp -a ${disk} /srv/moved`);
  await mountLastingDisk(host, disk, diskMb);
  await shell(host, `cp -a /srv/moved/. ${disk}`);
}

export async function fillDisk(host: Host): Promise<void> {
  // Without the mount, this would write to the disk that all hosts share.
  await shell(
    host,
    `mountpoint ${disk}; fallocate -l ${diskMb}M ${disk}/filler 2>&1 | grep 'No space'`,
  );
}

/** Prints a line for each round, and throws at the first violation. No command repairs anything. */
export async function runFaults(
  db: Database,
  options: {
    readonly minutes: number;
    readonly deb: string;
    readonly only?: readonly string[] | undefined;
  },
): Promise<void> {
  const seed = Number(process.env.HOLDFAST_SEED ?? Date.now() % 1e9);
  const random = new Prng(seed);
  const names = options.only ?? [
    ...Object.keys(faults),
    ...Array<string>(3).fill('slow-power-off'),
  ];
  const say = (text: string) => process.stdout.write(text);
  say(`HOLDFAST_SEED=${seed}\n`);
  await db.each(smallDisk);
  await db.form({ deb: options.deb });
  await db.apply({ settings: { max_wal_size: '128MB', max_slot_wal_keep_size: '256MB' } });
  let roles = await db.open();
  const endMs = performance.now() + options.minutes * 60_000;
  const deck: string[] = [];
  for (let count = 1; performance.now() < endMs; count += 1) {
    if (deck.length === 0) deck.push(...random.shuffle(names));
    const name = deck.pop() ?? '';
    const fault = faults[name];
    ok(fault, `no fault "${name}": ${Object.keys(faults).join(', ')}`);
    const { primary } = roles;
    const [replica, other] = random.chance(0.5)
      ? [roles.replica, roles.other]
      : [roles.other, roles.replica];
    const [victim, ms] = [random.pick([primary, replica]), random.integer(0, 12_000)];
    const time = new Date().toISOString().slice(11, 19);
    say(
      `${time} round ${count} ${name} (primary ${primary.name}, replica ${replica.name}, victim ${victim.name}, ${ms} ms): `,
    );
    const gapMs = await db.writer.gapMs(async () => {
      await fault({ db, primary, replica, other, victim, ms });
      await db.heal();
      roles = await db.whole();
    });
    say(`gap ${gapMs} ms, ${db.writer.commits.length} commits\n`);
  }
  await db.whole();
}
