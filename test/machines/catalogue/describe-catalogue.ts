import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { currentPackage } from '../../kernels/current-package.ts';
import { Lab, type LabOptions } from '../../lab/lab.ts';
import { type ImageOptions, labReleases } from '../../lab/machine-image.ts';
import { projectRoot } from '../../lab/project.ts';
import { CatalogueCluster, hostNames } from './catalogue-cluster.ts';
import { type CatalogueEvent, events as commonEvents, start } from './events.ts';
import { isDamage, judge } from './judge.ts';
import { lineUp } from './line-up.ts';
import type { Row } from './row.ts';
import { catalogue, named, rowsNamed, systemFor } from './table.ts';
import { Trial } from './trial.ts';

/** On a busy machine, dpkg alone needs more than seven minutes to install all servers again. */
const EVENT_MAX_MS = 1_800_000;

/** Takes rows through the events on one cluster, with a test for each event. docs/dev/lab.md has the variables. */
export function describeCatalogue(
  usualRows: readonly Row[],
  usualSystem: ImageOptions & Pick<LabOptions, 'habits'>,
  events: readonly CatalogueEvent[] = commonEvents,
): void {
  const rowNames = chosen('ROWS');
  const eventNames = chosen('EVENTS');
  const [keptName] = chosen('KEEP') ?? [];
  const releases = labReleases.map((name) => ({ name }));
  const release = named(releases, chosen('RELEASE') ?? [])[0]?.name ?? usualSystem.release;
  const rows = rowNames ? rowsNamed(rowNames) : usualRows;
  const later = eventNames ? named([start, ...events], eventNames) : events;
  // Every choice boots the system of the whole catalogue, because a new one takes minutes to build.
  const isUsual = rowNames === undefined && release === usualSystem.release;
  const system = isUsual ? usualSystem : systemFor(catalogue, release);
  const name = keptName ?? `cat-${process.pid % 100_000}`;

  describe(`${rows.length} rows of the catalogue on ${release}`, () => {
    let cluster: CatalogueCluster;
    let isDamaged = false;

    beforeAll(async () => {
      const deb = await currentPackage();
      const options = { name, hosts: hostNames, machines: true, owned: keptName === undefined };
      const lab = await Lab.up({
        ...options,
        ...system,
        habits: usualSystem.habits,
        say: console.error,
      });
      cluster = new CatalogueCluster(lab, rows, release);
      await cluster.setUp(deb);
    });
    afterAll(async () => {
      if (keptName === undefined) await cluster?.lab.down();
    });

    for (const event of [start, ...later.filter((it) => it !== start)]) {
      test(
        `${event.name}: ${event.title}`,
        async () => {
          const [owner, successor] = await lineUp(cluster, isDamaged);
          const heading = `${event.name} began at ${new Date().toISOString()} with the owner ${owner.name}`;
          const findings = judge(await new Trial(cluster, owner, successor).run(event.run));
          isDamaged = findings.some(isDamage);
          const logs = join(projectRoot, '.cache/catalogue', `${release}-${name}`, event.name);
          if (findings.length > 0) {
            const report = [`${heading}; logs: ${logs}`, ...findings, ''].join('\n');
            console.error(report);
            await cluster.saveLogs(logs);
            writeFileSync(join(logs, 'findings.txt'), report);
          }
          expect(findings.length, [logs, ...findings, 'findings'].join('\n')).toBe(0);
        },
        EVENT_MAX_MS,
      );
    }
  });
}

function chosen(variable: string): readonly string[] | undefined {
  const value = process.env[`HOLDFAST_CATALOGUE_${variable}`];
  return value ? value.split(',') : undefined;
}
