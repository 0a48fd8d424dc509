import { expect, test } from 'vitest';
import { withDatabase } from './database.ts';
import { bootLab, copyMark, killPostmaster, throttle, writeWal } from './servers.ts';

test('a database keeps its commits through a switchover, a crash, and a power-off while a replica lags', async () =>
  withDatabase(await bootLab(), async (db) => {
    await db.form();
    await db.apply();
    const { primary: slow, replica: next, other: fast } = await db.open();
    const marks = await db.each(copyMark);
    await db.type(`resource move db ${next.name} --wait`);
    expect((await db.whole()).primary.name).toBe(next.name);
    await killPostmaster(next);
    expect((await db.whole()).primary.name).toBe(next.name);
    await throttle(next, slow);
    await writeWal(next, 8);
    await db.writer.next(20);
    expect(await db.writer.lackingOn(slow)).not.toEqual([]);
    await next.powerOff();
    expect((await db.serving()).name).toBe(fast.name);
    await db.heal();
    await db.whole();
    expect(await db.each(copyMark)).toEqual(marks);
  }));
