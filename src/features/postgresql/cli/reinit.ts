import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { StatusReport } from '../../../api/requests.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { confirm, isAtTerminal } from '../../../cli/confirm.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { checkKnown, resourceNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { agentName } from '../../../model/agents/agent-spec.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { reinitHere } from '../../pgsql/cli/reinit-here.ts';
import type { DatabaseReport } from '../model/database-report.ts';
import { databaseNamed, replaceCopy } from './choose-data.ts';

interface Reinitialized {
  readonly copies: readonly (
    | { readonly resource: string; readonly node: string }
    /** Of `ocf:heartbeat:pgsql`, with the directory in which its previous data is kept. */
    | { readonly resource: string; readonly formerData: string }
  )[];
}

interface Flags {
  readonly discard: boolean | undefined;
  readonly yes: boolean;
}

export default class ResourceReinit extends ClusterCommand {
  static override summary = 'Replace a copy of PostgreSQL with the data of the primary.';
  static override description =
    'Copies the primary with pg_basebackup, and waits for the result. The previous data is kept beside the new, such as main.before-TIME, so the disk needs room for both; --discard deletes it instead. For the agent ocf:heartbeat:pgsql, run it as root on the node of the copy; it also removes PGSQL.lock.';
  static override examples: string[] = ['resource reinit db charlie', 'resource reinit postgres'];
  static override args: ArgInput<{ resource: string | undefined; node: string | undefined }> = {
    resource: string({ description: 'resource or clone; by default all that are locked here' }),
    node: string({ description: 'node of the copy; by default this one' }),
  };
  static override flags: FlagInput<Flags> = {
    discard: boolean({
      description: 'delete the previous data, if need be before the copy begins',
    }),
    yes: yesFlag(),
  };

  async run(): Promise<Reinitialized> {
    const { args, flags } = await this.parse(ResourceReinit);
    const status = await this.client.status();
    if (args.resource !== undefined) {
      checkKnown('resource', args.resource, resourceNames(status.resources));
    }
    const { resource, node = status.self } = args;
    const database = databaseNamed(status, resource ?? '');
    const blocked = status.databases?.filter(({ copies }) =>
      copies.some((it) => it.node === node && it.state === 'blocked'),
    );
    if (database !== undefined) {
      if (args.node === undefined && !flags.discard)
        await confirmOwnCopy(database, node, flags.yes);
      return this.#throughCluster(status, [database], node, flags);
    }
    if (flags.discard)
      throw new UserError(
        'bad-request',
        '--discard needs the name of a resource with the agent postgresql',
        'holdfast resource list',
      );
    const hasAgent = allPrimitives(status).some(
      ({ agent }) => agentName(agent) === 'ocf:heartbeat:pgsql',
    );
    if (resource === undefined && blocked && !hasAgent)
      return this.#throughCluster(status, blocked, node, flags);
    if (node !== status.self) {
      const message = `only for the agent postgresql can another node be named: run this on ${node}`;
      throw new UserError('bad-request', message);
    }
    return { copies: await reinitHere(this.client, status, resource, (line) => this.log(line)) };
  }

  async #throughCluster(
    status: StatusReport,
    databases: readonly DatabaseReport[],
    node: string,
    { discard, yes }: Flags,
  ): Promise<Reinitialized> {
    if (databases.length === 0) this.log(`unchanged: no database on ${node} is blocked`);
    for (const database of databases) {
      // The request is refused for a primary, so there is nothing to confirm.
      if (discard && database.primary !== node)
        await confirm(
          `the data of ${database.name} on ${node} will be deleted`,
          database.name,
          yes,
        );
      await replaceCopy(this.client, status, database, node, discard ? 'discard' : 'replace');
      this.log(`${database.name} on ${node} has a new copy of the primary`);
      if (discard) continue;
      this.log(
        'the previous data is beside it, in a directory such as main.before-TIME; remove it when you no longer need it',
      );
    }
    return { copies: databases.map(({ name }) => ({ resource: name, node })) };
  }
}

/** A person may have forgotten to name the node. Scripts rely on the default, so they are not asked. */
async function confirmOwnCopy(database: DatabaseReport, node: string, yes: boolean): Promise<void> {
  const { name, primary, copies } = database;
  const copy = copies.find((it) => it.node === node);
  if (copy === undefined || copy.state === 'blocked' || primary === node || !isAtTerminal()) return;
  const what = `the copy of ${name} on this node, ${node}, will be replaced; its state is ${copy.state}. For another copy: holdfast resource reinit ${name} NODE`;
  await confirm(what, name, yes);
}
