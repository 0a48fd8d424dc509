import { setTimeout as pause } from 'node:timers/promises';
import { type Roles, withDatabase } from '../machines/database/database.ts';
import { bootLab, killPostmaster, shell, version, waitFor } from '../machines/database/servers.ts';
import { measurement } from './measurement.ts';
import { type BenchOptions, chosen } from './options.ts';
import type { Manager } from './postgresql/manager.ts';
import { withPatroni } from './postgresql/patroni.ts';

interface Event {
  readonly name: string;
  /** For holdfast. */
  readonly targetMs: number;
  /** More keys of holdfast's resource. Patroni has no such event. */
  readonly keys?: object;
  readonly act: (roles: Roles, manager: Manager) => Promise<unknown>;
}

const products: readonly string[] = ['holdfast', 'patroni'];
const events: readonly Event[] = [
  { name: 'switchover', targetMs: 800, act: (roles, manager) => manager.switchOver(roles) },
  // Its backends can still commit for a moment.
  {
    name: 'kill',
    targetMs: 1200,
    act: ({ primary }) => killPostmaster(primary).then(() => pause(1000)),
  },
  // The measurement includes the moment at which holdfast gives the node up.
  {
    name: 'replica',
    targetMs: 300,
    act: ({ replica }) => replica.powerOff().then(() => pause(8000)),
  },
  { name: 'power-off', targetMs: 6300, act: ({ primary }) => primary.powerOff() },
  {
    name: 'power-off-no-patience',
    targetMs: 2000,
    keys: { patience: '0s' },
    act: ({ primary }) => primary.powerOff(),
  },
];

/** The longest time without a commit at each event, with `agent: postgresql` and then with Patroni. Throws if a confirmed commit is lost. */
export async function postgresql(options: BenchOptions): Promise<void> {
  const setUps = chosen(options.setUps, products);
  const names = chosen(
    options.events,
    events.map(({ name }) => name),
  );
  const wanted = events.filter(({ name }) => names.includes(name));
  if (setUps.includes('holdfast')) {
    await withDatabase(await bootLab(), async (db) => {
      await db.form();
      await db.apply();
      await db.open();
      const manager: Manager = {
        writer: db.writer,
        async whole() {
          await db.whole();
          // Each run measures a first failure.
          await db.type('resource cleanup db');
          // pg_ctlcluster needs 2 s to end a start, and 5 s more if the server dies in that time.
          await db.each((host) =>
            waitFor('the start of the unit has ended', () =>
              shell(host, `systemctl is-active postgresql@${version}-main`),
            ),
          );
          return db.whole();
        },
        switchOver: ({ replica }) => db.type(`resource move db ${replica.name} --wait`),
      };
      for (const event of wanted) {
        if (event.keys) await db.apply({}, event.keys);
        await measure('holdfast', manager, event, options);
      }
    });
  }
  if (setUps.includes('patroni')) {
    await withPatroni(async (manager) => {
      for (const event of wanted)
        if (!event.keys) await measure('patroni', manager, event, options);
    });
  }
}

async function measure(
  product: string,
  manager: Manager,
  event: Event,
  { runs, progress, report }: BenchOptions,
): Promise<void> {
  const metric = `${product}, PostgreSQL ${version}: ${event.name}`;
  const samples: number[] = [];
  let roles = await manager.whole();
  for (let run = 1; run <= runs; run += 1) {
    const { primary, replica } = roles;
    samples.push(await manager.writer.gapMs(() => event.act(roles, manager)));
    progress(
      `${metric} ${run}/${runs}: ${samples.at(-1)} ms, ${primary.name} to ${manager.writer.commits.at(-1)?.node}`,
    );
    for (const host of [primary, replica]) if (host.state === 'off') await host.powerOn();
    roles = await manager.whole();
  }
  const target = product === 'holdfast' ? { medianMost: event.targetMs } : undefined;
  report(measurement({ name: 'postgresql', metric, unit: 'ms' }, samples, target));
}
