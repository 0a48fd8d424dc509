import type { StatusReport } from '../../../api/requests.ts';
import { confirm } from '../../../cli/confirm.ts';
import { UserError } from '../../../cli/user-error.ts';
import { waitUntil } from '../../../cli/waiting/wait-until-settled.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { attributesOf, storeAttribute } from '../../../client/stored-attribute.ts';
import type { NodeId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { promotionAttribute } from '../../../model/status.ts';
import type { ForcedCopy, ForceWish } from '../../copies/cli.ts';
import { recordAttribute, recordText } from '../model/commits.ts';
import { dataStatusAttribute, LATEST, SYNCHRONOUS } from '../model/data-status.ts';
import { type GuardedDatabase, guardedDatabases, nodesWith } from '../model/promotion-guard.ts';
import { noPromotion } from '../problems.ts';

const WAIT_MS = 180_000;
/** The score that the agent gives to the winner of its own election. */
const WINNER_SCORE = '1000';

/** `resource force-promote` for `ocf:heartbeat:pgsql`. */
export async function forcePromote(
  client: ControlClient,
  status: StatusReport,
  args: ForceWish,
): Promise<ForcedCopy | undefined> {
  if (guardedNamed(status, args.resource) === undefined) return undefined;
  stranded(status, args.resource);
  if (args.node !== undefined) {
    const message =
      'with ocf:heartbeat:pgsql the replica with the most WAL is promoted: name no node';
    throw new UserError('bad-request', message, `holdfast resource force-promote ${args.resource}`);
  }
  await confirm(`confirmed commits of ${args.resource} may be lost`, args.resource, args.yes);
  return promoteFurthest(client, args.resource, args.log);
}

async function promoteFurthest(
  client: ControlClient,
  asked: string,
  log: (line: string) => void,
): Promise<ForcedCopy> {
  const database = stranded(await client.status(), asked);
  const { resource, replicas } = database;
  const record = recordText({ ...database, caughtUp: undefined });
  await keep(client, undefined, recordAttribute(resource), record);

  // With this status a replica reports its position at its next monitor, and the guard still bars it.
  for (const node of replicas) await keep(client, node, dataStatusAttribute(resource), SYNCHRONOUS);
  log(`${resource}: waiting for the WAL positions of ${listText(replicas)}`);
  const position = ({ facts }: StatusReport, node: NodeId): string =>
    facts.members.find((it) => it.node === node)?.attributes?.[`${resource}-xlog-loc`] ?? '';
  const status = await waitUntil(client, WAIT_MS, (it) =>
    replicas.every((node) => position(it, node) !== ''),
  );
  stranded(status, resource);
  // Positions are 16 hexadecimal digits.
  const node = replicas.reduce((a, b) => (position(status, b) > position(status, a) ? b : a));

  await keep(client, node, dataStatusAttribute(resource), LATEST);
  const name = promotionAttribute(resource);
  await client.ask('set-attribute', { node, name, value: WINNER_SCORE });
  await waitUntil(client, WAIT_MS, ({ facts }) =>
    nodesWith('promoted', facts, resource).includes(node),
  );
  log(`${resource} is promoted on ${node}`);
  return { resource, node };
}

async function keep(
  client: ControlClient,
  node: NodeId | undefined,
  name: string,
  value: string,
): Promise<void> {
  if (await storeAttribute({ node, name, value, scope: 'kept' }, attributesOf(client))) return;
  throw new UserError('timeout', `the cluster has not stored ${name}`, 'holdfast status');
}

/** The database with its running replicas. Throws unless the guard bars all of them. */
function stranded(
  status: StatusReport,
  name: string,
): GuardedDatabase & { readonly replicas: readonly NodeId[] } {
  const database = guardedNamed(status, name);
  if (database === undefined)
    throw new UserError('conflict', `${name} has changed meanwhile`, 'holdfast status');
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

function guardedNamed(status: StatusReport, name: string): GuardedDatabase | undefined {
  return guardedDatabases(status, status.facts).find(({ resource }) =>
    chainTo(status.resources, resource).some(({ id }) => id === name),
  );
}
