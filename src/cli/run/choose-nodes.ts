import type { StatusReport } from '../../api/requests.ts';
import { parseCondition } from '../../model/config-file/rules/parse-condition.ts';
import type { NodeId } from '../../model/ids.ts';
import { conditionHolds } from '../../model/rules/condition-holds.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';

export interface NodeChoice {
  readonly all: boolean;
  /** Each text may have several names, separated by commas. */
  readonly nodes: readonly string[];
  /** A condition on attributes of nodes, as in rules. */
  readonly where: string | undefined;
}

/** The nodes that are meant. It must be said in one way: a command as root never runs everywhere by mistake. */
export function chooseNodes(
  status: StatusReport,
  { all, nodes, where }: NodeChoice,
): readonly string[] {
  const ways = [all, nodes.length > 0, where !== undefined].filter(Boolean).length;
  if (ways !== 1) {
    const message = ways === 0 ? 'no nodes are given' : 'the nodes are given in several ways';
    throw new UserError(
      'bad-request',
      message,
      'one of --all, --nodes=alpha,bravo, --where=CONDITION',
    );
  }
  const known = nodeNames(status);
  if (all) return known;
  if (where !== undefined) return nodesWhere(status, where);
  const named = nodes.flatMap((text) => text.split(',')).filter((name) => name !== '');
  for (const name of named) checkKnown('node', name, known);
  return [...new Set(named)];
}

function nodesWhere(status: StatusReport, where: string): readonly string[] {
  const parsed = parseCondition(where);
  if (parsed.kind === 'fault') {
    const message = `--where: ${parsed.message} (character ${parsed.at + 1})`;
    throw new UserError('bad-request', message, "--where='rack = r1 and memory >= 64'");
  }
  const found = nodeNames(status).filter((node) => {
    const attributes = attributesOf(status, node as NodeId);
    return conditionHolds(parsed.condition, {
      nowMs: status.wallMs,
      valueOf: (name) => (name === '#uname' ? node : attributes[name]),
    });
  });
  if (found.length > 0) return found;
  throw new UserError('not-found', `no node matches: ${where}`, 'holdfast attribute list');
}

/** If several have the same name, the last one counts. */
function attributesOf(
  { facts, nodes }: StatusReport,
  node: NodeId,
): Readonly<Record<string, string>> {
  const member = facts.members.find((item) => item.node === node);
  return { ...nodes[node]?.attributes, ...facts.kept?.[node], ...member?.attributes };
}
