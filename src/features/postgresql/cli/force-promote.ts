import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { confirm } from '../../../cli/confirm.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { checkKnown, resourceNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { waitUntil } from '../../../cli/waiting/wait-until-settled.ts';
import { attributesOf, storeAttribute } from '../../../client/stored-attribute.ts';
import type { NodeId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { promotionAttribute } from '../../../model/status.ts';
import { recordAttribute, recordText } from '../model/commits.ts';
import { dataStatusAttribute, LATEST, SYNCHRONOUS } from '../model/data-status.ts';
import { type GuardedDatabase, guardedDatabases, nodesWith } from '../model/promotion-guard.ts';
import { noPromotion } from '../problems.ts';
import { databaseNamed, forceCopy } from './choose-data.ts';

const WAIT_MS = 180_000;
/** The score that the agent gives to the winner of its own election. */
const WINNER_SCORE = '1000';

export default class ResourceForcePromote extends ClusterCommand {
  static override summary = 'Promote a PostgreSQL replica that may lack commits.';
  static override description =
    'For when the nodes with all confirmed commits are gone for good: commits that the promoted copy lacks are lost. It also chooses the data of a new database if several nodes have some. For the agent ocf:heartbeat:pgsql it takes no node, and promotes the running replica with the most WAL.';
  static override examples: string[] = [
    'resource force-promote db bravo',
    'resource force-promote postgres',
  ];
  static override args: ArgInput<{ resource: string; node: string | undefined }> = {
    resource: string({ description: 'resource or clone', required: true }),
    node: string({ description: 'node to promote; by default the only running one with data' }),
  };
  static override flags: FlagInput<{ yes: boolean }> = { yes: yesFlag() };

  async run(): Promise<{ readonly resource: string; readonly node: NodeId }> {
    const { args, flags } = await this.parse(ResourceForcePromote);
    const status = await this.client.status();
    const database = databaseNamed(status, args.resource);
    if (database !== undefined) {
      const node = await forceCopy(this.client, status, database, {
        node: args.node,
        yes: flags.yes,
      });
      this.log(`${database.name} is promoted on ${node}`);
      return { resource: database.name, node };
    }
    stranded(status, args.resource);
    if (args.node !== undefined) {
      const message =
        'with ocf:heartbeat:pgsql the replica with the most WAL is promoted: name no node';
      throw new UserError(
        'bad-request',
        message,
        `holdfast resource force-promote ${args.resource}`,
      );
    }
    await confirm(`confirmed commits of ${args.resource} may be lost`, args.resource, flags.yes);
    return this.#throughAgent(args.resource);
  }

  async #throughAgent(
    asked: string,
  ): Promise<{ readonly resource: string; readonly node: NodeId }> {
    const database = stranded(await this.client.status(), asked);
    const { resource, replicas } = database;
    const record = recordText({ ...database, caughtUp: undefined });
    await this.#keep(undefined, recordAttribute(resource), record);

    // With this status a replica reports its position at its next monitor, and the guard still bars it.
    for (const node of replicas) await this.#keep(node, dataStatusAttribute(resource), SYNCHRONOUS);
    this.log(`${resource}: waiting for the WAL positions of ${listText(replicas)}`);
    const position = ({ facts }: StatusReport, node: NodeId): string =>
      facts.members.find((it) => it.node === node)?.attributes?.[`${resource}-xlog-loc`] ?? '';
    const status = await waitUntil(this.client, WAIT_MS, (it) =>
      replicas.every((node) => position(it, node) !== ''),
    );
    stranded(status, resource);
    // Positions are 16 hexadecimal digits.
    const node = replicas.reduce((a, b) => (position(status, b) > position(status, a) ? b : a));

    await this.#keep(node, dataStatusAttribute(resource), LATEST);
    const name = promotionAttribute(resource);
    await this.client.ask('set-attribute', { node, name, value: WINNER_SCORE });
    await waitUntil(this.client, WAIT_MS, ({ facts }) =>
      nodesWith('promoted', facts, resource).includes(node),
    );
    this.log(`${resource} is promoted on ${node}`);
    return { resource, node };
  }

  async #keep(node: NodeId | undefined, name: string, value: string): Promise<void> {
    if (await storeAttribute({ node, name, value, scope: 'kept' }, attributesOf(this.client)))
      return;
    throw new UserError('timeout', `the cluster has not stored ${name}`, 'holdfast status');
  }
}

/** The database with its running replicas. Throws unless the guard bars all of them. */
function stranded(
  status: StatusReport,
  name: string,
): GuardedDatabase & { readonly replicas: readonly NodeId[] } {
  checkKnown('resource', name, resourceNames(status.resources));
  const database = guardedDatabases(status, status.facts).find(({ resource }) =>
    chainTo(status.resources, resource).some(({ id }) => id === name),
  );
  if (database === undefined) {
    const message = `${name} is not a PostgreSQL database whose replicas are kept from promotion`;
    throw new UserError('bad-request', message, `holdfast why ${name}`);
  }
  if (status.options.maintenance) {
    const message = 'in maintenance the cluster promotes no copy';
    throw new UserError('unsafe', message, 'holdfast maintenance off');
  }
  if (noPromotion(database, status) === undefined) {
    const message = `${name} needs no force: no running replica waits for missing commits`;
    throw new UserError('unsafe', message, `holdfast why ${name}`);
  }
  return { ...database, replicas: nodesWith('started', status.facts, database.resource) };
}
