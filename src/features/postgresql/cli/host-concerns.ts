import type { StatusReport } from '../../../api/requests.ts';
import { withoutAnswer } from '../../../cli/apply/lacks-with.ts';
import type { Finding } from '../../../cli/doctor/finding.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import { REPLACEMENT_LEVEL } from '../../../model/levels.ts';
import { hostsOf, isJoined } from '../../copies/model/hosts.ts';
import { HIDDEN_RULE_REMEDY, hiddenRuleText } from '../model/access.ts';
import type { DatabaseConfig } from '../model/database.ts';
import { type Checked, concernsOf } from '../model/host-check.ts';
import { riskTexts } from '../model/risks.ts';

/** For `apply`. A setting that the resource has is judged by its configuration. */
export async function databaseWarnings(
  client: ControlClient,
  config: ClusterConfig,
): Promise<readonly string[]> {
  const status = await client.status().catch(withoutAnswer);
  if (status === undefined) return [];
  const lines = (config.databases ?? []).map(async (database) => {
    const { name, settings } = database;
    const all = await checksOf(client, status, config, database);
    const risks = all.flatMap(({ node, check }) =>
      (check.server?.risks ?? [])
        .map((it) => ({
          ...it,
          names: it.names.filter((word) => it.kind !== 'setting' || !(word in settings)),
        }))
        .flatMap((it) => riskTexts(it, name, node)),
    );
    const concerns = concernsOf(name, settings, all).filter(
      ({ severity }) => severity === 'warning',
    );
    return [...concerns.map(({ node, text, fix }) => `${node} ${text}; ${fix}`), ...risks];
  });
  return (await Promise.all(lines)).flat();
}

/** A new database makes its servers listen on all addresses, which must not let in a machine that the user has kept out. Its node would refuse that too, but later. */
export async function checkNewDatabases(client: ControlClient, text: string): Promise<void> {
  const read = readConfig(text);
  if (read.kind === 'invalid' || read.config.databases === undefined) return;
  const status = await client.status();
  for (const database of read.config.databases) {
    const isKnown = status.databases?.some(({ name }) => name === database.name);
    if (isKnown || 'listen_addresses' in database.settings) continue;
    for (const { node, check } of await checksOf(client, status, read.config, database)) {
      if (check.hiddenRule === undefined) continue;
      throw new UserError(
        'conflict',
        `${database.name} on ${node} ${hiddenRuleText(check.hiddenRule)}`,
        HIDDEN_RULE_REMEDY,
      );
    }
  }
}

/** For `doctor`, which has the risks from `status`. */
export async function databaseFindings(
  client: ControlClient,
  status: StatusReport,
  nodes: readonly string[],
): Promise<readonly Finding[]> {
  const { config } = await client.config();
  const findings = (config.databases ?? []).map(async (database) =>
    concernsOf(database.name, database.settings, await checksOf(client, status, config, database))
      .filter(({ node }) => nodes.includes(node))
      .map(
        (it): Finding => ({
          ...it,
          topic: 'cluster',
          text: `${it.node} ${it.text}`,
          node: undefined,
        }),
      ),
  );
  return (await Promise.all(findings)).flat();
}

async function checksOf(
  client: ControlClient,
  { facts }: StatusReport,
  config: ClusterConfig,
  { cluster }: DatabaseConfig,
): Promise<readonly Checked[]> {
  if ((facts.level ?? 1) < REPLACEMENT_LEVEL) return [];
  const around = { config, status: facts };
  const asked = hostsOf(around)
    .filter((node) => isJoined(node, around))
    .map(async (node): Promise<readonly Checked[]> => {
      const { answer } =
        (await client
          .ask('database-check', { node, ...(cluster && { cluster }) })
          .catch(withoutAnswer)) ?? {};
      return answer?.kind === 'database-check' && answer.check
        ? [{ node, check: answer.check }]
        : [];
    });
  return (await Promise.all(asked)).flat();
}
