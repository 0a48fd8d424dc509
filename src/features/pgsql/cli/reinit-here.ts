import { existsSync } from 'node:fs';
import type { StatusReport } from '../../../api/requests.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { primitiveOf, resourceId } from '../../../model/ids.ts';
import { parametersOn } from '../../../model/resources/resource-settings.ts';
import { allPrimitives, primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { works } from '../../../model/status.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { pgsqlCopy } from '../model/pgsql-agent.ts';
import { replaceData } from './replace-data.ts';

/** `resource reinit` for `ocf:heartbeat:pgsql`: replaces the locked copies on this host. */
export async function reinitHere(
  client: ControlClient,
  status: StatusReport,
  name: string | undefined,
  log: (line: string) => void,
): Promise<readonly { readonly resource: string; readonly formerData: string }[]> {
  if (process.geteuid?.() !== 0) {
    throw new UserError('denied', 'only root can replace the data', 'run this with sudo');
  }
  const { config } = await client.config();
  const named = resourceById(config, resourceId(name ?? ''));
  const primitives = named === undefined ? allPrimitives(config) : primitivesOf(named);
  const { self: node, facts } = status;
  const attributes = {
    ...config.nodes[node]?.attributes,
    ...facts.kept?.[node],
    ...facts.members.find((member) => member.node === node)?.attributes,
  };
  const databases = primitives.flatMap((primitive) => {
    const copy = pgsqlCopy(primitive.agent, parametersOn(primitive, node, attributes));
    return copy === undefined ? [] : [{ resource: primitive.id, copy }];
  });
  if (databases.length === 0) {
    const what = name === undefined ? 'no resource is' : `${name} is not`;
    const message = `${what} a replicated PostgreSQL (the agent postgresql, or ocf:heartbeat:pgsql with rep_mode)`;
    throw new UserError('bad-request', message, 'holdfast resource list');
  }
  const locked = databases.filter(({ copy }) => existsSync(copy.lockFile));
  if (locked.length === 0) log(`unchanged: no database on ${node} is locked (PGSQL.lock)`);
  const copies = [];
  for (const { resource, copy } of locked) {
    if (
      facts.instances.some(
        (it) =>
          it.node === node &&
          primitiveOf(it.instance) === resource &&
          it.role === 'promoted' &&
          works(it),
      )
    ) {
      throw new UserError(
        'unsafe',
        `PostgreSQL is running on this node as the primary of ${resource}`,
        'run this on the node that `holdfast status` names',
      );
    }
    log(safeText(`${resource}: copying the data of the primary at ${copy.primaryHost}`));
    const formerData = await replaceData(copy, status.wallMs);
    log(
      safeText(
        `${resource}: the former data is in ${formerData}; remove it when you no longer need it`,
      ),
    );
    await client.ask('cleanup', { resource, node });
    log(`${resource}: may start on ${node} as a replica`);
    copies.push({ resource, formerData });
  }
  return copies;
}
