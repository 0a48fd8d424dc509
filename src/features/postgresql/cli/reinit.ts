import { existsSync } from 'node:fs';
import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { checkKnown, resourceNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { primitiveOf, resourceId } from '../../../model/ids.ts';
import { parametersOn } from '../../../model/resources/resource-settings.ts';
import { allPrimitives, primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { works } from '../../../model/status.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { pgsqlCopy } from '../model/pgsql-agent.ts';
import { replaceData } from './replace-data.ts';

interface Reinitialized {
  /** Each with the directory in which its former data is kept. */
  readonly copies: readonly { readonly resource: string; readonly formerData: string }[];
}

export default class ResourceReinit extends ClusterCommand {
  static override summary = 'Make a former PostgreSQL primary on this node a replica.';
  static override description =
    'For the agent ocf:heartbeat:pgsql, as root. Copies the data of the present primary with pg_basebackup, removes PGSQL.lock, and lets the cluster start the copy. The former data is kept beside the new one, so the disk needs room for both.';
  static override examples: string[] = ['resource reinit postgres'];
  static override args: ArgInput<{ resource: string | undefined }> = {
    resource: string({ description: 'resource or clone; by default all that are locked here' }),
  };

  async run(): Promise<Reinitialized> {
    const { args } = await this.parse(ResourceReinit);
    const status = await this.client.status();
    if (args.resource !== undefined) {
      checkKnown('resource', args.resource, resourceNames(status.resources));
    }
    if (process.geteuid?.() !== 0) {
      throw new UserError('denied', 'only root can replace the data', 'run this with sudo');
    }
    const { config } = await this.client.config();
    const named = resourceById(config, resourceId(args.resource ?? ''));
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
      const what = args.resource === undefined ? 'no resource is' : `${args.resource} is not`;
      const message = `${what} a replicated PostgreSQL (ocf:heartbeat:pgsql with rep_mode)`;
      throw new UserError('bad-request', message, 'holdfast resource list');
    }
    const locked = databases.filter(({ copy }) => existsSync(copy.lockFile));
    if (locked.length === 0) this.log(`unchanged: no database on ${node} is locked (PGSQL.lock)`);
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
      this.log(safeText(`${resource}: copying the data of the primary at ${copy.primaryHost}`));
      const formerData = await replaceData(copy, status.wallMs);
      this.log(
        safeText(
          `${resource}: the former data is in ${formerData}; remove it when you no longer need it`,
        ),
      );
      await this.client.ask('cleanup', { resource, node });
      this.log(`${resource}: may start on ${node} as a replica`);
      copies.push({ resource, formerData });
    }
    return { copies };
  }
}
