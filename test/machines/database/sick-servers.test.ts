import { expect } from 'vitest';
import { fillConnections } from './administrator.ts';
import { freeze, hang } from './hangs.ts';
import { outrun, powerOffDiverged } from './machine-faults.ts';
import { copyMark, startTime, throttle, waitFor, writeWal } from './servers.ts';
import { sharedCluster } from './shared-cluster.ts';

const trial = sharedCluster({
  max_wal_size: '128MB',
  wal_keep_size: '96MB',
  max_slot_wal_keep_size: '128MB',
});

trial(
  'hung senders are repaired, and no replica loses its data',
  async ({ db, primary, judge }) => {
    const marks = await db.each(copyMark);
    const gapMs = await db.writer.gapMs(async () => {
      await hang(primary, 'walsender');
      await db.whole();
    });
    judge.note(`${gapMs} ms without a commit`);
    expect(await db.each(copyMark)).toEqual(marks);
  },
);

trial('senders that ignore every request are killed, and no data is lost', async (scene) => {
  const { db, primary, judge } = scene;
  const marks = await db.each(copyMark);
  let thaw = async () => {};
  const gapMs = await db.writer.gapMs(async () => {
    thaw = await freeze(primary, 'walsender');
    await db.whole();
  });
  judge.note(`${gapMs} ms without a commit`);
  await thaw();
  expect(await db.each(copyMark)).toEqual(marks);
});

trial(
  'hung receivers are repaired, and no replica loses its data',
  async ({ db, replica, other, judge }) => {
    const marks = await db.each(copyMark);
    const gapMs = await db.writer.gapMs(async () => {
      await Promise.all([replica, other].map((host) => hang(host, 'walreceiver')));
      await db.whole();
    });
    judge.note(`${gapMs} ms without a commit`);
    expect(await db.each(copyMark)).toEqual(marks);
  },
);

trial(
  'two replicas that have lost their slots keep their data, and are copied one at a time',
  async (scene) => {
    const { db, primary, replica, other } = scene;
    const marks = await Promise.all([replica, other].map(copyMark));
    // Copies that take several seconds would overlap.
    await throttle(primary, [replica, other], '40mbit');
    await outrun(scene, [replica, other]);
    await db.whole();
    for (const host of [replica, other]) expect(marks).not.toContain(await copyMark(host));
  },
);

trial(
  'a failover does not wait for a replica whose replay hangs',
  async ({ db, primary, replica, other, judge }) => {
    const thaw = await freeze(replica, 'startup');
    await writeWal(primary, 37);
    const gapMs = await db.writer.gapMs(() => primary.powerOff());
    judge.note(`${gapMs} ms without a commit`);
    expect((await db.serving()).name).toBe(other.name);
    expect(gapMs).toBeLessThan(30_000);
    await thaw();
  },
);

trial('a replay that hangs is reported, and its server is restarted', async ({ db, replica }) => {
  const mark = await copyMark(replica);
  const before = await startTime(replica);
  await freeze(replica, 'startup');
  await db.untilProblem(/its replay of WAL hangs/);
  await waitFor('the replica has started again', async () => (await startTime(replica)) !== before);
  await db.whole();
  expect(await copyMark(replica)).toBe(mark);
});

trial('a previous primary returns while clients fill max_connections', async (scene) => {
  const { db, primary } = scene;
  await powerOffDiverged(scene);
  const next = await db.serving();
  const release = await fillConnections(db.lab, [next]);
  try {
    await primary.powerOn();
    await db.whole();
  } finally {
    release();
  }
});
