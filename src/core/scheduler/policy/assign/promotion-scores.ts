import { instanceId, nodeId } from '../../../../model/ids.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { topOf } from '../read/tree.ts';
import { addScores, scoreOf } from '../scores.ts';
import type { Board } from './board.ts';
import { ABSENT } from './rows.ts';

/** Adds the promotion scores to the scores of their nodes while instances are placed. */
export function addPromotionScores(board: Board, clone: Resource): void {
  const state = board.of(clone);
  if (state.hasPromotionScores) return;
  state.hasPromotionScores = true;
  for (const instance of clone.children) addScoresOf(board, instance);
}

function addScoresOf(board: Board, instance: Resource): void {
  const state = board.of(instance);
  for (const node of board.cluster.nodes) {
    const before = state.row[node.index] ?? ABSENT;
    if (before === ABSENT || !board.isAvailable(node)) continue;
    const { score } = promotionScore(board, instance, node);
    if (score <= 0) continue;
    const row = state.row.slice();
    row[node.index] = addScores(before, score);
    const reason = {
      rule: 'promotion',
      instance: instanceId(instance.id),
      node: nodeId(node.name),
      score,
    } as const;
    board.changeScores(instance, row, { colocation: undefined, reason });
    if (score > state.priority) state.priority = score;
  }
}

export interface PromotionScore {
  readonly score: number;
  /** Whether any agent gave one. */
  readonly isGiven: boolean;
}

export function promotionScore(board: Board, resource: Resource, node: Node): PromotionScore {
  if (resource.children.length > 0) {
    const all = resource.children.map((child) => promotionScore(board, child, node));
    const score = all.reduce((sum, item) => addScores(sum, item.score), 0);
    return { score, isGiven: all.some((item) => item.isGiven) };
  }
  if (!scoreApplies(board, resource, node)) return { score: 0, isGiven: false };
  const known = resource.historyName ?? resource.id;
  let value = attributeOf(board, node, known, resource);
  if (value === undefined && !resource.settings.isUnique) {
    value = attributeOf(board, node, known.replace(/:\d+$/, ''), resource);
    value ??= attributeOf(board, node, resource.config.id, resource);
  }
  return { score: scoreOf(value), isGiven: value !== undefined };
}

function attributeOf(
  board: Board,
  node: Node,
  name: string,
  resource: Resource,
): string | undefined {
  const onHost = resource.meta.more?.['container-attribute-target'] === 'host';
  const source = onHost ? (hostOf(board, node, resource) ?? node) : node;
  return source.attributes.get(`promotion-${name}`);
}

/** Where the container of a guest node is, or will be once that has been decided. */
function hostOf(board: Board, guest: Node, resource: Resource): Node | undefined {
  const container = guest.connection?.container;
  if (container === undefined) return undefined;
  return board.of(resource).isUnassigned ? container.runningOn[0] : board.nextNodeOf(container);
}

/** A score counts if the resource is known on the node, or on no node at all. */
function scoreApplies(board: Board, resource: Resource, node: Node): boolean {
  if ((board.rowOf(resource)[node.index] ?? ABSENT) < 0) return false;
  if (!resource.settings.isUnique) {
    const same = membersOf(board, topOf(resource), resource.config.id);
    const active = same.find((member) => member.runningOn.includes(node));
    if (active === resource) return true;
    if (active === undefined && same.some((member) => member.knownOn.has(node))) return true;
  }
  if (resource.runningOn.length === 0 && resource.knownOn.isEmpty()) return true;
  return resource.knownOn.has(node) || resource.runningOn.includes(node);
}

function membersOf(board: Board, clone: Resource, id: string): readonly Resource[] {
  return board.childrenOf(clone).flatMap((child) => {
    if (child.config.id === id) return [child];
    return child.children.filter((member) => member.config.id === id);
  });
}
