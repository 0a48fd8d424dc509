import { randomUUID } from 'node:crypto';
import { setTimeout as after } from 'node:timers/promises';
import { string } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { otherExitCodes } from '../../../api/exit-codes.ts';
import { type Asked, askGuard, guarded, harmWarnings } from '../../../cli/changes/guarded.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { dryRunFlag, switchFlag } from '../../../cli/flags.ts';
import { checkKnown, nodeNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import { type NodeId, nodeId, type ResourceId } from '../../../model/ids.ts';
import { actingConfig } from '../../../model/lease/disarmed.ts';
import type { FileResource } from '../../../model/readiness/file-readiness.ts';
import { namesText } from '../../../model/readiness/lacks.ts';
import { counted, listText } from '../../../model/reason-text.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { holdOf } from '../model/places.ts';
import { holdersOf, isUnderWay, isWorking, resultOf } from '../model/push.ts';
import { ownChanges, type Tree } from '../model/tree.ts';
import { turnText } from '../model/turn-text.ts';
import type { FileSet, Push, PushResult } from '../model.ts';
import { differencesOf, type Side } from './differences.ts';
import {
  askNode,
  askNodes,
  type NodeFiles,
  namedResource,
  nodesFor,
  readSet,
  resourceArgs,
} from './node-files.ts';
import { restartsService, stopByPush } from './push-stop.ts';

interface PushFlags {
  from: string | undefined;
  overwrite: boolean;
  'allow-stop': boolean;
  'dry-run': boolean;
}

interface PushReport {
  readonly resource: ResourceId;
  readonly from: NodeId;
  readonly changed: boolean;
  readonly results: readonly PushResult[];
}

const POLL_MS = 200;
/** The time for which the command waits for a new leader. */
const PATIENCE_MS = 30_000;

export default class FilesPush extends ClusterCommand {
  static override summary = 'Copy the files of a resource to all nodes, test them, and reload.';
  static override description =
    'The files must pass their test on this node. Then one node after the other takes them, tests them and reloads the service; the one with the clients comes after the other copies, and before the nodes that do not run it. A node on which that fails gets its former files back, and the push stops (exit code 113). A node that is away catches up when it returns. Exit code 112: a working node could not take them. The push continues if this command ends.';
  static override examples: string[] = ['files push web', 'files push web --dry-run'];
  static override args: ArgInput<{ resource: string }> = resourceArgs;
  static override flags: FlagInput<PushFlags> = {
    from: string({ description: 'take the files of this node instead', helpValue: 'NODE' }),
    overwrite: switchFlag('also replace changes that were made on other nodes; these keep copies'),
    'allow-stop': switchFlag('also if its `reload` restarts the last copy that works'),
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<PushReport> {
    const { args, flags } = await this.parse(FilesPush);
    const { client } = this;
    const [status, { config }] = await Promise.all([client.status(), client.config()]);
    const named = namedResource(config, args.resource);
    const { id: resource } = named.primitive;
    if (flags.from !== undefined) checkKnown('node', flags.from, nodeNames(status));
    const from = nodeId(flags.from ?? status.self);
    const nodes = nodesFor(resource, config, status);
    if (!nodes.includes(from)) {
      const hint = `name another node: holdfast files push ${resource} --from NODE`;
      throw new UserError(
        'bad-request',
        `${from} may not run ${resource}, so it does not have its files`,
        hint,
      );
    }
    const hold = holdOf(actingConfig(config, status.facts.disarmed), resource, from);
    if (hold !== undefined)
      throw new UserError('unsafe', `${hold}, so nothing is copied or reloaded`);
    const asked = await this.#askGuard(
      named,
      flags['allow-stop'] ? undefined : stopByPush(named, config, status),
    );
    const follows = (await readSet(client, resource))?.push?.id;
    const source = { node: from, tree: testedTree(await askNode(client, from, resource), named) };
    const others = await askNodes(
      client,
      nodes.filter((it) => it !== from),
      resource,
      status,
    );
    if (!flags.overwrite) refuseOverwriting(source, others, resource);
    this.#announce(source, others, named, flags['dry-run']);
    if (flags['dry-run']) return { resource, from, changed: false, results: [] };
    const { digest, base } = source.tree;
    const id = randomUUID();
    const { overwrite } = flags;
    const wish = { resource, id, follows, from, digest, base, overwrite, nodes };
    await guarded(client, asked, () => client.changeSection('files', 'push', wish));
    return { resource, from, changed: true, results: await this.#follow(resource, id) };
  }

  /** The guard refuses a restart of the last copy, and warns of its reload. */
  async #askGuard(named: FileResource, stop: Asked['stop']): Promise<Asked> {
    const asked = { what: `files push ${named.primitive.id}`, stop, anyway: 'add --allow-stop' };
    if (stop === undefined || restartsService(named))
      return askGuard(this.client, asked).then(() => asked);
    const warnings = await harmWarnings(this.client, stop);
    this.doubt(warnings.map((text) => `if the reload ends the service, ${text}`));
    return { ...asked, stop: undefined };
  }

  #announce(
    source: Side,
    others: readonly NodeFiles[],
    { files }: FileResource,
    isDry: boolean,
  ): void {
    const { node: from, tree } = source;
    const count = counted(
      tree.entries.filter(({ kind }) => kind !== 'directory').length,
      'file',
      'files',
    );
    this.log(
      `${from} has ${count}${files.test === undefined ? '; no test is configured' : ', and its test passes'}`,
    );
    const links = tree.outside.map(({ path, target }) => `${path} (${target})`);
    if (links.length > 0)
      this.doubt([
        `the targets of these links are outside paths, and are not copied: ${namesText(links)}`,
      ]);
    for (const { node, tree: theirs, trouble } of isDry ? others : []) {
      const differences = theirs === undefined ? [] : differencesOf(source, { node, tree: theirs });
      this.log(
        safeText(
          `${node}: ${trouble ?? `${counted(differences.length, 'path', 'paths')} would change`}`,
        ),
      );
      for (const { path, text } of differences) this.log(safeText(`  ${path}: ${text}`));
    }
  }

  /** Prints the end of each turn, until no working node is left. */
  async #follow(resource: ResourceId, id: string): Promise<readonly PushResult[]> {
    const printed = new Set<string>();
    for (let heardMs = performance.now(); ; await after(POLL_MS)) {
      const [set, status] = await Promise.all([
        readSet(this.client, resource),
        this.client.status(),
      ]).catch((error) => {
        if (error instanceof ClusterError && performance.now() - heardMs < PATIENCE_MS) return [];
        throw error;
      });
      if (status === undefined) continue;
      heardMs = performance.now();
      if (set?.push?.id !== id)
        throw new UserError('conflict', 'a newer push or configuration has replaced this push');
      const { members } = status.facts;
      for (const result of set.push.results.filter(({ node }) => isWorking(node, members))) {
        const line = `${result.node}: ${turnText(result)}`;
        if (!printed.has(line))
          this.log(this.paint(result.kind === 'done' ? 'good' : 'bad', safeText(line)));
        printed.add(line);
      }
      if (isUnderWay(set, { members, wallMs: status.wallMs })) continue;
      this.#conclude(set, set.push, (node) => isWorking(node, members));
      return set.push.results;
    }
  }

  #conclude(set: FileSet, push: Push, isThere: (node: NodeId) => boolean): void {
    const { resource } = set;
    const done = push.results.filter((it) => it.kind === 'done');
    const missing = push.nodes.filter((node) => resultOf(push, node)?.kind !== 'done');
    if (push.stoppedAt !== undefined) {
      const restored = push.stoppedAt === push.from ? '' : ', which has its former files again';
      const loaded =
        done.length === 0 ? '' : `; ${listText(done.map(({ node }) => node))} took the new ones`;
      const hint = `correct the cause, then on ${push.from}: holdfast files push ${resource}`;
      throw new UserError(
        'unsatisfied',
        `the push has stopped at ${push.stoppedAt}${restored}${loaded}`,
        hint,
      );
    }
    if (missing.length > 0 && holdersOf(set).length === 0) {
      throw new UserError(
        'conflict',
        `the files were changed on ${push.from} during the push`,
        'push again',
      );
    }
    for (const node of missing.filter((it) => !isThere(it)))
      this.log(`${node}: away; it catches up when it returns`);
    if (done.some(({ service }) => service === 'not-reloaded')) {
      this.doubt([
        `${resource} has no reload, so it still uses its former files: holdfast resource restart ${resource}`,
      ]);
    }
    const failed = missing.filter(isThere);
    if (failed.length === 0) return;
    const again = failed.filter((node) => resultOf(push, node)?.kind === 'waits');
    const next =
      again.length === failed.length
        ? 'that is tried again by itself'
        : `holdfast files diff ${resource}`;
    this.doubt([`the files did not reach ${listText(failed)}; ${next}`]);
    process.exitCode = otherExitCodes.incomplete;
  }
}

