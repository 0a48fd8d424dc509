/* The WAL archive of databases in `status` and in the metrics. */

import type { StatusReport } from '../../../api/requests.ts';
import { problem, type StatusProblem } from '../../../api/status-problem.ts';
import { counted, listText } from '../../../model/reason-text.ts';
import type { SectionMetric } from '../../../model/section-metric.ts';
import { type Archive, beforeBackup, overdue } from '../model/archive/archive.ts';
import { archiveHosts, type Hole, holeOf } from '../model/archive/holders.ts';
import { common, type Ranges, sizeOf, union, without } from '../model/archive/ranges.ts';
import { nameOf } from '../model/archive/wal-names.ts';
import { partId } from '../model/database.ts';
import type { DatabaseReport } from '../model/database-report.ts';
import type { ReplicaSet } from '../model/replicas/replica-set.ts';
import { currentDatabases } from './database-problems.ts';

export type ArchiveProblemCode =
  | 'archive-failing'
  | 'archive-behind'
  | 'archive-refused'
  | 'archive-hole';

export const archiveMeanings: Readonly<Record<ArchiveProblemCode, string>> = {
  'archive-failing': 'The primary of a database cannot archive its WAL.',
  'archive-behind': 'WAL that a previous primary has left is still being archived.',
  'archive-refused': 'A node cannot archive WAL that a previous primary has left.',
  'archive-hole': 'The WAL archive lacks files that no running node has.',
};

/** After a promotion, the nodes have the first time to report their files, and the second to archive them. */
const REPORTS_MS = 15_000;
const GRACE_MS = 120_000;

interface Archived {
  readonly database: DatabaseReport;
  readonly set: ReplicaSet;
  readonly archive: Archive;
}

export function archiveProblems(
  databases: readonly DatabaseReport[],
  status: StatusReport,
): readonly StatusProblem[] {
  return archivesIn(databases, status).flatMap((archived) => {
    const { database, set, archive } = archived;
    if (database.primary === undefined || !archive.isDescribed) return [];
    const hosts = archiveHosts({ config: status, status: status.facts });
    const hole = holeOf(archive, set, hosts);
    const ageMs = status.wallMs - archive.sinceMs;
    const ofOverdue = (): StatusProblem | undefined =>
      refusedProblem(archived, hosts.present) ??
      (ageMs > GRACE_MS ? behindProblem(archived, hole) : undefined);
    return [
      stallProblem(archived) ?? (ageMs > REPORTS_MS ? ofOverdue() : undefined) ?? [],
      (ageMs > REPORTS_MS ? holeProblem(archived, hole) : undefined) ?? [],
    ].flat();
  });
}

export function archiveMetrics(status: StatusReport): readonly SectionMetric[] {
  return archivesIn(currentDatabases(status), status).flatMap(({ database, set, archive }) => {
    const labels = { resource: database.name };
    return [
      {
        name: 'database_archive_failing',
        help: 'whether the archiver of the primary fails or hangs',
        labels,
        value: Number(archive.stall !== undefined),
      },
      {
        name: 'database_archive_missing_files',
        help: 'WAL files of previous primaries that are not known to be archived',
        labels,
        value: sizeOf(overdue(archive, set.lineage)),
      },
    ];
  });
}

function archivesIn(
  databases: readonly DatabaseReport[],
  status: StatusReport,
): readonly Archived[] {
  return databases.flatMap((database) => {
    const set = status.facts.replicaSets?.find((it) => it.resource === partId(database, 'server'));
    return set?.archive ? { database, set, archive: set.archive } : [];
  });
}

function stallProblem({ database, archive: { stall } }: Archived): StatusProblem | undefined {
  if (stall === undefined) return undefined;
  const { name, primary } = database;
  const what =
    stall.kind === 'fails'
      ? `archiving ${stall.file} fails`
      : `${stall.file} has waited for the archiver for more than a minute`;
  const text = `${name} does not archive its WAL: on ${primary}, ${what}. Backups lack the newest commits, and the WAL fills the disk. The log of PostgreSQL on ${primary} has the errors of the archiver`;
  return problem('warning', 'archive-failing', name, text);
}

function refusedProblem(
  { database: { name }, archive }: Archived,
  present: readonly string[],
): StatusProblem | undefined {
  const holdings = Object.entries(archive.holdings).filter(([node]) => present.includes(node));
  const untried = union(...holdings.map(([, it]) => without(it.files, it.refused)));
  const [first] = holdings
    .map(([node, { refused, error }]) => ({ node, error, files: without(refused, untried) }))
    .filter(({ files }) => files.length > 0);
  if (first === undefined) return undefined;
  const text = `${name} on ${first.node} cannot archive ${filesText(archive, first.files)}: ${first.error}. A restore from an older backup may end there. Repair the archive, or make ${newBackup('the primary')}`;
  return problem('warning', 'archive-refused', name, text);
}

function behindProblem(
  { database: { name }, set, archive }: Archived,
  hole: Hole,
): StatusProblem | undefined {
  const files = without(overdue(archive, set.lineage), hole.files);
  if (files.length === 0) return undefined;
  const text = `${name} is still archiving ${counted(sizeOf(files), 'WAL file', 'WAL files')} of a previous primary. Until that is done, a restore ends before the last promotion`;
  return problem('warning', 'archive-behind', name, text);
}

function holeProblem({ database, archive }: Archived, hole: Hole): StatusProblem | undefined {
  const { name, primary } = database;
  const files = without(hole.files, beforeBackup(archive));
  if (files.length === 0) return undefined;
  const nodes = hole.nodes.filter(
    (node) => common(archive.holdings[node]?.files ?? files, files).length > 0,
  );
  const head = `the WAL archive of ${name} may lack ${filesText(archive, files)}, so a restore from an older backup would end there`;
  const text =
    nodes.length === 0
      ? `${head}. No node has that WAL. Make ${newBackup(primary)}`
      : `${head}. Only ${listText(nodes)} may have that WAL. Start ${nodes.join(' or ')}, or make ${newBackup(primary)}`;
  return problem('warning', 'archive-hole', name, text);
}

function newBackup(node: string | undefined): string {
  return `a new base backup of ${node}`;
}

function filesText(archive: Archive, files: Ranges): string {
  return listText(
    files.map(([from, to]) =>
      [...new Set([from, to - 1])]
        .map((file) => nameOf(archive, file))
        .toSorted()
        .join(' to '),
    ),
  );
}
