import type { UpgradeChange } from '../../../cli/feature-commands.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { listText } from '../../../model/reason-text.ts';

/** The services that every program on a node could join. */
export function serviceChanges({ services = [] }: ClusterConfig): readonly UpgradeChange[] {
  const names = services
    .filter(({ of, open }) => of === undefined && open === undefined)
    .map(({ name }) => name);
  if (names.length === 0) return [];
  const text = `programs can register instances of ${listText(names)} only with "open: true", unless some had done so before`;
  return [
    { concerns: 'open-services', text, fix: 'if that is not intended: holdfast config edit' },
  ];
}
