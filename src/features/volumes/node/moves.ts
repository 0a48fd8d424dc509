/* The next move of a keeper, by the rules of docs/dev/model/volumes.md. */

import type { Device, Look, Step } from '../model/protocol.ts';
import type { Request } from '../model/volume.ts';
import type { View } from './view.ts';

/** With `ask`, the step follows only on a grant of that request (V0). */
export interface Move {
  readonly ask?: Request;
  readonly step: Step;
}

const look: Step = { kind: 'look' };

/**
 * Undefined: the device is as the log wants it. `isWatched`: the disk has been attached, and the node a member, since this run of
 * the agent saw both copies current.
 */
export function nextMove(view: View, seen: Look, isWatched: boolean): Move | undefined {
  const { self, volume } = view;
  const { device } = seen;
  const isCurrent = volume.current.includes(self);
  if (device === undefined) return withoutDevice(view, seen);
  if (volume.deposed === self || (device.isPrimary && volume.outdated === self))
    return { step: { kind: 'leave' } };
  if (device.disk === 'unknown') return undefined;
  if (device.disk === 'none') {
    if (!device.isPrimary || !(seen.isMounted || isLinked(device)))
      return { step: { kind: 'leave' } };
    if (device.isFrozen) return { step: { kind: 'cut-off' } };
    return isCurrent && volume.link !== 'cut' ? { ask: 'detached', step: look } : undefined;
  }
  if (device.isPrimary && !isCurrent) return { step: { kind: 'leave' } };
  if (volume.link === 'cut' && device.link !== 'none') return { step: { kind: 'disconnect' } };
  const move = isCurrent ? ofCurrent(view, seen, device) : ofOther(view, device);
  if (move !== undefined || device.link !== 'none' || device.isFrozen) return move;
  return linkMove(view, seen, device, isWatched);
}

/** V5 and V9, for a device that stands alone. */
function linkMove(
  { self, volume, isOtherPresent, invitedRoute }: View,
  { isAhead }: Look,
  { disk }: Device,
  isWatched: boolean,
): Move | undefined {
  const { link, current, route, grant, hasReopened } = volume;
  const discards = volume.outdated === self;
  const isInvited = isOtherPresent && invitedRoute !== undefined;
  const isOpen = link === 'open' || (link === 'cut' && discards && isInvited);
  const isBehind = disk === 'partial' || disk === 'outdated';
  if (!isOpen || (current.includes(self) && !isAhead) || (isBehind && !discards)) return undefined;
  const isVouchedFor = isWatched || (disk === 'outdated' && !hasReopened);
  if (link === 'cut' && disk !== 'partial' && !isVouchedFor)
    return { ask: 'detached', step: { kind: 'invalidate' } };
  return {
    ask: 'link',
    step: { kind: 'connect', route, outdates: discards && grant?.wasCut === true, discards },
  };
}

function withoutDevice({ self, other, volume }: View, { hasStorage }: Look): Move | undefined {
  const { current, link, outdated, paths, ordered, isForced } = volume;
  if (hasStorage) return { ask: 'detached', step: { kind: 'attach' } };
  const isBlank = isForced && paths.length + ordered.length === 0;
  if (outdated === self || isBlank) return { step: { kind: 'create' } };
  if (current.length === 0 && other !== outdated) return { ask: 'yield', step: look };
  return current.includes(self) && link !== 'cut' ? { ask: 'detached', step: look } : undefined;
}

function ofCurrent(view: View, seen: Look, device: Device): Move | undefined {
  const { self, volume, isOrdered, hasRival, hasQuorum } = view;
  const { isPrimary, disk } = device;
  const isOnly = volume.current.length === 1;
  const isForced =
    volume.isForced === true && isOnly && (disk === 'partial' || disk === 'outdated');
  if (isPrimary && !isOrdered && !seen.isMounted && !device.isFrozen)
    return { step: { kind: 'demote' } };
  if (isPaired(view, device) && view.partner === view.other) {
    if (isOnly) return volume.holder === self ? { ask: 'pair', step: look } : undefined;
    if (isPrimary || !isOrdered) return undefined;
    const step = { kind: 'promote', isAlone: false, isForced: false, stays: true } as const;
    if (!device.isPeerPrimary) return { ask: 'take', step };
    // The keeper of a working node demotes it, which spares both a resync.
    if (view.isOtherPresent) return undefined;
  }
  const isGood = disk === 'current' || disk === 'unproven' || isForced;
  // A copy that DRBD has marked must leave `current`, or the other one could never take over.
  if (!isGood && !isPrimary && volume.link !== 'cut') return { step: { kind: 'leave' } };
  if (!isGood || hasRival || !hasQuorum || !mustBeAlone(view, seen, device)) return undefined;
  if (device.link !== 'none' || !(isPrimary || seen.isFlushed))
    return { step: { kind: 'disconnect' } };
  const promote = { kind: 'promote', isAlone: true, isForced, stays: isOrdered } as const;
  return { ask: 'alone', step: isPrimary ? { kind: 'thaw' } : promote };
}

function mustBeAlone(view: View, { isAhead }: Look, device: Device): boolean {
  const { self, volume, isOrdered, isOtherPresent } = view;
  const { isPrimary, isFrozen } = device;
  const isOnly = volume.current.length === 1;
  if (isFrozen || volume.link === 'broken' || (isOrdered && !isPrimary)) return true;
  if (volume.link === 'open' && volume.holder === self && view.partner !== view.other) return true;
  // DRBD must know that this copy is the newer one before it meets the other again.
  if (device.link === 'none' && !isAhead) return true;
  if (!isOnly) return isPrimary && !isPaired(view, device);
  return volume.link === 'open' && !isLinked(device) && !isOtherPresent;
}

/** For a copy that is not in `current`. */
function ofOther(view: View, device: Device): Move | undefined {
  const { self, other, volume } = view;
  const isBehind = device.disk === 'partial' || device.disk === 'outdated';
  if (volume.current.length > 0) return undefined;
  if (isBehind && other !== volume.outdated) return { ask: 'yield', step: look };
  return volume.holder === self && isPaired(view, device) ? { ask: 'pair', step: look } : undefined;
}

function isPaired({ volume }: View, { link, disk, peerDisk, isFrozen }: Device): boolean {
  const areCurrent = disk === 'current' && peerDisk === 'current';
  return volume.link === 'open' && link === 'connected' && areCurrent && !isFrozen;
}

function isLinked({ link }: Device): boolean {
  return link === 'connected' || link === 'syncing';
}