function testedTree(
  { node, check, tree, trouble }: NodeFiles,
  { paths, primitive }: FileResource,
): Tree {
  if (paths.length === 0) {
    throw new UserError(
      'bad-request',
      `files of ${primitive.id} has no paths`,
      'add them, such as: paths: [/etc/nginx]',
    );
  }
  if (tree === undefined) throw new UserError('unavailable', `${node}: ${trouble}`);
  if (check?.failure !== undefined) {
    throw new UserError(
      'unsafe',
      `the test fails on ${node}, so nothing was copied: ${check.failure}`,
      'correct the files, and push again',
    );
  }
  const missing = paths.find((path) => !tree.entries.some((entry) => entry.path === path));
  if (missing !== undefined) {
    throw new UserError(
      'unsafe',
      `${missing} does not exist on ${node}, so a push would remove it everywhere`,
      'push from another node, or remove it from paths',
    );
  }
  const link = tree.outside.find(({ path }) => paths.includes(path));
  if (link === undefined) return tree;
  throw new UserError(
    'unsafe',
    `${link.path} is a link, and its target would not be copied`,
    `add ${link.target} to paths`,
  );
}

function refuseOverwriting(source: Side, others: readonly NodeFiles[], resource: ResourceId): void {
  for (const { node, tree } of others) {
    const paths = tree === undefined ? [] : ownChanges(tree, source.tree);
    if (paths.length === 0) continue;
    const isFirst = tree?.base === undefined || source.tree.base === undefined;
    const cause = isFirst
      ? `${node} has never had the same files as ${source.node}, and a push would change`
      : `${node} has changes that ${source.node} lacks, in`;
    const hint = `see them: holdfast files diff ${resource}; to replace them, add --overwrite`;
    throw new UserError('unsafe', `${cause} ${namesText(paths)}`, hint);
  }
}
