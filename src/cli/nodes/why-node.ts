import { resetProblems } from '../../api/host-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { NodeView } from '../../api/view/node-view.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { explainNodes, type NodeVerdict } from '../../explain/explain-nodes.ts';

/** Each resource takes one request, so a large cluster gets only its first ones. */
const RESOURCES_MAX = 20;

export interface NodeExplanation {
  /** By resource, group or clone: whether the node is chosen for it, and why. */
  readonly verdicts: Readonly<Record<string, NodeVerdict>>;
  readonly lines: readonly string[];
}

/** `holdfast why NODE`: what the node runs, and what keeps the other resources from it. */
export async function explainNode(
  client: ControlClient,
  status: StatusReport,
  view: NodeView,
): Promise<NodeExplanation> {
  const { resources } = status;
  const verdicts: Record<string, NodeVerdict> = {};
  for (const { id } of resources.slice(0, RESOURCES_MAX)) {
    const { placements } = await client.ask('why', { resource: id });
    const own = placements
      .flatMap((placement) => explainNodes(placement, resources))
      .filter(({ node }) => node === view.node);
    const verdict = own.find(({ chosen }) => chosen) ?? own[0];
    if (verdict !== undefined) verdicts[id] = verdict;
  }
  const width = Math.max(0, ...Object.keys(verdicts).map(({ length }) => length));
  const rows = Object.entries(verdicts).map(
    ([id, verdict]) => `${id.padEnd(width)}  ${view.node} ${verdictText(verdict)}`,
  );
  const more = resources.length - RESOURCES_MAX;
  const rest = more > 0 ? [`and ${more} more resources`] : [];
  const resets = resetProblems(status)
    .filter(({ about }) => about === view.node)
    .flatMap(({ text, next }) => (next === undefined ? [text] : [text, `  ${next}`]));
  return { verdicts, lines: [stateLine(view), ...resets, ...rows, ...rest] };
}

export function verdictText({ possible, chosen, fault, text, command }: NodeVerdict): string {
  const open = fault === undefined ? 'could run it' : `has a fault (${fault})`;
  const head = chosen ? 'is chosen' : possible ? open : 'cannot run it';
  const next = command === undefined ? '' : `; next: ${command}`;
  return `${head}${text === '' ? '' : `: ${text}`}${next}`;
}

function stateLine({ node, state, runs, runsUnknown }: NodeView): string {
  const known = runs.length === 0 ? 'nothing' : runs.join(', ');
  const work = runsUnknown === true ? 'its resources are unknown' : `it runs ${known}`;
  return `${node}: ${state}; ${work}`;
}
