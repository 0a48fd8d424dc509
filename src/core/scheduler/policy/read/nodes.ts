import type { NodeInput } from '../input.ts';
import { isTrue } from '../texts.ts';
import type { Draft, DraftNode } from './draft.ts';

/** Every node of the configuration; none is known to be online yet. */
export function buildNodes(draft: Draft): void {
  const mayFence = draft.options.fencing === 'on' && draft.options.fencesUnseen;
  for (const input of draft.input.nodes) {
    const node = newNode(draft, input);
    for (const [name, value] of Object.entries(input.attributes)) node.attributes.set(name, value);
    for (const [name, value] of Object.entries(input.utilization)) node.capacity.set(name, value);
    const site = node.attributes.get('site-name');
    if (site !== undefined) node.attributes.set('#site-name', site);
    node.attributes.set('#is_dc', String(input.id === draft.input.leader));
    node.isUnclean = node.kind === 'member' && mayFence;
    node.isMaintenance = isTrue(input.attributes.maintenance);
    node.refusal = input.refusal;
  }
}

export function newNode(
  draft: Draft,
  { id, name, kind }: Pick<NodeInput, 'id' | 'name' | 'kind'>,
): DraftNode {
  const node: DraftNode = {
    index: draft.nodes.length,
    rank: 0,
    id,
    name,
    kind,
    attributes: new Map([
      ['#uname', name],
      ['#id', id],
      ['#kind', kind === 'remote' ? 'remote' : 'cluster'],
    ]),
    capacity: new Map(),
    isOnline: false,
    isUnclean: false,
    isUnseen: true,
    isPending: false,
    isStandby: false,
    standbyFor: undefined,
    refusal: undefined,
    isMaintenance: false,
    isShuttingDown: false,
    wasFenced: false,
    needsReset: false,
    fencedFor: undefined,
    isDiscoveryOff: false,
    isExclusive: false,
    isLate: draft.isLate,
    connection: undefined,
  };
  draft.nodes.push(node);
  draft.nodeByName.set(name, node);
  if (!draft.nodeById.has(id)) draft.nodeById.set(id, node);
  return node;
}
