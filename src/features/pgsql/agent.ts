import { type KnownAgent, whole } from '../../model/agents/known-agent.ts';
import { primitiveOf } from '../../model/ids.ts';
import type { Texts } from '../../model/kinds/parameters.ts';
import { wanted } from '../../model/kinds/wanted.ts';
import type { Operation } from '../../model/operation.ts';
import { isCopyingText, reinitCommand, withSafeAdvice } from './model/advice.ts';
import { releasesReplica } from './model/data-status.ts';

export const knownAgents: readonly KnownAgent[] = [
  {
    name: 'ocf:heartbeat:pgsql',
    publicParameters: whole(
      'pgctl psql pgdata pgdba pghost pgport config tmpdir rep_mode node_list repuser',
    ),
    needs: ({ pgctl = '/usr/bin/pg_ctl', pgdata }) => [
      ...wanted('program', pgctl),
      ...wanted('file', pgdata),
    ],
    isDatabase: true,
    variables: stopVariables,
    awaitsLog: releasesReplica,
    withSafeAdvice,
    endsByItself: isCopyingText,
    repairCommand: reinitCommand,
  },
  {
    name: 'ocf:heartbeat:pgsqlms',
    publicParameters: whole('bindir pgdata datadir pghost pgport system_user'),
    isDatabase: true,
  },
];

/**
 * pgsql sets these variables at the end of its validation, and its stop uses them also if that has failed, as it does
 * without the programs or the data. Without them the stop retries an empty command for a day.
 */
function stopVariables({ action, instance }: Operation): Texts {
  if (action !== 'stop') return {};
  return {
    CRM_ATTR_REBOOT: 'crm_attribute -l reboot',
    PGSQL_STATUS_ATTR: `${primitiveOf(instance)}-status`,
  };
}
