import { SiteGroup } from '../e2e/site-group.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions, Profile } from './options.ts';

const ROUND_TRIP_MS = 80;
const targetsMs: Readonly<Record<Profile, number>> = { default: 42_000, fast: 27_000 };

/**
 * Two clusters and an arbiter, 80 ms apart, with a ticket for each profile. The site that has them loses power; how long
 * until their services, which stop within 5 s, run on the other one. Before that, a planned move.
 */
export async function tickets(options: BenchOptions): Promise<void> {
  const { profiles } = options;
  const group = await SiteGroup.up({
    name: `bench${process.pid % 1_000_000}`,
    clusters: { paris: 1, oslo: 1 },
    hasArbiter: true,
    config: () => configOf(profiles),
  });
  const moves: number[][] = [];
  const losses: number[][] = [];
  try {
    await group.delay(ROUND_TRIP_MS);
    await Promise.all(profiles.map((ticket) => group.untilRunning('paris', ticket)));
    for (let run = 1; run <= options.runs; run += 1) {
      moves.push(await moveAll(group, profiles));
      const began = performance.now();
      await group.powerOff('oslo');
      const untilRunning = (ticket: Profile): Promise<number> =>
        group.untilRunning('paris', ticket).then(() => performance.now() - began);
      losses.push(await Promise.all(profiles.map(untilRunning)));
      options.progress(`loss ${run}/${options.runs}: ${losses.at(-1)?.map(Math.round)} ms`);
      if (run < options.runs) await group.powerOn('oslo');
    }
  } finally {
    await group.down();
  }
  for (const [i, profile] of profiles.entries()) {
    const title = (what: string) => ({
      name: 'tickets',
      metric: `${what}, ${profile}`,
      unit: 'ms',
    });
    const of = (runs: readonly number[][]): number[] => runs.flatMap((times) => times[i] ?? []);
    options.report(
      measurement(title('loss of a site'), of(losses), { maxMost: targetsMs[profile] }),
    );
    options.report(measurement(title('planned move'), of(moves)));
  }
}

async function moveAll(group: SiteGroup, names: readonly string[]): Promise<number[]> {
  await group.until(
    'paris',
    'oslo is fit',
    ({ others, tickets: all }) =>
      others.every(({ state }) => state === 'connected') &&
      all.every(({ sites: [, oslo] }) => oslo !== undefined && !oslo.unfit && !oslo.isRunning),
  );
  const times: number[] = [];
  for (const ticket of names) {
    const move = await group.holdfast('paris', 'ticket', 'move', ticket, 'oslo', '--json');
    times.push((JSON.parse(move) as { runningMs: number }).runningMs);
  }
  return times;
}

function configOf(profiles: readonly Profile[]): string {
  const each = (line: (profile: Profile) => string): string =>
    profiles.map((profile) => `  ${line(profile)}\n`).join('');
  return [
    'options: { loss-limit: 0 }\nresources:\n',
    each((it) => `${it}: { agent: process, with: { command: sleep 1d }, stop: { timeout: 5s } }`),
    'tickets:\n',
    each((it) => `${it}: { failover: automatic, prefer: paris, profile: ${it} }`),
    'rules:\n',
    each((it) => `- ticket: { name: ${it}, resource: ${it} }`),
  ].join('');
}
