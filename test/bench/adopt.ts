import { Adoption, type Done, type Manager } from '../machines/adoption.ts';
import { FormerCluster } from '../machines/former-managers.ts';
import { TestPackages } from '../machines/machine-cluster.ts';
import { measurement } from './measurement.ts';
import { type BenchOptions, isWanted } from './options.ts';

const secondsMost = { adopt: 60, finish: 15, undo: 15 };
const gapMostMs = 50;

/** The commands of a change from keepalived and from Pacemaker: how long each takes, and what a client notices. */
export async function adopt(options: BenchOptions): Promise<void> {
  const packages = new TestPackages();
  try {
    const { deb } = await packages.current();
    for (const manager of ['keepalived', 'pacemaker'] as const) {
      if (isWanted(manager, options)) await adoptFrom(manager, deb, options);
    }
  } finally {
    packages.remove();
  }
}

async function adoptFrom(
  manager: Manager,
  deb: string,
  { runs, report }: BenchOptions,
): Promise<void> {
  const cluster = await FormerCluster[manager]('bench-adopt');
  try {
    const adoption = new Adoption(cluster, manager, deb);
    const processIds = JSON.stringify(await cluster.processIds());
    const done = {
      adopt: [await adoption.next(`adopt ${manager}`)],
      finish: [] as Done[],
      undo: [] as Done[],
    };
    for (let run = 0; run < runs; run += 1) {
      for (const verb of ['finish', 'undo'] as const)
        done[verb].push(await adoption.type('adopt', verb, '--yes'));
    }
    const reports = Object.values(done).flatMap((list) => list.map((it) => it.report));
    if (reports.some(({ overlaps }) => overlaps.length > 0))
      throw new Error('two hosts had the address');
    if (JSON.stringify(await cluster.processIds()) !== processIds)
      throw new Error('a service was restarted');
    for (const verb of ['adopt', 'finish', 'undo'] as const) {
      const title = { name: 'adopt', metric: `${manager}: ${verb}`, unit: 's' };
      report(
        measurement(
          title,
          done[verb].map(({ seconds }) => seconds),
          { maxMost: secondsMost[verb] },
        ),
      );
    }
    const gaps = reports.map(({ longestGapMs }) => longestGapMs);
    report(
      measurement({ name: 'adopt', metric: `${manager}: longest gap`, unit: 'ms' }, gaps, {
        maxMost: gapMostMs,
      }),
    );
  } finally {
    await cluster.down();
  }
}
