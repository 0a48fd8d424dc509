import { canonicalJson } from '../../../base/canonical-json.ts';
import type { Look } from '../model/protocol.ts';
import type { CopyReport, CopyState } from '../model/volume.ts';
import type { View } from './view.ts';

/** Undefined: the log is current enough. Figures change all the time, so they wait until `areFiguresDue`. */
export function newsOf(
  { self, volume, incarnation, isOtherPresent, route }: View,
  look: Look,
  areFiguresDue: boolean,
): CopyReport | undefined {
  const { device, usedPercent, sizeMb, trouble, owners, isAhead } = look;
  const known = volume.copies[self];
  const isReady = isAhead && device?.disk === 'current' && isOtherPresent;
  const report: CopyReport = {
    state: stateOf(look),
    isPartial: device?.disk === 'partial' || undefined,
    percent: device?.percent,
    usedPercent,
    sizeMb,
    trouble,
    owners,
    invites: isReady && route !== undefined ? { incarnation, route } : undefined,
  };
  const figures = areFiguresDue ? {} : { percent: known?.percent, usedPercent: known?.usedPercent };
  return known && canonicalJson({ ...report, ...figures }) === canonicalJson(known)
    ? undefined
    : report;
}

function stateOf({ hasStorage, device }: Look): CopyState {
  if (!hasStorage) return 'missing';
  if (device === undefined || device.disk === 'none') return 'down';
  if (device.isFrozen) return 'frozen';
  return device.link === 'none' || device.link === 'seeking' ? 'apart' : device.link;
}
