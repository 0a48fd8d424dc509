import { string } from '@oclif/core/args';
import type { LinkReport, NodeLinks, StatusReport } from '../../api/requests.ts';
import { isLarge, watchesOnlyVoters } from '../../api/unwatched-nodes.ts';
import { sortedBy } from '../../base/order.ts';
import { linkId } from '../../model/ids.ts';
import { withAddresses } from '../../model/network/member-links.ts';
import { nodeDirectories } from '../../model/nodes/node-directories.ts';
import { spanText } from '../../model/text/duration.ts';
import type { MoveReport } from '../../provision/local-types.ts';
import { brokenRow, missingTexts, nodesWithPaths, otherPaths } from '../../screen/broken-paths.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { type Cell, type Row, tableLines } from '../../screen/table.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { switchFlag } from '../flags.ts';
import { changeLinks, linksText } from '../nodes/change-links.ts';
import { parseLinks } from '../set-up/local-flags.ts';
import { localProvision } from '../set-up/local-provision.ts';
import { UserError } from '../user-error.ts';

interface LinkResult {
  readonly self: string;
  /** The links of this node. */
  readonly links: readonly LinkReport[];
  readonly nodes: readonly NodeLinks[];
}

/** Maximum number of broken paths shown. */
const BROKEN_MAX = 10;

class LinkStatus extends ClusterCommand {
  static override summary = 'Show the network paths between the nodes.';
  static override examples = ['link status', 'link status --all'];
  static override flags = {
    all: switchFlag('show every path of every node'),
  };

  async run(): Promise<LinkResult> {
    const { all } = (await this.parse(LinkStatus)).flags;
    const [status, { nodes }] = await Promise.all([
      this.client.status(),
      this.client.ask('links', {}),
    ]);
    const lines = all
      ? allLinkLines(status, nodes, this.screen)
      : [...linkLines(status, this.screen), ...otherLinkLines(status, nodes, this.screen)];
    this.log(lines.join('\n'));
    return { self: status.self, links: status.links, nodes };
  }
}

/** `holdfast link status`: the paths as this node sees them. */
export function linkLines(status: StatusReport, { width, paint }: Screen): readonly string[] {
  if (status.links.length === 0) return [`${status.self} has no links: it is the only node`];
  const isNotable = ({ peer, up, lossPercent }: LinkReport): boolean =>
    !isLarge(status) || status.raft.voters.includes(peer) || !up || lossPercent > 0;
  const shown = status.links.filter(isNotable);
  const others = status.links.length - shown.length;
  const rows = inOrder(shown).map((link): Row => {
    const peer = status.facts.members.find(({ node }) => node === link.peer);
    const address = peer?.addresses.find((item) => item.link === link.link);
    return [
      link.peer,
      ...stateCells(link),
      address === undefined ? '-' : `${address.host}:${address.port}`,
    ];
  });
  return [
    `links of ${status.self}:`,
    ...tableLines(['PEER', 'LINK', 'STATE', 'FOR', 'RTT', 'LOSS', 'ADDRESS'], rows, width, paint),
    ...(others === 0 ? [] : [`other links that are up without loss: ${others} (--all lists them)`]),
    ...(watchesOnlyVoters(status)
      ? [`${status.self} has no vote, so it exchanges heartbeats only with the voters`]
      : []),
  ];
}

/** Paths that are down between other nodes, one line for each cause. */
function otherLinkLines(
  status: StatusReport,
  nodes: readonly NodeLinks[],
  { width, paint }: Screen,
): readonly string[] {
  const found = otherPaths(status.self, nodes, nodesWithPaths(status));
  const { broken, known } = found;
  const rows = broken.slice(0, BROKEN_MAX).map(brokenRow);
  const more = broken.length - rows.length;
  const table = [
    'down between other nodes:',
    ...tableLines(['BETWEEN', 'LINK', 'FOR', 'HEARD'], rows, width, paint),
    ...(more > 0 ? [`and ${more} more: holdfast link status --all`] : []),
  ];
  const well = known === 0 ? [] : ['all paths between the other nodes are up'];
  const lines = [...(rows.length === 0 ? well : table), ...missingTexts(found)];
  return lines.length === 0 ? [] : ['', ...lines];
}

