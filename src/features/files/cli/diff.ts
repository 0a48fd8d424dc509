import { string } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { otherExitCodes } from '../../../api/exit-codes.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { checkKnown } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { listText } from '../../../model/reason-text.ts';
import { diffLines, unifiedLines } from '../../../model/text/line-diff.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { Entry } from '../model/tree.ts';
import { type Difference, differencesOf, linkDifferences, type Side } from './differences.ts';
import { askNodes, type NodeFiles, namedResource, nodesFor, resourceArgs } from './node-files.ts';

interface NodeView {
  readonly node: NodeId;
  /** Why it was not compared. */
  readonly trouble: string | undefined;
  /** How its test fails. */
  readonly failure: string | undefined;
  readonly packages: string | undefined;
  readonly differences: readonly Difference[];
}

interface DiffResult {
  readonly resource: ResourceId;
  readonly from: NodeId;
  readonly same: boolean;
  readonly nodes: readonly NodeView[];
}

export default class FilesDiff extends ClusterCommand {
  static override summary = 'Compare the files of a resource on all nodes, and run its test.';
  static override description =
    'Lines with + are those of this node. The contents of private files are not shown. Exit code 1: a node differs, fails its test or cannot be compared.';
  static override examples: string[] = ['files diff web', 'files diff web --from bravo'];
  static override args: ArgInput<{ resource: string }> = resourceArgs;
  static override flags: FlagInput<{ from: string | undefined }> = {
    from: string({ description: 'compare with this node instead', helpValue: 'NODE' }),
  };

  async run(): Promise<DiffResult> {
    const { args, flags } = await this.parse(FilesDiff);
    const [status, { config }] = await Promise.all([this.client.status(), this.client.config()]);
    const { id: resource } = namedResource(config, args.resource).primitive;
    const names = nodesFor(resource, config, status);
    if (flags.from !== undefined) checkKnown('node', flags.from, names);
    const all = await askNodes(this.client, names, resource, status);
    const source =
      all.find(({ node }) => node === (flags.from ?? status.self)) ?? all.find(({ tree }) => tree);
    if (source?.tree === undefined) {
      const cause = source
        ? `${source.node}: ${source.trouble}`
        : `no working node may run ${resource}`;
      throw new UserError('unavailable', cause);
    }
    const side = { node: source.node, tree: source.tree };
    const ordered = [source, ...all.filter((it) => it !== source)];
    const nodes = await Promise.all(ordered.map((it) => this.#viewOf(it, side, resource)));
    const packages = new Set(nodes.flatMap((it) => it.packages ?? []));
    const same =
      packages.size <= 1 &&
      nodes.every((it) => !it.trouble && !it.failure && it.differences.length === 0);
    for (const view of nodes) this.#print(view, side.node, packages.size > 1);
    const advice = adviceOf(resource, nodes, packages.size > 1, status.self);
    if (advice.length > 0) this.log(['', ...advice].join('\n'));
    if (!same) process.exitCode = otherExitCodes.differs;
    return { resource, from: side.node, same, nodes };
  }

  async #viewOf(
    { node, check, tree, trouble }: NodeFiles,
    source: Side,
    resource: ResourceId,
  ): Promise<NodeView> {
    const view = { node, trouble, failure: check?.failure, packages: check?.packages };
    if (tree === undefined) return { ...view, differences: [] };
    const found = differencesOf(source, { node, tree });
    const isShown = (entry: Entry | undefined): entry is Entry =>
      entry?.kind === 'file' && !entry.isPrivate;
    const shown = found.flatMap(({ before, after }) =>
      isShown(before) && isShown(after) && before.content !== after.content
        ? { before, after }
        : [],
    );
    const [old, fresh] = await Promise.all([
      this.#texts(
        node,
        resource,
        shown.map(({ before }) => before),
      ),
      this.#texts(
        source.node,
        resource,
        shown.map(({ after }) => after),
      ),
    ]);
    const differences = found.map(({ path, text, changedOn }): Difference => {
      const a = old.get(path);
      const b = fresh.get(path);
      return { path, text, changedOn, lines: a && b && unifiedLines(diffLines(a, b), 2) };
    });
    return { ...view, differences: [...differences, ...linkDifferences(source, { node, tree })] };
  }

  /** The lines of files, by their paths. */
  async #texts(
    node: NodeId,
    resource: ResourceId,
    entries: readonly Entry[],
  ): Promise<ReadonlyMap<string, string[] | undefined>> {
    if (entries.length === 0) return new Map();
    const contents = entries.map(({ content }) => content);
    const { answer } = await this.client.ask('files-texts', { node, resource, contents });
    const texts = answer.kind === 'files-texts' ? answer.texts : {};
    return new Map(entries.map(({ path, content }) => [path, texts[content]?.split('\n')]));
  }

  #print(view: NodeView, from: NodeId, showsPackages: boolean): void {
    const { node, trouble, failure, packages, differences } = view;
    const compared =
      differences.length === 0 ? `the same files as ${from}` : `differs from ${from}`;
    const state = trouble ?? (node === from ? 'the others are compared with it' : compared);
    this.log(`${this.paint('strong', node)}: ${safeText(state)}`);
    if (failure !== undefined)
      this.log(this.paint('bad', safeText(`  its test fails: ${failure}`)));
    if (showsPackages && packages !== undefined) this.log(safeText(`  packages: ${packages}`));
    for (const { path, text, changedOn, lines = [] } of differences) {
      this.log(
        safeText(
          `  ${path}: ${text}${changedOn.length > 0 ? `; changed on ${listText(changedOn)}` : ''}`,
        ),
      );
      for (const line of lines) {
        const shown = safeText(`      ${line.replaceAll('\t', '    ')}`);
        this.log(
          /^[-+]/.test(line) ? this.paint(line.startsWith('+') ? 'good' : 'bad', shown) : shown,
        );
      }
    }
  }
}

function adviceOf(
  resource: ResourceId,
  nodes: readonly NodeView[],
  hasOtherPackages: boolean,
  self: NodeId,
): readonly string[] {
  const all = nodes.flatMap(({ differences }) => differences);
  const isOutside = ({ text }: Difference): boolean => text.endsWith('not in paths');
  const copied = all.filter((it) => !isOutside(it));
  const changed = new Set(copied.flatMap(({ changedOn }) => changedOn));
  const isCertain = changed.size === 1 && copied.every(({ changedOn }) => changedOn.length > 0);
  const sources = nodes
    .filter(({ trouble, failure }) => !trouble && !failure)
    .map(({ node }) => node);
  const pushOf = (node: NodeId): string => {
    const isForward = isCertain && changed.has(node);
    const flags = `${node === self ? '' : ` --from ${node}`}${isForward ? '' : ' --overwrite'}`;
    return `to give all nodes the files of ${node}: holdfast files push ${resource}${flags}`;
  };
  const choices = [
    ...sources.filter((it) => changed.has(it)),
    ...sources.filter((it) => !changed.has(it)).slice(0, 1),
  ];
  return [
    ...(copied.length > 0 ? choices.map(pushOf) : []),
    ...(all.some(isOutside)
      ? [`to copy the targets of links too, add them to files.paths of ${resource}`]
      : []),
    ...(hasOtherPackages ? ['install the same version of the packages on all nodes'] : []),
  ];
}
