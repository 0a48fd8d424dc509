/* The volumes in `status`, in the metrics, and in the output of changes. */

import type { FeatureTable } from '../../../api/feature-status.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { isOutdated } from '../../../api/view/seen-status.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { SectionMetric } from '../../../model/section-metric.ts';
import { bytesText } from '../../../model/text/amount.ts';
import { nodesRunning } from '../model/placement.ts';
import type { CopyReport, Volume } from '../model/volume.ts';

const MB = 2 ** 20;

export interface Copy extends Partial<CopyReport> {
  readonly volume: Volume;
  readonly node: NodeId;
  readonly isCurrent: boolean;
  readonly isMounted: boolean;
  /** Its node is a working member. Otherwise the copy has no report. */
  readonly isPresent: boolean;
}

export function copiesOf(volume: Volume, { facts }: StatusReport): readonly Copy[] {
  const running = nodesRunning([volume.name], facts);
  return volume.nodes.toSorted().map((node) => {
    const isPresent = facts.members.some((it) => it.node === node && it.presence === 'joined');
    return {
      ...(isPresent && volume.copies[node]),
      volume,
      node,
      isPresent,
      isCurrent: volume.current.includes(node),
      isMounted: running.includes(node),
    };
  });
}

/** A node without a quorum has only old reports. */
function allCopies(status: StatusReport): readonly Copy[] {
  const copies = (status.facts.volumes ?? []).flatMap((it) => copiesOf(it, status));
  if (!isOutdated(status)) return copies;
  return copies.map(({ volume, node, isCurrent, isMounted }) => ({
    volume,
    node,
    isCurrent,
    isMounted,
    isPresent: false,
  }));
}

export function copyText({ state, percent, isPresent, isCurrent, volume }: Copy): string {
  if (!isPresent || state === undefined) return 'unknown';
  if (state === 'syncing' && !isCurrent) return `syncing ${percent ?? 0}%`;
  if (state === 'missing' || state === 'down' || state === 'frozen') return state;
  if (!isCurrent) return volume.current.length === 0 ? 'unproven' : 'outdated';
  return volume.current.length === 2 ? 'in sync' : 'only copy';
}

export function volumeTable(status: StatusReport): FeatureTable | undefined {
  const rows = allCopies(status).map((copy) => {
    const { volume, node, isMounted, sizeMb, usedPercent } = copy;
    const text = copyText(copy);
    return [
      ...[volume.name, node, isMounted ? 'primary' : 'secondary'],
      { text, mood: text === 'in sync' ? 'good' : text === 'frozen' ? 'bad' : 'warn' } as const,
      sizeMb === undefined ? '-' : bytesText(sizeMb * MB),
      usedPercent === undefined ? '-' : `${usedPercent}%`,
    ];
  });
  return rows.length === 0
    ? undefined
    : { head: ['VOLUME', 'NODE', 'ROLE', 'DATA', 'SIZE', 'USED'], rows };
}

const gauges: readonly (readonly [
  name: string,
  help: string,
  of: (copy: Copy) => boolean | number | undefined,
])[] = [
  ['volume_current', 'whether the copy has every confirmed write', (it) => it.isCurrent],
  ['volume_primary', 'whether the copy is mounted', (it) => it.isMounted],
  ['volume_frozen', 'whether writes to the copy wait', (it) => it.state && it.state === 'frozen'],
  [
    'volume_resync_ratio',
    'progress of a resync, from 0 to 1',
    ({ percent }) => percent && percent / 100,
  ],
  ['volume_size_bytes', 'size of the copy', ({ sizeMb }) => sizeMb && sizeMb * MB],
  [
    'volume_used_ratio',
    'share of the file system that is used',
    ({ usedPercent }) => usedPercent && usedPercent / 100,
  ],
];

export function volumeMetrics(status: StatusReport): readonly SectionMetric[] {
  const copies = allCopies(status);
  return gauges.flatMap(([name, help, of]) =>
    copies.flatMap((copy) => {
      const value = of(copy);
      const labels = { resource: copy.volume.owner, node: copy.node };
      return value === undefined ? [] : { name, help, labels, value: Number(value) };
    }),
  );
}

export function volumeProgress(status: StatusReport): readonly string[] {
  return allCopies(status)
    .filter(({ state, isCurrent }) => state === 'syncing' && !isCurrent)
    .map((copy) => `${copy.volume.name} on ${copy.node}: ${copyText(copy)}`);
}