/** `--all`: every path of every node, as that node sees it. */
function allLinkLines(
  status: StatusReport,
  nodes: readonly NodeLinks[],
  { width, paint }: Screen,
): readonly string[] {
  const rows = sortedBy(nodes, ({ node }) => node).flatMap(({ node, links }) =>
    inOrder(links).map((link): Row => [node, link.peer, ...stateCells(link)]),
  );
  const missing = missingTexts(otherPaths(status.self, nodes, nodesWithPaths(status)));
  return [
    ...tableLines(['NODE', 'HEARS', 'LINK', 'STATE', 'FOR', 'RTT', 'LOSS'], rows, width, paint),
    ...(missing.length === 0 ? [] : ['', ...missing]),
  ];
}

function inOrder(links: readonly LinkReport[]): readonly LinkReport[] {
  return sortedBy(links, ({ peer, link }) => `${peer} ${link}`);
}

function stateCells({
  link,
  up,
  forMs,
  rttMs,
  lossPercent,
}: LinkReport): readonly (Cell | string)[] {
  return [
    link,
    up ? { text: 'up', mood: 'good' } : { text: 'down', mood: 'bad' },
    spanText(forMs),
    rttMs === undefined ? '-' : `${rttMs.toFixed(1)} ms`,
    // The share of lost packets is meaningless while the path is down.
    up ? `${lossPercent.toFixed(0)} %` : '-',
  ];
}

class LinkSet extends ChangeCommand {
  static override summary = 'Change or add an address of a node.';
  static override description: string =
    'Resources are not affected. The host must have the address already, and each node keeps a working path: to ' +
    'renumber a single path, add the new one on all nodes first, then delete the old one. --here is for addresses ' +
    'that were changed before the cluster knew: it changes this host only.';
  static override examples = [
    'link set alpha net1=10.9.1.1',
    'link set alpha net2=10.9.2.1 --dry-run',
    'link set alpha net0=10.9.0.1 --here',
  ];
  static override usage = 'link set NODE PATH=ADDRESS[:PORT]…';
  static override strict = false;
  static override args = {
    node: string({ description: 'node', required: true }),
  };
  static override flags = {
    here: switchFlag(
      'change only this host, while it reaches no other node; restart its agent afterwards',
    ),
  };

  async run(): Promise<ChangeReport | MoveReport> {
    const { args, flags, argv } = await this.parse(LinkSet);
    const { node } = args;
    const words = argv.slice(1).map(String);
    const unnamed = words.find((word) => !word.includes('='));
    if (words.length === 0 || unnamed !== undefined) {
      const message =
        unnamed === undefined ? 'no address is given' : `'${unnamed}' has no path name`;
      throw new UserError('bad-request', message, `holdfast link set ${node} net0=192.0.2.1`);
    }
    const links = parseLinks(words, '');
    if (flags.here) return this.#here(node, links, flags['dry-run']);
    const named = links.map((link) => ({ ...link, link: linkId(link.link) }));
    const { result, links: all } = await changeLinks(
      this.client,
      node,
      `link set ${node} ${words.join(' ')}`,
      (present) => withAddresses(present, named),
      changeOptions(flags),
    );
    return this.report(result, `addresses of ${node}: ${linksText(all)}`);
  }

  async #here(
    node: string,
    links: ReturnType<typeof parseLinks>,
    dryRun: boolean,
  ): Promise<MoveReport> {
    const { moveNode } = await localProvision();
    const directories = nodeDirectories(process.env);
    const report = await moveNode({ directories, node, links, dryRun });
    const list = links.map(({ link, host }) => `${link}=${host}`).join(', ');
    const sentence = `on ${report.self}, the addresses of ${node} are ${list}`;
    if (!report.changed) this.log(`unchanged: ${sentence}`);
    else if (dryRun) this.log(`would change: ${sentence}`);
    else {
      this.log(sentence);
      this.log(
        'next: repeat this for other nodes whose addresses have changed, then: systemctl restart holdfast',
      );
    }
    return report;
  }
}

class LinkDelete extends ChangeCommand {
  static override summary = 'Delete an address of a node; another working path must remain.';
  static override examples = ['link delete alpha net0'];
  static override args = {
    node: string({ description: 'node', required: true }),
    path: string({ description: 'name of the path', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(LinkDelete);
    const { node, path } = args;
    const { result, links } = await changeLinks(
      this.client,
      node,
      `link delete ${node} ${path}`,
      (present) => {
        const rest = present.filter(({ link }) => link !== path);
        if (rest.length > 0) return rest;
        throw new UserError(
          'unsafe',
          `${path} is the only path of ${node}`,
          'add another one first: holdfast link set',
        );
      },
      changeOptions(flags),
    );
    return this.report(result, `addresses of ${node}: ${linksText(links)}`);
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  status: LinkStatus,
  set: LinkSet,
  delete: LinkDelete,
};
