/* The copies of databases in `status`, in the metrics, and in the output of changes. */

import type { FeatureTable } from '../../../api/feature-status.ts';
import type { StatusReport } from '../../../api/requests.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { SectionMetric } from '../../../model/section-metric.ts';
import { bytesText } from '../../../model/text/amount.ts';
import { type CopyRow, settingsIdOf } from '../model/database-report.ts';
import { currentDatabases } from './database-problems.ts';

export function copyTable(status: StatusReport): FeatureTable | undefined {
  const rows = currentDatabases(status).flatMap(({ name, copies, primary }) =>
    copies.map((copy) => [
      name,
      copy.node,
      roleText(copy, primary !== undefined),
      { text: copy.state === 'primary' ? 'running' : copyState(copy), mood: moodOf(copy) },
      copy.role === 'primary' ? '-' : copy.isSynchronous ? 'yes' : 'no',
      copy.lagBytes === undefined ? '-' : copy.lagBytes === 0 ? '0' : bytesText(copy.lagBytes),
      copy.isOutdated ? 'settings' : copy.pendingRestart.length > 0 ? 'restart' : '-',
    ]),
  );
  const head = ['DATABASE', 'NODE', 'ROLE', 'STATE', 'SYNC', 'LAG', 'PENDING'];
  return rows.length === 0 ? undefined : { head, rows };
}

/** While no primary serves, a copy that does not answer may be the primary. */
function roleText({ role, state }: CopyRow, hasPrimary: boolean): string {
  if (role === 'replica' && state === 'primary') return 'promoted';
  return hasPrimary || (state !== 'unknown' && state !== 'stopped') ? role : '-';
}

export function copyState({ state, percent }: CopyRow): string {
  return percent === undefined ? state : `${state} ${percent}%`;
}

export function isServing({ role, state }: CopyRow): boolean {
  return state === (role === 'primary' ? 'primary' : 'streaming');
}

function moodOf(copy: CopyRow): 'good' | 'warn' | 'bad' {
  if (isServing(copy)) return 'good';
  return copy.role === 'primary' || copy.state === 'blocked' ? 'bad' : 'warn';
}

type Gauge = readonly [
  name: string,
  help: string,
  of: (copy: CopyRow) => boolean | number | undefined,
];

const gauges: readonly Gauge[] = [
  [
    'database_primary',
    'whether the copy is the primary, and its server runs',
    (it) => it.role === 'primary' && isServing(it),
  ],
  [
    'database_streaming',
    'whether the copy receives WAL from the primary',
    (it) => it.state === 'streaming',
  ],
  [
    'database_synchronous',
    'whether the copy is one of those that commits wait for',
    (it) => it.isSynchronous,
  ],
  ['database_lag_bytes', 'WAL that a connected replica has yet to apply', (it) => it.lagBytes],
  [
    'database_pending_restart',
    'settings of the copy that need a restart',
    (it) => it.pendingRestart.length,
  ],
];

export function copyMetrics(status: StatusReport): readonly SectionMetric[] {
  return currentDatabases(status).flatMap(({ name: resource, copies }) =>
    copies.flatMap((copy) =>
      gauges.flatMap(([name, help, of]) => {
        const value = of(copy);
        return value === undefined
          ? []
          : { name, help, labels: { resource, node: copy.node }, value: Number(value) };
      }),
    ),
  );
}

export function copyProgress(status: StatusReport): readonly string[] {
  return currentDatabases(status).flatMap(({ name, copies }) =>
    copies
      .filter(({ state }) => state === 'copying' || state === 'rewinding')
      .map((copy) => `${name} on ${copy.node}: ${copyState(copy)}`),
  );
}

/** The work of the nodes on their copies is no action of the plan, so the steps of a dry run do not show it. */
export function previewNotes(
  status: StatusReport,
  { databases = [] }: ClusterConfig,
): readonly string[] {
  return databases.flatMap((database) => {
    const { name } = database;
    const known = status.databases?.find((it) => it.name === name);
    if (known === undefined)
      return `${name} gets its primary and its addresses once each node has reported its data; the other nodes then copy the primary`;
    if (known.settingsId === settingsIdOf(database)) return [];
    return `${name} applies its settings, and its servers may restart for that: first the replicas, one at a time, then the primary in place`;
  });
}
