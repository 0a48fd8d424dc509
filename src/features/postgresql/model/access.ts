/* Whom holdfast admits to a database, beside those whom its own pg_hba.conf admits. */

import type { ClusterConfig } from '../../../model/config.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import { parseNetwork } from '../../../model/network/networks.ts';
import type { RaiseEffect } from '../../../model/raise-effects.ts';
import { listText } from '../../../model/reason-text.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { type DatabaseConfig, partId } from './database.ts';
import type { ReplicaSet } from './replicas/replica-set.ts';

export function usualClients(address: string | undefined): readonly string[] {
  const network = parseNetwork(address ?? '');
  return network === undefined ? [] : [network];
}

/** Whether the user has set `clients`. */
export function namesClients({ address, clients, namesUsualClients }: DatabaseConfig): boolean {
  return namesUsualClients === true || clients.join() !== usualClients(address).join();
}

/** The networks for which holdfast adds a rule. */
export function admittedClients(
  database: DatabaseConfig,
  set: ReplicaSet | undefined,
): readonly string[] {
  return set?.wasInUse && !namesClients(database) ? [] : database.clients;
}

/** The clients that the raise to `SAFE_DEFAULTS_LEVEL` can shut out. Both remedies work before the raise, too. */
export function accessChanges(
  { databases = [] }: Pick<ClusterConfig, 'databases'>,
  { level = 1, replicaSets }: Pick<ClusterStatus, 'level' | 'replicaSets'>,
): readonly RaiseEffect[] {
  if (level >= SAFE_DEFAULTS_LEVEL) return [];
  return databases.flatMap((database) => {
    const { name: subject } = database;
    const set = replicaSets?.find((it) => it.resource === partId(database, 'server'));
    const primary = set?.primary?.node ?? 'its primary';
    const clients = admittedClients(database, set);
    const ofClients = clients.slice(0, 1).map((network) => ({
      subject,
      text: `it will refuse new connections from ${listText(clients)} that use no TLS or log in as a superuser, unless a line of your own in pg_hba.conf admits them`,
      fix: `turn on TLS in such a client, or add a line like this to pg_hba.conf on ${primary}, and reload PostgreSQL: host DATABASE USER ${network} scram-sha-256`,
    }));
    // The reports do not show whether a replica has rules of its own, because they cover neither pg_ident.conf nor the options of a rule.
    const ofReplicas = {
      subject,
      text: `its replicas will get pg_hba.conf and pg_ident.conf from ${primary}, and refuse clients that only their own files admit`,
      fix: `add the lines that only a replica has to the files on ${primary}, and reload PostgreSQL`,
    };
    return [...ofClients, ofReplicas];
  });
}

export function hiddenRuleText(rule: string): string {
  return `would listen on all addresses, and this line of its pg_hba.conf would then admit more machines: ${rule}`;
}

export const HIDDEN_RULE_REMEDY =
  'give that line the network of your clients and scram-sha-256; or, to accept it, add the parameter settings.listen_addresses with the value *';
