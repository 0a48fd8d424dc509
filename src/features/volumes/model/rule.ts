/* V1 to V7 of docs/dev/model/volumes.md, as the log applies them. */

import { sortedTexts } from '../../../base/order.ts';
import type { LinkId, NodeId } from '../../../model/ids.ts';
import { otherOf, type Request, type Standing, type Volume } from './volume.ts';

export interface Asking {
  readonly node: NodeId;
  readonly request: Request;
  readonly route?: LinkId | undefined;
  /** Another node runs the volume, or has the order to start it. */
  readonly hasRival: boolean;
}

/** The fields that a request changes; undefined: it is refused. */
export function granted(volume: Volume, asking: Asking): Partial<Standing> | undefined {
  const { node, request, route, hasRival } = asking;
  const { current, holder, link, outdated, deposed, nodes } = volume;
  const other = otherOf(volume, node);
  if (!nodes.includes(node)) return undefined;
  switch (request) {
    case 'alone':
      return current.includes(node) && !hasRival ? onlyCopy(volume, node) : undefined;
    case 'take':
      return current.length === 2 && !hasRival ? { holder: node } : undefined;
    case 'detached': {
      const rest = current.filter((it) => it !== node);
      return {
        deposed: deposed === node ? undefined : deposed,
        ...(link !== 'cut' && { current: rest, link: rest.length > 0 ? 'broken' : 'open' }),
      };
    }
    case 'link':
      if (link === 'open') return {};
      return link === 'cut' && outdated === node && deposed !== node
        ? { link: 'open', route }
        : undefined;
    case 'pair':
      return link === 'open' && holder === node
        ? { current: sortedTexts(nodes), outdated: undefined, isForced: undefined }
        : undefined;
    case 'yield':
      return current.length === 0 && other !== undefined && other !== outdated
        ? onlyCopy(volume, other)
        : undefined;
  }
}

/** From now on only the data of this node counts. */
export function onlyCopy(volume: Volume, node: NodeId): Partial<Standing> {
  const { holder = node, deposed } = volume;
  return {
    current: [node],
    holder: node,
    link: 'cut',
    outdated: otherOf(volume, node),
    deposed: holder === node ? deposed : holder,
  };
}
