/* V1 to V7, V9 and V10 of docs/dev/model/volumes.md, as the log applies them. */

import { sortedTexts } from '../../../base/order.ts';
import type { LinkId, NodeId } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import { otherOf, type Request, type Standing, type Volume } from './volume.ts';

export interface Asking {
  readonly node: NodeId;
  readonly request: Request;
  readonly route?: LinkId | undefined;
  /** Another node runs the volume, or has the order to start it. */
  readonly hasRival: boolean;
  /** The feature level of the cluster. */
  readonly level: number;
}

/** The fields that a request changes; undefined: it is refused. */
export function granted(volume: Volume, asking: Asking): Partial<Standing> | undefined {
  const { node, request, route, hasRival } = asking;
  const { current, holder, link, outdated, deposed, nodes } = volume;
  const other = otherOf(volume, node);
  const doubts = asking.level >= SAFE_DEFAULTS_LEVEL;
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
        ? { link: 'open', route, ...(doubts && { hasReopened: true }) }
        : undefined;
    case 'pair':
      if (link !== 'open' || holder !== node) return undefined;
      // Both have restarted, so DRBD's bitmap does not say all that they differ in.
      if (doubts && current.length === 0) return onlyCopy(volume, node);
      return {
        current: sortedTexts(nodes),
        outdated: undefined,
        isForced: undefined,
        hasReopened: undefined,
      };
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

/** V10. A later member of this name may have an old disk, so its copy never counts again by itself. */
export function withoutNode(volume: Volume, node: NodeId): Partial<Standing> {
  const other = otherOf(volume, node);
  if (!volume.nodes.includes(node) || volume.outdated === node) return {};
  return other === undefined || other === volume.outdated
    ? { current: [], link: 'cut' }
    : onlyCopy(volume, other);
}
