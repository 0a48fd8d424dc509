import type { StatusReport } from '../../../api/requests.ts';
import { withoutAnswer } from '../../../cli/apply/lacks-with.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import { instanceId, type ResourceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import type { DataCopy } from '../../../model/local-data/data-status.ts';
import { dataTieOf } from '../../../model/local-data/data-ties.ts';
import { type DataUser, dataUsers } from '../../../model/local-data/data-users.ts';
import { doubtAbout } from '../../../model/local-data/first-nodes.ts';
import { listText } from '../../../model/reason-text.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { bytesText } from '../../../model/text/amount.ts';

/**
 * Throws if a unit would get its first node by a guess. The scheduler cannot wait for the user in its place, because it would have
 * to stop the server that may be the right one.
 */
export async function checkFirstStarts(client: ControlClient, text: string): Promise<void> {
  const read = readConfig(text);
  if (read.kind === 'invalid') return;
  const { config } = read;
  const status = await client.status();
  if ((status.facts.level ?? 1) < SAFE_DEFAULTS_LEVEL) return;
  for (const user of dataUsers(config, status.facts).values()) {
    const { id, copies, tied, written } = user;
    const isFirst =
      isWanted(config, id) &&
      !isWanted(status, id) &&
      dataTieOf(config, status.facts, instanceId(id)) === undefined;
    if (!isFirst || copies > 1 || tied.length === 0 || written.length === 0) continue;
    const doubt = doubtAbout(await copiesOf(client, status, config, user));
    if (doubt === undefined) continue;
    throw new UserError(
      'conflict',
      `it is not clear which node has the right data of ${id} in ${listText(written)}: ${copyText(doubt.chosen)}, and ${copyText(doubt.larger)}`,
      `add it with "stopped: true", name the node with holdfast resource data ${id} --on NODE, and then start it`,
    );
  }
}

function isWanted(config: Pick<ClusterConfig, 'resources' | 'defaults'>, id: ResourceId): boolean {
  return primitiveById(config, id) !== undefined && settingsOf(config, id).targetRole !== 'stopped';
}

async function copiesOf(
  client: ControlClient,
  { facts }: StatusReport,
  config: ClusterConfig,
  { id: resource, written: directories }: DataUser,
): Promise<readonly DataCopy[]> {
  const primitive = primitiveById(config, resource);
  const unit = primitive && fullUnitOf(primitive.agent);
  if (unit === undefined) return [];
  const asked = facts.members
    .filter(({ node, presence }) => presence === 'joined' && config.nodes[node]?.role !== 'witness')
    .map(async ({ node }): Promise<readonly DataCopy[]> => {
      const { answer } =
        (await client.ask('data-check', { node, directories, unit }).catch(withoutAnswer)) ?? {};
      return answer?.kind === 'data-check' ? [{ ...answer.copy, resource, node }] : [];
    });
  return (await Promise.all(asked)).flat();
}

function copyText({ node, files, bytes, wasRunning }: DataCopy): string {
  return `${node} ${wasRunning ? 'runs it with' : 'has'} ${bytesText(bytes)} in ${files} files`;
}
