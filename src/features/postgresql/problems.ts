import type { FeatureStatus } from '../../api/feature-status.ts';
import { isOutdated } from '../../api/view/seen-status.ts';
import { partsOfDatabase } from './model/database.ts';
import type { DatabaseReport } from './model/database-report.ts';
import {
  type ArchiveProblemCode,
  archiveMeanings,
  archiveMetrics,
  archiveProblems,
} from './problems/archive-problems.ts';
import { copyMetrics, copyTable, previewNotes } from './problems/copy-views.ts';
import { currentDatabases, databaseProblems, isReplaced } from './problems/database-problems.ts';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly postgresql: PostgresqlProblemCode;
  }
}

declare module '../../api/requests.ts' {
  interface StatusReport {
    readonly databases?: readonly DatabaseReport[];
  }
}

type PostgresqlProblemCode =
  | ArchiveProblemCode
  | 'data-unchosen'
  | 'primary-down'
  | 'commits-hang'
  | 'database-risk'
  | 'slot-unsynchronized'
  | 'no-replica'
  | 'copy-blocked'
  | 'copy-trouble'
  | 'replica-differs'
  | 'restart-pending';

export const featureStatus: FeatureStatus<PostgresqlProblemCode> = {
  problems(status) {
    if (status.facts.disarmed !== undefined || isOutdated(status)) return [];
    return [
      ...currentDatabases(status).flatMap((it) => databaseProblems(it, status)),
      ...archiveProblems(currentDatabases(status), status),
    ];
  },
  replaces: isReplaced,
  table: copyTable,
  metrics: (status) => [...copyMetrics(status), ...archiveMetrics(status)],
  isPreviewed: ({ databases }) => databases !== undefined,
  previewed: previewNotes,
  unforeseen: (status, { databases = [] }) =>
    databases
      .filter(({ name }) => !status.databases?.some((it) => it.name === name))
      .flatMap(partsOfDatabase),
  meanings: {
    ...archiveMeanings,
    'data-unchosen':
      'A new database has no primary, because it is not clear which node has its data.',
    'primary-down': 'A copy of a database is promoted, but its server accepts no writes.',
    'commits-hang': 'Commits of a database have been waiting for a replica for several seconds.',
    'database-risk':
      'A setting, a wrong line, a missing locale or a client can make a database lose commits or refuse clients.',
    'slot-unsynchronized': 'A replica lacks a logical slot that is meant to survive a failover.',
    'no-replica': 'The primary of a database has no synchronous replica, so it cannot fail over.',
    'copy-blocked':
      'A copy of a database is only replaced on request: it has data that the primary lacks, or no room for a new copy.',
    'copy-trouble': 'A node cannot copy, rewind or configure its copy of a database.',
    'replica-differs':
      'A replica has other settings than its primary, which clients would notice after a failover.',
    'restart-pending': 'A setting of PostgreSQL was changed on a host, and needs a restart.',
  },
};
