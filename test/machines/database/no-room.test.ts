import { expect, test } from 'vitest';
import { withDatabase } from './database.ts';
import { outrun, smallDisk } from './machine-faults.ts';
import { bootLab, copyMark, shell } from './servers.ts';

const fill = `free=$(df -k --output=avail /var/lib/postgresql | tail -n 1)
fallocate -l $((free - 75000))K /var/lib/postgresql/ballast`;

test('without room, two replicas keep their data until one is discarded', {
  timeout: 900_000,
}, async () => {
  await withDatabase(await bootLab(), async (db) => {
    await db.each(smallDisk);
    await db.form();
    await db.apply({
      settings: { max_wal_size: '128MB', wal_keep_size: '96MB', max_slot_wal_keep_size: '128MB' },
    });
    const roles = await db.open();
    const replicas = [roles.replica, roles.other];
    const marks = await Promise.all(replicas.map(copyMark));
    for (const host of replicas) await shell(host, fill);
    const { stdout } = await roles.primary.exec(['holdfast', 'doctor'], { timeoutMs: 120_000 });
    expect(stdout).toContain(`${roles.replica.name} has no room for a new copy of db`);
    await outrun(roles, replicas);
    for (const { name } of replicas)
      await db.untilProblem(new RegExp(`reinit db ${name} --discard`));
    expect(await Promise.all(replicas.map(copyMark))).toEqual(marks);
    await expect(db.type(`resource reinit db ${roles.replica.name}`)).rejects.toThrow(
      /cannot be kept/,
    );
    expect(await Promise.all(replicas.map(copyMark))).toEqual(marks);
    // The second one then has two other current copies.
    await db.type(`resource reinit db ${roles.replica.name} --discard --yes`);
    await db.whole();
  });
});
