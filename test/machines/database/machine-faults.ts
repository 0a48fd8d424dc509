/* Faults of power, network, processes and disks. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import { mountLastingDisk } from '../../lab/loop-disk.ts';
import { nowMs } from './answers.ts';
import type { Roles } from './database.ts';
import type { Faults, Round } from './round.ts';
import {
  cutOff,
  cutPort,
  killBackend,
  killPostmaster,
  mendPort,
  shell,
  sql,
  switchWal,
  throttle,
  waitFor,
  writeWal,
} from './servers.ts';

const disk = '/var/lib/postgresql';
const diskMb = 2048;

/** The replica then lacks confirmed commits, but too few bytes to be unfit. */
async function lag({ db, primary, replica }: Round): Promise<void> {
  await throttle(primary, replica);
  await writeWal(primary, 2);
  await db.writer.next(10);
}

/** The replicas are away until the primary has removed the WAL that they need, so only a full copy helps. */
export async function outrun({ primary }: Roles, replicas: readonly Host[]): Promise<void> {
  await Promise.all(replicas.map(cutPort));
  await switchWal(primary);
  const needed = await switchWal(primary);
  await waitFor(`${primary.name} has removed ${needed}`, async () => {
    await switchWal(primary, 4);
    const count = `checkpoint; select count(*) from pg_ls_waldir() where name = '${needed}'`;
    return (await sql(primary, count)) === '0';
  });
  await Promise.all(replicas.map(mendPort));
}

/** The primary has WAL that no replica got, so it needs a rewind when it returns. */
export async function powerOffDiverged({ primary, replica, other }: Roles): Promise<void> {
  await Promise.all([replica, other].map(cutPort));
  await sql(
    primary,
    "set synchronous_commit = local; select pg_logical_emit_message(true, 'test', 'x')",
  );
  await primary.powerOff();
  await Promise.all([replica, other].map(mendPort));
}

export const machineFaults: Faults = {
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
  // The command may refuse a replica that an earlier fault has made unfit.
  async 'hasty-switchover'({ replica, other, ms }) {
    await other.exec(['holdfast', 'resource', 'move', 'db', replica.name]);
    await pause(ms);
  },
  switchover: ({ db, replica }) => db.moveTo(replica),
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
  // Whatever the primary confirms during the cut is on no replica. It may rightly stay without a successor.
  async 'port-cut-power-off'({ db, primary, replica, other, ms }) {
    await Promise.all([replica, other].map(cutPort));
    await pause(500 + ms / 4);
    await primary.powerOff();
    await Promise.all([replica, other].map(mendPort));
    const offMs = nowMs();
    await waitFor('a successor commits', async () => db.writer.since(offMs)[0], 30_000).catch(
      () => undefined,
    );
  },
  blackout: ({ db }) => db.each((host) => host.powerOff()),
  cut: ({ db, victim, ms }) => cutOff(db.lab, [victim], ms),
  'cut-all': ({ db, ms }) => cutOff(db.lab, db.nodes, ms),
  'kill-postmaster': ({ victim }) =>
    waitFor('the postmaster is killed', () => killPostmaster(victim).then(() => true)),
  'kill-backend': ({ primary }) => killBackend(primary),
  'kill-agent': ({ victim }) =>
    shell(victim, 'kill -KILL $(pgrep -P "$(systemctl show -P MainPID holdfast)" -f agent)'),
  'lost-slot': (round) => outrun(round, [round.replica]),
  'lost-slots': (round) => outrun(round, [round.replica, round.other]),
  async 'lost-slot-power-off'(round) {
    const { judge, replica, victim, ms } = round;
    await outrun(round, [replica]);
    await waitFor('a copy begins', async () => judge.copies.isReplacing(replica));
    await victim.powerOff();
    await pause(ms);
  },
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
