/* The work on a volume that does not decide who may write: its beginning and end, its directories, and its size. */

import { primitiveOf } from '../../../model/ids.ts';
import { isIntact } from '../../../model/status.ts';
import { isHeard, isUndisputed, keepersOf } from '../model/earlier.ts';
import { isSurveyed, nodesRunning } from '../model/placement.ts';
import type { Look, Step } from '../model/protocol.ts';
import { areSamePaths, type VolumeChange } from '../model/volume.ts';
import { membersOf, usualSizeMb, wantedOf } from '../model/wanted.ts';
import type { View } from './view.ts';

export interface Chore {
  readonly step?: Step;
  readonly change?: VolumeChange;
}

/** For a node without a copy. Undefined: it has nothing to do with this volume. */
export function outsideChore(view: View, look: Look | undefined): Chore | undefined {
  const { self, volume, status } = view;
  if (volume.former.includes(self)) return lastChore(view, look);
  const wanted = wantedOf(view.config, volume);
  if (volume.nodes.length > 0 || wanted === undefined) return undefined;
  const { survey } = look ?? {};
  if (!volume.surveyed.includes(self)) {
    if (survey === undefined) return { step: { kind: 'survey', paths: [] } };
    const found = survey.found.find(
      ({ id, name, paths }) =>
        (name === volume.name || paths.some((path) => wanted.paths.includes(path))) &&
        paths.length > 0 &&
        !status.volumes?.some((it) => it !== volume && it.id === id),
    );
    return { change: { kind: 'surveyed', found } };
  }
  if (volume.earlier !== undefined) {
    const isDue = keepersOf(volume)[0] === self && isHeard(volume, view);
    return isDue && isUndisputed(volume, view)
      ? { change: { kind: 'recall', seen: volume.index } }
      : undefined;
  }
  if (!isSurveyed(volume, view) || !hasPlainData(view)) return undefined;
  if (survey?.usedMb === undefined) return { step: { kind: 'survey', paths: wanted.paths } };
  const sizeMb = wanted.sizeMb ?? survey.deviceMb ?? usualSizeMb(survey.usedMb);
  return { change: { kind: 'place', seen: volume.index, partner: view.partner, sizeMb } };
}

/** A primary waits for the stop of its resource, which unmounts cleanly, unless it is frozen because the other node has gone first. */
function lastChore({ self, volume, status }: View, look: Look | undefined): Chore {
  const isWorking = look?.device?.isPrimary && !look.device.isFrozen;
  if (isWorking && nodesRunning([volume.name], status).includes(self))
    return { step: { kind: 'look' } };
  if (look === undefined || look.device !== undefined) return { step: { kind: 'leave' } };
  return look.hasStorage ? { step: { kind: 'retire' } } : { change: { kind: 'retired' } };
}

/** The data that counts is where the service runs, once the cluster has settled on that node. */
function hasPlainData({ self, volume, config, status }: View): boolean {
  const members = membersOf(volume.owner, config);
  const rows = status.instances.filter(({ instance }) => members.includes(primitiveOf(instance)));
  return (
    nodesRunning(members, status).every((node) => node === self) &&
    !status.orders.some(({ instance }) => members.includes(primitiveOf(instance))) &&
    rows.some((it) => it.node === self && it.assignment !== undefined && isIntact(it))
  );
}

/** For a node whose device is as the log wants it. */
export function insideChore(view: View, look: Look): Chore | undefined {
  const { self, volume, partner, other } = view;
  if (volume.holder === self && volume.link === 'cut' && partner !== other)
    return { change: { kind: 'place', seen: volume.index, partner, sizeMb: volume.sizeMb } };
  return (volume.pin === self ? directoryChore(view, look) : undefined) ?? sizeChore(view, look);
}

function directoryChore({ volume, config, isRunning }: View, look: Look): Chore | undefined {
  const { paths, ordered } = volume;
  const wanted = wantedOf(config, volume)?.paths ?? [];
  if (!areSamePaths(ordered, paths)) {
    if (look.started === undefined || !areSamePaths(look.started.paths, ordered)) return undefined;
    // After a failed move the service gets back the directories that it had.
    return {
      change: look.started.isDone ? { kind: 'switched', paths: ordered } : { kind: 'order', paths },
    };
  }
  if (areSamePaths(wanted, paths) || !isRunning) return undefined;
  return look.copied !== undefined && areSamePaths(look.copied, wanted)
    ? { change: { kind: 'order', paths: wanted } }
    : { step: { kind: 'copy', paths: wanted } };
}

/** DRBD grows only while it has a primary, and both copies are there to agree. */
function sizeChore({ volume }: View, { device, isSmall }: Look): Chore | undefined {
  const canGrow = device?.link === 'connected' && (device.isPrimary || device.isPeerPrimary);
  return canGrow && isSmall && volume.current.length === 2 ? { step: { kind: 'grow' } } : undefined;
}
