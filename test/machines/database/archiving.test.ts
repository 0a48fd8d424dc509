import { expect } from 'vitest';
import { dropConsumerSlot, startConsumer, stopTools } from './administrator.ts';
import { archiveSettings } from './archive.ts';
import { hang } from './hangs.ts';
import { powerOffDiverged } from './machine-faults.ts';
import { shell, sql, switchWal, waitFor } from './servers.ts';
import { type Scene, sharedCluster } from './shared-cluster.ts';

const trial = sharedCluster({ ...archiveSettings, wal_level: 'logical' });

/** A shutdown that waits for a consumer takes a minute, and one that waits for the slow archive more than 20 s. */
const heldUpMs = 15_000;

async function switchOver({ db, replica, judge }: Scene): Promise<void> {
  const gapMs = await db.writer.gapMs(() => db.moveTo(replica));
  judge.note(`switchover: ${gapMs} ms without a commit`);
  expect(gapMs).toBeLessThan(heldUpMs);
}

async function expectRestore({ db, archive }: Scene): Promise<void> {
  await db.heal();
  const { primary } = await db.whole();
  archive.become('well');
  await archive.checkRestore(primary);
}

async function endConsumer({ db }: Scene): Promise<void> {
  await db.whole();
  await db.each(stopTools);
  await db.each(dropConsumerSlot);
}

for (const state of ['slow', 'absent'] as const) {
  trial(`a switchover leaves no hole in an archive that is ${state}`, async (scene) => {
    scene.archive.become(state);
    await switchWal(scene.primary, 8);
    await switchOver(scene);
    await expectRestore(scene);
  });
}

trial('a power-off and a rewind leave no hole in an archive that is absent', async (scene) => {
  scene.archive.become('absent');
  await switchWal(scene.primary, 8);
  await scene.db.whole();
  await powerOffDiverged(scene);
  await scene.db.serving();
  await expectRestore(scene);
});

trial(
  'a primary that fails before a replica has followed it archives no timeline',
  async (scene) => {
    const { db, primary, replica, other } = scene;
    const others = [primary, other];
    const histories = () => shell(other, 'ls /run/lab/shared/archive | grep -c history || true');
    const before = await histories();
    // The next primary accepts no connection from its replicas.
    await shell(
      replica,
      `nft 'add table inet port_cut; add chain inet port_cut input { type filter hook input priority 0; }
    add rule inet port_cut input ip saddr { ${others.flatMap((it) => [it.address(0), it.address(1)]).join()} } tcp dport 5432 drop'`,
    );
    await db.type(`resource move db ${replica.name}`);
    await waitFor(
      'it is promoted',
      async () => (await sql(replica, 'select pg_is_in_recovery()')) === 'f',
    );
    await switchWal(replica, 2);
    await replica.powerOff();
    expect(await histories()).toBe(before);
    await db.serving();
    await expectRestore(scene);
  },
);

trial('a hung archiver is repaired', async (scene) => {
  await hang(scene.primary, 'archiver');
  await switchWal(scene.primary, 2);
  await expectRestore(scene);
});

trial('status reports an archive that fails', async (scene) => {
  scene.archive.become('absent');
  await switchWal(scene.primary);
  expect(await scene.db.untilProblem(/archiv/)).toMatch(/"severity":"(warning|critical)"/);
  await expectRestore(scene);
});

trial('a stalled consumer does not hold up a switchover', async (scene) => {
  await startConsumer(scene.primary, 'stalled');
  await switchOver(scene);
  await endConsumer(scene);
});

trial(
  'a stalled consumer and a slow archive together do not hold up a switchover',
  async (scene) => {
    await startConsumer(scene.primary, 'stalled');
    scene.archive.become('slow');
    await switchWal(scene.primary, 12);
    await switchOver(scene);
    await endConsumer(scene);
    await expectRestore(scene);
  },
);
