/* `force-promote` and `reinit` for the agent `postgresql`. */

import type { StatusReport } from '../../../api/requests.ts';
import { problem } from '../../../api/status-problem.ts';
import { confirm } from '../../../cli/confirm.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { type Unfinished, waitForCopies } from '../../copies/cli/wait-for-copies.ts';
import type { ForcedCopy, ForceWish } from '../../copies/cli.ts';
import { partId } from '../model/database.ts';
import type { CopyRow, DatabaseReport } from '../model/database-report.ts';
import { copyProgress, copyState, isServing } from '../problems/copy-views.ts';
import { copyProblem } from '../problems/database-problems.ts';
import { choicesOf, isTended } from '../problems/impasse-problems.ts';
import { awaitedCopy } from './wait-for-databases.ts';

const WAIT_MS = 600_000;

export function databaseNamed(
  { databases }: StatusReport,
  name: string,
): DatabaseReport | undefined {
  return databases?.find((it) => it.name === name || partId(it, 'server') === name);
}

export async function forcePromote(
  client: ControlClient,
  status: StatusReport,
  wish: ForceWish,
): Promise<ForcedCopy | undefined> {
  const database = databaseNamed(status, wish.resource);
  if (database === undefined) return undefined;
  const node = await forceCopy(client, status, database, wish);
  wish.log(`${database.name} is promoted on ${node}`);
  return { resource: database.name, node };
}

/** Promotes a copy whatever it lacks, and returns its node. */
async function forceCopy(
  client: ControlClient,
  status: StatusReport,
  database: DatabaseReport,
  { node: named, yes }: { readonly node: string | undefined; readonly yes: boolean },
): Promise<NodeId> {
  const { name, primary, impasse } = database;
  checkTended(database, status);
  if (impasse === undefined) {
    const why = primary ? `its primary is ${primary}` : 'its data allows a promotion';
    throw new UserError('unsafe', `${name} needs no force: ${why}`, `holdfast why ${name}`);
  }
  const { node } = runningCopy(database, named ?? onlyChoice(database));
  const risk =
    impasse.kind === 'away'
      ? `confirmed commits of ${name} that ${node} lacks will be lost`
      : `${name} will have only the data of ${node}`;
  await confirm(risk, name, yes);
  await choose(client, { resource: name, node, choice: 'force' }, (now, copy, report) => {
    if (now.primary === node && isServing(copy) && !awaitsAddress(now, report)) return [];
    const text = `${name} is not promoted on ${node}`;
    const isStuck = now.primary !== node && (report.settled || now.primary !== undefined);
    const stuck = problem('critical', 'not-promoted', name, text, `holdfast why ${name}`);
    return [{ text, obstacle: isStuck ? stuck : copyProblem(now, copy) }];
  });
  return node;
}

/** Gives a node a new copy of the primary, and waits until that is a synchronous replica. */
export async function replaceCopy(
  client: ControlClient,
  status: StatusReport,
  database: DatabaseReport,
  named: string,
  choice: 'replace' | 'discard',
): Promise<void> {
  const { name } = database;
  const { node } = copyNamed(database, named);
  checkTended(database, status);
  if (database.primary === node) {
    const hint = `name a replica: holdfast resource reinit ${name} NODE`;
    throw new UserError('unsafe', `${node} is the primary of ${name}`, hint);
  }
  if (status.nodes[node]?.maintenance) {
    const message = `${node} is in maintenance, so the cluster does not touch its data`;
    throw new UserError('unsafe', message, 'holdfast status');
  }
  await choose(client, { resource: name, node, choice }, (now, copy, { facts }) => {
    const set = facts.replicaSets?.find((it) => it.resource === partId(now, 'server'));
    if (set?.replaced?.includes(node))
      return [
        {
          text: `${name} on ${node}: ${copyState(copy)}`,
          obstacle: copy.lacksRoom ? undefined : copyProblem(now, copy),
        },
      ];
    const refusal = set?.refusals?.[node];
    if (refusal !== undefined) {
      const message = `${name} on ${node} is unchanged, because its present data cannot be kept: ${refusal}`;
      throw new UserError(
        'unsafe',
        message,
        `free some room and run this again; or, to delete that data: holdfast resource reinit ${name} ${node} --discard`,
      );
    }
    // A copy that has failed, or whose node is on standby, gets the data and stays stopped.
    const isCopied = copy.hasData && copy.state !== 'copying';
    return !copy.isStarted && isCopied ? [] : awaitedCopy(now, { ...copy, isOutdated: false });
  });
}

async function choose(
  client: ControlClient,
  request: {
    readonly resource: ResourceId;
    readonly node: NodeId;
    readonly choice: 'force' | 'replace' | 'discard';
  },
  awaitedOf: (
    database: DatabaseReport,
    copy: CopyRow,
    status: StatusReport,
  ) => readonly Unfinished[],
): Promise<void> {
  const { resource, node } = request;
  const { index } = await client.ask('choose-data', request);
  const awaitedIn = (status: StatusReport): readonly Unfinished[] => {
    if (status.raft.appliedIndex < index)
      return [{ text: 'this node has not applied the request' }];
    const database = databaseNamed(status, resource);
    if (database === undefined) throw new UserError('not-found', `${resource} was deleted`);
    return awaitedOf(database, copyNamed(database, node), status);
  };
  await waitForCopies(client, WAIT_MS, awaitedIn, { progress: copyProgress });
}

function awaitsAddress({ parts }: DatabaseReport, { actions }: StatusReport): boolean {
  return actions.some(
    ({ instance, blockedBy }) => !blockedBy && parts.some((id) => String(id) === instance),
  );
}

function checkTended({ name }: DatabaseReport, status: StatusReport): void {
  if (isTended(name, status)) return;
  const message = `${name} is unmanaged or in maintenance, so the cluster does not change its copies`;
  throw new UserError('unsafe', message, 'holdfast status');
}

function copyNamed({ name, copies }: DatabaseReport, node: string): CopyRow {
  const copy = copies.find((it) => it.node === node);
  if (copy !== undefined) return copy;
  const hint = `available: ${copies.map((it) => it.node).join(', ')}`;
  throw new UserError('not-found', `${name} has no copy on '${node}'`, hint);
}

function runningCopy(database: DatabaseReport, node: string): CopyRow {
  const { name } = database;
  const copy = copyNamed(database, node);
  if (copy.isStarted) return copy;
  throw new UserError(
    'unsafe',
    `${name} does not run on ${node}`,
    `holdfast why ${name} --all-nodes`,
  );
}

function onlyChoice(database: DatabaseReport): NodeId {
  const { name } = database;
  const nodes = choicesOf(database);
  const [only, second] = nodes;
  if (only !== undefined && second === undefined) return only;
  const have = only ? `${listText(nodes)} have` : 'no running copy has';
  const message = `${have} data of ${name}: name the node to promote`;
  throw new UserError('bad-request', message, `holdfast resource force-promote ${name} NODE`);
}
