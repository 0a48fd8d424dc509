import type { StatusReport } from '../../../api/requests.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import { mirroredDirectories } from '../../../model/feature-model.ts';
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
import type { UnitCopy, UnitWish } from '../model.ts';

/**
 * Throws if a unit would get its first node by a guess, or if a member does not say what it has. The scheduler cannot wait for the
 * user in its place, because it would have to stop the server that may be the right one.
 */
export async function checkFirstStarts(client: ControlClient, text: string): Promise<void> {
  const read = readConfig(text);
  if (read.kind === 'invalid') return;
  const { config } = read;
  const status = await client.status();
  if ((status.facts.level ?? 1) < SAFE_DEFAULTS_LEVEL) return;
  const fresh = [...dataUsers(config, status.facts).values()].flatMap(
    (user) => firstStartOf(user, config, status) ?? [],
  );
  if (fresh.length === 0) return;
  const all = await copiesOf(client, status, config, fresh);
  for (const [id, copies] of Map.groupBy(all, ({ resource }) => resource)) {
    const doubt = doubtAbout(copies);
    if (doubt === undefined) continue;
    const directories = listText([...new Set(copies.flatMap((it) => it.directories))]);
    throw new UserError(
      'conflict',
      `it is not clear which node has the right data of ${id} in ${directories}: ${copyText(doubt.chosen)}, and ${copyText(doubt.larger)}`,
      `add it with "stopped: true", name the node with holdfast resource data ${id} --on NODE, and then start it`,
    );
  }
}

type FirstStart = UnitWish & { readonly resource: ResourceId };

function firstStartOf(
  { id, copies, said, tied, written }: DataUser,
  config: ClusterConfig,
  status: StatusReport,
): FirstStart | undefined {
  const primitive = primitiveById(config, id);
  const unit = primitive && fullUnitOf(primitive.agent);
  const mayStay = tied.length > 0 || (said === undefined && written.length === 0);
  const isFirst =
    isWanted(config, id) &&
    !isWanted(status, id) &&
    mirroredDirectories(config, status.facts, id).length === 0 &&
    dataTieOf(config, status.facts, instanceId(id)) === undefined;
  return unit !== undefined && copies === 1 && mayStay && isFirst
    ? { resource: id, unit, directory: written[0] }
    : undefined;
}

function isWanted(config: Pick<ClusterConfig, 'resources' | 'defaults'>, id: ResourceId): boolean {
  return primitiveById(config, id) !== undefined && settingsOf(config, id).targetRole !== 'stopped';
}

async function copiesOf(
  client: ControlClient,
  { facts }: StatusReport,
  config: ClusterConfig,
  fresh: readonly FirstStart[],
): Promise<readonly (DataCopy & UnitCopy)[]> {
  const units = fresh.map(({ unit, directory }) => ({ unit, directory }));
  const asked = facts.members
    .filter(({ node, presence }) => presence === 'joined' && config.nodes[node]?.role !== 'witness')
    .map(async ({ node }) => {
      const { answer } = await client.ask('data-check', { node, units });
      return fresh.flatMap(({ resource }, at) => {
        const copy = answer.kind === 'data-check' ? answer.copies[at] : undefined;
        return copy === undefined ? [] : { ...copy, resource, node };
      });
    });
  return (await Promise.all(asked)).flat();
}

function copyText({ node, files, bytes, wasRunning }: DataCopy): string {
  return `${node} ${wasRunning ? 'runs it with' : 'has'} ${bytesText(bytes)} in ${files} files`;
}
